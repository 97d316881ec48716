package dev.gamut.contract.check;

import dev.gamut.base.Text;
import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.AuxiliaryTable;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that a request succeeds in time if its quorum is connected (guarantee 30). Where the
/// round trip is not known, only the deadlines of the drivers enforce the [ContractCallTimeLimit].
final class AvailabilityRules {
  private final TableSettingsTimeline timeline;
  private final ContractAccessIndex accesses;
  private final ContractFindings findings;
  private final RejectionRules rejections;
  private final @Nullable ContractCallTimeLimit limit;

  AvailabilityRules(
      TableSettingsTimeline timeline, ContractAccessIndex accesses, ContractFindings findings) {
    this.accesses = accesses;
    this.timeline = timeline;
    this.findings = findings;
    limit = ContractCallTimeLimit.of(timeline);
    rejections = new RejectionRules(timeline, findings);
  }

  void check(ContractExchange call) {
    ContractResult.Item item = call.firstFailure();
    boolean hasFailed =
        item.status() == ContractStatus.UNAVAILABLE
            || item.status() == ContractStatus.UNKNOWN
            || isAbortedAsUnavailable(call);
    boolean usesTable =
        call.request() instanceof Request.Read || call.request() instanceof Request.Write;
    if (usesTable && !rejections.isValid(call)) {
      return;
    }
    List<ContractFault> faults = faults(call);
    if (usesTable
        && faults.stream()
            .anyMatch(
                fault -> !fault.cuts().isEmpty() && fault.overlaps(call.start(), call.start()))) {
      findings.count(
          "partitioned."
              + timeline.settings(call).getFirst().strategy()
              + (hasFailed ? ".failed" : ".served"));
    }
    boolean isServed = !hasFailed && (limit == null || !limit.isExceededBy(call));
    if (timeline.durability().isExceeded(call)
        || (!isServed
            && (mayBeRetry(call)
                || mayLackLossReport(call)
                || isContended(call)
                || mayAwaitCoordinator(call, faults)
                || isInterrupted(call, faults)
                || lacksCausalPast(call, faults)
                || accesses.mayHaveLostPast(call)))) {
      return;
    }
    String failure = "the " + kind(call) + (hasFailed ? " failed " : " took too long ");
    if (faults.isEmpty()) {
      findings.require(
          isServed, Guarantee.AVAILABILITY, failure + "without a fault", item.key(), call);
    } else if (usesTable || call.usesLock() || call.request() instanceof Request.NewClient) {
      boolean isStable =
          faults.stream()
              .allMatch(
                  fault -> fault.fromNanos() < call.start() - ContractEnvironment.RECOVERY_NANOS);
      QuorumConnectivity quorums = new QuorumConnectivity(timeline, call, faults);
      if (quorums.areConnected()) {
        findings.covered(ContractCoverageCase.AVAILABILITY_DURING_FAULTS);
        findings.coveredIf(call.usesLock(), ContractCoverageCase.LOCK_DURING_FAULTS);
        findings.coveredIf(
            call.queriesGlobalIndex(), ContractCoverageCase.GLOBAL_INDEX_DURING_FAULTS);
        findings.require(
            isServed,
            Guarantee.AVAILABILITY,
            failure
                + (isStable ? "" : "just after a fault began, ")
                + "although its quorum was connected",
            item.key(),
            call,
            quorums.placements.getFirst());
      }
    }
  }

  /// Guarantee 27 lists losses only once the former leader returns, which a lost disk prevents.
  private boolean mayLackLossReport(ContractExchange call) {
    return call.lists(Request.LOSSES) && timeline.environment.lostDisks() > 0;
  }

  private boolean lacksCausalPast(ContractExchange call, List<ContractFault> faults) {
    boolean isUnreachable = CausalPast.mayBeUnreachable(call, accesses, faults);
    if (isUnreachable
        && !faults.isEmpty()
        && new QuorumConnectivity(timeline, call, faults).areConnected()) {
      findings.covered(ContractCoverageCase.CAUSAL_PAST_UNREACHABLE);
    }
    return isUnreachable;
  }

  /// A transaction with an operation ID reports an unavailable partition as a conflict, because its
  /// retry needs a new ID. So does one that a failover aborts.
  private boolean isAbortedAsUnavailable(ContractExchange call) {
    return call.result().status() == ContractStatus.CONFLICT
        && (call.result().message().contains("unavailable: ") || !rejections.mayCollide(call));
  }

  /// A replica whose disk may have had the only copy of a write is not rebuilt without force (26).
  private List<ContractFault> faults(ContractExchange call) {
    List<ContractFault> recent = timeline.environment.affecting(call);
    return timeline.environment.faults().stream()
        .filter(
            fault ->
                recent.contains(fault)
                    || (fault.kind() == ContractFault.Kind.DISK_LOSS
                        && fault.fromNanos() < call.end()
                        && mayHaveHadOnlyCopy(fault, call)))
        .toList();
  }

  /// A feed also needs the local tables that migrations have replaced since its position (21).
  private boolean mayHaveHadOnlyCopy(ContractFault loss, ContractExchange call) {
    long position = call.basis() == null ? -ContractEnvironment.NEVER : call.basis().start();
    return timeline
            .settings(loss.fromNanos() - ContractEnvironment.CONVERGENCE_NANOS, loss.toNanos())
            .stream()
            .anyMatch(table -> table.writeQuorum() == 1)
        || (call.reads(Request.Path.FEED)
            && timeline.settings(position, loss.toNanos()).stream()
                .anyMatch(ContractTableSettings::isLocal));
  }

  private static String kind(ContractExchange call) {
    return switch (call.request()) {
      case Request.Read read -> Text.label(read.path());
      case Request.Write _ -> "write";
      case Request.NewClient _ -> "client ID request";
      case Request.Command command -> Text.label(command.verb()) + " command";
      case Request.Acquire _, Request.Release _ -> "lock request";
    };
  }

  /// Some retries may fail (guarantee 2). A first attempt without an age looks like the retry of a
  /// write to a former table, if its client ID is older than the table's name (trade-off 6).
  private boolean mayBeRetry(ContractExchange call) {
    return new RetryAvailability(timeline).mayFail(call)
        || (call.request() instanceof Request.Write write
            && write.attempt() instanceof Request.Attempt(String client, _, long age)
            && age < 0
            && call.firstFailure().status() == ContractStatus.UNKNOWN
            && timeline.table.calls().stream()
                .filter(
                    grant ->
                        grant.request() instanceof Request.NewClient
                            && grant.result().token().equals(client))
                .anyMatch(
                    grant ->
                        timeline.ranDuring(
                            grant.start() - timeline.environment.skewNanos(),
                            call.end(),
                            Request.Verb.DROP,
                            Request.Verb.RENAME,
                            Request.Verb.RESTORE)));
  }

  /// Trade-off 6: the outcome of a write is unknown if a node that may have it has just failed.
  private static boolean isInterrupted(ContractExchange call, List<ContractFault> faults) {
    return call.request() instanceof Request.Write
        && call.firstFailure().status() == ContractStatus.UNKNOWN
        && faults.stream()
            .anyMatch(
                fault -> fault.fromNanos() > call.start() - ContractEnvironment.RECOVERY_NANOS);
  }

  /// Trade-off 12: a transaction that a fault interrupts locks its keys until its coordinator,
  /// which can be in its other table, is available. Participants can learn the outcome after the
  /// client.
  private boolean mayAwaitCoordinator(ContractExchange call, List<ContractFault> faults) {
    return timeline.table.calls().stream()
            .filter(other -> other.witness() != null && other.start() < call.end())
            .filter(other -> other.keys().stream().anyMatch(key -> usesKey(call, key)))
            .anyMatch(other -> faults.stream().anyMatch(fault -> mayInterrupt(fault, other)))
        && !new QuorumConnectivity(timeline, call, faults).reaches(AuxiliaryTable.WITNESSES);
  }

  private static boolean mayInterrupt(ContractFault fault, ContractExchange transaction) {
    return transaction.start() < fault.fromNanos()
        && fault.fromNanos() < transaction.end() + ContractEnvironment.RECOVERY_NANOS;
  }

  private static boolean usesKey(ContractExchange call, String key) {
    return (call.request() instanceof Request.Read read && read.keys().isEmpty())
        ? read.covers(key)
        : call.keys().contains(key);
  }

  private boolean isContended(ContractExchange call) {
    return contends(call)
        && timeline.table.calls().stream()
            .anyMatch(
                other ->
                    other.start() != call.start()
                        && other.start() < call.end()
                        && call.start() < other.end()
                        && (contends(other) || other.reads(Request.Path.READ_ALL))
                        && !Collections.disjoint(call.keys(), other.keys()));
  }

  /// Guarantee 30 excepts contention: transactions, and the Paxos rounds of a key, abort each
  /// other.
  private boolean contends(ContractExchange call) {
    boolean isConvergent = !timeline.mustBe(call, ContractTableSettings::isOrdered);
    return switch (call.request()) {
      case Request.Write write ->
          write.form() == Request.Form.TRANSACTION || (isConvergent && isConditional(write));
      case Request.Read read ->
          timeline.mayBe(call, ContractTableSettings::isConditionalOnly)
              || (isConvergent && read.level().contains("linearizable"));
      default -> false;
    };
  }

  static boolean isConditional(Request.Write write) {
    return write.mutations().stream()
        .anyMatch(
            each -> each.guard() != Request.Guard.NONE && each.guard() != Request.Guard.CONTEXT);
  }
}

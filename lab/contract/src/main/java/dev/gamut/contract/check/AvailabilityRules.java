package dev.gamut.contract.check;

import dev.gamut.base.Text;
import dev.gamut.contract.driver.Fault;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.driver.Status;
import dev.gamut.contract.history.Environment;
import dev.gamut.contract.history.Exchange;
import dev.gamut.contract.history.Settings;
import java.util.Collections;
import java.util.List;

/// Checks that a request succeeds if its quorum is connected (guarantee 30). The deadlines of the
/// drivers enforce the time limit.
final class AvailabilityRules {
  private final Timeline timeline;
  private final Findings findings;
  private final RejectionRules rejections;

  AvailabilityRules(Timeline timeline, Findings findings) {
    this.timeline = timeline;
    this.findings = findings;
    rejections = new RejectionRules(timeline, findings);
  }

  void check(Exchange call) {
    Result.Item item = call.firstFailure();
    boolean hasFailed = item.status() == Status.UNAVAILABLE || item.status() == Status.UNKNOWN;
    boolean usesTable =
        call.request() instanceof Request.Read || call.request() instanceof Request.Write;
    if (usesTable && !rejections.isValid(call)) {
      return;
    }
    List<Fault> faults = faults(call);
    if (usesTable
        && faults.stream()
            .anyMatch(
                fault -> !fault.cuts().isEmpty() && fault.overlaps(call.start(), call.start()))) {
      findings.count(
          "partitioned."
              + timeline.settings(call).getFirst().strategy()
              + (hasFailed ? ".failed" : ".served"));
    }
    if (timeline.exceedsDurability(call)
        || (hasFailed && (mayBeRetry(call) || isContended(call) || isInterrupted(call, faults)))) {
      return;
    }
    String failure = "the " + kind(call) + " failed ";
    if (faults.isEmpty()) {
      findings.require(
          !hasFailed, Guarantee.AVAILABILITY, failure + "without a fault", item.key(), call);
    } else if (usesTable || call.request() instanceof Request.NewClient) {
      boolean isStable =
          faults.stream()
              .allMatch(fault -> fault.fromNanos() < call.start() - Environment.RECOVERY_NANOS);
      Quorums quorums = new Quorums(timeline, call, faults);
      if (quorums.areConnected()) {
        findings.count("checks.availability-during-faults");
        findings.require(
            !hasFailed,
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

  /// A replica whose disk may have had the only copy of a write is not rebuilt without force (26).
  private List<Fault> faults(Exchange call) {
    List<Fault> recent = timeline.environment.affecting(call);
    return timeline.environment.faults().stream()
        .filter(
            fault ->
                recent.contains(fault)
                    || (fault.kind() == Fault.Kind.DISK_LOSS
                        && fault.fromNanos() < call.end()
                        && timeline
                            .settings(
                                fault.fromNanos() - Environment.CONVERGENCE_NANOS, fault.toNanos())
                            .stream()
                            .anyMatch(table -> table.writeQuorum() == 1)))
        .toList();
  }

  private static String kind(Exchange call) {
    return switch (call.request()) {
      case Request.Read read -> Text.label(read.path());
      case Request.Write _ -> "write";
      case Request.NewClient _ -> "client ID request";
      case Request.Command command -> Text.label(command.verb()) + " command";
      case Request.Acquire _, Request.Release _ -> "lock request";
    };
  }

  /// Guarantee 2 permits an error for a retry. After a fault or a change of the table, a first
  /// attempt that omits its age can be indistinguishable from one.
  private boolean mayBeRetry(Exchange call) {
    boolean omitsAge =
        call.request() instanceof Request.Write write
            && write.attempt() instanceof Request.Attempt(_, _, long age)
            && age < 0;
    return timeline.isRetry(call)
        || (omitsAge
            && (timeline.environment.faults().stream()
                    .anyMatch(fault -> fault.fromNanos() < call.end())
                || timeline.ranBefore(
                    call.end(), Request.Verb.DROP, Request.Verb.RENAME, Request.Verb.RESTORE)));
  }

  /// Trade-off 6: the outcome of a write is unknown if the node that has it fails or is rebuilt.
  private boolean isInterrupted(Exchange call, List<Fault> faults) {
    return call.request() instanceof Request.Write write
        && call.firstFailure().status() == Status.UNKNOWN
        && (faults.stream()
                .anyMatch(fault -> fault.fromNanos() > call.start() - Environment.RECOVERY_NANOS)
            || (timeline.ranDuring(
                    call.start() - Environment.RECOVERY_NANOS, call.end(), Request.Verb.REBUILD)
                && (isConditional(write)
                    || timeline.mayBe(call, table -> table.policy().equals("counter")))));
  }

  private boolean isContended(Exchange call) {
    return contends(call)
        && timeline.table.calls().stream()
            .anyMatch(
                other ->
                    other.start() != call.start()
                        && other.start() < call.end()
                        && call.start() < other.end()
                        && contends(other)
                        && !Collections.disjoint(call.keys(), other.keys()));
  }

  /// Transactions, and the Paxos rounds of a key, can abort each other.
  private boolean contends(Exchange call) {
    boolean isConvergent = !timeline.mustBe(call, Settings::isOrdered);
    return switch (call.request()) {
      case Request.Write write ->
          write.form() == Request.Form.TRANSACTION || (isConvergent && isConditional(write));
      case Request.Read read ->
          timeline.mayBe(call, Settings::isConditionalOnly)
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

package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;

/// Checks that weak receipts, exempt nodes and rejected commands have a cause. Each of them
/// disables other checks, and could otherwise hide a bug.
final class DegradationRules {
  /// A client can send a second attempt after this time, whose receipt need not know the first.
  private static final long SINGLE_ATTEMPT_NANOS = 150_000_000;

  private final TableSettingsTimeline timeline;
  private final ContractFindings findings;
  private final DegradationCauses disturbances;

  DegradationRules(TableSettingsTimeline timeline, ContractFindings findings) {
    this.timeline = timeline;
    this.findings = findings;
    disturbances = new DegradationCauses(timeline);
  }

  void check(ContractExchange call) {
    if (!disturbances.areKnown()
        || disturbances.isReconfiguredBefore(call)
        || timeline.settings(call).size() > 1) {
      return;
    }
    ContractTableSettings table = timeline.settings(call).getFirst();
    switch (call.request()) {
      case Request.Write write ->
          write.mutations().stream()
              .filter(each -> hasFullView(call, write, each, table))
              .forEach(each -> requireStrongReceipt(call, each.key()));
      case Request.Read read when overlapsWrites(read, table) ->
          read.keys().forEach(key -> requireStrongReceipt(call, key));
      case Request.Command _ when !disturbances.hasFaultBefore(call) -> checkCommand(call, table);
      default -> {}
    }
  }

  private static boolean overlapsWrites(Request.Read read, ContractTableSettings table) {
    return read.level().isEmpty()
        && !table.policy().equals("ordered")
        && !table.isSloppy()
        && VisibilityRequirement.isStrong(table.defaultLevel())
        && read.quorum() + table.writeQuorum() > table.replicas();
  }

  /// Trade-off 10 applies only if the view of a write needs more replicas than the write itself.
  private boolean hasFullView(
      ContractExchange call,
      Request.Write write,
      Request.Mutation mutation,
      ContractTableSettings table) {
    if (table.isOrdered()) {
      return !table.isAsync();
    }
    int readers = table.replicas() + 1 - table.writeQuorum();
    if (mutation.guard() != Request.Guard.NONE && mutation.guard() != Request.Guard.CONTEXT) {
      // Trade-off 3: it can also proceed without the past of its session. A retry carries the
      // token even if it is not one of that session's calls.
      return isUndisturbed(call)
          || (write.session() == null
              && Math.max(readers, table.writeQuorum()) <= table.majority());
    }
    int copies = write.quorum() > 0 ? write.quorum() : table.writeQuorum();
    return mutation.action() == Request.Action.DELETE
        && mutation.guard() == Request.Guard.NONE
        && !table.policy().equals("last-writer-wins")
        && VisibilityRequirement.isStrong(table.strategyLevel())
        && (isUndisturbed(call) || (!table.isMultiLeader() && readers <= copies));
  }

  private boolean isUndisturbed(ContractExchange call) {
    return call.end() - call.start() < SINGLE_ATTEMPT_NANOS
        && !disturbances.hasFaultBefore(call)
        && !disturbances.isRedefined(call.start(), call.end())
        && !timeline.isRetry(call);
  }

  private void requireStrongReceipt(ContractExchange call, String key) {
    ContractResult.Item item = call.item(key);
    if (item.status() == ContractStatus.OK
        && item.receipt() instanceof ContractResult.Receipt(var level, _, _)) {
      findings.covered(ContractCoverageCase.STRONG_RECEIPT);
      findings.require(
          VisibilityRequirement.isStrong(level),
          Guarantee.HONEST_SUCCESS,
          "the receipt reports " + level + " without a cause",
          key,
          call);
    }
  }

  private void checkCommand(ContractExchange call, ContractTableSettings table) {
    findings.require(
        call.result().items().stream()
            .noneMatch(node -> node.status() == ContractStatus.UNAVAILABLE),
        Guarantee.SETTINGS,
        "a command listed a node as unreachable without a fault",
        "",
        call);
    boolean isValid =
        call.requests(Verb.DROP, Verb.RENAME, Verb.GRANT, Verb.REVOKE)
            || (call.requests(Verb.REBUILD) && !table.isOrdered() && table.writeQuorum() > 1);
    if (isValid && timeline.exists(call)) {
      findings.require(
          call.result().isOk() || call.result().status() == ContractStatus.UNSUPPORTED,
          Guarantee.AVAILABILITY,
          "a valid command failed without a fault",
          "",
          call);
    }
  }
}

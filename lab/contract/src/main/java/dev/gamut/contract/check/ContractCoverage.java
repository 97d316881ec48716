package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import java.util.Set;

/// Counts the situations in which a read had exactly one permitted result.
record ContractCoverage(TableSettingsTimeline timeline, ContractFindings findings) {
  void count(ContractAccess access, Request.Read read, Set<Guarantee> used) {
    ContractExchange call = access.call;
    findings.coveredIf(access.item.key().contains("/"), ContractCoverageCase.SORT_KEY);
    findings.coveredIf(
        read.path() == Request.Path.SCAN && read.argument().contains("-"),
        ContractCoverageCase.RANGE_SCAN);
    findings.coveredIf(read.selection().isDescending(), ContractCoverageCase.DESCENDING_READ);
    findings.coveredIf(read.selection().isFiltered(), ContractCoverageCase.FILTERED_READ);
    findings.coveredIf(
        call.basis() != null && call.basis().feedStart() > 0, ContractCoverageCase.FEED_FROM_NOW);
    findings.coveredIf(
        access.returned.stream().anyMatch(ContractAccess::retainsExpiry),
        ContractCoverageCase.FIELD_CHANGE);
    findings.coveredIf(
        used.contains(Guarantee.SESSIONS) && timeline.hasOverflowed(call),
        ContractCoverageCase.SESSION_OVERFLOW);
    findings.coveredIf(call.reads(Request.Path.READ_ALL), ContractCoverageCase.CONSISTENT_READ);
    findings.coveredIf(
        call.reads(Request.Path.GET) && followsRangeDelete(call),
        ContractCoverageCase.RANGE_DELETE);
    if (!read.keys().isEmpty()) {
      countSettings(call);
      timeline.commands.stream()
          .filter(each -> each.end() < call.start())
          .forEach(this::countCommand);
    }
  }

  private boolean followsRangeDelete(ContractExchange get) {
    return timeline.table.calls().stream()
        .anyMatch(
            other ->
                other.request() instanceof Request.Write write
                    && write.form() == Request.Form.RANGE
                    && other.result().isOk()
                    && other.end() < get.start()
                    && other.keys().containsAll(get.keys()));
  }

  private void countSettings(ContractExchange call) {
    findings.coveredIf(
        timeline.mustBe(call, ContractTableSettings::isRangePartitioned),
        ContractCoverageCase.RANGE_PARTITIONS);
    findings.coveredIf(
        timeline.mustBe(call, each -> each.isAsync() != timeline.initial.isAsync()),
        ContractCoverageCase.ASYNC_MIGRATION);
    findings.coveredIf(
        timeline.mustBe(call, each -> each.options().containsKey("whenTooFew")),
        ContractCoverageCase.WHEN_TOO_FEW);
    findings.coveredIf(
        timeline.mustBe(call, each -> each.options().containsKey("syncReplicas")),
        ContractCoverageCase.SYNC_REPLICAS);
    findings.coveredIf(
        timeline.mustBe(call, each -> each.degrades("level=eventual")),
        ContractCoverageCase.DEGRADED_LEVEL);
  }

  private void countCommand(ContractExchange command) {
    if (!command.result().isOk()) {
      findings.coveredIf(
          command.result().equals(ContractResult.CANCELED),
          ContractCoverageCase.CANCELED_MIGRATION);
      return;
    }
    findings.coveredIf(
        command.requests(Verb.DROP, Verb.RESTORE)
            && timeline.mustBe(command, ContractTableSettings::isAsync),
        ContractCoverageCase.ASYNC_TABLE_REPLACED);
    findings.coveredIf(command.requests(Verb.FAILOVER), ContractCoverageCase.PLANNED_FAILOVER);
    if (command.mayHaveUsedForce()) {
      findings.coveredIf(
          !command.option("writeQuorum").isEmpty(), ContractCoverageCase.FORCED_ALTER);
      findings.coveredIf(command.requests(Verb.DROP), ContractCoverageCase.FORCED_DROP);
      findings.coveredIf(command.requests(Verb.RENAME), ContractCoverageCase.FORCED_RENAME);
      findings.coveredIf(command.requests(Verb.RESTORE), ContractCoverageCase.FORCED_RESTORE);
    }
  }
}

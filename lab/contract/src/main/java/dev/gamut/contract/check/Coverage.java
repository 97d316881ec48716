package dev.gamut.contract.check;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.history.Exchange;
import dev.gamut.contract.history.Settings;
import java.util.Set;

/// Counts the situations in which a read had exactly one permitted result.
record Coverage(Timeline timeline, Findings findings) {
  void count(Access access, Request.Read read, Set<Guarantee> used) {
    Exchange call = access.call;
    findings.coveredIf(access.item.key().contains("/"), Situation.SORT_KEY);
    findings.coveredIf(
        read.path() == Request.Path.SCAN && read.argument().contains("-"), Situation.RANGE_SCAN);
    findings.coveredIf(
        call.basis() != null && call.basis().feedStart() > 0, Situation.FEED_FROM_NOW);
    findings.coveredIf(
        access.returned.stream().anyMatch(Access::retainsExpiry), Situation.FIELD_CHANGE);
    findings.coveredIf(
        used.contains(Guarantee.SESSIONS) && timeline.hasOverflowed(call),
        Situation.SESSION_OVERFLOW);
    if (!read.keys().isEmpty()) {
      countSettings(call);
      timeline.commands.stream()
          .filter(each -> each.end() < call.start())
          .forEach(this::countCommand);
    }
  }

  private void countSettings(Exchange call) {
    findings.coveredIf(
        timeline.mustBe(call, Settings::isRangePartitioned), Situation.RANGE_PARTITIONS);
    findings.coveredIf(
        timeline.mustBe(call, each -> each.isAsync() != timeline.initial.isAsync()),
        Situation.ASYNC_MIGRATION);
    findings.coveredIf(
        timeline.mustBe(call, each -> each.options().containsKey("whenTooFew")),
        Situation.WHEN_TOO_FEW);
    findings.coveredIf(
        timeline.mustBe(call, each -> each.options().containsKey("syncReplicas")),
        Situation.SYNC_REPLICAS);
    findings.coveredIf(
        timeline.mustBe(call, each -> each.degrades("level=eventual")), Situation.DEGRADED_LEVEL);
  }

  private void countCommand(Exchange command) {
    if (!command.result().isOk()) {
      findings.coveredIf(command.result().equals(Result.CANCELED), Situation.CANCELED_MIGRATION);
      return;
    }
    findings.coveredIf(
        command.requests(Verb.DROP, Verb.RESTORE) && timeline.mustBe(command, Settings::isAsync),
        Situation.ASYNC_TABLE_REPLACED);
    findings.coveredIf(command.requests(Verb.FAILOVER), Situation.PLANNED_FAILOVER);
    if (command.mayHaveUsedForce()) {
      findings.coveredIf(!command.option("writeQuorum").isEmpty(), Situation.FORCED_ALTER);
      findings.coveredIf(command.requests(Verb.DROP), Situation.FORCED_DROP);
      findings.coveredIf(command.requests(Verb.RENAME), Situation.FORCED_RENAME);
      findings.coveredIf(command.requests(Verb.RESTORE), Situation.FORCED_RESTORE);
    }
  }
}

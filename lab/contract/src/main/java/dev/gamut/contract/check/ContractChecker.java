package dev.gamut.contract.check;

import dev.gamut.base.Text;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.TableCallHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Checks the history of a table against the guarantees, using only what clients observed.
///
/// Every operation sees a set of writes, its view (Burckhardt et al., "Replicated data types",
/// 2014). The checker bounds each view from both sides, and reports results that no view between
/// the bounds explains. Values must be unique per key, and increments distinct powers of four.
public final class ContractChecker {
  private ContractChecker() {}

  /// Returns the violations and coverage of a history.
  public static ContractReport check(TableCallHistory table, ContractEnvironment environment) {
    TableSettingsTimeline timeline = new TableSettingsTimeline(table, environment);
    ContractFindings findings = new ContractFindings(timeline);
    ContractAccessIndex all =
        new ContractAccessIndex(new RestoreInterval(timeline, null, null), List.of(), findings);
    List<RestoreInterval> eras = RestoreInterval.of(timeline);
    List<ContractAccessIndex> byEra =
        eras.size() == 1
            ? List.of(all)
            : eras.stream()
                .map(era -> new ContractAccessIndex(era, restored(era, all), findings))
                .toList();
    byEra.forEach(accesses -> checkViews(accesses, findings));
    RestoreRules restores = new RestoreRules(byEra, findings);
    CallRules calls = new CallRules(timeline, all, findings);
    RejectionRules rejections = new RejectionRules(timeline, findings);
    AvailabilityRules availability = new AvailabilityRules(timeline, all, findings);
    DegradationRules degradations = new DegradationRules(timeline, findings);
    new LockRules(timeline, findings).check();
    new WitnessRules(timeline, findings).check(all);
    for (ContractExchange call : timeline.table.calls()) {
      calls.check(call);
      restores.check(call);
      rejections.check(call);
      availability.check(call);
      degradations.check(call);
      if (call.result().isOk()) {
        findings.count(ContractReport.SUCCEEDED);
      }
    }
    return findings.report();
  }

  private static List<ContractAccess> restored(RestoreInterval era, ContractAccessIndex all) {
    ContractExchange backup = era.opening() == null ? null : era.opening().basis();
    return backup != null
        ? all.of(backup).stream().flatMap(read -> read.returned.stream()).toList()
        : List.of();
  }

  private static void checkViews(ContractAccessIndex accesses, ContractFindings findings) {
    TableSettingsTimeline timeline = accesses.era.timeline();
    Map<ContractAccess, PermittedResults> counted = new HashMap<>();
    for (String key : accesses.byKey.keySet()) {
      counted.putAll(new KeyRules(key, accesses, timeline, findings).check());
    }
    TransactionRules.check(accesses, findings);
    FeedAndConflictRules logs = new FeedAndConflictRules(timeline, accesses, findings);
    for (ContractExchange call :
        timeline.table.calls().stream().filter(accesses.era::contains).toList()) {
      logs.check(call);
      if (call.reads(Request.Path.COUNT) && call.result().isOk()) {
        checkCount(call, accesses.of(call), counted, findings);
      }
    }
  }

  private static void checkCount(
      ContractExchange call,
      List<ContractAccess> keys,
      Map<ContractAccess, PermittedResults> counted,
      ContractFindings findings) {
    long min = 0;
    long max = 0;
    for (ContractAccess key : keys) {
      PermittedResults bounds = counted.get(key);
      min += bounds == null || bounds.required.isEmpty() ? 0 : 1;
      max += bounds != null && bounds.allowed.isEmpty() ? 0 : 1;
    }
    if (min == max) {
      keys.stream()
          .map(counted::get)
          .filter(Objects::nonNull)
          .filter(bounds -> !bounds.required.isEmpty())
          .map(bounds -> bounds.policy)
          .distinct()
          .forEach(policy -> findings.count("checks." + Text.label(policy) + ".count"));
    }
    long count = Long.parseLong(call.result().token());
    findings.require(
        min <= count && count <= max,
        Guarantee.EVERY_READ_PATH,
        Text.format("the count is not between %d and %d", min, max),
        "",
        call);
  }
}

package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractExchange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks the reads that overlap a restore. It is a write to every key (guarantee 24), so the
/// result for each key must be permitted either before or after it.
final class RestoreRules {
  private record KeyOfEra(String key, ContractAccessIndex era) {}

  private final List<ContractAccessIndex> eras;
  private final ContractFindings findings;
  private final Map<KeyOfEra, ExpectedVisibility> views = new HashMap<>();

  RestoreRules(List<ContractAccessIndex> eras, ContractFindings findings) {
    this.eras = eras;
    this.findings = findings;
  }

  void check(ContractExchange call) {
    if (!(call.request() instanceof Request.Read read)
        || eras.stream().anyMatch(each -> each.era.contains(call))) {
      return;
    }
    List<String> keys =
        switch (read.path()) {
          case GET, BATCH, READ_ALL -> read.keys();
          case SCAN, EXPORT, SNAPSHOT -> List.copyOf(eras.getFirst().byKey.keySet());
          case QUERY -> call.result().items().stream().map(ContractResult.Item::key).toList();
          case COUNT, FEED, LOST_VALUES -> List.of();
        };
    keys.stream()
        .filter(key -> read.covers(key) && call.item(key).status() == ContractStatus.OK)
        .filter(key -> !read.selection().isFiltered() || !call.item(key).values().isEmpty())
        .forEach(key -> check(call, key));
  }

  private void check(ContractExchange call, String key) {
    findings.covered(ContractCoverageCase.READ_DURING_RESTORE);
    if (eras.stream().noneMatch(each -> each.era.mayContain(call) && permits(each, call, key))) {
      findings.violated(
          List.of(Guarantee.NAMES),
          "the result is neither that before a restore nor that after it",
          key,
          call,
          eras.getFirst().era.timeline().table.calls().stream()
              .filter(other -> other.keys().contains(key) || other.reads(Request.Path.SNAPSHOT))
              .toList());
    }
  }

  private boolean permits(ContractAccessIndex table, ContractExchange call, String key) {
    ExpectedVisibility own =
        views.computeIfAbsent(
            new KeyOfEra(key, table),
            _ -> new ExpectedVisibility(key, table, table.era.timeline()));
    ContractAccess read = new ContractAccess(ContractAccess.Kind.READ, call, call.item(key));
    for (String text : ContractAccessIndex.writtenValues(read.item)) {
      if (!table.writeOf(key, text).map(read.returned::add).orElse(false)) {
        return false;
      }
    }
    return own.protectedUntil() < call.end() || new PermittedResults(own, read).permitsResult();
  }
}

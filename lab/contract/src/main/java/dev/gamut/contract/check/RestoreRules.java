package dev.gamut.contract.check;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.driver.Status;
import dev.gamut.contract.history.Exchange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks the reads that overlap a restore. It is a write to every key (guarantee 24), so the
/// result for each key must be permitted either before or after it.
final class RestoreRules {
  private record KeyOfEra(String key, Accesses era) {}

  private final List<Accesses> eras;
  private final Findings findings;
  private final Map<KeyOfEra, Views> views = new HashMap<>();

  RestoreRules(List<Accesses> eras, Findings findings) {
    this.eras = eras;
    this.findings = findings;
  }

  void check(Exchange call) {
    if (!(call.request() instanceof Request.Read read)
        || eras.stream().anyMatch(each -> each.era.contains(call))) {
      return;
    }
    List<String> keys =
        switch (read.path()) {
          case GET, BATCH -> read.keys();
          case SCAN, EXPORT, SNAPSHOT -> List.copyOf(eras.getFirst().byKey.keySet());
          case QUERY -> call.result().items().stream().map(Result.Item::key).toList();
          case COUNT, FEED, LOST_VALUES -> List.of();
        };
    keys.stream()
        .filter(key -> read.covers(key) && call.item(key).status() == Status.OK)
        .forEach(key -> check(call, key));
  }

  private void check(Exchange call, String key) {
    findings.covered(Situation.READ_DURING_RESTORE);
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

  private boolean permits(Accesses table, Exchange call, String key) {
    Views own =
        views.computeIfAbsent(
            new KeyOfEra(key, table), _ -> new Views(key, table, table.era.timeline()));
    Access read = new Access(Access.Kind.READ, call, call.item(key));
    for (String text : Accesses.writtenValues(read.item)) {
      if (!table.writeOf(key, text).map(read.returned::add).orElse(false)) {
        return false;
      }
    }
    return own.protectedUntil() < call.end() || new Bounds(own, read).permitsResult();
  }
}

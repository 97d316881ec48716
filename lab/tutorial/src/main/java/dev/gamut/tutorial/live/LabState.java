package dev.gamut.tutorial.live;

import dev.gamut.base.JsonFields;
import dev.gamut.tutorial.live.LabNodes.Condition;
import dev.gamut.tutorial.live.LabTableMetrics.Second;
import dev.gamut.tutorial.live.LabTables.LabTable;
import dev.gamut.tutorial.live.ShopStalenessProbe.LevelReading;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Parts of `/lab/state`, as the page reads them.
final class LabState {
  private LabState() {}

  static Map<String, Object> node(
      String name, Condition condition, UnreplicatedShopWrites unshared) {
    return JsonFields.of(
        "node", name,
        "state", condition.state().label(),
        "isCut", condition.isCut(),
        "sinceMillis", condition.sinceMillis(),
        "wipeWarning", unshared.warning(name).<Object>map(text -> text).orElse(JsonFields.NONE));
  }

  static Map<String, Object> table(LabTable table, long nowMillis) {
    Map<String, Object> bySite = new TreeMap<>();
    table.figures().bySite(nowMillis).forEach((site, last) -> bySite.put(site, second(last)));
    return JsonFields.of(
        "name", table.name(),
        "strategy", table.spec().strategy().label(),
        "pauseMillis", table.figures().pauseMillis(nowMillis),
        "seconds", table.figures().seconds(nowMillis).stream().map(LabState::second).toList(),
        "bySite", bySite);
  }

  private static Map<String, Object> second(Second second) {
    return JsonFields.of(
        "at", second.at(),
        "answered", second.answered(),
        "refused", second.refused(),
        "unknown", second.unknown(),
        "p50Micros", second.p50Micros(),
        "p99Micros", second.p99Micros(),
        "staleMillis", second.staleMillis());
  }

  static Map<String, Object> reading(LevelReading reading) {
    return JsonFields.of(
        "site", reading.site(),
        "level", reading.level(),
        "outcome", reading.ending().name().toLowerCase(Locale.ROOT),
        "staleMillis", reading.staleMillis(),
        "micros", reading.micros());
  }
}

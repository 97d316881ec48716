package dev.gamut.simulation.invariant;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.model.Catalog;
import dev.gamut.model.Item;
import dev.gamut.model.Table;
import dev.gamut.model.WriteName;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Decides whether a removed set element may return, as "Duplicates" in
/// `docs/internals/protocols/leaderless.md` permits. Each element must be added only once.
public final class DuplicateAdds implements CoordinatedWriteListener {
  private final SimulatedWorld world;
  private final Supplier<Catalog> catalog;
  private final long retentionNanos;
  private final Map<Bytes, List<Attempt>> attempts = new HashMap<>();
  private final Map<Bytes, Frontier> removed = new HashMap<>();

  private record Attempt(Dot dot, WriteName name, SimulatedProcess coordinator, long atNanos) {}

  /// @param catalog returns the latest catalog
  /// @param retentionNanos how long replicas remember operation IDs
  public DuplicateAdds(SimulatedWorld world, Supplier<Catalog> catalog, long retentionNanos) {
    this.world = world;
    this.catalog = catalog;
    this.retentionNanos = retentionNanos;
  }

  /// Records the writes of an element from now on.
  public void watch(Bytes encodedKey) {
    attempts.putIfAbsent(encodedKey, new ArrayList<>());
  }

  @Override
  public void made(Bytes encodedKey, Item.Sibling sibling, Frontier superseded) {
    List<Attempt> adds = attempts.get(encodedKey);
    if (adds == null) {
      return;
    }
    if (sibling.value().isTombstone()) {
      removed.merge(encodedKey, superseded, Frontier::join);
    } else if (adds.isEmpty() || adds.getFirst().name().equals(sibling.name())) {
      SimulatedProcess process = requireNonNull(requireNonNull(world.executingMachine()).process());
      adds.add(new Attempt(sibling.dot(), sibling.name(), process, world.nowNanos()));
    }
  }

  /// Returns whether the removal superseded some but not all dots of the add, and a replica that
  /// assigned one may have forgotten the operation ID.
  ///
  /// @param settledNanos when the replicas had exchanged their writes after the last fault
  public boolean mayReturn(String table, Bytes encodedKey, long settledNanos) {
    List<Attempt> adds = attempts.getOrDefault(encodedKey, List.of());
    Frontier superseded = removed.getOrDefault(encodedKey, Frontier.EMPTY);
    long covered = adds.stream().map(Attempt::dot).filter(superseded::covers).count();
    return covered > 0
        && covered < adds.size()
        && adds.stream().anyMatch(add -> mayBeForgotten(table, add, settledNanos));
  }

  private boolean mayBeForgotten(String table, Attempt add, long settledNanos) {
    return !add.coordinator().isAlive()
        || settledNanos - add.atNanos() >= retentionNanos
        || !hasOrigin(requireNonNull(catalog.get().table(table)), add.dot().origin());
  }

  /// A replica that is moved or rebuilt, or whose table is converted, loses its origin.
  private static boolean hasOrigin(Table table, long origin) {
    return table.partitions().stream().anyMatch(each -> each.peers().origins().contains(origin));
  }
}

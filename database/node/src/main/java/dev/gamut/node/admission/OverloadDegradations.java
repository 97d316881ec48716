package dev.gamut.node.admission;

import dev.gamut.model.Catalog;
import dev.gamut.model.Degradation;
import dev.gamut.model.Flag;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Determines which services, such as scans, each table currently suspends to reduce load. A
/// table's settings declare these degradations, which apply while the node is overloaded, or while
/// the feature flag that the settings name is on. Confined to one loop.
///
/// An overload starts only after it has persisted, and ends only after a much longer quiet period.
/// Otherwise, the degradation would end the overload, and the state would oscillate.
public final class OverloadDegradations {
  private static final long ONSET_NANOS = 1_000_000_000;
  private static final long END_NANOS = 10 * ONSET_NANOS;

  /// The longest gap between two load samples that show overload for them to count as the same,
  /// persistent overload.
  private static final long GAP_NANOS = ONSET_NANOS / 2;

  private static final Degradation SCANS_OFF = Degradation.NONE.withoutScans();

  /// Maps the table that stores a global index to the table that it indexes, if the latter is
  /// configured to reject scans during overload (`scans=off`).
  private Map<TableId, TableId> indexed = Map.of();

  private Map<TableId, Degradation> declared = Map.of();
  private Set<TableId> byFlag = Set.of();
  private boolean isOverloaded;
  private long firstNanos;
  private long lastNanos;
  private long refused;

  public void apply(Catalog catalog) {
    Map<TableId, Degradation> changed = new HashMap<>();
    Set<TableId> flagged = new HashSet<>();
    for (Table table : catalog.tables().values()) {
      Degradation degradation = table.whenOverloaded();
      if (!degradation.equals(Degradation.NONE)) {
        changed.put(table.id(), degradation);
        Flag flag = catalog.flags().get(degradation.flag());
        if (flag != null && flag.isOn()) {
          flagged.add(table.id());
        }
      }
    }
    declared = changed;
    byFlag = flagged;
    indexed = new HashMap<>();
    for (Table table : catalog.tables().values()) {
      if (declared.getOrDefault(table.id(), Degradation.NONE).scansAreOff()) {
        catalog.indexTables(table).forEach(rows -> indexed.put(rows.id(), table.id()));
      }
    }
  }

  /// Updates from a load sample whether the node counts as overloaded.
  ///
  /// @param allRefused the number of requests rejected for overload since the start
  /// @return whether an overload has started or ended, and some table declares a degradation
  boolean sample(long nowNanos, LoopLoad load, long allRefused) {
    boolean isSign = load.queue() >= 1 || load.disk() >= 1 || allRefused > refused;
    refused = allRefused;
    boolean before = isOverloaded;
    if (isSign) {
      firstNanos = nowNanos - lastNanos > GAP_NANOS ? nowNanos : firstNanos;
      lastNanos = nowNanos;
      isOverloaded |= nowNanos - firstNanos >= ONSET_NANOS;
    } else if (nowNanos - lastNanos >= END_NANOS) {
      isOverloaded = false;
    }
    return isOverloaded != before && !declared.isEmpty();
  }

  boolean isOverloaded() {
    return isOverloaded;
  }

  /// Returns the services that a table currently suspends.
  public Degradation of(TableId table) {
    if (declared.isEmpty()
        || !(isOverloaded || byFlag.contains(indexed.getOrDefault(table, table)))) {
      return Degradation.NONE;
    }
    return indexed.containsKey(table) ? SCANS_OFF : declared.getOrDefault(table, Degradation.NONE);
  }

  /// Returns the tables that are currently degraded.
  Set<TableId> tables() {
    return Set.copyOf(isOverloaded ? declared.keySet() : byFlag);
  }
}

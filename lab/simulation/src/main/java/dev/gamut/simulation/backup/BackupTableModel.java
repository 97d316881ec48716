package dev.gamut.simulation.backup;

import dev.gamut.backup.item.ValueWithExpiry;
import dev.gamut.model.Key;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// A table from its creation or restore until its drop, across renames and migrations.
final class BackupTableModel {
  final BackupSimulationData data;

  /// The items that it was restored with.
  final Map<Key, List<ValueWithExpiry>> restored;

  /// The concurrent values that it was restored with, and that the add-wins policy hides.
  final Map<Key, List<ValueWithExpiry>> hidden = new LinkedHashMap<>();

  /// When its restore had finished.
  long restoredMillis = Long.MAX_VALUE;

  /// The fencing tokens that it has received from other tables, by the time from which it has them.
  final NavigableMap<Long, Long> inheritedTokens = new TreeMap<>();

  BackupTableModel(BackupSimulationData data, Map<Key, List<ValueWithExpiry>> restored) {
    this.data = data;
    this.restored = restored;
  }
}

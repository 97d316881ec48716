package dev.gamut.simulation.backup;

import dev.gamut.base.NodeId;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A write as its client saw it. Times are in milliseconds since 1970.
final class RecordedWrite {
  final String table;
  final Key key;
  final long startMillis;

  /// Null for a delete.
  @Nullable Value value;

  /// The values of the read whose context the write carried.
  List<Value> replaced = List.of();

  /// The node that acknowledged the write; null if none did.
  @Nullable NodeId servedBy;

  long ttlMillis;
  long fencingToken;
  long returnedMillis = Long.MAX_VALUE;
  long acknowledgedMillis = Long.MAX_VALUE;

  RecordedWrite(String table, Key key, long startMillis) {
    this.table = table;
    this.key = key;
    this.startMillis = startMillis;
  }
}

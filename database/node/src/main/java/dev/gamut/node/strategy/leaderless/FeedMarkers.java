package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.model.internal.Marker;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/// Writes markers into leaderless items, to add a change for their keys to the change feed of every
/// replica. A marker is replicated like a write and has a new dot, so consumers receive that change
/// whichever replica they read from, and wherever they resume.
///
/// @param appender logs a record
/// @param exchange starts anti-entropy, which replicates the markers
/// @param isRetained whether a new marker would be kept; false during a [RebuildHandover], after
///   which the replica's data is discarded
record FeedMarkers(
    ReplicaHost host,
    Leaderless core,
    LeaderlessLog log,
    BiConsumer<LeaderlessLogRecord, LeaderlessContinuation> appender,
    Runnable exchange,
    BooleanSupplier isRetained) {
  /// Returns whether the cluster version guarantees that all nodes can read markers.
  boolean areSupported() {
    return host.clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  /// Writes a marker into a key's item through the log, so that every replica's change feed reports
  /// the key. Returns false if the replica cannot write.
  boolean write(Bytes encodedKey, Marker marker) {
    LeaderlessLogRecord record =
        areSupported() && isRetained.getAsBoolean()
            ? core.mark(encodedKey, marker, host.now())
            : null;
    if (record != null) {
      append(record);
    }
    return record != null;
  }

  void append(LeaderlessLogRecord record) {
    appender.accept(record, new LeaderlessContinuation.Housekeeping());
  }

  /// Replicates the markers that have been written, once they are durable.
  void replicate() {
    log.onceApplied(exchange);
  }
}

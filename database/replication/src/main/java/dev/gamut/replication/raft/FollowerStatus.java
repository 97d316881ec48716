package dev.gamut.replication.raft;

import dev.gamut.base.NodeId;
import java.util.List;

/// A follower's replication progress, as known to its leader.
///
/// @param matchIndex the last index up to which the follower's log is durable and matches the
///   leader's
/// @param lastContactNanos the monotonic time of the follower's latest response
/// @param bytesBehind the size of the entries from this leader's term that the follower lacks
/// @param nanosBehind how long ago the first of those entries was appended
public record FollowerStatus(
    NodeId node,
    boolean voter,
    Stage stage,
    long matchIndex,
    long lastContactNanos,
    long bytesBehind,
    long nanosBehind) {
  public enum Stage {
    /// The leader searches for the last entry that the follower's log has in common with its own,
    /// one message at a time.
    PROBE,
    /// The leader sends entries to the follower without waiting for earlier ones to be
    /// acknowledged.
    REPLICATE,
    SNAPSHOT
  }

  /// Returns by how many entries the slowest follower trails a log that ends at `lastIndex`.
  public static long lag(List<FollowerStatus> followers, long lastIndex) {
    long slowest = lastIndex;
    for (FollowerStatus follower : followers) {
      slowest = Math.min(slowest, follower.matchIndex());
    }
    return lastIndex - slowest;
  }
}

package dev.gamut.replication.raft;

import dev.gamut.base.NodeId;
import java.util.List;

/// How far a follower is, as its leader knows.
///
/// @param matchIndex its log is the leader's, and durable, up to here
/// @param lastContactNanos when the leader heard from it last, in monotonic time
/// @param bytesBehind of the entries that it lacks, since this leader leads
/// @param nanosBehind for how long the first of them has been there
public record FollowerStatus(
    NodeId node,
    boolean voter,
    Stage stage,
    long matchIndex,
    long lastContactNanos,
    long bytesBehind,
    long nanosBehind) {
  public enum Stage {
    /// The leader looks for where the logs part; one message at a time.
    PROBE,
    /// Entries are sent before earlier ones are acknowledged.
    REPLICATE,
    SNAPSHOT
  }

  /// How many entries the slowest lacks of a log that ends at `lastIndex`.
  public static long lag(List<FollowerStatus> followers, long lastIndex) {
    long slowest = lastIndex;
    for (FollowerStatus follower : followers) {
      slowest = Math.min(slowest, follower.matchIndex());
    }
    return lastIndex - slowest;
  }
}

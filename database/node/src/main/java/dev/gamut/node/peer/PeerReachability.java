package dev.gamut.node.peer;

import dev.gamut.base.NodeId;
import java.util.HashMap;
import java.util.Map;

/// One event loop's copy of the verdicts of the [FailureDetector].
public final class PeerReachability {
  /// The time that a starting node gives distant peers to connect.
  private static final long FIRST_CONTACT_NANOS = 5_000_000_000L;

  private final Map<NodeId, Boolean> alive = new HashMap<>();

  public void set(NodeId peer, boolean isAlive) {
    alive.put(peer, isAlive);
  }

  /// Returns whether a peer has stopped, or has been silent for an election timeout.
  public boolean isUnreachable(NodeId peer, long uptimeNanos) {
    return !alive.getOrDefault(peer, uptimeNanos < FIRST_CONTACT_NANOS);
  }
}

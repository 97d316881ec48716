package dev.gamut.replication.leaderless.state;

import dev.gamut.base.NodeId;
import java.util.Set;
import java.util.TreeSet;

/// Tracks the nodes that failed to respond in time and have sent nothing since. It is only a hint
/// that never excludes a node from a quorum: it determines which replicas are queried last, and
/// when handoff nodes are used immediately.
public final class UnresponsiveReplicas {
  private final Set<NodeId> away = new TreeSet<>();

  public void contacted(NodeId node) {
    away.remove(node);
  }

  public void unresponsive(NodeId node) {
    away.add(node);
  }

  public boolean isAway(NodeId node) {
    return away.contains(node);
  }
}

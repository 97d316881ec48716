package dev.gamut.replication.leaderless.state;

import dev.gamut.base.NodeId;
import java.util.Set;
import java.util.TreeSet;

/// Nodes that have kept others waiting and were not heard since. Nobody is left out for it: it only
/// decides for whom a handoff node stands in at once, and who is asked last.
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

package dev.gamut.replication.paxos;

import dev.gamut.base.NodeId;
import java.util.Collection;
import java.util.List;

/// The acceptors of a partition, and the rule for their quorums.
///
/// @param asked all acceptors to which messages are sent
/// @param sets a quorum must contain a majority of each of these sets
public record Acceptors(List<NodeId> asked, List<List<NodeId>> sets) {
  public Acceptors {
    asked = List.copyOf(asked);
    sets = List.copyOf(sets);
  }

  /// Returns acceptors of which any majority is a quorum.
  public static Acceptors of(List<NodeId> all) {
    return new Acceptors(all, List.of(all));
  }

  boolean isQuorum(Collection<NodeId> answered) {
    for (List<NodeId> set : sets) {
      int count = 0;
      for (NodeId node : set) {
        count += answered.contains(node) ? 1 : 0;
      }
      if (count <= set.size() / 2) {
        return false;
      }
    }
    return true;
  }
}

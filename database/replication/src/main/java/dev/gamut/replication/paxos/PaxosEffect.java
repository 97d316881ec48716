package dev.gamut.replication.paxos;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import java.util.List;

/// An action that a Paxos proposer asks its node to perform, in the order of emission.
public sealed interface PaxosEffect {
  /// Sends a message, which may be lost. A message to this node goes to its local acceptor.
  record Send(NodeId to, PaxosMessage message) implements PaxosEffect {}

  /// Asks the caller to inspect the key, which has no unfinished proposal, and to respond with
  /// [PaxosEvent.Propose], [PaxosEvent.ProposeNothing] or [PaxosEvent.Finish].
  ///
  /// @param views the items of a quorum that has promised; empty if this node made and applied the
  ///   last decision. The local item is then current, provided that the next proposal is decided
  /// @param proposedBefore whether an earlier proposal of this operation may have been decided by
  ///   any proposer, in which case the views show it
  record Choose(long operation, Bytes key, List<View> views, boolean proposedBefore)
      implements PaxosEffect {
    public Choose {
      views = List.copyOf(views);
    }
  }

  /// One acceptor's encoded item for a key, as returned with its promise.
  record View(NodeId from, Bytes bytes) {}

  /// The proposal of the operation is decided.
  ///
  /// @param accepted the acceptors that have accepted the proposal so far
  record Decided(long operation, List<NodeId> accepted) implements PaxosEffect {}

  /// Reports that a proposal without a change was decided: the key was as the caller saw it, and
  /// the operation's earlier proposals will never be decided.
  ///
  /// @param accepted the acceptors that have accepted the proposal so far
  record NothingDecided(long operation, List<NodeId> accepted) implements PaxosEffect {}

  /// Replaces the outstanding timer.
  record SetTimer(long atNanos) implements PaxosEffect {}
}

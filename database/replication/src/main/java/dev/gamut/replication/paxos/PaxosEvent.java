package dev.gamut.replication.paxos;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;

/// An input to a Paxos proposer: a request of its caller, an acceptor's response, or a timer.
public sealed interface PaxosEvent {
  /// Starts an operation that reads a key and may change it. The operations on one key run one at a
  /// time.
  ///
  /// @param operation a number by which the caller identifies the operation
  /// @param needsViews whether to read a quorum's items even if this proposer made the last
  ///   decision, because writes that bypass Paxos may be missing on this replica
  /// @param isRead whether the views of a quorum complete the operation without a proposal
  record Begin(long operation, Bytes key, boolean needsViews, boolean isRead)
      implements PaxosEvent {
    public Begin(long operation, Bytes key, boolean needsViews) {
      this(operation, key, needsViews, false);
    }

    public Begin(long operation, Bytes key) {
      this(operation, key, false);
    }
  }

  /// Responds to [PaxosEffect.Choose] with the proposal to decide.
  ///
  /// @param proposal the key's complete new state, or a change that yields it on any replica,
  ///   because a replica may not know the earlier decisions
  record Propose(long operation, Bytes proposal) implements PaxosEvent {}

  /// Responds to [PaxosEffect.Choose] by proposing no change. Deciding that proves that no other
  /// proposer intervened, and that the operation's earlier proposals will never be decided.
  ///
  /// @param view the key's item, merged from the views. A replica that learns of this decision but
  ///   not of earlier ones must still obtain the item
  record ProposeNothing(long operation, Bytes view) implements PaxosEvent {}

  /// Responds to [PaxosEffect.Choose] by ending the operation without a proposal. Not allowed if
  /// the views were empty, or if an earlier proposal of the operation may still be decided.
  record Finish(long operation) implements PaxosEvent {}

  /// Removes an operation that is queued behind another one. Has no effect on any other operation.
  record Cancel(long operation) implements PaxosEvent {}

  record Received(NodeId from, PaxosMessage.Answer answer) implements PaxosEvent {}

  /// Reports that the local acceptor now rejects ballots of rounds below `refusedBelow`, and may
  /// have dropped their decisions. The proposer neither creates nor continues such ballots.
  record Raised(long refusedBelow) implements PaxosEvent {}

  record TimerFired() implements PaxosEvent {}
}

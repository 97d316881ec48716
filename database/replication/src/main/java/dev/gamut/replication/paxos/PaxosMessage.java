package dev.gamut.replication.paxos;

import dev.gamut.base.Bytes;
import java.util.List;

/// Messages between proposers and acceptors, and records of an acceptor's log. Any of them may be
/// lost, repeated or overtaken.
public sealed interface PaxosMessage {
  /// A message to an acceptor about a key.
  sealed interface OfKey extends PaxosMessage {
    Bytes key();
  }

  /// An acceptor's response to a proposer. It repeats the ID that the proposer gave to the round.
  sealed interface Answer extends PaxosMessage {
    long id();
  }

  /// A message between acceptors about the `BallotFloor`, which applies to all keys.
  sealed interface OfFloor extends PaxosMessage {}

  /// Phase 1: asks an acceptor to promise to reject all lower ballots for the key.
  record Prepare(long id, Bytes key, Ballot ballot) implements OfKey {}

  /// An acceptor's promise in response to `Prepare`.
  ///
  /// @param state the acceptor's state for the key, after the promise
  /// @param settledBelow see [BallotFloor]
  /// @param view the acceptor's encoded item for the key
  record Promise(long id, Ballot ballot, AcceptorState state, long settledBelow, Bytes view)
      implements Answer {
    /// Returns this promise with the acceptor's encoded item as its view.
    public Promise showing(Bytes held) {
      return new Promise(id, ballot, state, settledBelow, held);
    }
  }

  /// Phase 2: asks an acceptor to accept a proposal under a ballot.
  ///
  /// @param after see [AcceptorState#accept]
  record Accept(long id, Bytes key, Ballot ballot, Ballot after, Bytes proposal) implements OfKey {}

  record Accepted(long id, Ballot ballot) implements Answer {}

  /// Rejects a `Prepare` or an `Accept`, and reports the ballot that the acceptor has promised.
  record Refused(long id, Ballot ballot, Ballot promised) implements Answer {}

  /// Tells an acceptor that a proposal is decided, so that it applies the proposal to the item.
  record Commit(long id, Bytes key, Ballot ballot, Bytes proposal) implements OfKey {}

  record Committed(long id, Ballot ballot) implements Answer {}

  /// Makes a joining acceptor merge another acceptor's state for a key. Used only as a log record.
  record Adopt(long id, Bytes key, AcceptorState state) implements OfKey {}

  /// Asks an acceptor to raise its ballot floor to a round, and to report once it knows the outcome
  /// of every proposal that it accepted below that round.
  record Settle(long below) implements OfFloor {}

  /// Reports that the sender rejects ballots below a round, and knows the outcome of every proposal
  /// that it accepted below that round.
  record Settled(long below) implements OfFloor {}

  /// Raises the acceptor's ballot floor to at least the given one. Used only as a log record.
  record Raise(BallotFloor floor) implements PaxosMessage {}

  /// Removes the states of those keys for which [BallotFloor#mayDrop] holds. Used only as a log
  /// record.
  ///
  /// @param settledBelow the round below which every acceptor knows the outcome of its accepted
  ///   proposals
  record Drop(List<Bytes> keys, long settledBelow) implements PaxosMessage {
    public Drop {
      keys = List.copyOf(keys);
    }
  }
}

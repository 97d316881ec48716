package dev.gamut.replication.paxos;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;

/// An acceptor's promise for all keys of a partition at once, which lets it drop the states of
/// individual keys ([AcceptorGarbageCollection]). The floor only rises, and is durable before it is
/// reported. Both fields are ballot rounds.
///
/// `refusedBelow varint · settledBelow varint`.
///
/// @param refusedBelow ballots of rounds below it are neither promised nor accepted any more
/// @param settledBelow below this round, no acceptor has or will have a proposal whose outcome it
///   does not know, and the states of decided keys may have been dropped here
public record BallotFloor(long refusedBelow, long settledBelow) {
  public static final BallotFloor NONE = new BallotFloor(0, 0);

  /// Returns whether a ballot's round is below the given round.
  static boolean isBelow(Ballot ballot, long round) {
    return Long.compareUnsigned(ballot.round(), round) < 0;
  }

  boolean refuses(Ballot ballot) {
    return isBelow(ballot, refusedBelow);
  }

  /// Returns the ballot that this floor implicitly promises for every key.
  Ballot promised() {
    return new Ballot(refusedBelow, 0);
  }

  /// Returns the field-wise maximum of this floor and another.
  public BallotFloor raisedTo(BallotFloor other) {
    return new BallotFloor(
        Math.max(refusedBelow, other.refusedBelow), Math.max(settledBelow, other.settledBelow));
  }

  /// Returns whether a key's state can be dropped: this floor implies its promise, and no acceptor
  /// can mistake its decision for an undecided proposal.
  ///
  /// @param settled the round below which every acceptor knows the outcome of its accepted
  ///   proposals
  public boolean mayDrop(AcceptorState state, long settled) {
    return !state.isInDoubt()
        && isBelow(state.promised(), refusedBelow)
        && isBelow(state.committed(), settled);
  }

  public void write(ByteWriter out) {
    out.varint(refusedBelow).varint(settledBelow);
  }

  public static BallotFloor read(ByteReader in) throws MalformedException {
    return new BallotFloor(in.varint(), in.varint());
  }
}

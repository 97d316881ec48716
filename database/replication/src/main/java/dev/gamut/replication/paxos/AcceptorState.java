package dev.gamut.replication.paxos;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.MalformedException;
import org.jspecify.annotations.Nullable;

/// The durable state of an acceptor for one key. Every change is durable before it is reported.
///
/// Format 1: `format u8 = 1 · promised · accepted · proposal · committed`.
///
/// @param promised the highest promised ballot; lower ones are rejected
/// @param accepted the ballot of the last accepted proposal; [Ballot#NONE] for none
/// @param proposal the last accepted proposal
/// @param committed the highest ballot that is known to be decided, and is applied to the item
public record AcceptorState(Ballot promised, Ballot accepted, Bytes proposal, Ballot committed) {
  private static final int FORMAT = 1;

  public static final AcceptorState NOTHING =
      new AcceptorState(Ballot.NONE, Ballot.NONE, Bytes.EMPTY, Ballot.NONE);

  /// Returns whether the accepted proposal may have been decided without this acceptor knowing it.
  public boolean isInDoubt() {
    return accepted.compareTo(committed) > 0;
  }

  /// Returns the state after a prepare request, which is unchanged unless the ballot is higher.
  public AcceptorState prepare(Ballot ballot) {
    return ballot.compareTo(promised) > 0 || Defect.PROMISE_ANY_BALLOT.isPlanted()
        ? new AcceptorState(ballot, accepted, proposal, committed)
        : this;
  }

  /// Returns the state after an accept request, which is unchanged if the request is rejected.
  ///
  /// @param after the proposer's last decided ballot, which this one continues; equal to `ballot`
  ///   if the proposer ran the prepare phase
  public AcceptorState accept(Ballot ballot, Ballot after, Bytes value) {
    boolean promisedIt = ballot.equals(after) && ballot.compareTo(promised) >= 0;
    boolean continues = promised.equals(after) && ballot.compareTo(promised) > 0;
    return promisedIt || continues ? new AcceptorState(ballot, ballot, value, committed) : this;
  }

  /// Returns the state after learning of a decision, which settles all proposals accepted before
  /// it.
  public AcceptorState commit(Ballot ballot) {
    if (ballot.compareTo(committed) <= 0) {
      return this;
    }
    Ballot atLeast = promised.compareTo(ballot) > 0 ? promised : ballot;
    return accepted.compareTo(ballot) > 0
        ? new AcceptorState(atLeast, accepted, proposal, ballot)
        : new AcceptorState(atLeast, Ballot.NONE, Bytes.EMPTY, ballot);
  }

  /// Returns this state merged with another acceptor's. A new acceptor thus inherits the promises
  /// of the others, and the latest proposal that may have been decided.
  public AcceptorState adopt(AcceptorState other) {
    Ballot known = later(committed, other.committed);
    AcceptorState latest = accepted.compareTo(other.accepted) >= 0 ? this : other;
    boolean settled = latest.accepted.compareTo(known) <= 0;
    return new AcceptorState(
        later(promised, other.promised),
        settled ? Ballot.NONE : latest.accepted,
        settled ? Bytes.EMPTY : latest.proposal,
        known);
  }

  private static Ballot later(Ballot one, Ballot other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  public Bytes encode() {
    ByteWriter out = new ByteWriter(32 + proposal.length()).u8(FORMAT);
    promised.write(out);
    accepted.write(out);
    committed.write(out.bytes(proposal));
    return out.take();
  }

  public static AcceptorState decode(Bytes bytes) throws MalformedException {
    ByteReader in = new ByteReader(bytes);
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("acceptor format " + format + " is not known here");
    }
    Ballot promised = Ballot.read(in);
    Ballot accepted = Ballot.read(in);
    AcceptorState state = new AcceptorState(promised, accepted, in.bytes(), Ballot.read(in));
    in.finish();
    return state;
  }

  /// An acceptor's reaction to a message about a key. It depends only on the message, the key's
  /// state and the ballot floor of all keys.
  ///
  /// @param state the key's new state, which must be durable before the response is sent
  /// @param answer the response, or null for none. A promise does not contain the item yet
  public record AcceptorResult(AcceptorState state, @Nullable PaxosMessage answer) {
    public static AcceptorResult of(
        PaxosMessage.OfKey question, AcceptorState before, BallotFloor floor) {
      return switch (question) {
        case PaxosMessage.Prepare(long id, _, Ballot ballot) -> {
          AcceptorState after = floor.refuses(ballot) ? before : before.prepare(ballot);
          yield after.promised().equals(ballot) && !floor.refuses(ballot)
              ? new AcceptorResult(
                  after,
                  new PaxosMessage.Promise(id, ballot, after, floor.settledBelow(), Bytes.EMPTY))
              : refused(id, ballot, before, floor);
        }
        case PaxosMessage.Accept(long id, _, Ballot ballot, Ballot then, Bytes proposal) -> {
          AcceptorState after =
              floor.refuses(ballot) ? before : before.accept(ballot, then, proposal);
          yield after.accepted().equals(ballot) && !floor.refuses(ballot)
              ? new AcceptorResult(after, new PaxosMessage.Accepted(id, ballot))
              : refused(id, ballot, before, floor);
        }
        case PaxosMessage.Commit(long id, _, Ballot ballot, _) ->
            new AcceptorResult(
                commit(before, ballot, floor), new PaxosMessage.Committed(id, ballot));
        case PaxosMessage.Adopt(_, _, AcceptorState other) ->
            new AcceptorResult(before.adopt(other), null);
      };
    }

    private static AcceptorResult refused(
        long id, Ballot ballot, AcceptorState before, BallotFloor floor) {
      DefensiveBranch.STALE_BALLOT_REJECTED.taken();
      Ballot least = floor.promised();
      Ballot promised = before.promised().compareTo(least) > 0 ? before.promised() : least;
      return new AcceptorResult(before, new PaxosMessage.Refused(id, ballot, promised));
    }

    /// A late commit does not recreate state that was garbage-collected. That state is not needed,
    /// because the item contains this decision or a later one.
    private static AcceptorState commit(AcceptorState before, Ballot ballot, BallotFloor floor) {
      return before.equals(AcceptorState.NOTHING) && floor.refuses(ballot)
          ? before
          : before.commit(ballot);
    }
  }
}

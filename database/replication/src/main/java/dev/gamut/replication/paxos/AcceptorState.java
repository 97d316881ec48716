package dev.gamut.replication.paxos;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.MalformedException;
import org.jspecify.annotations.Nullable;

/// The durable state of an acceptor for a key. Every change is durable before anybody hears of it.
///
/// Format 1: `format u8 = 1 · promised · accepted · proposal · committed`.
///
/// @param promised nothing below it is promised or accepted any more
/// @param accepted the ballot of what was accepted last; [Ballot#NONE] for nothing
/// @param proposal what that was
/// @param committed the highest ballot that is known to be decided, and is in the item
public record AcceptorState(Ballot promised, Ballot accepted, Bytes proposal, Ballot committed) {
  private static final int FORMAT = 1;

  public static final AcceptorState NOTHING =
      new AcceptorState(Ballot.NONE, Ballot.NONE, Bytes.EMPTY, Ballot.NONE);

  /// Whether what was accepted may be decided without being known to be.
  public boolean isInDoubt() {
    return accepted.compareTo(committed) > 0;
  }

  /// The state after a promise of a ballot, now or before; the same when it must not be.
  public AcceptorState prepare(Ballot ballot) {
    return ballot.compareTo(promised) > 0 || Defect.PROMISE_ANY_BALLOT.isPlanted()
        ? new AcceptorState(ballot, accepted, proposal, committed)
        : this;
  }

  /// The state after an accepted proposal, now or before; the same when it must not be.
  ///
  /// @param after the ballot that the proposer had decided last, which it continues; the same as
  ///   `ballot` when it has asked for a promise
  public AcceptorState accept(Ballot ballot, Ballot after, Bytes value) {
    boolean promisedIt = ballot.equals(after) && ballot.compareTo(promised) >= 0;
    boolean continues = promised.equals(after) && ballot.compareTo(promised) > 0;
    return promisedIt || continues ? new AcceptorState(ballot, ballot, value, committed) : this;
  }

  /// The state once a decision is known: whatever was accepted before it is settled.
  public AcceptorState commit(Ballot ballot) {
    if (ballot.compareTo(committed) <= 0) {
      return this;
    }
    Ballot atLeast = promised.compareTo(ballot) > 0 ? promised : ballot;
    return accepted.compareTo(ballot) > 0
        ? new AcceptorState(atLeast, accepted, proposal, ballot)
        : new AcceptorState(atLeast, Ballot.NONE, Bytes.EMPTY, ballot);
  }

  /// The state together with that of another acceptor: a new acceptor has promised what others had,
  /// and accepted the latest of what may be decided.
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

  /// The result of a message to an acceptor about a key: a function of that, of the key's state and
  /// of the floor under all keys.
  ///
  /// @param state the key's from then on, durable before anybody has the answer
  /// @param answer null for none; a promise does not show the item yet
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

    /// A late decision brings no state back that was dropped: it is not needed to know it, and the
    /// item has it, or a later one.
    private static AcceptorState commit(AcceptorState before, Ballot ballot, BallotFloor floor) {
      return before.equals(AcceptorState.NOTHING) && floor.refuses(ballot)
          ? before
          : before.commit(ballot);
    }
  }
}

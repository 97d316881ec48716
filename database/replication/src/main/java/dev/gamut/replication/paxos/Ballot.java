package dev.gamut.replication.paxos;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import org.jspecify.annotations.Nullable;

/// The unique number of a Paxos attempt to decide a value. A higher ballot overrides a lower one.
///
/// A proposer can *continue* its last decided ballot without a prepare phase. No other proposer's
/// ballot sorts between a ballot and its continuations. A competing ballot above the first is
/// therefore also above the continuations, which only their proposer may have accepted.
///
/// @param proposer an ID that differs for each proposer and each of its starts; incremented for
///   each continuation
public record Ballot(long round, long proposer) implements Comparable<Ballot> {
  /// Before every ballot.
  public static final Ballot NONE = new Ballot(0, 0);

  private static final long STEPS = 0xffff_ffffL;

  /// Returns a proposer ID for a new process. The ID must change at a restart, because proposals
  /// that the previous process sent without a prepare phase may still be in transit, under ballots
  /// that the new process would otherwise use.
  static long newProposer(long origin, RandomSource entropy) {
    return origin << 32 | (entropy.nextLong() >>> 33);
  }

  /// Returns the ballot that continues this one without a prepare phase; null if none is left, so
  /// that the proposer must prepare again.
  @Nullable Ballot following() {
    return (proposer & STEPS) == STEPS ? null : new Ballot(round, proposer + 1);
  }

  /// Returns a ballot for a proposer in a later round than this one, and at least `roundMin`.
  public Ballot next(long proposer, long roundMin) {
    return new Ballot(Math.max(round + 1, roundMin), proposer);
  }

  public void write(ByteWriter out) {
    out.varint(round).varint(proposer);
  }

  public static Ballot read(ByteReader in) throws MalformedException {
    return new Ballot(in.varint(), in.varint());
  }

  @Override
  public int compareTo(Ballot other) {
    int order = Long.compareUnsigned(round, other.round);
    return order != 0 ? order : Long.compareUnsigned(proposer, other.proposer);
  }

  @Override
  public String toString() {
    return round + "." + proposer;
  }
}

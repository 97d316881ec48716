package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;

/// The default read and write quorums of a leaderless or multi-leader table, which a request can
/// override. They correspond to R and W in Dynamo; N is the table's replica count. Immutable.
///
/// @param read the number of replicas that must respond to a read
/// @param write the number of replicas that must store a write durably before it is acknowledged
/// @param sloppy whether a handoff node may substitute for an unreachable replica (hinted handoff)
/// @param conflict how concurrent writes of a key are resolved
/// @param conditionalOnly whether unconditional writes are rejected. A majority then decides every
///   write, regardless of its quorum, and every read that specifies no consistency level
public record Quorums(
    int read, int write, boolean sloppy, ConflictPolicy conflict, boolean conditionalOnly) {
  private static final int SLOPPY = 1;
  private static final int CONDITIONAL_ONLY = 2;

  /// The value for tables whose strategy has no configurable quorums.
  public static final Quorums NONE = new Quorums(0, 0, false, ConflictPolicy.SIBLINGS);

  public Quorums {
    Invariant.requireGiven(conflict, "conflict");
    Invariant.require(
        !sloppy || !conditionalOnly,
        "a conditional-only table cannot use sloppy quorums%s",
        ": handoff nodes cannot decide conditional writes");
    Invariant.require(
        conflict != ConflictPolicy.COUNTER || (!sloppy && !conditionalOnly),
        "a counter table cannot be %s",
        sloppy
            ? "sloppy: only its replicas can detect that a retried addition was already"
                + " applied"
            : "conditional-only: counter writes have no conditions");
  }

  /// Creates quorums for a table that accepts unconditional writes.
  public Quorums(int read, int write, boolean sloppy, ConflictPolicy conflict) {
    this(read, write, sloppy, conflict, false);
  }

  /// Returns a copy of these quorums with the given conflict policy.
  public Quorums with(ConflictPolicy conflict) {
    return new Quorums(read, write, sloppy, conflict, conditionalOnly);
  }

  /// Returns a copy of these quorums with the given read and write quorums.
  ///
  /// @throws IllegalArgumentException if the table is conditional-only
  public Quorums with(int read, int write) {
    Invariant.require(
        !conditionalOnly,
        "a conditional-only table has no configurable quorums%s",
        ": a majority decides each write");
    return new Quorums(read, write, sloppy, conflict);
  }

  /// Returns a copy of these quorums in which handoff nodes may substitute for unreachable
  /// replicas.
  ///
  /// @throws IllegalArgumentException if the table is conditional-only or stores counters
  public Quorums orSloppy() {
    return new Quorums(read, write, true, conflict, conditionalOnly);
  }

  /// The same for another number of replicas: what was a majority stays one.
  ///
  /// @param before 0 when that was left open, and majorities with it
  Quorums resized(int before, int after) {
    int usual = before == 0 ? 0 : before / 2 + 1;
    int majority = after / 2 + 1;
    return new Quorums(
        read == usual ? majority : read,
        write == usual ? majority : write,
        sloppy,
        conflict,
        conditionalOnly);
  }

  /// Returns a copy of these quorums for a table that accepts only conditional writes.
  ///
  /// @throws IllegalArgumentException if the quorums are sloppy or the table stores counters
  public Quorums onlyConditional() {
    return new Quorums(read, write, sloppy, conflict, true);
  }

  /// Returns strict majority quorums for reads and writes, with [ConflictPolicy#SIBLINGS].
  public static Quorums majorities(int replicaCount) {
    int majority = replicaCount / 2 + 1;
    return new Quorums(majority, majority, false, ConflictPolicy.SIBLINGS);
  }

  void requireWithin(int replicaCount) {
    requireWithin("read", read, replicaCount);
    requireWithin("write", write, replicaCount);
  }

  /// Validates the quorum of a request before its table is known.
  ///
  /// @param quorum the requested quorum; 0 for none
  /// @throws IllegalArgumentException if it is negative or exceeds the maximum number of replicas
  public static void requireOfRequest(int quorum) {
    Invariant.require(
        quorum >= 0 && quorum <= Limits.REPLICA_COUNT_MAX,
        "invalid quorum %d: a partition has 1 to %d replicas",
        quorum,
        Limits.REPLICA_COUNT_MAX);
  }

  private static void requireWithin(String what, int quorum, int replicaCount) {
    Invariant.require(
        quorum >= 1 && quorum <= replicaCount,
        "invalid %s quorum %d: it must be from 1 to the number of replicas, %d",
        what,
        quorum,
        replicaCount);
  }

  /// Returns whether a read from `readers` replicas sees the latest acknowledged write or a write
  /// in flight. This requires R + W > N and strict quorums, and never holds for a conditional-only
  /// table.
  public boolean isRegular(int readers, int replicaCount) {
    return !sloppy && !conditionalOnly && readers + write > replicaCount;
  }

  /// Returns the number of replicas that must respond to a regular read.
  public int regularReaders(int replicaCount) {
    return replicaCount + 1 - write;
  }

  public void write(ByteWriter out) {
    int flags = (sloppy ? SLOPPY : 0) | (conditionalOnly ? CONDITIONAL_ONLY : 0);
    out.u8(read).u8(write).u8(flags).u8(conflict.ordinal());
  }

  public static Quorums read(ByteReader in) throws MalformedException {
    int read = in.u8();
    int write = in.u8();
    int flags = in.u8();
    if (flags >= SLOPPY + CONDITIONAL_ONLY) {
      throw new MalformedException("quorums with flags " + flags);
    }
    return in.valid(
        "quorums",
        each ->
            new Quorums(
                read,
                write,
                (flags & SLOPPY) != 0,
                ConflictPolicy.of(each.u8()),
                (flags & CONDITIONAL_ONLY) != 0));
  }
}

package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.OperationId;
import dev.gamut.model.Priority;
import dev.gamut.model.Quorums;

/// What every request carries around its operation, used yet or not.
///
/// @param requestId unique on its connection; the answer repeats it
/// @param principal who asks, as identified elsewhere; empty for nobody in particular
/// @param remainingNanos time left when it was sent, never an absolute clock; see also [SendTime]
/// @param use the client's description of the call, see [TableUse#code]; 0 for none. In a read of
///   the catalog, the latest catalog format that the client reads; 0 up to release 0.5.0
/// @param session what the caller has seen so far; empty for no session
/// @param epoch of the partition's descriptor that the caller knows
/// @param quorum replicas of a leaderless table that must answer a read, or have a write durably; 0
///   for as many as the table says
/// @param attempts at a write; only a first one matters to other operations
/// @param passOn whether a node that cannot carry it out is asked to pass it on to one that can:
///   the caller does not reach that one itself. What is passed on does not ask so again
public record Envelope(
    long requestId,
    String principal,
    Priority priority,
    long remainingNanos,
    OperationId operation,
    long use,
    Level level,
    Bytes session,
    PartitionId partition,
    long epoch,
    boolean receiptWanted,
    int quorum,
    Attempts attempts,
    boolean passOn) {
  private static final int DEFAULT_LEVEL = 1;
  private static final int RECEIPT_WANTED = 2;
  private static final int HAS_PRINCIPAL = 4;
  private static final int HAS_SESSION = 8;
  private static final int HAS_USE = 16;
  private static final int HAS_QUORUM = 32;
  private static final int HAS_AGE = 64;
  private static final int PASS_ON = 128;
  private static final int HAS_TRANSIT = 256;
  private static final int OF_SITE = 512;
  private static final int KNOWN_FLAGS = 1023;
  private static final Priority[] PRIORITIES = Priority.values();

  public Envelope {
    Quorums.requireOfRequest(quorum);
  }

  /// Of a request that a node makes itself.
  public static Envelope own(
      Priority priority, long remainingNanos, PartitionId partition, long epoch) {
    return own(priority, remainingNanos, partition, epoch, OperationId.NONE, false);
  }

  /// Of a request that a node makes itself, in the name of a client's operation.
  public static Envelope own(
      Priority priority,
      long remainingNanos,
      PartitionId partition,
      long epoch,
      OperationId operation,
      boolean passOn) {
    return new Envelope(
        0,
        "",
        priority,
        remainingNanos,
        operation,
        0,
        Level.OF_TABLE,
        Bytes.EMPTY,
        partition,
        epoch,
        false,
        0,
        Attempts.FIRST,
        passOn);
  }

  /// Fields that are mostly empty cost a bit each until they are used.
  public void write(ByteWriter out) {
    int flags =
        (level.equals(Level.OF_TABLE) ? DEFAULT_LEVEL : 0)
            | (receiptWanted ? RECEIPT_WANTED : 0)
            | (principal.isEmpty() ? 0 : HAS_PRINCIPAL)
            | (session.isEmpty() ? 0 : HAS_SESSION)
            | (use == 0 ? 0 : HAS_USE)
            | (quorum == 0 ? 0 : HAS_QUORUM)
            | (attempts.ageNanos() == 0 ? 0 : HAS_AGE)
            | (passOn ? PASS_ON : 0)
            | (attempts.transitNanos() == 0 ? 0 : HAS_TRANSIT)
            | (attempts.isOfSite() ? OF_SITE : 0);
    out.varint(requestId).varint(flags).u8(priority.ordinal()).varint(remainingNanos);
    operation.write(out);
    out.varint(partition.value()).varint(epoch);
    if ((flags & DEFAULT_LEVEL) == 0) {
      level.write(out);
    }
    if ((flags & HAS_PRINCIPAL) != 0) {
      out.text(principal);
    }
    if ((flags & HAS_SESSION) != 0) {
      out.bytes(session);
    }
    if ((flags & HAS_USE) != 0) {
      out.i64(use);
    }
    if ((flags & HAS_QUORUM) != 0) {
      out.u8(quorum);
    }
    if ((flags & HAS_AGE) != 0) {
      out.varint(attempts.ageNanos());
    }
    if ((flags & HAS_TRANSIT) != 0) {
      out.varint(attempts.transitNanos());
    }
  }

  public static Envelope read(ByteReader in) throws MalformedException {
    long requestId = in.varint();
    long known = in.varint();
    if ((known & ~KNOWN_FLAGS) != 0) {
      throw new MalformedException("unknown flags " + known);
    }
    int flags = (int) known;
    int priority = in.u8();
    if (priority >= PRIORITIES.length) {
      throw new MalformedException("unknown priority " + priority);
    }
    long remainingNanos = in.varint();
    OperationId operation = OperationId.read(in);
    long partition = in.varint();
    if (partition < 0 || remainingNanos < 0) {
      throw new MalformedException("a number out of range");
    }
    long epoch = in.varint();
    Level level = (flags & DEFAULT_LEVEL) != 0 ? Level.OF_TABLE : Level.read(in);
    String principal = (flags & HAS_PRINCIPAL) != 0 ? in.text() : "";
    Bytes session = (flags & HAS_SESSION) != 0 ? in.bytes() : Bytes.EMPTY;
    long use = (flags & HAS_USE) != 0 ? in.i64() : 0;
    int quorum = (flags & HAS_QUORUM) != 0 ? in.u8() : 0;
    if (quorum > Limits.REPLICA_COUNT_MAX) {
      throw new MalformedException("invalid quorum: " + quorum);
    }
    long ageNanos = (flags & HAS_AGE) != 0 ? in.varint() : 0;
    long transitNanos = (flags & HAS_TRANSIT) != 0 ? in.varint() : 0;
    return new Envelope(
        requestId,
        principal,
        PRIORITIES[priority],
        remainingNanos,
        operation,
        use,
        level,
        session,
        new PartitionId(partition),
        epoch,
        (flags & RECEIPT_WANTED) != 0,
        quorum,
        Attempts.checked(ageNanos, transitNanos, (flags & OF_SITE) != 0),
        (flags & PASS_ON) != 0);
  }

  /// The same request for another level.
  public Envelope at(Level other, boolean withReceipt) {
    return reading(other, session, withReceipt);
  }

  /// Returns the same request with another session state.
  public Envelope withSession(Bytes other) {
    return reading(level, other, receiptWanted);
  }

  private Envelope reading(Level other, Bytes newSession, boolean withReceipt) {
    return new Envelope(
        requestId,
        principal,
        priority,
        remainingNanos,
        operation,
        use,
        other,
        newSession,
        partition,
        epoch,
        withReceipt,
        quorum,
        attempts,
        passOn);
  }

  /// The same request after it was on its way for so long: nothing of that is left any more.
  ///
  /// @param isOvertaken whether a later attempt may have been carried out before this one
  Envelope late(long nanos, boolean isOvertaken) {
    return with(
        requestId,
        Math.max(0, remainingNanos - nanos),
        isOvertaken ? attempts.overtaken(nanos) : attempts.after(nanos),
        passOn);
  }

  /// Returns this envelope with [Attempts#timed] attempts.
  Envelope timed() {
    return with(requestId, remainingNanos, attempts.timed(), passOn);
  }

  /// The same request in the name of a user that is known by its connection.
  public Envelope inNameOf(String user) {
    return new Envelope(
        requestId,
        user,
        priority,
        remainingNanos,
        operation,
        use,
        level,
        session,
        partition,
        epoch,
        receiptWanted,
        quorum,
        attempts,
        passOn);
  }

  /// Returns whether a node may forward the request to a table's replica: because the client has
  /// asked for that, or because a follower is too stale for the level.
  public boolean mayBeForwardedToReplica() {
    Level.Kind kind = level.rungs().getFirst().kind();
    return (passOn || kind == Level.Kind.SESSION || kind == Level.Kind.BOUNDED)
        && !partition.equals(PartitionId.CATALOG);
  }

  /// The same request as a node passes it on, some time after it came.
  public Envelope forwarded(long newRequestId, long newRemainingNanos) {
    long later = Math.max(0, remainingNanos - newRemainingNanos);
    return with(newRequestId, newRemainingNanos, attempts.after(later), false);
  }

  private Envelope with(
      long newRequestId, long newRemainingNanos, Attempts newAttempts, boolean newPassOn) {
    return new Envelope(
        newRequestId,
        principal,
        priority,
        newRemainingNanos,
        operation,
        use,
        level,
        session,
        partition,
        epoch,
        receiptWanted,
        quorum,
        newAttempts,
        newPassOn);
  }
}

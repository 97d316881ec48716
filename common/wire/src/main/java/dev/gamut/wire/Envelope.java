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

/// The routing, deadline and consistency fields that accompany every operation. See
/// `docs/internals/formats/frames.md` for the layout.
///
/// @param requestId unique on its connection; the response repeats it
/// @param principal the user, who is authenticated elsewhere; empty for an anonymous request
/// @param remainingNanos the time left when the request was sent, never an absolute time; see also
///   [FrameSendTime]
/// @param use the client's description of the call, see [TableUse#code]; 0 for none. In a read of
///   the catalog, the latest catalog format that the client reads; 0 up to release 0.5.0
/// @param session the writes that the caller's session has observed; empty for no session
/// @param epoch the epoch of the caller's partition descriptor
/// @param quorum how many replicas of a leaderless table must respond to a read, or store a write
///   durably; 0 for the table's default
/// @param attempts the retry history of a write. For other operations, it only matters whether this
///   is the first attempt
/// @param passOn whether a node that cannot execute the request should forward it to one that can,
///   which the caller cannot reach itself. A forwarded request does not have this flag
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
    WriteRetryHistory attempts,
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

  /// Returns the envelope of a request that originates on a node.
  public static Envelope own(
      Priority priority, long remainingNanos, PartitionId partition, long epoch) {
    return own(priority, remainingNanos, partition, epoch, OperationId.NONE, false);
  }

  /// Returns the envelope of a request that a node sends on behalf of a client's operation.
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
        WriteRetryHistory.FIRST,
        passOn);
  }

  /// Encodes this envelope. A field that is usually empty takes only a flag bit unless it is set.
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
        WriteRetryHistory.checked(ageNanos, transitNanos, (flags & OF_SITE) != 0),
        (flags & PASS_ON) != 0);
  }

  /// Returns a copy with another consistency level.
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

  /// Returns a copy with a delay in transit deducted from the remaining time.
  ///
  /// @param isOvertaken whether a later attempt may have been executed before this one
  Envelope late(long nanos, boolean isOvertaken) {
    return with(
        requestId,
        Math.max(0, remainingNanos - nanos),
        isOvertaken ? attempts.overtaken(nanos) : attempts.after(nanos),
        passOn);
  }

  /// Returns a copy that accumulates the request's delays in transit; see
  /// [WriteRetryHistory#timed].
  Envelope timed() {
    return with(requestId, remainingNanos, attempts.timed(), passOn);
  }

  /// Returns a copy whose principal is the user that the connection has authenticated.
  public Envelope withPrincipal(String user) {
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

  /// Returns whether a node may forward this request to another replica. It may if the client has
  /// requested forwarding, or for a `session` or `bounded` read, for which a follower can be too
  /// stale. Always false for a request to the catalog.
  public boolean mayBeForwardedToReplica() {
    Level.Kind kind = level.rungs().getFirst().kind();
    return (passOn || kind == Level.Kind.SESSION || kind == Level.Kind.BOUNDED)
        && !partition.equals(PartitionId.CATALOG);
  }

  /// Returns the envelope with which a node forwards the request, some time after it arrived.
  public Envelope forwarded(long newRequestId, long newRemainingNanos) {
    long later = Math.max(0, remainingNanos - newRemainingNanos);
    return with(newRequestId, newRemainingNanos, attempts.after(later), false);
  }

  private Envelope with(
      long newRequestId, long newRemainingNanos, WriteRetryHistory newAttempts, boolean newPassOn) {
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

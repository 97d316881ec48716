package dev.gamut.replication.raft.log;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;

/// An entry of the log. Two entries with the same index and term are the same entry (Raft §3.5).
///
/// Format 1:
///
///     index    varint
///     term     varint
///     time     i64
///     kind     u8      0 no operation, 1 command, 2 an entry that another leader's log had,
///                      3 a node has joined the term, 4 the group's members from now on
///     payload  bytes
///
/// @param index the position in the log, from 1
/// @param time assigned by the leader that proposed the entry; strictly increasing with the index
public record Entry(long index, long term, HybridTime time, Kind kind, Bytes payload) {
  /// The approximate size of an entry without its payload, in memory and in a message.
  public static final int OVERHEAD = 48;

  /// The type of an entry. The ordinals are stored, so the order must not change.
  public enum Kind {
    /// Appended by a new leader so that it can commit in its own term; has no payload.
    NOOP,
    COMMAND,
    /// Records a conflicting entry that a replica had, and that this leader's log replaces. The
    /// payload is that entry.
    LOST,
    /// Records that a node has adopted this leader's log, and has no conflicting entries left. The
    /// payload is a [LogAdoptionPayload].
    JOINED,
    /// Changes the membership from this entry on. The payload is a list of members.
    MEMBERS;

    static Kind of(int code) throws MalformedException {
      return switch (code) {
        case 0 -> NOOP;
        case 1 -> COMMAND;
        case 2 -> LOST;
        case 3 -> JOINED;
        case 4 -> MEMBERS;
        default -> throw new MalformedException("unknown kind of entry " + code);
      };
    }
  }

  public long sizeBytes() {
    return OVERHEAD + (long) payload.length();
  }

  public void write(ByteWriter out) {
    writeBody(out.varint(index));
  }

  public static Entry read(ByteReader in) throws MalformedException {
    return readBody(in.varint(), in);
  }

  /// Writes all fields but the index, which a message with consecutive entries encodes only once.
  public void writeBody(ByteWriter out) {
    out.varint(term).i64(time.value()).u8(kind.ordinal()).bytes(payload);
  }

  public static Entry readBody(long index, ByteReader in) throws MalformedException {
    long term = in.varint();
    HybridTime time = new HybridTime(in.i64());
    Kind kind = Kind.of(in.u8());
    if (index <= 0 || term <= 0) {
      throw new MalformedException("an entry at index " + index + " of term " + term);
    }
    return new Entry(index, term, time, kind, in.bytes());
  }
}

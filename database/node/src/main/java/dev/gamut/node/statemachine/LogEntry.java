package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A log entry as a state machine receives it, independent of the replication strategy.
///
/// A replica passes two other kinds of log entries to its table in formats that are never stored or
/// sent: a lost entry as `4 · index varint · term varint · time i64 · content`, and the record of a
/// replica that has joined the term with the prefix 5.
///
/// @param payload a [Command], a [Joined] record, a lost entry ([#asLost]), or empty for a no-op
public record LogEntry(long index, long term, HybridTime time, Bytes payload) {
  private static final int FORMAT = 1;

  /// The first byte of each kind of payload that is not a [Command]: a report of a lost entry, or a
  /// [Joined] record.
  private static final int LOST = 4;

  private static final int JOINED = 5;

  /// A log payload which records that a replica of a single-leader partition follows this term's
  /// leader: it has adopted the leader's log, and discarded any entries of its own that this log
  /// lacks. A new leader also logs one for itself.
  ///
  /// @param hasLostLog whether the replica has lost its log, and so cannot report the entries that
  ///   it had
  /// @param known for a new leader: the time before which it has every acknowledged write
  /// @param voters for a new leader: the nodes that may have led before; empty to use the replicas
  ///   in the catalog
  /// @param isUpgraded for a new leader: whether the cluster version is at least 0.6.0
  public record Joined(
      NodeId node, boolean hasLostLog, HybridTime known, List<NodeId> voters, boolean isUpgraded) {
    public Joined(NodeId node, boolean hasLostLog, HybridTime known, List<NodeId> voters) {
      this(node, hasLostLog, known, voters, false);
    }

    public Bytes encode() {
      ByteWriter out = new ByteWriter(20).u8(JOINED).varint(node.value());
      out.u8(hasLostLog ? 1 : 0).i64(known.value());
      return out.list(voters, voter -> out.varint(voter.value())).bool(isUpgraded).take();
    }
  }

  /// Encodes this entry for the journal, for strategies that have no log format of their own:
  /// `format u8 = 1 · term varint · time i64 · payload`. The journal stores the index.
  public void write(ByteWriter out) {
    writeHead(out);
    out.raw(payload);
  }

  /// Writes the format, term and time, which precede the payload in the journal record.
  public void writeHead(ByteWriter out) {
    out.u8(FORMAT).varint(term).i64(time.value());
  }

  public static LogEntry decode(long index, Bytes record) throws MalformedException {
    ByteReader in = new ByteReader(record);
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("entry format " + format + " is not known here");
    }
    return new LogEntry(index, in.varint(), new HybridTime(in.i64()), in.rest());
  }

  /// Returns the payload of a new log entry that reports this entry as lost: a single-leader
  /// replica had it, and the current leader's log does not.
  public Bytes asLost() {
    ByteWriter out = new ByteWriter(32 + payload.length()).u8(LOST).varint(index).varint(term);
    return out.i64(time.value()).raw(payload).take();
  }

  /// Returns the lost entry that this one reports, or null if it has another kind of payload.
  @Nullable LogEntry lost() throws MalformedException {
    if (payload.isEmpty() || payload.get(0) != LOST) {
      return null;
    }
    ByteReader in = new ByteReader(payload);
    in.u8();
    return new LogEntry(in.varint(), in.varint(), new HybridTime(in.i64()), in.rest());
  }

  /// Returns the [Joined] record in this entry, or null if it has another kind of payload.
  @Nullable Joined joined() throws MalformedException {
    if (payload.isEmpty() || payload.get(0) != JOINED) {
      return null;
    }
    ByteReader in = new ByteReader(payload);
    in.u8();
    return new Joined(
        new NodeId(in.natural()),
        in.u8() == 1,
        new HybridTime(in.i64()),
        in.list(1, each -> new NodeId(each.natural())),
        in.bool());
  }

  /// Returns whether the payload is a [Command].
  public boolean isCommand() {
    return !payload.isEmpty() && payload.get(0) != LOST && payload.get(0) != JOINED;
  }

  public AppliedPosition position() {
    return new AppliedPosition(index, term, time);
  }
}

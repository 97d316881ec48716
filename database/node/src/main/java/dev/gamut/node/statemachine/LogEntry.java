package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An entry as a machine sees it, whichever strategy ordered it.
///
/// @param payload a [Command], or empty for an entry that asks for nothing
public record LogEntry(long index, long term, HybridTime time, Bytes payload) {
  private static final int FORMAT = 1;

  /// What begins a payload that is no [Command].
  private static final int LOST = 4;

  private static final int JOINED = 5;

  /// A replica has the log of the leader of this term, and has given up whatever it had beyond it.
  ///
  /// @param hasLostLog it cannot say any more what that was
  /// @param known of a new leader: it has everything that was acknowledged before
  /// @param voters of a new leader: who may have led before; empty for those of the catalog
  /// @param isUpgraded of a new leader: whether the cluster version is at least 0.6.0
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

  /// The form in which a strategy without a log format of its own keeps entries in the journal:
  /// `format u8 = 1 · term varint · time i64 · payload`. The index is the journal's.
  public void write(ByteWriter out) {
    writeHead(out);
    out.raw(payload);
  }

  /// Writes the part that comes before the payload.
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

  /// An entry that says that another replica had this one, which is not in the log.
  public Bytes asLost() {
    ByteWriter out = new ByteWriter(32 + payload.length()).u8(LOST).varint(index).varint(term);
    return out.i64(time.value()).raw(payload).take();
  }

  /// What this entry says that another replica had; null if it says something else.
  @Nullable LogEntry lost() throws MalformedException {
    if (payload.isEmpty() || payload.get(0) != LOST) {
      return null;
    }
    ByteReader in = new ByteReader(payload);
    in.u8();
    return new LogEntry(in.varint(), in.varint(), new HybridTime(in.i64()), in.rest());
  }

  /// Who has joined the leader's term with this entry; null if it says something else.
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

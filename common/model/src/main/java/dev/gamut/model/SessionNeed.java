package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.model.internal.OperationIdDots;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a request says of its session: `stamp i64 · known bool · mark`. A [CausalPast] and
/// [dev.gamut.model.internal.SessionGaps] can follow.
///
/// From cluster version 1, the form `stamp i64 · 2 · count varint · node varint…` follows a token
/// overflow, and lists the replicas that may have the only copies of the session's past. A token
/// records them in its mark of partition 0: origin `o` sets bit `o % 63` of the sequence of entry
/// `2097147 + o / 63 % 4`.
///
/// @param stamp the latest that the session has seen, in any table: what it writes is stamped later
/// @param mark what it has seen of the request's partition; null when that is not known any more
public record SessionNeed(HybridTime stamp, @Nullable SessionMark mark) {
  /// Replaces `known` and the mark by a list of nodes; see [#encodeUntracked].
  private static final int WITH_HOLDERS = 2;

  /// Encodes the need of a session without a mark. It requires cluster version 0.6.
  ///
  /// @param holders the nodes that may have the only copies of writes that the session has seen
  public static Bytes encodeUntracked(HybridTime stamp, List<NodeId> holders) {
    ByteWriter out = new ByteWriter(32).i64(stamp.value()).u8(WITH_HOLDERS);
    return out.list(holders, node -> out.varint(node.value())).take();
  }

  /// Returns the holders in a need that [#decode] has accepted.
  public static List<NodeId> holders(Bytes encoded) {
    return accepted(encoded).holders();
  }

  /// Returns the past in a need that [#decode] has accepted, or null if the client tracks none.
  public static @Nullable CausalPast causalPast(Bytes encoded) {
    return accepted(encoded).past();
  }

  /// Returns the gaps in a need that [#decode] has accepted.
  public static Frontier gaps(Bytes encoded) {
    return accepted(encoded).gaps();
  }

  /// Returns the [OperationIdDots] of the key's puts that the session has seen. They follow the
  /// gaps.
  public static Frontier puts(Bytes encoded) {
    return OperationIdDots.among(gaps(encoded));
  }

  private record Fields(
      SessionNeed need, List<NodeId> holders, @Nullable CausalPast past, Frontier gaps) {}

  private static Fields accepted(Bytes encoded) {
    try {
      return read(encoded);
    } catch (MalformedException e) {
      throw new IllegalArgumentException("invalid session state", e);
    }
  }

  private static NodeId readNode(ByteReader in) throws MalformedException {
    int node = in.natural();
    if (node == 0) {
      throw new MalformedException("invalid node 0");
    }
    return new NodeId(node);
  }

  public Bytes encode() {
    ByteWriter out = new ByteWriter(32);
    return out.i64(stamp.value()).optional(mark, seen -> seen.write(out)).take();
  }

  public static SessionNeed decode(Bytes bytes) throws MalformedException {
    return read(bytes).need();
  }

  private static Fields read(Bytes bytes) throws MalformedException {
    ByteReader in = new ByteReader(bytes);
    HybridTime stamp = new HybridTime(in.i64());
    int form = in.u8();
    if (form > WITH_HOLDERS) {
      throw new MalformedException("unknown form " + form);
    }
    SessionMark mark = form == 1 ? SessionMark.read(in) : null;
    List<NodeId> holders = form == WITH_HOLDERS ? in.list(1, SessionNeed::readNode) : List.of();
    CausalPast past = in.remaining() > 0 ? CausalPast.read(in) : null;
    Frontier gaps = in.remaining() > 0 ? Frontier.read(in) : Frontier.EMPTY;
    in.finish();
    return new Fields(new SessionNeed(stamp, mark), holders, past, gaps);
  }
}

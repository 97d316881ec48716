package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A report of how a request was served, including the consistency level that was delivered.
/// Immutable.
///
/// @param level the consistency level that was delivered
/// @param rung the index of that level in the fallback chain, from 0
/// @param servedBy the node that served the request
/// @param partition the partition that served the request
/// @param asked the replicas that were contacted, including the serving node
/// @param answered the replicas that had responded when the result was determined
/// @param standIns the handoff nodes among those that responded. They substituted for unreachable
///   replicas, which makes the quorum sloppy
/// @param position the position in the partition's log; the response reflects all entries up to it
/// @param version the version that was read or written, or [Version#NONE]. In a session, a read of
///   a deleted item of a leaderless or multi-leader table can report the version of the delete
/// @param via the node that forwarded the request because the client did not reach the serving
///   node; null if the request was not forwarded
/// @param skipped the reason why each earlier rung of the chain was not satisfied
/// @param expiresInMillis the remaining TTL of the item that was read; 0 if it does not expire
/// @param seen the state of the partition that the session observed through this request; empty
///   without a session
public record Receipt(
    Level.Kind level,
    int rung,
    NodeId servedBy,
    PartitionId partition,
    List<NodeId> asked,
    List<NodeId> answered,
    List<NodeId> standIns,
    long position,
    Version version,
    @Nullable NodeId via,
    List<String> skipped,
    long expiresInMillis,
    SessionMark seen) {
  /// What earlier releases read of one mark.
  private static final int SEEN_COUNT_MAX = 64;

  private static final int HAS_VIA = 0x80;
  private static final int EXPIRES = 0x40;
  private static final int HAS_SEEN = 0x20;

  public Receipt {
    asked = List.copyOf(asked);
    answered = List.copyOf(answered);
    standIns = List.copyOf(standIns);
    skipped = List.copyOf(skipped);
  }

  /// Creates a receipt with no skipped rungs, no TTL and no session state.
  public Receipt(
      Level.Kind level,
      int rung,
      NodeId servedBy,
      PartitionId partition,
      List<NodeId> asked,
      List<NodeId> answered,
      List<NodeId> standIns,
      long position,
      Version version,
      @Nullable NodeId via) {
    this(
        level,
        rung,
        servedBy,
        partition,
        asked,
        answered,
        standIns,
        position,
        version,
        via,
        List.of(),
        0,
        SessionMark.NONE);
  }

  /// Creates a receipt for a request that was not forwarded.
  public Receipt(
      Level.Kind level,
      int rung,
      NodeId servedBy,
      PartitionId partition,
      List<NodeId> asked,
      List<NodeId> answered,
      List<NodeId> standIns,
      long position,
      Version version) {
    this(level, rung, servedBy, partition, asked, answered, standIns, position, version, null);
  }

  /// Returns a copy of this receipt with the given list of replicas that responded.
  public Receipt answeredBy(List<NodeId> nodes) {
    return new Receipt(this, new Added(nodes, rung, via, skipped, expiresInMillis, seen));
  }

  /// What is added on the way from the node that served it to the caller.
  private record Added(
      List<NodeId> answered,
      int rung,
      @Nullable NodeId via,
      List<String> skipped,
      long expiresInMillis,
      SessionMark seen) {}

  private Receipt(Receipt of, Added added) {
    this(
        of.level,
        added.rung,
        of.servedBy,
        of.partition,
        of.asked,
        added.answered,
        of.standIns,
        of.position,
        of.version,
        added.via,
        added.skipped,
        added.expiresInMillis,
        added.seen);
  }

  /// Returns a copy of this receipt for a request that the given node forwarded.
  public Receipt via(NodeId node) {
    return new Receipt(this, new Added(answered, rung, node, skipped, expiresInMillis, seen));
  }

  /// Returns a copy of this receipt for an item that expires.
  ///
  /// @param millis the remaining TTL; a value that is not a valid TTL leaves the receipt unchanged
  public Receipt expiringIn(long millis) {
    return millis <= 0 || millis > Value.STORED_TTL_MILLIS_MAX
        ? this
        : new Receipt(this, new Added(answered, rung, via, skipped, millis, seen));
  }

  /// Returns a copy of this receipt with the given session state.
  public Receipt seeing(SessionMark mark) {
    return new Receipt(this, new Added(answered, rung, via, skipped, expiresInMillis, mark));
  }

  /// Returns a copy of this receipt that also includes the session state of other partitions.
  /// Returns this receipt if it has no session state or the combined state would be too large.
  public Receipt seeingAlso(SessionMark others) {
    SessionMark all = seen.and(others);
    return seen.isEmpty() || all.dots().size() > SEEN_COUNT_MAX ? this : seeing(all);
  }

  /// Returns a copy of this receipt that reports a fallback from the table's default level.
  public Receipt asSecondChoice() {
    return new Receipt(this, new Added(answered, 1, via, skipped, expiresInMillis, seen));
  }

  /// Returns a copy of this receipt that records why the earlier rungs were not satisfied.
  public Receipt after(List<String> failures) {
    return new Receipt(
        this, new Added(answered, failures.size(), via, failures, expiresInMillis, seen));
  }

  /// Returns whether a handoff node counted toward the quorum.
  public boolean isSloppy() {
    return !standIns.isEmpty();
  }

  public void write(ByteWriter out) {
    int flags =
        (via == null ? 0 : HAS_VIA)
            | (expiresInMillis == 0 ? 0 : EXPIRES)
            | (seen.isEmpty() ? 0 : HAS_SEEN);
    out.u8(level.ordinal() | flags).u8(rung).varint(servedBy.value()).varint(partition.value());
    writeNodes(out, asked);
    writeNodes(out, answered);
    writeNodes(out, standIns);
    version.write(out.varint(position));
    if (via != null) {
      out.varint(via.value());
    }
    if (expiresInMillis != 0) {
      out.varint(expiresInMillis);
    }
    if (!seen.isEmpty()) {
      seen.write(out);
    }
  }

  public static Receipt read(ByteReader in) throws MalformedException {
    int first = in.u8();
    int level = first & ~(HAS_VIA | EXPIRES | HAS_SEEN);
    if (level >= Level.Kind.values().length) {
      throw new MalformedException("unknown level " + level);
    }
    try {
      return new Receipt(
              Level.Kind.values()[level],
              in.u8(),
              new NodeId(in.natural()),
              PartitionId.read(in),
              readNodes(in),
              readNodes(in),
              readNodes(in),
              in.varint(),
              Version.read(in),
              (first & HAS_VIA) == 0 ? null : new NodeId(in.natural()))
          .expiringIn((first & EXPIRES) == 0 ? 0 : in.varint())
          .seeing((first & HAS_SEEN) == 0 ? SessionMark.NONE : SessionMark.read(in));
    } catch (IllegalArgumentException e) {
      throw new MalformedException("invalid receipt: " + e.getMessage(), e);
    }
  }

  private static void writeNodes(ByteWriter out, List<NodeId> nodes) {
    out.u8(nodes.size());
    nodes.forEach(node -> out.varint(node.value()));
  }

  private static List<NodeId> readNodes(ByteReader in) throws MalformedException {
    return in.repeated(in.u8(), each -> new NodeId(each.natural()));
  }
}

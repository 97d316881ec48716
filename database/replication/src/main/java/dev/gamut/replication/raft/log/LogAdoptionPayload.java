package dev.gamut.replication.raft.log;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import java.util.List;

/// The payload of a log entry that records that a node has adopted the log of this term's leader,
/// and has discarded any conflicting entries. Only groups whose leaders may acknowledge uncommitted
/// writes use it. A leader appends one for itself as the first entry of its term, and one for each
/// follower that acknowledges that entry.
///
/// `node varint · 1 if it has lost its own log u8 · time i64`, followed for a new leader by the
/// voters: a count (varint) and that many nodes (varint). Earlier releases do not write the voters,
/// and skip them when reading. A final byte 1 means `isUpgraded`.
///
/// @param hasLostLog whether the node can no longer report which entries it had
/// @param known for a new leader, a time by the previous leader's clock such that all writes
///   acknowledged before it are in the new leader's log; otherwise [HybridTime#ZERO]
/// @param voters for a new leader, the members that may have been leaders before; empty in entries
///   of earlier releases, whose groups never changed their membership
/// @param isUpgraded for a new leader, whether the cluster version is at least 0.6.0
public record LogAdoptionPayload(
    NodeId node, boolean hasLostLog, HybridTime known, List<NodeId> voters, boolean isUpgraded) {
  public LogAdoptionPayload(
      NodeId node, boolean hasLostLog, HybridTime known, List<NodeId> voters) {
    this(node, hasLostLog, known, voters, false);
  }

  public LogAdoptionPayload {
    voters = List.copyOf(voters);
  }

  /// Returns the log payload which records that a follower has adopted the current leader's log.
  public static LogAdoptionPayload of(NodeId follower, boolean hasLostLog) {
    return new LogAdoptionPayload(follower, hasLostLog, HybridTime.ZERO, List.of());
  }

  public Bytes encode() {
    ByteWriter out = new ByteWriter(20).varint(node.value()).u8(hasLostLog ? 1 : 0);
    out.i64(known.value());
    if (isUpgraded || !voters.isEmpty()) {
      out.list(voters, voter -> out.varint(voter.value()));
    }
    return (isUpgraded ? out.bool(true) : out).take();
  }

  public static LogAdoptionPayload decode(Bytes payload) throws MalformedException {
    ByteReader in = new ByteReader(payload);
    int node = in.natural();
    if (node == 0) {
      throw new MalformedException("node 0 joined");
    }
    return new LogAdoptionPayload(
        new NodeId(node),
        in.u8() == 1,
        new HybridTime(in.i64()),
        in.remaining() == 0 ? List.of() : in.list(1, each -> new NodeId(each.natural())),
        in.remaining() > 0 && in.bool());
  }
}

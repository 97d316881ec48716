package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The replicas that the catalog has assigned to nodes and that these have not accepted yet.
/// Immutable, and not sent to clients.
///
/// A node does not start a pending replica, so no disk of that node has ever contained it. A node
/// with an empty disk can therefore start such a replica as a new one, whereas it must treat all
/// others as lost.
///
/// @param isTracked whether all nodes follow this rule. Release 0.4.0 does not
/// @param fromOrigins for each node with pending replicas, the lowest origin that is pending. All
///   replicas of that node with a higher origin are pending too
public record PendingReplicas(boolean isTracked, SortedMap<NodeId, Long> fromOrigins) {
  public static final PendingReplicas UNTRACKED = new PendingReplicas(false, new TreeMap<>());

  /// The catalog survives the loss of at most this many of its voters' disks.
  private static final int LOST_DISKS_MAX = 2;

  public PendingReplicas {
    fromOrigins = Collections.unmodifiableSortedMap(new TreeMap<>(fromOrigins));
  }

  /// Returns the lowest origin that is pending on a node, or [Long#MAX_VALUE] if none is.
  public long fromOrigin(NodeId node) {
    return fromOrigins.getOrDefault(node, Long.MAX_VALUE);
  }

  /// Returns whether the replicas of a new partition start as pending.
  ///
  /// A Raft group whose replicas are all empty determines that it is new. A leaderless replica is
  /// rebuilt if another one remains, unless a restore is loading its table.
  public static boolean needsAcceptance(Table table, PartitionDescriptor partition) {
    int replicas = partition.replicas().size();
    return partition.isLeaderless()
        ? replicas <= LOST_DISKS_MAX || TableRestore.isStaged(table.spec())
        : replicas == 1;
  }

  void write(ByteWriter out) {
    out.list(fromOrigins.entrySet(), of -> out.varint(of.getKey().value()).varint(of.getValue()));
  }

  static PendingReplicas read(ByteReader in) throws MalformedException {
    SortedMap<NodeId, Long> fromOrigins = new TreeMap<>();
    for (int left = in.count(2); left > 0; left--) {
      fromOrigins.put(Member.nodeId(in), in.varint());
    }
    return new PendingReplicas(true, fromOrigins);
  }
}

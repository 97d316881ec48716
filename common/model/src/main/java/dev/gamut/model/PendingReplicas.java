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

  public PendingReplicas {
    fromOrigins = Collections.unmodifiableSortedMap(new TreeMap<>(fromOrigins));
  }

  /// Returns the lowest origin that is pending on a node, or [Long#MAX_VALUE] if none is.
  public long fromOrigin(NodeId node) {
    return fromOrigins.getOrDefault(node, Long.MAX_VALUE);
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

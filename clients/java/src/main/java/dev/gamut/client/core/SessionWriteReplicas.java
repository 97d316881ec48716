package dev.gamut.client.core;

import dev.gamut.base.Dot;
import dev.gamut.base.NodeId;
import dev.gamut.model.Level;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.wire.Operation;
import java.util.ArrayList;
import java.util.List;

/// Tracks the leaderless replicas that may have the only copies of writes that a session has seen.
///
/// A full session token drops the marks of some partitions. Reads of those partitions then rely on
/// a read quorum, which has every write that reached the table's write quorum. The session may also
/// have written with fewer copies, or observed a write in flight. Its reads then also need the
/// replicas that served those requests, called *holders*.
public final class SessionWriteReplicas {
  private SessionWriteReplicas() {}

  /// Records in the session the replicas that served a response, if it includes writes that may
  /// have fewer copies than the write quorum. Call this before the session records the receipt.
  ///
  /// @param hasEarlierWrite see [dev.gamut.model.internal.CausalPast#HAS_EARLIER_WRITE]
  /// @return the writes in the response that may have fewer copies than the write quorum
  public static SessionMark record(
      SessionView session,
      PartitionDescriptor partition,
      int writeQuorum,
      Operation operation,
      Receipt receipt,
      boolean hasEarlierWrite) {
    if (receipt.level() == Level.Kind.ATOMIC || receipt.level() == Level.Kind.LINEARIZABLE) {
      return SessionMark.NONE;
    }
    SessionMark known = session.markOf(partition.id());
    // A node that is joining or leaving does not count as another copy in a read quorum.
    Move move = partition.peers().move();
    int guests = move != null && receipt.answered().contains(move.guest()) ? 1 : 0;
    boolean hasQuorum = receipt.answered().size() - guests >= writeQuorum;
    if (hasQuorum && known == null && operation instanceof Operation.Get) {
      // The coordinator has stored the result on the replicas that responded.
      return SessionMark.NONE;
    }
    List<Dot> unconfirmed = new ArrayList<>(receipt.seen().dots());
    if (known != null && !hasEarlierWrite && !(operation instanceof Operation.PagedRead)) {
      unconfirmed.removeAll(known.dots());
    }
    boolean isWrite = operation instanceof Operation.Write;
    if (hasQuorum && isWrite && !hasEarlierWrite) {
      unconfirmed.remove(receipt.version().dot());
    }
    if (!unconfirmed.isEmpty()) {
      List<NodeId> holders = isWrite ? List.of(receipt.servedBy()) : receipt.answered();
      holders.forEach(node -> session.dependOn(partition.originOf(node)));
    }
    return new SessionMark(unconfirmed);
  }

  /// Returns the nodes of a partition that may have the only copies of writes that the session has
  /// seen. If such a node has left the partition, returns all nodes, because any may have its
  /// writes. Omits replicas that are being rebuilt.
  public static List<NodeId> of(SessionView session, PartitionDescriptor partition) {
    boolean hasLeft = partition.peers().former().stream().anyMatch(session::dependsOn);
    return partition.participants().stream()
        .filter(node -> hasLeft || session.dependsOn(partition.originOf(node)))
        .filter(node -> !partition.isRebuilding(node))
        .toList();
  }
}

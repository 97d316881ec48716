package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.node.strategy.leaderless.state.LeaderlessRoles;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The writes that a leaderless replica has stored durably.
///
/// @param writeQuorum the highest write quorum that any read may assume, as far as the replica
///   knows
/// @param isComplete false if the replica's items can also contain writes that `dots` omits
public record StoredDots(long epoch, int writeQuorum, boolean isComplete, Frontier dots) {
  /// Returns the writes that a replica has stored, or null unless it is leaderless and has
  /// recovered. Must run on the replica's event loop.
  public static @Nullable StoredDots of(@Nullable Replica replica) {
    return replica instanceof LeaderlessReplica open && open.calls.isOpen()
        ? new StoredDots(
            open.epoch(),
            Math.max(
                open.calls.terms().writeQuorum(),
                GuaranteedCopies.assumedByExemptNodes(open.calls.terms().table())),
            !open.machine.hasUnlistedDots(),
            open.machine.seen())
        : null;
  }

  /// Returns whether `writes` have reached a write quorum: enough of the replicas have each stored
  /// all of them.
  public static boolean isQuorum(
      Map<NodeId, StoredDots> replicas,
      Frontier writes,
      TableSpec table,
      PartitionDescriptor partition) {
    int quorum = 1;
    List<NodeId> holders = new ArrayList<>();
    for (Map.Entry<NodeId, StoredDots> each : replicas.entrySet()) {
      quorum = Math.max(quorum, each.getValue().writeQuorum());
      if (each.getValue().dots().coversAll(writes)) {
        holders.add(each.getKey());
      }
    }
    return new ReplicaSet(
            partition.replicas().getFirst(), LeaderlessRoles.members(table, partition))
        .isQuorum(holders, quorum, false);
  }

  public void write(ByteWriter out) {
    dots.write(out.varint(epoch).u8(writeQuorum).bool(isComplete));
  }

  public static StoredDots read(ByteReader in) throws MalformedException {
    return new StoredDots(in.varint(), in.u8(), in.bool(), Frontier.read(in));
  }
}

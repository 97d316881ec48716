package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.protocol.leaderless.state.ReplicaSet;
import dev.gamut.protocol.paxos.Acceptors;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The roles of nodes in a leaderless partition, derived from its description.
public final class LeaderlessRoles {
  private LeaderlessRoles() {}

  public static ReplicaSet.Members members(TableSpec table, PartitionDescriptor partition) {
    List<NodeId> homes = partition.replicas();
    int inSite = partition.countInSite(table);
    List<NodeId> fallbacks = partition.peers().fallbacks();
    Move move = partition.peers().move();
    List<NodeId> rebuilding = partition.peers().rebuilding();
    if (move == null) {
      return new ReplicaSet.Members(homes, inSite, fallbacks, null, null, false, null, rebuilding);
    }
    NodeId place = homes.contains(move.from()) ? move.from() : move.to();
    boolean joins = move.stage() == Move.Stage.JOINING;
    return new ReplicaSet.Members(
        homes,
        inSite,
        fallbacks,
        joins ? move.to() : null,
        place,
        move.lost(),
        joins ? null : move.guest(),
        rebuilding);
  }

  /// A node that joins or is rebuilt does not promise yet, but a majority without it must. One that
  /// leaves has its own proposals in its own log first.
  public static Acceptors acceptors(PartitionDescriptor partition, NodeId self) {
    List<NodeId> homes = partition.replicas();
    List<NodeId> asked = new ArrayList<>(homes);
    if (!asked.contains(self)) {
      asked.add(self);
    }
    List<List<NodeId>> sets = new ArrayList<>();
    sets.add(homes);
    Move move = partition.peers().move();
    if (move != null && move.stage() == Move.Stage.JOINING) {
      List<NodeId> then = new ArrayList<>(homes);
      then.replaceAll(home -> home.equals(move.from()) ? move.to() : home);
      sets.add(then);
    }
    return new Acceptors(asked, sets);
  }

  /// The replica that what a guest knows alone is handed to.
  public static NodeId targetReplica(TableSpec table, PartitionDescriptor partition, NodeId guest) {
    return new ReplicaSet(guest, members(table, partition)).sourceReplicas().getFirst();
  }

  /// Refuses a caller's request where a node takes none of its kind.
  public static boolean turnAway(PartitionDescriptor partition, NodeId node, NodeCall call) {
    Result.Refused refused =
        call.request().operation() instanceof Operation.NodeRead ? null : refusal(partition, node);
    if (refused != null) {
      call.answer(refused, null);
    }
    return refused != null;
  }

  private static Result.@Nullable Refused refusal(PartitionDescriptor partition, NodeId node) {
    if (partition.isRebuilding(node)) {
      return Result.Refused.forNow(
          Result.Reason.RECOVERING,
          partition.id() + " is being rebuilt on this node from the other replicas");
    }
    return partition.replicas().contains(node) || partition.peers().fallbacks().contains(node)
        ? null
        : Result.Refused.of(
            Result.Reason.STALE_EPOCH, label(partition, node) + " " + partition.id());
  }

  /// Whom a node takes everything over from; nobody if it has what it must.
  public static List<NodeId> sourceReplicas(
      TableSpec table, PartitionDescriptor partition, NodeId node) {
    Move move = partition.peers().move();
    boolean joins = move != null && move.guest().equals(node) && move.stage() == Move.Stage.JOINING;
    return joins || partition.isRebuilding(node)
        ? new ReplicaSet(node, members(table, partition)).sourceReplicas()
        : List.of();
  }

  /// Whether a node answers in Paxos: one that joins only once it is a replica, and one that is
  /// rebuilt only once it knows what the others have promised.
  public static boolean promises(PartitionDescriptor partition, NodeId node) {
    if (partition.isRebuilding(node) && !Defect.PROMISE_BEFORE_REBUILT.isPlanted()) {
      return false;
    }
    Move move = partition.peers().move();
    return move == null || !move.guest().equals(node) || move.stage() == Move.Stage.LEAVING;
  }

  /// Whether a node keeps everything, or did. For a node that withdraws, the description cannot
  /// tell; see [ReplicaIdentity#resumeRole].
  static boolean isReplica(PartitionDescriptor partition, NodeId node) {
    Move move = partition.peers().move();
    if (move != null && move.guest().equals(node)) {
      return move.stage() != Move.Stage.RETIRING;
    }
    return partition.replicas().contains(node);
  }

  public static String label(PartitionDescriptor partition, NodeId node) {
    Move move = partition.peers().move();
    if (move != null && move.guest().equals(node)) {
      return move.stage().label();
    }
    if (partition.isRebuilding(node)) {
      return "rebuilding";
    }
    return partition.replicas().contains(node) ? "home" : "fallback";
  }
}

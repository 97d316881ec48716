package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.NodeId;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import dev.gamut.replication.paxos.Acceptors;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Derives the roles of nodes in a leaderless partition from its descriptor.
public final class LeaderlessRoles {
  private LeaderlessRoles() {}

  public static ReplicaSet.Members members(TableSpec table, PartitionDescriptor partition) {
    List<NodeId> replicas = partition.replicas();
    int inSite = partition.countInSite(table);
    List<NodeId> handoffNodes = partition.peers().fallbacks();
    Move move = partition.peers().move();
    List<NodeId> rebuilding = partition.peers().rebuilding();
    if (move == null) {
      return new ReplicaSet.Members(
          replicas, inSite, handoffNodes, null, null, false, null, rebuilding);
    }
    NodeId replaced = replicas.contains(move.from()) ? move.from() : move.to();
    boolean joins = move.stage() == Move.Stage.JOINING;
    return new ReplicaSet.Members(
        replicas,
        inSite,
        handoffNodes,
        joins ? move.to() : null,
        replaced,
        move.lost(),
        joins ? null : move.guest(),
        rebuilding);
  }

  public static ReplicaSet replicaSet(
      LeaderlessStateMachine machine, PartitionDescriptor partition, NodeId self) {
    return new ReplicaSet(
        self, members(machine.table(), partition), machine.identity().cutover()::isOpen);
  }

  /// Returns the node that is joining, or null.
  public static @Nullable NodeId joiningNode(PartitionDescriptor partition) {
    Move move = partition.peers().move();
    return move != null && move.stage() == Move.Stage.JOINING ? move.to() : null;
  }

  /// Returns whether a node's replica is joining or being rebuilt.
  public static boolean isIncomplete(PartitionDescriptor partition, NodeId node) {
    return node.equals(joiningNode(partition)) || partition.isRebuilding(node);
  }

  /// Returns whether a joining node must copy the state of this replica.
  public static boolean suppliesJoiningNode(
      TableSpec table, PartitionDescriptor partition, NodeId replica) {
    NodeId joining = joiningNode(partition);
    return joining != null && sourceReplicas(table, partition, joining).contains(replica);
  }

  /// Responds to a client that asks whether the partition's replica set is still the one that it
  /// knows. During a move or rebuild, that set changes once the new replica has all data. This node
  /// confirms the client's set only if it knows that this has not happened: it is itself the
  /// incomplete replica, or the joining node has yet to request its state. Otherwise it refers the
  /// client to the catalog leader.
  public static void confirmEpoch(
      LeaderlessStateMachine machine, PartitionDescriptor partition, NodeId self, NodeCall call) {
    if (isIncomplete(partition, self) || machine.identity().cutover().isOpen()) {
      call.answer(new Result.Missing(), null);
    } else {
      call.refuse(
          Result.Reason.BAD_REQUEST,
          "this replica cannot confirm the epoch: ask the catalog leader");
    }
  }

  /// Returns the Paxos acceptors for this node's proposals, and the sets of which each needs a
  /// majority. The node itself is always an acceptor, even while it leaves, because it must log its
  /// own proposals first.
  public static Acceptors acceptors(
      PartitionDescriptor partition, NodeId self, CutoverLock cutover) {
    List<NodeId> replicas = partition.replicas();
    List<NodeId> acceptors = new ArrayList<>(replicas);
    if (!acceptors.contains(self)) {
      acceptors.add(self);
    }
    List<List<NodeId>> sets = new ArrayList<>();
    sets.add(replicas);
    Move move = partition.peers().move();
    if (move != null
        && move.stage() == Move.Stage.JOINING
        && !cutover.isOpenIn(partition.epoch())) {
      if (!acceptors.contains(move.to())) {
        acceptors.add(move.to());
      }
      List<NodeId> nextReplicas = new ArrayList<>(replicas);
      nextReplicas.replaceAll(replica -> replica.equals(move.from()) ? move.to() : replica);
      sets.add(nextReplicas);
    }
    return new Acceptors(acceptors, sets);
  }

  /// Returns the replica to which a leaving node hands over the state that only it has.
  public static NodeId targetReplica(TableSpec table, PartitionDescriptor partition, NodeId guest) {
    return new ReplicaSet(guest, members(table, partition)).sourceReplicas().getFirst();
  }

  /// Rejects a call, and returns true, if the node cannot serve the partition because its replica
  /// is being rebuilt, is joining or is leaving. Otherwise returns false. Node-level reads and
  /// requests for the newest catalog are never rejected.
  public static boolean rejectIfNotServing(
      PartitionDescriptor partition, NodeId node, NodeCall call) {
    Operation operation = call.request().operation();
    Result.Refused refused =
        operation instanceof Operation.NodeRead || operation instanceof Operation.NewestCatalog
            ? null
            : refusal(partition, node);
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

  /// Returns the replicas from which a joining or rebuilding node must copy its state; empty for
  /// any other node.
  public static List<NodeId> sourceReplicas(
      TableSpec table, PartitionDescriptor partition, NodeId node) {
    return isIncomplete(partition, node)
        ? new ReplicaSet(node, members(table, partition)).sourceReplicas()
        : List.of();
  }

  /// Returns whether a node may respond to Paxos requests as an acceptor.
  ///
  /// A replica that is joining or being rebuilt does not know all earlier decisions, so it may
  /// respond only if every quorum that includes it also has a replica that knows them. For a
  /// joining replica, that holds while quorums also need a majority of the current replicas. For a
  /// rebuild, it holds if the partition has only two replicas.
  public static boolean promises(PartitionDescriptor partition, NodeId node) {
    if (partition.isRebuilding(node)) {
      return partition.replicas().size() == 2;
    }
    Move move = partition.peers().move();
    return move == null
        || !move.guest().equals(node)
        || move.stage() == Move.Stage.JOINING
        || move.stage() == Move.Stage.LEAVING;
  }

  /// Returns whether a node is or was a full replica, as opposed to a handoff node. The descriptor
  /// does not show that for a withdrawing node; see [ReplicaIdentity#resumeRole].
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

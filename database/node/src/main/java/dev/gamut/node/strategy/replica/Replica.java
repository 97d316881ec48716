package dev.gamut.node.strategy.replica;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.node.statemachine.MigrationRemovalRecorder;
import dev.gamut.storage.Store;
import dev.gamut.wire.FindLatestWrite;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Result;
import java.util.Map;

/// A node's copy of one partition, and the interface between the node and a replication strategy.
/// The node does not depend on the replication protocol. The strategy reaches the network, the disk
/// and other partitions only through its [ReplicaHost].
///
/// All methods are called on the event loop that owns the replica.
public interface Replica {
  PartitionDescriptor descriptor();

  /// Returns the version of the partition's replica set that this replica uses.
  default long epoch() {
    return descriptor().epoch();
  }

  /// Switches to a new descriptor of the partition, such as a changed replica set that still
  /// includes this node. The change has taken effect once [#descriptor] returns the new descriptor.
  default void reconfigure(PartitionDescriptor next) {
    throw new IllegalStateException("replicas of " + next.id() + " do not move");
  }

  /// Applies changed table settings, such as retention or acknowledgment.
  default void alter(TableSpec changed) {}

  /// Coordinates an operation, and responds exactly once, immediately or later.
  void handle(NodeCall call);

  /// Returns whether this replica executes writes now, instead of redirecting them to a leader.
  default boolean coordinatesWrites() {
    return true;
  }

  /// Returns whether this replica is the leader, and can acknowledge writes only with the help of a
  /// node whose disk is full. The router then rejects writes that need disk space.
  default boolean needsFullDisk() {
    return false;
  }

  /// Handles a message that another replica of the partition sent with [ReplicaHost#send].
  void receive(NodeId from, ByteReader message) throws MalformedException;

  /// Reports that a peer's process has probably exited (see [dev.gamut.io.Network.Receiver#ended]).
  default void peerExited(NodeId peer) {}

  /// Reports that a peer has been unresponsive for unusually long. This is a hint: it may only be
  /// slow.
  default void peerUnresponsive(NodeId peer) {}

  /// Submits the work of this event loop turn as one batch. Requested by [ReplicaHost#touch].
  void endTurn();

  /// Performs the replica's periodic work, such as truncating its log and rebalancing leadership.
  void runMaintenance();

  /// Returns the size of a leaderless replica's [DotLog], its list of the writes that some peer may
  /// have missed; 0 for other replicas.
  default long dotLogBytes() {
    return 0;
  }

  /// Returns whether the replica is still reapplying its log after a restart, if the log positions
  /// in its [#status] do not show that.
  default boolean isReplaying() {
    return false;
  }

  /// Returns whether the replica must fetch missing data from its peers before it can participate.
  default boolean isRecovering() {
    return false;
  }

  /// Returns whether the replica may have lost journal records, and would forget that in a restart
  /// unless the journal reported its damage again.
  default boolean hasUnrecordedLoss() {
    return false;
  }

  NodeStatus.ReplicaStatus status();

  /// Adds the replica's metrics to the node's status.
  default void addFigures(Map<String, Long> metrics) {}

  /// Records the leader's confirmation that every write acknowledged before `requestedNanos` is in
  /// the log at or before `position`. A replica that has applied that position therefore knows how
  /// stale its data can be.
  default void confirmed(long position, long requestedNanos) {}

  /// Returns which guarantees the partition gives to reads at a consistency level, or why it cannot
  /// serve that level.
  LevelOffer offer(Level.Kind level);

  /// Transfers leadership because this node is about to stop. Called repeatedly while it returns
  /// true.
  ///
  /// @return whether this replica is still the leader and has an eligible successor
  default boolean resignLeadership() {
    return false;
  }

  /// Returns whether this replica has acknowledged writes that are not yet known to be committed.
  default boolean hasWritesAtRisk() {
    return false;
  }

  /// Returns whether the replica has deleted its items because an online migration has replaced its
  /// table. See [dev.gamut.node.statemachine.MigrationSteps#hasDroppedItems].
  default boolean hasDroppedItems() {
    return false;
  }

  /// Returns whether this replica belongs to the lock table, which accepts only lock requests.
  default boolean holdsLocks() {
    return false;
  }

  /// Transfers leadership to a node once that node is ready. Called repeatedly until it leads.
  ///
  /// @return false if this replica is the chosen one and is not the leader yet
  default boolean chooseLeader(NodeId leader) {
    return true;
  }

  /// Starts to remove a node that is leaving the cluster from this partition's quorums. The node
  /// stops as soon as it learns that it has left, so no quorum may depend on it by then. Called
  /// repeatedly until it returns true.
  ///
  /// @return whether quorums no longer depend on the node
  default boolean release(NodeId leaving) {
    return true;
  }

  /// Returns whether the replica records the acknowledged writes that were lost, as single-leader
  /// replicas do after a failover.
  default boolean keepsLostWrites() {
    return descriptor().isLeaderless();
  }

  /// Responds to a request that lists the acknowledged writes that the partition has lost, or that
  /// looks up the latest write to the key of a lost one.
  default void readLostWrites(NodeCall call, Store store) {
    if (call.request().operation() instanceof FindLatestWrite(_, Bytes key)) {
      new MigrationRemovalRecorder(store, descriptor())
          .find(key, result -> call.answer(result, null));
    } else if (keepsLostWrites()) {
      handle(call);
    } else {
      call.refuse(Result.Reason.BAD_REQUEST, "this table cannot lose acknowledged writes");
    }
  }

  /// Stops the replica. It responds to all unfinished calls, and sends no further messages.
  void close();

  /// Closes the replica because its node shuts down normally.
  default void shutDown() {
    close();
  }
}

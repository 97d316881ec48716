package dev.gamut.node.strategy.replica;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.node.statemachine.MigrationWatch;
import dev.gamut.storage.Store;
import dev.gamut.wire.FindLatestWrite;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Result;
import java.util.Map;

/// A node's copy of one partition, run by the table's strategy: the seam between a node and its
/// strategies. A node knows nothing of how replicas agree, and a strategy nothing of sockets, files
/// or other partitions; what it needs it asks of its [ReplicaHost].
///
/// Everything is called on the loop that owns the replica.
public interface Replica {
  PartitionDescriptor descriptor();

  /// That of the descriptor.
  default long epoch() {
    return descriptor().epoch();
  }

  /// The catalog describes the partition anew; this node has a part in it still. Takes effect once
  /// [#descriptor] says so.
  default void reconfigure(PartitionDescriptor next) {
    throw new IllegalStateException("replicas of " + next.id() + " do not move");
  }

  /// The table keeps or acknowledges writes differently from now on.
  default void alter(TableSpec changed) {}

  /// Sees an operation through, as its coordinator: answers it now or later, exactly once.
  void handle(NodeCall call);

  /// Returns whether this replica executes writes now, instead of redirecting them to a leader.
  default boolean coordinatesWrites() {
    return true;
  }

  /// Returns whether this replica leads, and has no quorum without a node whose disk is full.
  default boolean needsFullDisk() {
    return false;
  }

  /// Takes what another replica of the partition sent with [ReplicaHost#send].
  void receive(NodeId from, ByteReader message) throws MalformedException;

  /// The process of a node with another replica has probably ended (see
  /// [dev.gamut.io.Network.Receiver#ended]).
  default void peerEnded(NodeId peer) {}

  /// Nothing has been heard of a node for longer than a healthy one is silent. A hint: it may only
  /// be slow.
  default void peerSilent(NodeId peer) {}

  /// Ends a turn for which the replica asked: what it gathered leaves now, as one batch.
  void endTurn();

  /// Called now and then: lets go of what the journal holds and nobody needs any more, hands
  /// leadership back to whom it belongs.
  void runMaintenance();

  /// What its [DotLog] takes, of a leaderless replica.
  default long dotLogBytes() {
    return 0;
  }

  /// Whether it takes over from the others what it lacks before it can take part again.
  default boolean isRecovering() {
    return false;
  }

  NodeStatus.ReplicaStatus status();

  /// Adds what else is to be seen of it in the node's status.
  default void addFigures(Map<String, Long> figures) {}

  /// The leader has confirmed that everything acknowledged before a moment is in the log up to a
  /// position.
  default void confirmed(long position, long askedNanos) {}

  /// What the partition gives to reads that ask for a level, or why it cannot.
  LevelOffer offer(Level.Kind level);

  /// Lets another replica lead, because this node is about to stop; called again until it does.
  ///
  /// @return whether this one leads still, and another could
  default boolean resignLeadership() {
    return false;
  }

  /// Returns whether this replica has acknowledged writes that are not yet known to be committed.
  default boolean hasWritesAtRisk() {
    return false;
  }

  /// See [dev.gamut.node.statemachine.MigrationSteps#hasDroppedItems].
  default boolean hasDroppedItems() {
    return false;
  }

  /// Whether it is that of the locks, which takes requests for them and no others.
  default boolean holdsLocks() {
    return false;
  }

  /// Has another replica lead, or this one, when it is ready; called again until it does.
  ///
  /// @return false from the one that is to lead, while it does not
  default boolean chooseLeader(NodeId leader) {
    return true;
  }

  /// A node is about to leave the cluster, and ends as soon as it hears that it has: it must not be
  /// missed by then. Called again until it is not.
  ///
  /// @return whether it has no part in majorities any more
  default boolean release(NodeId leaving) {
    return true;
  }

  /// Whether it has a ledger of writes that it acknowledged and lost.
  default boolean keepsLostWrites() {
    return descriptor().isLeaderless();
  }

  /// Responds to a request for lost writes, or for the write that followed one.
  default void readLostWrites(NodeCall call, Store store) {
    if (call.request().operation() instanceof FindLatestWrite(_, Bytes key)) {
      new MigrationWatch(store, descriptor()).find(key, result -> call.answer(result, null));
    } else if (keepsLostWrites()) {
      handle(call);
    } else {
      call.refuse(Result.Reason.BAD_REQUEST, "this table cannot lose acknowledged writes");
    }
  }

  /// Stops: unfinished calls are answered, nothing is sent any more.
  void close();

  /// Closes the replica because its node shuts down normally.
  default void shutDown() {
    close();
  }
}

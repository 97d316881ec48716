package dev.gamut.node.strategy.replica;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.HomeSite;
import dev.gamut.node.admission.Backpressure;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.storage.Store;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The services that a node provides to one replica, restricted to that replica's partition.
public interface ReplicaHost {
  NodeId self();

  long monotonicNanos();

  /// Makes the next reading of the time a fresh one. It is otherwise cached for an iteration of the
  /// event loop, and can predate the arrival of a message.
  default void refreshTime() {}

  /// Returns a fresh reading of [Clock#bootNanos].
  default long bootNanos() {
    return Clock.UNAVAILABLE;
  }

  /// Returns the current settings of the partition's table, or null if there is no such table.
  default @Nullable TableSpec table() {
    return null;
  }

  /// Returns when the node started, on the monotonic clock.
  long startedNanos();

  /// Returns an upper bound on the wall-clock time. Use it only for timestamps.
  long wallMillis();

  /// Returns the readings of both clocks.
  default Now now() {
    return new Now(monotonicNanos(), wallMillis());
  }

  /// Returns whether most nodes agree on the time that this node uses.
  default boolean isClockVerified() {
    return true;
  }

  /// Extends a timeout by a number of round trips to the most distant node.
  default long withRoundTrips(long nanos, int count) {
    return nanos;
  }

  default PendingDependencies pendingDependencies() {
    return PendingDependencies.NONE;
  }

  Loop loop();

  Store store();

  OpenViews views();

  /// Returns a pseudorandom number that differs between nodes, partitions and restarts, for use as
  /// a seed or an ID.
  long seed();

  /// Requests a call to [Replica#endTurn] at the end of this event loop iteration, so that the
  /// replica can submit its accumulated work as one batch.
  void touch();

  /// Appends an entry to the partition's log in the journal. An index that already exists
  /// overwrites the log from that index on.
  ///
  /// @param record serializes the entry; called before this method returns
  /// @return the size of the entry in bytes
  @CanIgnoreReturnValue
  int logEntry(long index, Consumer<ByteWriter> record);

  /// Returns the size of the largest entry that [#logEntry] accepts.
  int entryBytesMax();

  /// Stores a small record with the partition's log, such as Raft's term and vote, replacing the
  /// previous one.
  void logState(Bytes state);

  /// Discards the entries of the partition's log before an index.
  void logStart(long firstIndex);

  /// Drops the entire log and its state record.
  void logReset();

  /// Runs a task once all that this replica appended so far is durable; tasks run in order.
  void onceDurable(Runnable task);

  /// Runs a task just before the event loop next submits a batch to the journal, so that the
  /// entries that the task appends share that batch's sync. This does not cause a batch, so the
  /// task may never run.
  void beforeNextSync(Runnable task);

  /// Reads log entries. The result is empty if the first one no longer exists.
  void readLog(long from, long toExclusive, int bytesMax, Consumer<List<Bytes>> callback);

  /// Reports that entries are missing from the journal. The replica is closed and rebuilt from its
  /// peers.
  void logLost(String message);

  /// Returns the index up to which the replica should truncate its log because the journal needs
  /// the space, even if a slow follower then needs a snapshot. Returns 0 if the journal does not
  /// need it.
  long logPressure();

  /// Returns the object that logs and counts the progress of a bulk transfer to this replica, such
  /// as a Raft snapshot.
  TransferProgress transfer();

  /// Requests one of the slots that limit how many Raft snapshots the node receives concurrently.
  ///
  /// @param granted receives true when the slot is granted, and before that false if the request
  ///   has to wait. Called on this replica's loop, possibly immediately, and possibly after the
  ///   request was withdrawn
  default void requestSnapshotSlot(boolean isLarge, Consumer<Boolean> granted) {
    granted.accept(true);
  }

  /// Takes one of the node's slots for incoming Raft snapshots even if none is free, for a transfer
  /// that resumes after its slot was released as idle.
  default void occupySnapshotSlot(boolean isLarge) {}

  /// Releases this replica's slot for an incoming Raft snapshot, or withdraws its request for one.
  default void releaseSnapshotSlot() {}

  /// Returns whether the store's disk is full.
  default boolean isStoreFull() {
    return false;
  }

  /// Returns how many applied entries the log may retain in case a follower needs them. The limit
  /// keeps the total for all replicas small compared with the journal's capacity.
  long entriesKeptMax();

  /// Returns the limits on the size of a page of results, and on the state that the replica retains
  /// besides items, such as its change feed and the outcomes of recent writes.
  default ReplicaLimits limits() {
    return ReplicaLimits.DEFAULT;
  }

  /// Returns the maximum size of the replica's [DotLog], its list of the writes that some peer may
  /// have missed.
  ///
  /// @param bytes its current size
  long dotLogBytesMax(long bytes);

  /// Returns whether the journal has space for data that could be dropped safely, because peers can
  /// resend it. Returns false if the remaining space is reserved for entries that free space, or if
  /// too many entries are waiting to be written to the store.
  boolean hasDiskSpace();

  /// Returns whether a follower may append entries of this size to the journal. When the disk is
  /// full, the last reserved space is available only to the catalog's replica, because the node
  /// must learn of dropped tables to free space.
  default boolean mayAppend(long bytes) {
    return true;
  }

  /// Returns the component that delays the writes of the replica's event loop while a store cannot
  /// keep up.
  Backpressure backpressure();

  /// Sends a message to the partition's replica on another node. Delivery is not guaranteed.
  void send(NodeId to, Consumer<ByteWriter> message);

  /// Proposes a catalog change. The proposal may be lost.
  void suggest(CatalogChange.ReplicaChange change);

  /// Runs a task soon if the catalog leader confirms that this node's catalog is current. Otherwise
  /// the task never runs.
  default void ifCatalogIsNewest(Runnable task) {
    task.run();
  }

  /// Returns the cluster version as this node knows it. It can rise at any time.
  ClusterVersion clusterVersion();

  /// Returns how long backups need the changes of a table to be tracked; 0 for not at all.
  default long trackingMillis(TableId table) {
    return 0;
  }

  /// Returns the home site of the partition's table, which can change at any time.
  default HomeSite homeSite() {
    return HomeSite.NONE;
  }

  /// Returns the catalog as this node has applied it. Intended for the catalog's replica, whose
  /// event loop owns it.
  Catalog catalog();

  /// Returns the interface through which the replica sends requests to the leaders of other
  /// partitions, as a transaction coordinator does.
  CrossPartitionSender others();

  /// Returns whether another node has stopped, or has been silent for an election timeout.
  default boolean isUnreachable(NodeId peer) {
    return false;
  }

  /// Returns whether a peer has confirmed that it has seen no later state of this node's disk than
  /// the current one. A later state would show that the disk was rolled back, for example to an old
  /// copy.
  default boolean hasConfirmedDisk(NodeId peer) {
    return false;
  }

  /// Returns whether the connection to a node currently accepts bulk data.
  boolean isWritable(NodeId to);

  /// Returns the simulator's observer; null in a server.
  @Nullable ReplicaObserver probe();

  /// Counts an event in the node's metrics.
  void count(ReplicaEvent event);

  /// Writes a significant event to the node's log, formatted by [dev.gamut.base.LogLine].
  void event(String message);

  /// Converts a timestamp to the time that the wall clock showed when it was taken, for reports to
  /// users. The two can differ, because timestamps come from `wallMillis`, which is an upper bound
  /// on the time.
  default long timeOfDay(long stampMillis) {
    return stampMillis;
  }

  /// Reports that all replicas of the Raft group started empty. The group is therefore new, and
  /// this replica's empty log does not mean that it has lost data.
  default void groupIsNew() {}

  /// Makes the node serve the partition with `successor`, after the current replica has closed
  /// itself. A `local` replica uses this to switch to Raft.
  void replaceWith(Replica successor);
}

package dev.gamut.node.strategy.replica;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.TableId;
import dev.gamut.node.admission.Backpressure;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.storage.Store;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The services that a node lends to one of its replicas: the interfaces, narrowed to that
/// partition.
public interface ReplicaHost {
  NodeId self();

  long monotonicNanos();

  /// When the node began to run, by the same clock.
  long startedNanos();

  /// The latest that the time of day may be; for stamps only.
  long wallMillis();

  /// Both in one.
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

  /// A number that differs between nodes, partitions and starts.
  long seed();

  /// Asks for [Replica#endTurn] at the end of this turn.
  void touch();

  /// Appends an entry to the partition's log in the journal; one at or below the last replaces the
  /// log from there.
  ///
  /// @param record writes the entry, before this returns
  /// @return the size of the entry in bytes
  @CanIgnoreReturnValue
  int logEntry(long index, Consumer<ByteWriter> record);

  /// Returns the size of the largest entry that [#logEntry] accepts.
  int entryBytesMax();

  /// Keeps a small record beside the log: the latest wins.
  void logState(Bytes state);

  /// Drops the log below an index.
  void logStart(long firstIndex);

  /// Drops the whole log and its state.
  void logReset();

  /// Runs a task once all that this replica appended so far is durable; tasks run in order.
  void onceDurable(Runnable task);

  /// Runs a task just before the event loop next submits a batch to the journal, which may be
  /// never. Entries that the task appends share the sync of that batch.
  void beforeNextSync(Runnable task);

  /// Reads entries back; an empty list when the first is not there any more.
  void readLog(long from, long toExclusive, int bytesMax, Consumer<List<Bytes>> answer);

  /// Entries that should be in the journal are not: the replica ends, and is built anew from
  /// others.
  void logLost(String what);

  /// Up to where the replica should let go of entries because the journal needs their room, even at
  /// the price of a snapshot for a slow follower; 0 for no pressure.
  long logPressure();

  /// Returns the reporter of bulk transfers to this replica.
  TransferProgress transfer();

  /// Requests one of the node's slots for incoming snapshots.
  ///
  /// @param granted called on this replica's loop, possibly immediately, and possibly after the
  ///   request was withdrawn; if with false, then again with true when a slot is free
  default void requestSnapshotSlot(boolean isLarge, Consumer<Boolean> granted) {
    granted.accept(true);
  }

  /// Takes a slot even if none is free.
  default void occupySnapshotSlot(boolean isLarge) {}

  /// Releases the slot, or withdraws the request for one.
  default void releaseSnapshotSlot() {}

  /// Returns whether the store's disk is full.
  default boolean isStoreFull() {
    return false;
  }

  /// How many entries the log may keep that nobody needs yet: so few that those of all replicas
  /// together are little beside what the journal holds.
  long entriesKeptMax();

  /// How much it keeps, and looks at in one go.
  default ReplicaLimits limits() {
    return ReplicaLimits.DEFAULT;
  }

  /// How large the replica's [DotLog] may be.
  ///
  /// @param bytes that it has
  long dotLogBytesMax(long bytes);

  /// Whether the journal takes what others can send again; if not, the rest of its room is for what
  /// frees some. It is also false while too many entries wait for the store.
  boolean hasDiskSpace();

  /// Returns whether a follower may append entries of this size. On a full disk, the end of the
  /// journal's reserve is for the catalog, through which the node learns of dropped tables.
  default boolean mayAppend(long bytes) {
    return true;
  }

  /// Returns the write pacing of the replica's event loop.
  Backpressure backpressure();

  /// Sends a message to the replica of the same partition on another node, perhaps in vain.
  void send(NodeId to, Consumer<ByteWriter> message);

  /// Has the catalog changed, perhaps in vain.
  void suggest(CatalogChange.ReplicaChange change);

  /// Runs a task soon if the catalog that this node has is the newest; otherwise not at all.
  default void ifCatalogIsNewest(Runnable task) {
    task.run();
  }

  /// Returns the cluster version as this node knows it. It can rise at any time.
  ClusterVersion clusterVersion();

  /// Returns how long backups need the changes of a table to be tracked; 0 for not at all.
  default long trackingMillis(TableId table) {
    return 0;
  }

  /// What the node has applied of the catalog; for the catalog's replica, on whose loop it is kept.
  Catalog catalog();

  /// The leaders of other partitions.
  OtherPartitions others();

  /// Returns whether another node has stopped, or has been silent for an election timeout.
  default boolean isUnreachable(NodeId peer) {
    return false;
  }

  /// Returns whether a peer has confirmed that it knows of no later state of this node's disk.
  default boolean hasConfirmedDisk(NodeId peer) {
    return false;
  }

  /// Whether bulk to that node would be queued now.
  boolean isWritable(NodeId to);

  /// Who watches; null in a server.
  @Nullable ReplicaObserver probe();

  /// Counts something that befell the replica.
  void count(ReplicaEvent event);

  /// Writes a line to the node's log ([dev.gamut.base.LogLine]): something that matters happened.
  void event(String what);

  /// What a clock showed when a stamp was given: stamps are of the latest that it might have been.
  default long timeOfDay(long stampMillis) {
    return stampMillis;
  }

  /// The replica began with nothing, and so did all others: none has lost anything.
  default void groupIsNew() {}

  /// Serves the partition with another replica, in place of one that has closed itself.
  void replaceWith(Replica successor);
}

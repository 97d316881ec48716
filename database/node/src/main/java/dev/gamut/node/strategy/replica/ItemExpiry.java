package dev.gamut.node.strategy.replica;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Defect;
import dev.gamut.base.HybridTime;
import dev.gamut.base.LogClock;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.TransactionLocks;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Time to live (TTL): determines which items of a replica have expired.
///
///     hide      a read omits an item whose deadline has passed ([#now])
///     settle    if the log's time has not reached that deadline, a linearizable read first deletes
///               the item with a log entry ([#settle])
///     reclaim   a background scan finds expired items and frees their space ([ItemMaintenance])
///
/// Node clocks differ slightly. If a log orders the writes ([#byLog]), an item that a linearizable
/// read found expired must not reappear under a new leader whose clock is behind. No later leader
/// evaluates deadlines at a time before that of the last applied entry (the log's time). The read
/// therefore returns only once the log's time has passed the item's deadline.
///
/// Leaderless and multi-leader replicas have no common log, and use only their own clock
/// ([#byClock]).
public final class ItemExpiry {
  /// The round trips that are allowed for a delete which also deletes index rows.
  private static final int INDEXED_DELETE_ROUND_TRIPS = 48;

  /// The encoded keys that are being deleted together with their index rows. Such a delete can
  /// outlast the interval between scans, and further ones would compete with it for the rows.
  private final Set<Bytes> deleting = new HashSet<>();

  private final ReplicaHost host;
  private final @Nullable PartitionDescriptor partition;
  private final Supplier<HybridTime> logTime;
  private final Consumer<NodeCall> writes;
  private final LogClock clock = new LogClock();
  private @Nullable HybridTime lastApplied;
  private boolean isLogTimeOnly;
  private BooleanSupplier hasSynchronousIndexes = () -> false;
  private BooleanSupplier hasReservation = () -> false;
  private @Nullable TransactionLocks locks;

  private ItemExpiry(
      ReplicaHost host,
      @Nullable PartitionDescriptor partition,
      Supplier<HybridTime> logTime,
      Consumer<NodeCall> writes) {
    this.host = host;
    this.partition = partition;
    this.logTime = logTime;
    this.writes = writes;
  }

  /// Returns an instance that uses only this node's clock.
  public static ItemExpiry byClock(ReplicaHost host) {
    return new ItemExpiry(host, null, () -> HybridTime.ZERO, _ -> {});
  }

  /// Returns an instance that uses both the clock and the log's time.
  ///
  /// @param logTime returns the timestamp of the last applied entry
  /// @param writes submits a write to the log
  public static ItemExpiry byLog(
      ReplicaHost host,
      PartitionDescriptor partition,
      Supplier<HybridTime> logTime,
      Consumer<NodeCall> writes) {
    return new ItemExpiry(host, partition, logTime, writes);
  }

  /// Returns an instance by which only the items whose deadline the log has passed have expired.
  static ItemExpiry atLogTime(ReplicaHost host, Supplier<HybridTime> logTime) {
    ItemExpiry expiry = new ItemExpiry(host, null, logTime, _ -> {});
    expiry.isLogTimeOnly = true;
    return expiry;
  }

  /// Returns the current time for deciding whether an item has expired: this node's wall-clock time
  /// or, if it is later, an estimate of the log's current time.
  public long now() {
    HybridTime applied = logTime.get();
    if (isLogTimeOnly || Defect.EXPIRE_BY_LOG_ALONE.isPlanted()) {
      return applied.millis();
    }
    if (partition == null) {
      return host.wallMillis();
    }
    // The log's time also advances between entries. The elapsed time is measured from after the
    // last entry was applied, so the estimate cannot exceed the timestamp of the leader's next
    // entry.
    long nanos = host.monotonicNanos();
    if (!applied.equals(lastApplied)) {
      lastApplied = applied;
      clock.reset(applied, nanos);
    }
    return Math.max(host.wallMillis(), clock.earliestMillis(nanos));
  }

  /// Returns whether every future leader will also consider an expired item expired, even if its
  /// clock is behind. That is so once the timestamp of the last applied log entry has reached the
  /// item's deadline. Always true for a replica without a common log.
  boolean isSettled(Item expired) {
    return partition == null || expired.deadlineMillis() <= logTime.get().millis();
  }

  /// Notifies the simulator that a linearizable read omits an item.
  void reportOmitted(Bytes encodedKey, Item expired) {
    ReplicaObserver probe = host.probe();
    if (probe != null && partition != null) {
      probe.steps().omitting(partition.id(), encodedKey, expired, logTime.get().millis());
    }
  }

  /// Sets what can delay the delete of an item: locks, and the partitions of an index.
  void setTransactions(TransactionLocks keyLocks, BooleanSupplier isIndexed) {
    locks = keyLocks;
    hasSynchronousIndexes = isIndexed;
  }

  /// Sets the test of whether a reservation for a transaction's rerun can delay a delete.
  void setReservations(BooleanSupplier isAnyHeld) {
    hasReservation = isAnyHeld;
  }

  /// Advances the log's time past an expired item's deadline. That normally deletes the item. In a
  /// table with a synchronous index it logs an entry without effect instead, so that reads do not
  /// depend on the index's partitions. It also does so if the key is locked only against writes, or
  /// may be reserved, because the read may belong to the holder of that lock or reservation.
  ///
  /// @param done receives null on success, and otherwise the error
  void settle(Bytes encodedKey, Item expired, Consumer<Result.@Nullable Refused> done) {
    boolean mayWaitForReader =
        (isLocked(encodedKey, true) || hasReservation.getAsBoolean())
            && !isLocked(encodedKey, false)
            && host.clusterVersion().isAtLeast(ClusterVersion.V0_6);
    if (partition == null || !(mayWaitForReader || hasSynchronousIndexes.getAsBoolean())) {
      delete(encodedKey, expired, done);
      return;
    }
    Operation noChange =
        new Operation.OfTransaction(new TransactionRequest.DefineIndexes(0, List.of()));
    // A transaction that was prepared meanwhile can have seen the item, and precedes the read.
    writes.accept(
        InternalCall.of(
            host,
            partition,
            noChange,
            result ->
                done.accept(
                    isLocked(encodedKey, false) ? TransactionLocks.LOCKED : refusal(result))));
  }

  private boolean isLocked(Bytes encodedKey, boolean isForWriting) {
    Set<TransactionId> holders = new TreeSet<>();
    if (locks != null) {
      locks.addHolders(encodedKey, isForWriting, holders);
    }
    return !holders.isEmpty();
  }

  /// Deletes an expired item with a log entry whose timestamp is past the item's deadline.
  ///
  /// @param done receives null on success, and otherwise the error
  void delete(Bytes encodedKey, Item expired, Consumer<Result.@Nullable Refused> done) {
    PartitionDescriptor descriptor = partition;
    if (descriptor == null) {
      throw new IllegalStateException("no log passes the time of " + encodedKey);
    }
    boolean isIndexed = hasSynchronousIndexes.getAsBoolean();
    if (isIndexed && !deleting.add(encodedKey)) {
      done.accept(TransactionLocks.LOCKED);
      return;
    }
    ReplicaObserver probe = host.probe();
    if (probe != null) {
      probe.steps().expiring(descriptor.id(), encodedKey, expired.single().version());
    }
    writes.accept(
        InternalCall.delete(
            host,
            descriptor,
            encodedKey,
            expired,
            isIndexed ? INDEXED_DELETE_ROUND_TRIPS : 0,
            result -> {
              deleting.remove(encodedKey);
              done.accept(refusal(result));
            }));
  }

  private static Result.@Nullable Refused refusal(Result result) {
    return switch (result) {
      case Result.Refused refused -> refused;
      case Result.Written(var outcome) when outcome instanceof dev.gamut.model.Outcome.Unknown ->
          Result.Refused.forNow(
              Result.Reason.NOT_LEADER, "the leader changed while an item was expiring");
      default -> null;
    };
  }
}

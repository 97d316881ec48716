package dev.gamut.node.statemachine;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.node.apply.EvaluatedStep;
import dev.gamut.wire.FeedEndRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RangeLock;
import dev.gamut.wire.ReadChangedKeys;
import dev.gamut.wire.Result;
import dev.gamut.wire.SortedRangeLocks;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Tracks the key locks that transactions hold in a partition. A written key is locked against
/// reads and writes, and a key that was only read is locked against writes. The locks depend only
/// on the applied entries. A [RangeLock] blocks the writes that it matches, and no reads.
///
/// An item that a transaction has only read is also locked against reads once its TTL ends. The
/// transaction may still commit as if the item existed, which would contradict a reader that had
/// already seen it expire.
public final class TransactionLocks {
  /// The result of an entry that a lock blocks. Nothing is changed and no outcome is stored, so the
  /// entry is proposed again when the lock is released.
  public static final Result.Refused LOCKED =
      Result.Refused.forNow(
          Result.Reason.OVERLOADED, "a transaction has locked the key for a moment");

  /// The result of a two-phase commit step that arrives while a cutover has locked all keys. No
  /// outcome is stored, so the step can be retried.
  public static final Result.Refused IN_CUTOVER =
      Result.Refused.forNow(
          Result.Reason.RECOVERING, "the table is locked for the cutover of an online migration");

  /// How long before an item expires that a transaction's read lock on it starts to block readers,
  /// which must not see it expire before the transaction is decided. The margin is needed because a
  /// reader checks the locks first, and the expiration only when the store has responded.
  private static final long READ_MILLIS_MAX = 10_000;

  /// A transaction that has only read an item normally lets other transactions read it too. From
  /// this long before the item expires, its lock blocks them, because they must not see the item
  /// expire while the first transaction may still commit as if it existed. The margin is needed
  /// because a log entry receives its timestamp after the locks are checked.
  private static final long ENTRY_MILLIS_MAX = 1_000;

  private final TreeMap<Bytes, List<Lock>> keys = new TreeMap<>();

  /// The range locks of the transactions that have any.
  private final Map<TransactionId, SortedRangeLocks> ranges = new LinkedHashMap<>();

  /// The transactions that hold locks. One that has released its locks stays here until its writes
  /// are in the store, because readers must wait until then.
  private final Set<TransactionId> holders = new TreeSet<>();

  /// The prepared transactions that overwrite more bytes than would be allowed in a table with a
  /// change feed, which has to record the old values too. A feed cannot be enabled until they
  /// finish.
  private final Set<TransactionId> replacingMuch = new TreeSet<>();

  /// The cutover attempt that has locked all keys of the partition, represented as a transaction;
  /// null if there is none. It is also in `holders`.
  private @Nullable TransactionId tableLockHolder;

  private final List<EvaluatedStep> unlocked = new ArrayList<>();
  private final Set<TransactionId> gone = new TreeSet<>();
  private Runnable onPrepared = () -> {};
  private Runnable onReleased = () -> {};
  private LongSupplier readersMillis = () -> Long.MAX_VALUE / 2;

  /// One transaction's lock on a key.
  ///
  /// @param isForWriting whether the transaction writes the key
  /// @param endMillis when the item expires, if the transaction only reads it
  /// @param next the value that the transaction writes, or else a tombstone
  private record Lock(TransactionId holder, boolean isForWriting, long endMillis, Value next) {
    boolean stopsReaders(long millis) {
      return isForWriting || endMillis <= millis;
    }
  }

  /// Sets the listener that is called whenever a transaction is prepared.
  public void onPrepared(Runnable listener) {
    onPrepared = listener;
  }

  /// Sets the listener that is called whenever locks are released.
  public void onReleased(Runnable listener) {
    onReleased = listener;
  }

  /// Sets the clock by which items expire for readers. It may be ahead of the log time.
  public void setReaderClock(LongSupplier millis) {
    readersMillis = millis;
  }

  /// Returns the time by which items expire for readers, which estimates that of the next entry.
  public long readerMillis() {
    return readersMillis.getAsLong();
  }

  /// Locks the keys of a prepared transaction.
  ///
  /// @param replacesMuch whether the transaction overwrites more bytes than a table with a change
  ///   feed allows
  void lock(TransactionId holder, List<EvaluatedStep> steps, boolean replacesMuch) {
    if (gone.remove(holder)) {
      // The transaction was released earlier in this batch, so its old locks are still listed.
      replacingMuch.remove(holder);
      keys.values().forEach(locks -> locks.removeIf(lock -> lock.holder().equals(holder)));
    }
    holders.add(holder);
    if (replacesMuch) {
      replacingMuch.add(holder);
    }
    for (EvaluatedStep step : steps) {
      keys.computeIfAbsent(step.encodedKey(), _ -> new ArrayList<>(1))
          .add(new Lock(holder, step.isWritten(), step.endMillis(), orTombstone(step.next())));
    }
    onPrepared.run();
  }

  /// Adds range locks to the key locks of a prepared transaction.
  void lockRanges(TransactionId holder, List<RangeLock> locked) {
    if (!locked.isEmpty()) {
      ranges.put(holder, new SortedRangeLocks(locked));
    }
  }

  public boolean hasRanges() {
    return !ranges.isEmpty();
  }

  private static Value orTombstone(@Nullable Value next) {
    return next == null ? Value.TOMBSTONE : next;
  }

  /// Returns whether a range lock blocks a write that is being applied.
  ///
  /// @param next the new value; null for a delete
  boolean isInLockedRange(Bytes encodedKey, @Nullable Value next) {
    if (ranges.isEmpty() || Defect.IGNORE_RANGE_LOCKS.isPlanted()) {
      return false;
    }
    Set<TransactionId> found = new TreeSet<>();
    addRangeHolders(encodedKey, orTombstone(next), found);
    return !found.isEmpty();
  }

  /// Adds the transactions whose range locks block a write.
  ///
  /// @param next see [RangeLock#blocks]
  public void addRangeHolders(Bytes encodedKey, @Nullable Value next, Set<TransactionId> into) {
    if (Defect.IGNORE_RANGE_LOCKS.isPlanted()) {
      return;
    }
    for (Map.Entry<TransactionId, SortedRangeLocks> holder : ranges.entrySet()) {
      if (holder.getValue().blocks(encodedKey, next)) {
        into.add(holder.getKey());
      }
    }
  }

  /// Adds the transactions that have prepared a write which a range lock would block.
  public void addWriters(RangeLock range, Set<TransactionId> into) {
    if (Defect.LOCK_RANGE_OVER_PREPARED.isPlanted()) {
      return;
    }
    Bytes to = range.to();
    for (Map.Entry<Bytes, List<Lock>> key : keys.tailMap(range.from()).entrySet()) {
      if (to != null && key.getKey().compareTo(to) >= 0) {
        return;
      }
      for (Lock lock : key.getValue()) {
        if (lock.isForWriting()
            && !gone.contains(lock.holder())
            && range.blocks(key.getKey(), lock.next())) {
          into.add(lock.holder());
        }
      }
    }
  }

  /// Locks all keys against reads and writes, for the cutover of a migration.
  void lockAll(TransactionId holder) {
    if (tableLockHolder != null) {
      holders.remove(tableLockHolder);
    }
    tableLockHolder = holder;
    holders.add(holder);
  }

  /// Returns whether the table is locked for a cutover. A replaced table stays locked.
  public boolean isAllLocked() {
    return tableLockHolder != null && !gone.contains(tableLockHolder);
  }

  /// Releases a transaction's locks for later log entries. Readers still wait until its writes are
  /// in the store ([#written]).
  void unlock(TransactionId holder, List<EvaluatedStep> steps) {
    gone.add(holder);
    ranges.remove(holder);
    unlocked.addAll(steps);
    if (Defect.UNLOCK_BEFORE_WRITTEN.isPlanted()) {
      written();
    }
  }

  /// Lets readers proceed past the locks that transactions have released. Called when all applied
  /// entries, and thus the writes of those transactions, are in the store.
  void written() {
    if (gone.isEmpty()) {
      return;
    }
    for (EvaluatedStep step : unlocked) {
      keys.computeIfPresent(
          step.encodedKey(),
          (_, locks) -> {
            locks.removeIf(lock -> gone.contains(lock.holder()));
            return locks.isEmpty() ? null : locks;
          });
    }
    if (tableLockHolder != null && gone.contains(tableLockHolder)) {
      tableLockHolder = null;
    }
    holders.removeAll(gone);
    replacingMuch.removeAll(gone);
    gone.clear();
    unlocked.clear();
    onReleased.run();
  }

  void clear() {
    keys.clear();
    ranges.clear();
    tableLockHolder = null;
    holders.clear();
    replacingMuch.clear();
    gone.clear();
    unlocked.clear();
  }

  /// Returns whether a lock blocks a write that is being applied.
  boolean isLocked(Bytes encodedKey) {
    return isLocked(encodedKey, true, 0);
  }

  /// Returns whether a lock blocks any step of a transaction that is being applied.
  ///
  /// @param millis the time of the transaction's log entry
  boolean isLocked(List<Step> steps, long millis) {
    for (Step step : steps) {
      if (isLocked(step.encodedKey(), step.write() != null, millis)) {
        return true;
      }
    }
    return false;
  }

  private boolean isLocked(Bytes encodedKey, boolean isForWriting, long millis) {
    if (holders.isEmpty()) {
      return false;
    }
    if (isAllLocked()) {
      return true;
    }
    for (Lock lock : keys.getOrDefault(encodedKey, List.of())) {
      if ((isForWriting || lock.stopsReaders(millis)) && !gone.contains(lock.holder())) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether a prepared transaction overwrites more bytes than a table with a change feed
  /// allows, so that a feed cannot be enabled yet.
  boolean isMuchReplaced() {
    return !gone.containsAll(replacingMuch);
  }

  public boolean isEmpty() {
    return holders.isEmpty();
  }

  /// Returns whether any of the given transactions still holds a lock.
  public boolean isAnyHolding(Set<TransactionId> transactions) {
    return transactions.stream().anyMatch(holders::contains);
  }

  /// Returns whether a transaction still holds locks that block the log entries that are applied
  /// next.
  public boolean isHolding(TransactionId transaction) {
    return holders.contains(transaction) && !gone.contains(transaction);
  }

  /// Adds the transactions whose locks on a key would block an entry that is proposed now.
  public void addHolders(Bytes encodedKey, boolean isForWriting, Set<TransactionId> into) {
    if (tableLockHolder != null && isAllLocked()) {
      into.add(tableLockHolder);
    }
    long millis = readersMillis.getAsLong() + ENTRY_MILLIS_MAX;
    for (Lock lock : keys.getOrDefault(encodedKey, List.of())) {
      if ((isForWriting || lock.stopsReaders(millis)) && !gone.contains(lock.holder())) {
        into.add(lock.holder());
      }
    }
  }

  /// Returns the transactions whose locks a read must wait for. It need not wait for transactions
  /// that acquire locks later, because they cannot have been acknowledged before the read started.
  public Set<TransactionId> blockersOf(Operation.Read operation) {
    if (holders.isEmpty()) {
      return Set.of();
    }
    Set<TransactionId> found = new TreeSet<>();
    boolean readsItems =
        !(operation instanceof Operation.ReadChanges
            || operation instanceof Operation.SnapshotOperation);
    if (tableLockHolder != null && (readsItems || operation.equals(FeedEndRequest.REQUEST))) {
      found.add(tableLockHolder);
    }
    switch (operation) {
      case Operation.Get(Bytes encodedKey) -> find(keys.getOrDefault(encodedKey, List.of()), found);
      case Operation.Scan scan -> find(scan, found);
      // A transaction that holds locks may already be committed and acknowledged. A consumer with a
      // position receives its changes eventually, but one that starts now must start after them.
      case Operation.ReadChanges changes
          when !changes.after().equals(Operation.ReadChanges.FROM_NOW) -> {}
      // A snapshot view reports the coordinators of prepared transactions, and does not wait.
      case Operation.SnapshotOperation _ -> {}
      case Operation.ReadChanges _,
          Operation.Query _,
          Operation.ScanStored _,
          Operation.ScanReplica _,
          ReadChangedKeys _ ->
          keys.values().forEach(locks -> find(locks, found));
    }
    return found;
  }

  /// Adds the transactions whose locks block a scan. It checks the scan's whole range although the
  /// page may end earlier, which rarely matters because few keys are locked.
  private void find(Operation.Scan scan, Set<TransactionId> into) {
    Bytes to = scan.to();
    Bytes prefix = Key.encodedPrefix(scan.prefix());
    SortedMap<Bytes, List<Lock>> tail = keys.tailMap(scan.from());
    for (Map.Entry<Bytes, List<Lock>> key : tail.entrySet()) {
      if (to != null && key.getKey().compareTo(to) >= 0) {
        return;
      }
      if (prefix.isEmpty() || Key.hasPartitionKeyPrefix(prefix, key.getKey())) {
        find(key.getValue(), into);
      }
    }
  }

  private void find(List<Lock> locks, Set<TransactionId> into) {
    for (Lock lock : locks) {
      if (lock.stopsReaders(readersMillis.getAsLong() + READ_MILLIS_MAX)) {
        into.add(lock.holder());
      }
    }
  }

  /// Returns the transactions that must finish before a change feed can be enabled.
  public Set<TransactionId> blockersOf(Operation.KeepChanges keep) {
    Set<TransactionId> found =
        new TreeSet<>(keep.forMillis() > 0 && !keep.isKeysOnly() ? replacingMuch : Set.of());
    found.removeAll(gone);
    return found;
  }
}

package dev.gamut.node.statemachine;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.model.Key;
import dev.gamut.node.apply.JudgedStep;
import dev.gamut.wire.FeedEnd;
import dev.gamut.wire.Operation;
import dev.gamut.wire.ReadChangedKeys;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The keys of a partition that transactions have locked: those that one writes, for everybody, and
/// those that one has only read, for whoever writes. A function of the applied entries.
///
/// An item that was only read is locked for everybody once it would expire: whoever saw that before
/// the decision would contradict the transaction, for which it is there.
public final class TransactionLocks {
  /// What an entry comes to that a lock stands in the way of. Nothing was done and nothing is
  /// remembered: it is proposed again once the lock is gone.
  public static final Result.Refused LOCKED =
      Result.Refused.forNow(
          Result.Reason.OVERLOADED, "a transaction has locked the key for a moment");

  /// The result of a step of two-phase commit that meets the lock of a cutover. Nothing is stored.
  public static final Result.Refused IN_CUTOVER =
      Result.Refused.forNow(
          Result.Reason.RECOVERING, "the table is locked for the cutover of an online migration");

  /// A reader that is let through now looks at the clock later, when the store has answered.
  private static final long READ_MILLIS_MAX = 10_000;

  /// An entry that is proposed now is stamped later.
  private static final long ENTRY_MILLIS_MAX = 1_000;

  private final TreeMap<Bytes, List<Lock>> keys = new TreeMap<>();

  /// Transactions that lock something here, or did until the store is written next.
  private final Set<TransactionId> holders = new TreeSet<>();

  /// Those of them that replace more than may be kept as changes.
  private final Set<TransactionId> replacingMuch = new TreeSet<>();

  /// The holder of a lock on all keys; null for none. It is one of the holders, too.
  private @Nullable TransactionId ofAll;

  private final List<JudgedStep> unlocked = new ArrayList<>();
  private final Set<TransactionId> gone = new TreeSet<>();
  private Runnable onPrepared = () -> {};
  private Runnable onReleased = () -> {};
  private LongSupplier readersMillis = () -> Long.MAX_VALUE / 2;

  /// @param isForWriting whether the transaction writes the key
  /// @param endMillis when an item expires that it has only read
  private record Lock(TransactionId holder, boolean isForWriting, long endMillis) {
    boolean stopsReaders(long millis) {
      return isForWriting || endMillis <= millis;
    }
  }

  /// Sets the listener that is called whenever a transaction is prepared.
  public void onPrepared(Runnable listener) {
    onPrepared = listener;
  }

  /// Has somebody hear whenever locks are gone.
  public void onReleased(Runnable listener) {
    onReleased = listener;
  }

  /// By which time items expire for readers: that of a clock, which may be ahead of the log.
  public void readersGoBy(LongSupplier millis) {
    readersMillis = millis;
  }

  /// @param replacesMuch whether it replaces more than may be kept as changes
  void lock(TransactionId holder, List<JudgedStep> steps, boolean replacesMuch) {
    if (gone.remove(holder)) {
      // It was released earlier in this batch of entries.
      replacingMuch.remove(holder);
      keys.values().forEach(locks -> locks.removeIf(lock -> lock.holder().equals(holder)));
    }
    holders.add(holder);
    if (replacesMuch) {
      replacingMuch.add(holder);
    }
    for (JudgedStep step : steps) {
      keys.computeIfAbsent(step.encodedKey(), _ -> new ArrayList<>(1))
          .add(new Lock(holder, step.isWritten(), step.endMillis()));
    }
    onPrepared.run();
  }

  /// Locks all keys, for everybody: the table is about to be replaced by its copy.
  void lockAll(TransactionId holder) {
    if (ofAll != null) {
      holders.remove(ofAll);
    }
    ofAll = holder;
    holders.add(holder);
  }

  /// Returns whether the table is locked for a cutover. A replaced table stays locked.
  public boolean isAllLocked() {
    return ofAll != null && !gone.contains(ofAll);
  }

  /// Entries that are applied from now on do not meet these locks any more.
  void unlock(TransactionId holder, List<JudgedStep> steps) {
    gone.add(holder);
    unlocked.addAll(steps);
    if (Defect.UNLOCK_BEFORE_WRITTEN.isPlanted()) {
      written();
    }
  }

  /// What is applied is in the store.
  void written() {
    if (gone.isEmpty()) {
      return;
    }
    for (JudgedStep step : unlocked) {
      keys.computeIfPresent(
          step.encodedKey(),
          (_, locks) -> {
            locks.removeIf(lock -> gone.contains(lock.holder()));
            return locks.isEmpty() ? null : locks;
          });
    }
    if (ofAll != null && gone.contains(ofAll)) {
      ofAll = null;
    }
    holders.removeAll(gone);
    replacingMuch.removeAll(gone);
    gone.clear();
    unlocked.clear();
    onReleased.run();
  }

  void clear() {
    keys.clear();
    ofAll = null;
    holders.clear();
    replacingMuch.clear();
    gone.clear();
    unlocked.clear();
  }

  /// Whether a write that is applied now meets a lock.
  boolean isLocked(Bytes encodedKey) {
    return isLocked(encodedKey, true, 0);
  }

  /// The same of a transaction.
  ///
  /// @param millis the time of its entry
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

  /// Whether a transaction that is prepared replaces more than may be kept as changes.
  boolean isMuchReplaced() {
    return !gone.containsAll(replacingMuch);
  }

  public boolean isEmpty() {
    return holders.isEmpty();
  }

  /// Whether any of these transactions still locks something.
  public boolean isAnyHolding(Set<TransactionId> transactions) {
    return transactions.stream().anyMatch(holders::contains);
  }

  /// Whether entries that are applied from now on meet a lock of a transaction.
  public boolean isHolding(TransactionId transaction) {
    return holders.contains(transaction) && !gone.contains(transaction);
  }

  /// Adds the transactions whose locks on a key an entry would meet that is proposed now.
  public void addHolders(Bytes encodedKey, boolean isForWriting, Set<TransactionId> into) {
    if (ofAll != null && isAllLocked()) {
      into.add(ofAll);
    }
    long millis = readersMillis.getAsLong() + ENTRY_MILLIS_MAX;
    for (Lock lock : keys.getOrDefault(encodedKey, List.of())) {
      if ((isForWriting || lock.stopsReaders(millis)) && !gone.contains(lock.holder())) {
        into.add(lock.holder());
      }
    }
  }

  /// The transactions that a read has to wait for. Those that lock something later began later, and
  /// need not be waited for.
  public Set<TransactionId> inTheWayOf(Operation.Read operation) {
    if (holders.isEmpty()) {
      return Set.of();
    }
    Set<TransactionId> found = new TreeSet<>();
    boolean isOfItems =
        !(operation instanceof Operation.ReadChanges
            || operation instanceof Operation.SnapshotOperation);
    if (ofAll != null && (isOfItems || operation.equals(FeedEnd.REQUEST))) {
      found.add(ofAll);
    }
    switch (operation) {
      case Operation.Get(Bytes encodedKey) -> find(keys.getOrDefault(encodedKey, List.of()), found);
      case Operation.Scan scan -> find(scan, found);
      // What is locked may have been decided, and be known to its caller. Who reads changes gets
      // them in time, but now is behind all of them.
      case Operation.ReadChanges changes
          when !changes.after().equals(Operation.ReadChanges.FROM_NOW) -> {}
      // A view reports the homes of prepared transactions instead of waiting for them.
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

  /// A scan may end before a key that is locked, but not many are.
  private void find(Operation.Scan scan, Set<TransactionId> into) {
    Bytes to = scan.to();
    Bytes prefix = Key.encodedPrefix(scan.prefix());
    SortedMap<Bytes, List<Lock>> behind = keys.tailMap(scan.from());
    for (Map.Entry<Bytes, List<Lock>> key : behind.entrySet()) {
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

  /// The same of the change after which a table keeps its changes.
  public Set<TransactionId> inTheWayOf(Operation.KeepChanges keep) {
    Set<TransactionId> found =
        new TreeSet<>(keep.forMillis() > 0 && !keep.isKeysOnly() ? replacingMuch : Set.of());
    found.removeAll(gone);
    return found;
  }
}

package dev.gamut.node.strategy.replica;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.storage.Store;
import java.util.ArrayDeque;
import java.util.List;

/// Queues the log entries that wait for an [Applier], and prefetches the store keys that the first
/// of them will read. An entry's prefetched values are retained until it has been applied.
final class ApplyQueue {
  /// The number of store keys prefetched for queued log entries beyond which no further entry is
  /// prefetched. An entry counts as at least one key.
  private static final Limit KEYS_AHEAD_MAX = new Limit("replica.prefetched-keys", 256, 1, 4);

  private record Prefetched(LogEntry entry, int keys, Store.Prefetch prefetch) {}

  private final Store store;
  private final StateMachine machine;

  /// The queued log entries whose store reads have been started. They are the head of the queue,
  /// and `rest` holds the later entries.
  private final ArrayDeque<Prefetched> prefetched = new ArrayDeque<>();

  private final ArrayDeque<LogEntry> rest = new ArrayDeque<>();
  private Store.Prefetch current = Store.Prefetch.NONE;
  private int keysAhead;

  ApplyQueue(Store store, StateMachine machine) {
    this.store = store;
    this.machine = machine;
  }

  int size() {
    return prefetched.size() + rest.size();
  }

  boolean isEmpty() {
    return size() == 0;
  }

  void addAll(List<LogEntry> entries) {
    rest.addAll(entries);
  }

  /// Removes the next log entry to apply from the queue. Call [#applied] before removing another.
  LogEntry remove() {
    Prefetched first = prefetched.poll();
    if (first == null) {
      return rest.remove();
    }
    keysAhead -= first.keys();
    current = first.prefetch();
    return first.entry();
  }

  /// Releases the values that were prefetched for the entry that was removed last.
  void applied() {
    current.close();
    current = Store.Prefetch.NONE;
  }

  /// Starts to read the store keys that the next queued log entries will need.
  void prefetch() {
    while (!rest.isEmpty() && !KEYS_AHEAD_MAX.isReachedBy(keysAhead)) {
      LogEntry entry = rest.remove();
      List<Bytes> keys = machine.keysToRead(entry);
      int count = Math.max(1, keys.size());
      keysAhead += count;
      prefetched.add(
          new Prefetched(
              entry, count, keys.isEmpty() ? Store.Prefetch.NONE : store.prefetch(keys)));
    }
  }

  void clear() {
    applied();
    prefetched.forEach(each -> each.prefetch().close());
    prefetched.clear();
    rest.clear();
    keysAhead = 0;
  }
}

package dev.gamut.redis.executor;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.redis.data.RedisInternalKeys;
import dev.gamut.redis.data.RedisItemSource;
import dev.gamut.redis.data.RedisKeyspace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The items of one group: from the executor's cache, or else from the local replica. Neither is
/// known to be current. The commit's conditions establish that, or else [#confirm].
final class RedisGroupItemSource implements RedisItemSource {
  private static final RarePath LOG_ADVANCED = new RarePath("redis.log-advanced");
  private static final RarePath REPLICA_BEHIND = new RarePath("redis.replica-behind");

  private final ExecutorTableAccess access;
  private final ExecutorItemCache cache;
  private final Runnable reserve;
  private final long stampMillis;
  private final long fetchedBytesMax;

  /// Whether the cache is bypassed and every read is linearizable.
  private final boolean isStrict;

  /// Retained for the group, even if the cache evicts them.
  private final Map<Key, ExecutorItemCache.Entry> fetched = new HashMap<>();

  /// The fetched keys that are from one snapshot, and need no validation.
  private Set<Key> snapshotKeys = Set.of();

  private long fetchedBytes;
  private boolean hasScanned;
  private boolean hasListedKeys;
  private boolean hasUnprovenAbsence;

  /// Null while reads wait. Otherwise the keys that a trial run has missed.
  private @Nullable Set<Key> missed;

  /// @param reserve waits for the node's memory reserve
  /// @param stampMillis items that have expired by then are not taken from the cache
  RedisGroupItemSource(
      ExecutorTableAccess access,
      Runnable reserve,
      long fetchedBytesMax,
      long stampMillis,
      boolean isStrict) {
    this.fetchedBytesMax = fetchedBytesMax;
    this.access = access;
    this.cache = access.cache;
    this.reserve = reserve;
    this.stampMillis = stampMillis;
    this.isStrict = isStrict;
  }

  /// Supplies the items of a snapshot that was taken since the group started.
  void preload(Map<Key, Item.@Nullable Sibling> items) {
    items.forEach((key, item) -> fetched.put(key, new ExecutorItemCache.Entry(item, true)));
    snapshotKeys = items.keySet();
  }

  /// Makes reads collect the missing keys and throw [NotRead], instead of waiting.
  void beginTrial() {
    missed = new LinkedHashSet<>();
  }

  /// Fetches what the trial run has missed, and returns how many keys that was.
  int endTrial() {
    List<Key> keys = List.copyOf(requireNonNull(missed));
    missed = null;
    fetch(keys, RedisKeyspace.UNRESERVED_BYTES_MAX.get() - fetchedBytes);
    return keys.size();
  }

  private void requireWaiting() {
    if (missed != null) {
      throw new NotRead();
    }
  }

  private ExecutorItemCache.@Nullable Entry known(Key key) {
    ExecutorItemCache.Entry entry = fetched.isEmpty() ? null : fetched.get(key);
    if (entry != null || isStrict) {
      return entry;
    }
    entry = cache.get(key);
    return entry != null && entry.item() != null && entry.item().deadlineMillis() <= stampMillis
        ? null
        : entry;
  }

  @Override
  public Item.@Nullable Sibling get(Key key) {
    ExecutorItemCache.Entry entry = known(key);
    if (entry == null) {
      if (missed != null) {
        missed.add(key);
      }
      requireWaiting();
      fetch(List.of(key), 0);
      entry = requireNonNull(fetched.get(key));
    }
    return entry.item();
  }

  @Override
  public void prefetch(List<Key> keys) {
    List<Key> missing = keys.stream().filter(key -> known(key) == null).distinct().toList();
    if (missing.isEmpty()) {
      return;
    }
    if (missed != null) {
      missed.addAll(missing);
    }
    requireWaiting();
    int count = fetch(missing, RedisKeyspace.UNRESERVED_BYTES_MAX.get() - fetchedBytes);
    if (count < missing.size()) {
      reserve.run();
      fetch(missing.subList(count, missing.size()), fetchedBytesMax - fetchedBytes);
    }
  }

  /// Returns how many of the keys were fetched before they amounted to `bytesMax`.
  private int fetch(List<Key> keys, long bytesMax) {
    if (keys.isEmpty() || bytesMax < 0) {
      return 0;
    }
    List<ExecutorTableAccess.Read> reads =
        access.read(keys, isStrict ? Level.linearizable() : Level.eventual(), bytesMax);
    boolean isBehind = reads.stream().anyMatch(read -> read.position() < cache.position());
    if (isBehind || REPLICA_BEHIND.isTaken()) {
      reads = access.read(keys, Level.linearizable(), bytesMax);
    }
    for (int i = 0; i < reads.size(); i++) {
      Key key = keys.get(i);
      Item.Sibling item = reads.get(i).item();
      ExecutorItemCache.Entry entry =
          new ExecutorItemCache.Entry(
              item, isStrict || item != null || RedisInternalKeys.isInternal(key));
      fetched.put(key, entry);
      fetchedBytes += entry.weight(key);
      cache.put(key, entry);
    }
    return reads.size();
  }

  @Override
  public Page scanInternal(String prefix, Bytes from, int count) {
    requireWaiting();
    hasScanned = true;
    return access.scanInternal(prefix, from, count, false);
  }

  @Override
  public Page scanKeys(Bytes from, int count) {
    requireWaiting();
    hasListedKeys = true;
    return access.scanKeys(from, count);
  }

  boolean hasListedKeys() {
    return hasListedKeys;
  }

  @Override
  public void beginScript() {
    requireWaiting();
  }

  @Override
  public void reserveMemory() {
    reserve.run();
  }

  /// Returns whether the items that a read-only group has used form a consistent snapshot, taken
  /// since it started.
  boolean confirm(Map<Key, Item.@Nullable Sibling> used) {
    if (used.isEmpty() || Defect.SKIP_REDIS_READ_CHECK.isPlanted()) {
      return true;
    }
    if (!hasScanned && snapshotKeys.containsAll(used.keySet())) {
      return true;
    }
    List<Key> doubtful = new ArrayList<>(List.of(RedisInternalKeys.PENDING));
    used.forEach(
        (key, item) -> {
          if (item == null && !isSettled(key)) {
            doubtful.add(key);
          }
        });
    List<ExecutorTableAccess.Read> reads =
        access.read(doubtful, Level.linearizable(), Long.MAX_VALUE);
    if (reads.getFirst().item() != null) {
      throw new Resignation("another node is applying a large commit", false);
    }
    long position =
        reads.stream().mapToLong(ExecutorTableAccess.Read::position).max().orElseThrow();
    if (position == cache.position()
        && reads.stream().allMatch(read -> read.item() == null)
        && !LOG_ADVANCED.isTaken()) {
      doubtful.forEach(key -> cache.put(key, new ExecutorItemCache.Entry(null, true)));
      return true;
    }
    cache.reset(position);
    return isSnapshot(used);
  }

  /// Returns whether the items form a consistent snapshot, taken since they were requested.
  boolean isSnapshot(Map<Key, Item.@Nullable Sibling> used) {
    return used.isEmpty() || (isStrict && !hasScanned && used.size() == 1) || isUnchanged(used);
  }

  private boolean isSettled(Key key) {
    ExecutorItemCache.Entry entry = known(key);
    return entry != null && entry.isSettled();
  }

  /// If a second read finds the same versions, they form a consistent snapshot, but see
  /// [#hasUnprovenAbsence].
  private boolean isUnchanged(Map<Key, Item.@Nullable Sibling> used) {
    List<Key> keys = List.copyOf(used.keySet());
    List<ExecutorTableAccess.Read> again = access.read(keys, Level.linearizable(), fetchedBytesMax);
    for (int i = 0; i < keys.size(); i++) {
      if (i == again.size()
          || !version(again.get(i).item()).equals(version(used.get(keys.get(i))))) {
        return false;
      }
    }
    long first = again.stream().mapToLong(ExecutorTableAccess.Read::position).min().orElseThrow();
    hasUnprovenAbsence =
        again.stream().anyMatch(read -> read.position() > first && read.mayHaveExistedSince(first));
    return true;
  }

  /// Returns whether a snapshot has a missing key that may have existed between its two reads.
  boolean hasUnprovenAbsence() {
    return hasUnprovenAbsence;
  }

  private static Version version(Item.@Nullable Sibling item) {
    return item == null ? Version.NONE : item.version();
  }
}

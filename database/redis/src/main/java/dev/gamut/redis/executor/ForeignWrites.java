package dev.gamut.redis.executor;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.redis.data.ItemWrite;
import dev.gamut.redis.data.RedisInternalKeys;
import dev.gamut.wire.RedisItems;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Keeps a staged commit from overwriting what other interfaces write after it was staged. Such a
/// write is ordered after the commit, so the commit skips its key.
final class ForeignWrites {
  /// The condition of every step after the marker was created, see [RedisItems#advancesCommit].
  static final Map<Key, Condition> IS_PENDING =
      Map.of(RedisInternalKeys.PENDING, new Condition.Present());

  private static final Limit READ_COUNT = new Limit("redis.skip-read-count", 32, 1, 2);
  private static final Limit AWAIT_COUNT = new Limit("redis.await-count", 128, 1, 2);

  private final ExecutorTableAccess access;

  ForeignWrites(ExecutorTableAccess access) {
    this.access = access;
  }

  /// Returns an upper bound for the bytes that a write's condition adds to a log entry.
  static int overhead(ItemWrite write) {
    return ItemWrite.OVERHEAD * (RedisInternalKeys.isInternal(write.key()) ? 1 : 2);
  }

  /// Creates a marker, and locks the clients' keys among the writes.
  ExecutorTableAccess.Commit lock(List<ItemWrite> writes, ItemWrite marker, int entryBytes) {
    Map<Key, ByteWriter> hashes = new LinkedHashMap<>();
    clientKeys(writes)
        .forEach(
            key ->
                hashes
                    .computeIfAbsent(RedisItems.lockOf(key), _ -> new ByteWriter())
                    .raw(RedisItems.lockHash(key)));
    Iterator<ItemWrite> left =
        hashes.entrySet().stream()
            .map(each -> ItemWrite.put(each.getKey(), each.getValue().take()))
            .iterator();
    // Skips that an earlier commit has left must be deleted first.
    ExecutorTableAccess.Commit outcome =
        access.commit(List.of(marker), Map.of(RedisItems.HAS_SKIPS, new Condition.Absent()));
    while (left.hasNext() && outcome instanceof ExecutorTableAccess.Commit.Applied) {
      List<ItemWrite> locks = new ArrayList<>();
      for (long size = 0; size < entryBytes / 2 && left.hasNext(); size += locks.getLast().size()) {
        locks.add(left.next());
      }
      outcome = access.commit(locks, IS_PENDING);
    }
    return outcome;
  }

  /// Waits for the transactions that were prepared before [#lock]. Returns false if one remains.
  boolean awaitTransactions(List<ItemWrite> writes) {
    return clientKeys(writes)
        .gather(Gatherers.windowFixed(AWAIT_COUNT.getInt()))
        .allMatch(access::awaitTransactions);
  }

  /// Commits a marker, and the writes whose keys have not been overwritten since [#lock].
  ExecutorTableAccess.Commit commitLocked(List<ItemWrite> slice, ItemWrite marker) {
    List<ItemWrite> writes = new ArrayList<>(slice);
    Map<Key, Condition> conditions = new LinkedHashMap<>(IS_PENDING);
    if (access.readVersion(RedisItems.HAS_SKIPS) == null) {
      conditions.put(RedisItems.HAS_SKIPS, new Condition.Absent());
    } else {
      Set<Key> skips = read(clientKeys(slice).map(RedisItems::skipOf).toList()).keySet();
      writes.removeIf(
          write ->
              !RedisInternalKeys.isInternal(write.key())
                  && skips.contains(RedisItems.skipOf(write.key())));
      clientKeys(writes)
          .forEach(key -> conditions.put(RedisItems.skipOf(key), new Condition.Absent()));
    }
    writes.add(marker);
    return access.commit(writes, conditions);
  }

  /// For a commit without locks: commits a marker, and the writes whose keys have no newer items.
  ExecutorTableAccess.Commit commitOlder(
      List<ItemWrite> slice, HybridTime staged, ItemWrite marker) {
    Map<Key, Version> versions = read(clientKeys(slice).toList());
    List<ItemWrite> writes = new ArrayList<>();
    Map<Key, Condition> conditions = new LinkedHashMap<>(IS_PENDING);
    for (ItemWrite write : slice) {
      Version version = versions.get(write.key());
      if (version != null && version.time().compareTo(staged) > 0) {
        continue;
      }
      writes.add(write);
      if (!RedisInternalKeys.isInternal(write.key())) {
        conditions.put(
            write.key(),
            version == null ? new Condition.Absent() : new Condition.VersionIs(version));
      }
    }
    writes.add(marker);
    return access.commit(writes, conditions);
  }

  private static Stream<Key> clientKeys(List<ItemWrite> writes) {
    return writes.stream().map(ItemWrite::key).filter(key -> !RedisInternalKeys.isInternal(key));
  }

  /// Reads the versions of the existing items, as of the last commit or later.
  private Map<Key, Version> read(List<Key> keys) {
    long position = access.lastCommit();
    Map<Key, Version> versions = new HashMap<>();
    for (int from = 0; from < keys.size(); from += READ_COUNT.getInt()) {
      List<Key> some = keys.subList(from, Math.min(keys.size(), from + READ_COUNT.getInt()));
      List<ExecutorTableAccess.Read> reads = access.read(some, Level.eventual(), Long.MAX_VALUE);
      if (reads.stream().anyMatch(read -> read.position() < position)) {
        reads = access.read(some, Level.linearizable(), Long.MAX_VALUE);
      }
      for (int i = 0; i < some.size(); i++) {
        Item.Sibling item = reads.get(i).item();
        if (item != null) {
          versions.put(some.get(i), item.version());
        }
      }
    }
    return versions;
  }
}

package dev.gamut.redis.executor;

import dev.gamut.base.Buggify;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Limit;
import dev.gamut.redis.data.CollectionRegistryEntry;
import dev.gamut.redis.data.ItemWrite;
import dev.gamut.redis.data.RedisInternalKeys;
import dev.gamut.redis.data.RedisItemFormat;
import dev.gamut.redis.data.RedisItemSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Deletes the items of large collections that no key refers to, a step at a time between groups.
///
/// A command that drops a collection reports it. Expiration, a blind overwrite and other interfaces
/// do not, so the sweeper also cycles through the registry and compares each entry with its key.
final class Sweeper {
  private static final int DELETE_COUNT = 1_000;
  private static final int CHECK_COUNT = 128;
  private static final Buggify.Limit QUEUE_COUNT_MAX =
      new Buggify.Limit("redis.sweep-queue-count", 10_000, 1, 2);
  private static final long CHECK_INTERVAL_NANOS = 1_000_000_000L;

  /// An import writes items in any order, so the key of a copied entry may be yet to come.
  private static final long COPY_GRACE_MILLIS = 24 * 3_600_000L;

  private static final long GRACE_MILLIS = 2_000;

  private final ExecutorTableAccess access;
  private final int entryBytes;
  private final SequencedSet<Long> garbage = new LinkedHashSet<>();

  /// Sort keys at which the scans continue. Starting over would skip many tombstones.
  private Bytes nextElement = Bytes.EMPTY;

  private Bytes nextEntry = Bytes.EMPTY;
  private long nextCheckNanos;

  Sweeper(ExecutorTableAccess access, int entryBytes, long nowNanos) {
    this.access = access;
    this.entryBytes = entryBytes;
    this.nextCheckNanos = nowNanos;
  }

  void add(List<Long> dropped) {
    if (!QUEUE_COUNT_MAX.isReachedBy(garbage.size())) {
      garbage.addAll(dropped);
    }
  }

  boolean hasBacklog() {
    return !garbage.isEmpty();
  }

  boolean isDue(long nowNanos) {
    return !garbage.isEmpty() || nowNanos - nextCheckNanos >= 0;
  }

  void step(long nowNanos, long stampMillis) {
    if (garbage.isEmpty()) {
      check(stampMillis);
      nextCheckNanos = garbage.isEmpty() ? nowNanos + CHECK_INTERVAL_NANOS : nowNanos;
    } else {
      delete();
    }
  }

  private void delete() {
    long id = garbage.getFirst();
    if (nextElement.isEmpty() && isOwned(id)) {
      garbage.removeFirst();
      return;
    }
    int count = Math.clamp(entryBytes / 256, 1, DELETE_COUNT);
    RedisItemSource.Page page =
        access.scanInternal(RedisInternalKeys.elementsOf(id), nextElement, count, true);
    List<ItemWrite> deletes =
        new ArrayList<>(page.rows().stream().map(row -> ItemWrite.delete(row.key())).toList());
    if (page.next() == null) {
      deletes.add(ItemWrite.delete(RedisInternalKeys.registryOf(id)));
    }
    if (deleteAll(deletes)) {
      nextElement = Objects.requireNonNullElse(page.next(), Bytes.EMPTY);
      if (page.next() == null) {
        garbage.removeFirst();
      }
    }
  }

  /// Another interface may have copied a header, so that the deleted key was not the owner.
  private boolean isOwned(long id) {
    Bytes stored =
        Defect.SWEEP_LIVE_COLLECTION.isPlanted()
            ? null
            : access.readValue(RedisInternalKeys.registryOf(id));
    try {
      Key key = stored == null ? null : Key.of(CollectionRegistryEntry.read(stored).key());
      return key != null
          && Limit.fault(key) == null
          && holds(access.read(List.of(key), Level.linearizable(), 0).getFirst(), id);
    } catch (MalformedException _) {
      return false;
    }
  }

  private static boolean holds(ExecutorTableAccess.Read read, long id) {
    return read.item() != null
        && Objects.equals(RedisItemFormat.collectionOf(read.item().value()), id);
  }

  /// A table that keeps its changes limits how many bytes one entry may replace.
  private boolean deleteAll(List<ItemWrite> deletes) {
    int half = deletes.size() / 2;
    return access.commit(deletes, Map.of()) instanceof ExecutorTableAccess.Commit.Applied
        || (half > 0
            && deleteAll(deletes.subList(0, half))
            && deleteAll(deletes.subList(half, deletes.size())));
  }

  private void check(long stampMillis) {
    RedisItemSource.Page page =
        access.scanInternal(
            RedisInternalKeys.REGISTRY,
            nextEntry,
            Math.clamp(entryBytes / 8_192, 1, CHECK_COUNT),
            false);
    nextEntry = Objects.requireNonNullElse(page.next(), Bytes.EMPTY);
    List<Registered> entries =
        page.rows().stream().flatMap(row -> Stream.ofNullable(Registered.of(row))).toList();
    List<ItemWrite> adopted = new ArrayList<>();
    for (int done = 0; done < entries.size(); ) {
      List<Key> keys = entries.stream().skip(done).map(each -> Key.of(each.entry().key())).toList();
      for (ExecutorTableAccess.Read read : access.readOwners(keys)) {
        Registered each = entries.get(done++);
        boolean isCopy = each.entry().isCopy(each.version());
        boolean isLive = holds(read, each.id()) && !Defect.SWEEP_LIVE_COLLECTION.isPlanted();
        if (isLive && isCopy) {
          adopted.add(
              new CollectionRegistryEntry(each.entry().key(), access.origin(), stampMillis)
                  .toWrite(each.id()));
        } else if (!isLive
            && stampMillis - each.version().time().millis()
                >= (isCopy ? COPY_GRACE_MILLIS : GRACE_MILLIS)) {
          garbage.add(each.id());
        }
      }
    }
    if (!adopted.isEmpty()) {
      var _ = access.commit(adopted, Map.of());
    }
  }

  private record Registered(long id, CollectionRegistryEntry entry, Version version) {
    /// Returns null for an item that this release does not understand, which is left alone.
    static @Nullable Registered of(Reply.Row row) {
      Item.Sibling item = row.item().single();
      try {
        CollectionRegistryEntry entry = CollectionRegistryEntry.read(item.value().bytes());
        long id =
            Long.parseUnsignedLong(
                row.key().sortKey().toUtf8().substring(RedisInternalKeys.REGISTRY.length()), 16);
        return Limit.fault(Key.of(entry.key())) == null
            ? new Registered(id, entry, item.version())
            : null;
      } catch (MalformedException | NumberFormatException _) {
        return null;
      }
    }
  }
}

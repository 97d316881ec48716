package dev.gamut.redis.optimistic;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.redis.data.RedisItemSource;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The items that a [OptimisticRedisTransaction] has read before it runs its jobs.
///
/// @param items null if it has read nothing, which is enough for jobs that only replace values
record RedisReadSet(String table, @Nullable Map<QualifiedRedisKey, Item.Sibling> items)
    implements RedisItemSource {
  @Override
  public Item.@Nullable Sibling get(Key key) {
    if (items == null) {
      throw new NotRead();
    }
    return items.get(new QualifiedRedisKey(table, key.partitionKey()));
  }

  @Override
  public void prefetch(List<Key> keys) {
    if (items == null && !keys.isEmpty()) {
      throw new NotRead();
    }
  }

  @Override
  public Page scanInternal(String prefix, Bytes from, int count) {
    throw Invariant.unreachable("only an executor reads elements");
  }

  @Override
  public Page scanKeys(Bytes from, int count) {
    throw Invariant.unreachable("only an executor lists keys within a job");
  }

  @Override
  public void beginScript() {}

  @Override
  public void reserveMemory() {}
}

package dev.gamut.redis.executor;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.data.RedisDatabaseInfo;
import dev.gamut.redis.data.RedisInternalKeys;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.RedisTableSnapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads items of an executor's table from a [RedisTableSnapshot], and waits for them.
///
/// @param reserve waits for the node's memory reserve
record RedisSnapshotRead(RedisEngineState state, RedisDatabaseInfo database, Runnable reserve) {
  private static final long TIMEOUT_NANOS = 5_000_000_000L;
  private static final Limit READ_COUNT = new Limit("redis.snapshot-read-count", 32, 1, 4);

  /// Returns the items of some keys, or null if they are unavailable or too large.
  @Nullable Map<Key, Item.@Nullable Sibling> read(Collection<Key> keys) {
    RedisHost host = state.host;
    long id = state.random.nextLong();
    Optional<RedisTableSnapshot> snapshot =
        host.steps()
            .await(
                done ->
                    RedisTableSnapshot.open(
                        (call, replied) -> host.call(RedisHost.NODE, call, replied),
                        database.table().name(),
                        id,
                        host.withRoundTrips(TIMEOUT_NANOS, 10),
                        opened -> done.accept(Optional.ofNullable(opened))));
    if (snapshot.isEmpty()) {
      return null;
    }
    List<Key> all = new ArrayList<>(keys);
    all.add(RedisInternalKeys.PENDING);
    Map<Key, Item.@Nullable Sibling> items = read(snapshot.get(), all);
    host.steps()
        .<Boolean>await(
            done -> {
              snapshot.get().close();
              done.accept(true);
            });
    // A newer executor may be applying a large commit.
    return items == null || items.get(RedisInternalKeys.PENDING) != null ? null : items;
  }

  private @Nullable Map<Key, Item.@Nullable Sibling> read(
      RedisTableSnapshot snapshot, List<Key> keys) {
    Map<Key, Item.@Nullable Sibling> items = new HashMap<>();
    long bytes = 0;
    for (int from = 0; from < keys.size(); from += READ_COUNT.getInt()) {
      List<Key> some = keys.subList(from, Math.min(keys.size(), from + READ_COUNT.getInt()));
      List<Reply> replies = state.host.steps().awaitAll(some, snapshot::get);
      for (int i = 0; i < some.size(); i++) {
        if (!(replies.get(i) instanceof Reply.Read(Item item, _))) {
          return null;
        }
        items.put(some.get(i), item == null ? null : ExecutorTableAccess.detached(item.single()));
        bytes += item == null ? 0 : item.sizeBytes();
      }
      if (bytes > database.commandBytes()) {
        return null;
      }
      if (RedisKeyspace.UNRESERVED_BYTES_MAX.isExceededBy(bytes)) {
        reserve.run();
      }
    }
    return items;
  }
}

package dev.gamut.redis.data;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Lists the keys of a database within an attempt, including the changes that it has made.
public final class RedisKeyListing {
  private static final Limit PAGE_COUNT = new Limit("redis.key-page-count", 1_000, 4, 16);

  /// Consecutive keys.
  ///
  /// @param next the encoded key at which the following page starts; null at the end
  public record Page(List<Bytes> keys, @Nullable Bytes next) {}

  private RedisKeyListing() {}

  /// Returns about `count` keys from an encoded key on.
  public static Page page(RedisKeyspace keys, Bytes from, int count) {
    PartitionBy order = keys.database().table().partitionBy();
    RedisItemSource.Page stored = keys.source().scanKeys(from, PAGE_COUNT.cap(count));
    List<Bytes> found = new ArrayList<>();
    for (Reply.Row row : stored.rows()) {
      if (row.key().sortKey().isEmpty() && !keys.isChanged(row.key().partitionKey())) {
        found.add(row.key().partitionKey().unshared());
      }
    }
    Bytes next = stored.next();
    for (RedisKeyState slot : keys.slots()) {
      if (slot.isChanged() && slot.exists()) {
        Bytes encodedKey = Key.of(slot.key()).encodedKey(order);
        if (encodedKey.compareTo(from) >= 0 && (next == null || encodedKey.compareTo(next) < 0)) {
          found.add(slot.key());
        }
      }
    }
    return new Page(found, next);
  }

  /// Visits every key.
  ///
  /// @throws AttemptAborted if that takes too long
  public static void forEach(RedisKeyspace keys, Consumer<Bytes> visitor) {
    for (Bytes from = Bytes.EMPTY; from != null; ) {
      keys.checkTime();
      Page page = page(keys, from, Integer.MAX_VALUE);
      page.keys().forEach(visitor);
      from = page.next();
    }
  }
}

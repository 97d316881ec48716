package dev.gamut.redis.data;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.call.ScanPlan;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Table;
import dev.gamut.wire.RedisItems;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// The keys of the items that the Redis service stores beside the keys of its clients. All have the
/// partition key `@redis` and a sort key, so no Redis client can name them. See
/// `docs/internals/formats/redis.md`.
public final class InternalKeys {
  public static final Bytes PARTITION_KEY = Bytes.utf8("@redis");

  /// The sort key prefix of the entries that map a large collection to its key.
  public static final String REGISTRY = "owner/";

  /// The sort key prefix of the stored replies to forwarded commands.
  public static final String RECEIPTS = RedisItems.REPLIES;

  /// The sort key prefix of the chunks of a staged commit.
  public static final String STAGED = RedisItems.STAGED;

  /// Exists while a staged commit is being applied.
  public static final Key PENDING = RedisItems.PENDING;

  private InternalKeys() {}

  /// Returns the internal key with this sort key.
  public static Key of(String sortKey) {
    return new Key(PARTITION_KEY, Bytes.utf8(sortKey));
  }

  /// Returns a number as 16 hexadecimal digits.
  public static String hex(long number) {
    return HexFormat.of().toHexDigits(number);
  }

  /// Returns the sort key prefix of all items of a large collection.
  public static String elementsOf(long collection) {
    return "data/" + hex(collection) + "/";
  }

  /// Returns the key of a large collection's registry entry.
  public static Key registryOf(long collection) {
    return of(REGISTRY + hex(collection));
  }

  /// Returns whether a key is internal.
  public static boolean isInternal(Key key) {
    return !key.sortKey().isEmpty() && key.partitionKey().equals(PARTITION_KEY);
  }

  /// Returns whether a key is the marker or a chunk of a staged commit.
  public static boolean isOfStagedCommit(Key key) {
    return key.equals(PENDING) || (isInternal(key) && key.sortKey().startsWith(Bytes.utf8(STAGED)));
  }

  /// Returns the first encoded key after all internal keys.
  public static Bytes end(PartitionBy order) {
    return requireNonNull(Key.of(PARTITION_KEY).encodedKey(order).prefixEnd());
  }

  /// Returns where a scan for clients' keys continues after a page; null at the end. It skips the
  /// internal items, which can outnumber all others.
  public static @Nullable Bytes resume(Table table, ScanRange range, Reply.Page page) {
    return page.resume() != null
            && !page.rows().isEmpty()
            && isInternal(page.rows().getLast().key())
        ? ScanPlan.advance(page.resume(), table, range, end(table.spec().partitionBy()))
        : page.resume();
  }
}

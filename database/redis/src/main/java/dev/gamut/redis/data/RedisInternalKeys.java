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

/// The keys of the items that the Redis service stores in addition to those of its clients. All
/// have the partition key `@redis`, an ASCII sort key with names and numbers in hexadecimal, and no
/// TTL. No Redis client can address them. The test resources `redis-format-*.txt` have samples.
///
/// In the values, a field without a type is a varint, and `x*` is a count followed by that many
/// `x`.
///
///     owner/ID           1 u8 · partition origin i64 · time i64 · the collection's key bytes
///     data/ID/fDIGEST    field bytes · value, of a hash, set or sorted set. DIGEST is the first
///                        16 bytes of the field's SHA-256. A score is a big-endian double
///     data/ID/eNUMBER    a list element
///     data/ID/eENTRY_ID  a stream entry: bytes*, names and values in turn
///     data/ID/g          (group bytes · root page · pending · last ID · entries read i64
///                        · (consumer bytes · number · seen time · pending)*)*
///     data/ID/pNUMBER    a tree page: entry bytes* · (child page · count)*. Page 0 is the root.
///                        In an inner page, each entry is the first below its child
///     replies/NODE/INCARNATION/CHUNK
///                        a gateway's stored replies below about 4 KiB: 1 u8 · (job · connection
///                        · wrote u8 · popped from u8 · reply)*. Popped from is 0 for nothing,
///                        1 and 2 for the left and right end of a list, 3 for a sorted set
///     replies/NODE/INCARNATION/RECORD/CHUNK
///                        one larger reply in that form, written once. Record numbers start
///                        at 1 and are reused
///     staged/CHUNK       1 u8 · (partition key bytes · sort key bytes · expiration time
///                        · is a put u8 · Value)…
///     staged/lock/BYTE   the low i32 of the XXH64 of each locked key with this high byte
///     staged/skip/DIGEST, staged/skips
///                        empty: another interface has overwritten this locked key, or any
///     pending            format u8 · chunks · writes applied
///
/// An `owner` entry whose version has another origin or a much later time is a copy. Its elements
/// are retained for a day, in case an import has yet to write its key.
///
/// Tree entries are big-endian:
///
///     list             element number u64 · CRC-32C of the element u32
///     sorted set       score f64 · member; from 48 bytes on, its first 32 bytes and its digest
///     stream           milliseconds u64 · sequence u64
///     pending entries  stream ID · consumer · delivery time · delivery count
public final class RedisInternalKeys {
  public static final Bytes PARTITION_KEY = Bytes.utf8("@redis");

  /// The sort key prefix of the entries that map a large collection to its key.
  public static final String REGISTRY = "owner/";

  /// The sort key prefix of the stored replies to forwarded commands.
  public static final String RECEIPTS = RedisItems.REPLIES;

  /// The sort key prefix of the chunks of a staged commit.
  public static final String STAGED = RedisItems.STAGED;

  /// Exists while a staged commit is being applied.
  public static final Key PENDING = RedisItems.PENDING;

  private RedisInternalKeys() {}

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

package dev.gamut.wire;

import dev.gamut.base.Bytes;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;

/// The internal items of a Redis database that matter outside its executor. See
/// `docs/internals/formats/redis.md`.
public final class RedisItems {
  /// Exists while a commit of several log entries is half applied. Only an executor can finish it.
  public static final Key PENDING = Key.of("@redis", "pending");

  /// The sort key prefix of the stored replies to forwarded commands.
  public static final String REPLIES = "replies/";

  private RedisItems() {}

  /// Returns whether an encoded key, of either partitioning scheme, belongs to stored replies.
  public static boolean holdsReplies(Bytes encodedKey) {
    return startsWith(encodedKey, Key.of("@redis", REPLIES));
  }

  /// Returns whether a scan reads only internal items.
  public static boolean isInternal(Operation.Scan scan) {
    Key prefix = Key.of("@redis");
    Bytes to = scan.to();
    return to != null && startsWith(scan.from(), prefix) && startsWith(to, prefix);
  }

  private static boolean startsWith(Bytes encodedKey, Key prefix) {
    return encodedKey.startsWith(prefix.place(PartitionBy.HASH))
        || encodedKey.startsWith(prefix.place(PartitionBy.RANGE));
  }
}

package dev.gamut.redis;

import dev.gamut.model.Limits;
import dev.gamut.redis.data.RedisDatabaseInfo;

/// The sizes that the Redis service works with. The simulator makes them tiny, so that rare cases
/// become frequent.
///
/// @param cacheBytes for the items of all executors of a node
/// @param entryBytes the most that one log entry writes; larger commits are staged
/// @param commandBytes the memory that one group may use
public record RedisSizeLimits(
    RedisDatabaseInfo.Layout layout, long cacheBytes, int entryBytes, long commandBytes) {
  /// Returns the sizes for a server.
  public static RedisSizeLimits of(long heapBytes, long cacheBytes) {
    return new RedisSizeLimits(
        RedisDatabaseInfo.Layout.DEFAULT,
        cacheBytes,
        Limits.TRANSACTION_SIZE_MAX,
        Math.min(RedisDatabaseInfo.COMMAND_BYTES_MAX, heapBytes / 4));
  }

  /// Returns the weight from which a stored reply has items of its own: 4 KiB on a server.
  public int largeReplyBytes() {
    return entryBytes / 512;
  }
}

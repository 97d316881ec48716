package dev.gamut.node.connection;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.model.Item;
import dev.gamut.wire.Result;
import java.util.concurrent.atomic.AtomicLong;

/// Bounds the memory of read results that other loops have produced for one loop's connections, and
/// that this loop has not sent yet. Their size is unknown at admission, and they accumulate while
/// the loop is busy. Thread-safe.
final class ResponsesInTransit {
  /// Responses smaller than this are not counted, because the limit on requests in flight already
  /// bounds their memory.
  private static final Limit COUNTED_BYTES_MIN =
      new Limit("connection.counted-bytes", 4 << 10, 1, 8);

  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();

  ResponsesInTransit(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Returns the bytes of a result that count against the limit. Scans count as 0, because
  /// admission has already reserved memory for their page.
  static long weigh(Result result) {
    long size =
        switch (result) {
          case Result.Found(Item item) -> valueBytes(item);
          case Result.Matches page ->
              page.items().stream().mapToLong(match -> valueBytes(match.item())).sum();
          default -> 0;
        };
    return COUNTED_BYTES_MIN.isReachedBy(size) ? size : 0;
  }

  private static long valueBytes(Item item) {
    long size = 0;
    for (int i = 0; i < item.siblings().size(); i++) {
      size += item.siblings().get(i).value().bytes().length();
    }
    return size;
  }

  /// Reserves memory for a response, or returns false if the limit is reached. The limit can be
  /// exceeded by one response.
  boolean tryAcquire(long size) {
    if (size == 0 || bytes.getAndAdd(size) < bytesMax) {
      return true;
    }
    release(size);
    return false;
  }

  void release(long size) {
    if (size > 0) {
      bytes.addAndGet(-size);
    }
  }
}

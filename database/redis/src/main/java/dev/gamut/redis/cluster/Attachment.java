package dev.gamut.redis.cluster;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.redis.executor.ExecutorSessionId;
import dev.gamut.redis.executor.RedisExecutorTask;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// One gateway as an [Executor] sees it, with the flow control for its replies. The tasks of a
/// connection wait while too many bytes of its replies, or of the gateway's, are unacknowledged.
final class Attachment {
  private static final Limit CONNECTION_BYTES_MAX =
      new Limit("redis.connection-reply-bytes", 2 << 20, 1, 4_000);
  static final Limit TOTAL_BYTES_MAX = new Limit("redis.gateway-reply-bytes", 16 << 20, 100, 8_000);

  /// Smaller replies are bounded by their number.
  static final Limit COUNTED_BYTES_MIN = new Limit("redis.counted-reply-bytes", 4 << 10, 64, 500);

  final ExecutorSessionId session;
  final long number;

  /// The blocking commands without a reply, and the numbers of those that must stop waiting.
  final Map<Long, RedisExecutorTask> blocking = new HashMap<>();

  final Set<Long> cancelled = new HashSet<>();

  private final Map<Long, Unacknowledged> unacknowledged = new HashMap<>();
  private final Map<Long, Long> bytesByConnection = new HashMap<>();
  private long totalBytes;

  /// The bytes of pops, which count apart: a worker that does not read holds them for seconds.
  private long poppedBytes;

  /// The connections with failed jobs, and the last of those. Their tasks fail until it is
  /// acknowledged.
  private final Map<Long, Long> failed = new HashMap<>();

  private final Map<Long, List<RedisExecutorTask>> deferred = new LinkedHashMap<>();

  private record Unacknowledged(long connection, long bytes, boolean isPop) {}

  Attachment(ExecutorSessionId session, long number) {
    this.session = session;
    this.number = number;
  }

  /// Returns whether a task was sent on this attachment. The gateway resends those of earlier ones,
  /// so their outputs would be taken for those of the new copies.
  boolean owns(RedisExecutorTask task) {
    return task.attachment == number && task.session.equals(session);
  }

  boolean hasFailed(RedisExecutorTask task) {
    return !failed.isEmpty() && failed.containsKey(task.connection);
  }

  private boolean isThrottled(RedisExecutorTask task) {
    return !unacknowledged.isEmpty()
        && (TOTAL_BYTES_MAX.isExceededBy(totalBytes)
            || (TOTAL_BYTES_MAX.isExceededBy(poppedBytes) && task.pops(Resp.array()))
            || CONNECTION_BYTES_MAX.isExceededBy(
                bytesByConnection.getOrDefault(task.connection, 0L)));
  }

  /// Holds a task back if its connection is throttled, and returns whether it did.
  boolean defer(RedisExecutorTask task) {
    boolean waits =
        isThrottled(task) || (!deferred.isEmpty() && deferred.containsKey(task.connection));
    if (waits) {
      deferred.computeIfAbsent(task.connection, _ -> new ArrayList<>()).add(task);
    }
    return waits;
  }

  void replied(RedisExecutorTask task, Resp reply, boolean isFailure) {
    if (task.mayBlock()) {
      blocking.remove(task.number);
      cancelled.remove(task.number);
    }
    if (isFailure) {
      failed.put(task.connection, task.number);
    }
    long bytes = reply.weight();
    if (COUNTED_BYTES_MIN.isReachedBy(bytes)) {
      Unacknowledged added = new Unacknowledged(task.connection, bytes, task.pops(reply));
      unacknowledged.put(task.number, added);
      count(added, bytes);
    }
  }

  private void count(Unacknowledged reply, long bytes) {
    bytesByConnection.merge(
        reply.connection(), bytes, (old, more) -> old + more == 0 ? null : old + more);
    if (reply.isPop()) {
      poppedBytes += bytes;
    } else {
      totalBytes += bytes;
    }
  }

  /// Returns the deferred tasks that may now run.
  List<RedisExecutorTask> acknowledge(List<Long> numbers) {
    if (!failed.isEmpty()) {
      failed.values().removeAll(numbers);
    }
    for (Long each : unacknowledged.isEmpty() ? List.<Long>of() : numbers) {
      Unacknowledged removed = unacknowledged.remove(each);
      if (removed != null) {
        count(removed, -removed.bytes());
      }
    }
    List<RedisExecutorTask> resumed = new ArrayList<>();
    deferred.values().removeIf(tasks -> !isThrottled(tasks.getFirst()) && resumed.addAll(tasks));
    return resumed;
  }
}

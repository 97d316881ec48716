package dev.gamut.redis.cluster;

import dev.gamut.redis.executor.SessionId;
import dev.gamut.redis.executor.Task;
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
  private static final long CONNECTION_BYTES_MAX = 2 << 20;
  private static final long TOTAL_BYTES_MAX = 16 << 20;

  /// Smaller replies are bounded by their number.
  static final long COUNTED_BYTES_MIN = 4 << 10;

  final SessionId session;
  final long number;

  /// The blocking commands without a reply, and the numbers of those that must stop waiting.
  final Map<Long, Task> blocking = new HashMap<>();

  final Set<Long> cancelled = new HashSet<>();

  private final Map<Long, Unacknowledged> unacknowledged = new HashMap<>();
  private final Map<Long, Long> bytesByConnection = new HashMap<>();
  private long totalBytes;

  /// The connections with a failed job, and its number. Their tasks fail until it is acknowledged.
  private final Map<Long, Long> failed = new HashMap<>();

  private final Map<Long, List<Task>> deferred = new LinkedHashMap<>();

  private record Unacknowledged(long connection, long bytes) {}

  Attachment(SessionId session, long number) {
    this.session = session;
    this.number = number;
  }

  boolean hasFailed(Task task) {
    return !failed.isEmpty() && failed.containsKey(task.connection);
  }

  private boolean isThrottled(long connection) {
    return totalBytes > 0
        && (totalBytes > TOTAL_BYTES_MAX
            || bytesByConnection.getOrDefault(connection, 0L) > CONNECTION_BYTES_MAX);
  }

  /// Holds a task back if its connection is throttled, and returns whether it did.
  boolean defer(Task task) {
    boolean waits =
        isThrottled(task.connection)
            || (!deferred.isEmpty() && deferred.containsKey(task.connection));
    if (waits) {
      deferred.computeIfAbsent(task.connection, _ -> new ArrayList<>()).add(task);
    }
    return waits;
  }

  void replied(Task task, Resp reply, boolean isFailure) {
    if (task.mayBlock()) {
      blocking.remove(task.number);
      cancelled.remove(task.number);
    }
    if (isFailure) {
      failed.putIfAbsent(task.connection, task.number);
    }
    long bytes = reply.weight();
    if (bytes >= COUNTED_BYTES_MIN) {
      unacknowledged.put(task.number, new Unacknowledged(task.connection, bytes));
      bytesByConnection.merge(task.connection, bytes, Long::sum);
      totalBytes += bytes;
    }
  }

  /// Returns the deferred tasks that may now run.
  List<Task> acknowledge(List<Long> numbers) {
    if (!failed.isEmpty()) {
      failed.values().removeAll(numbers);
    }
    for (Long each : unacknowledged.isEmpty() ? List.<Long>of() : numbers) {
      if (unacknowledged.remove(each) instanceof Unacknowledged(long connection, long bytes)) {
        bytesByConnection.merge(
            connection, -bytes, (old, less) -> old + less == 0 ? null : old + less);
        totalBytes -= bytes;
      }
    }
    List<Task> resumed = new ArrayList<>();
    deferred
        .entrySet()
        .removeIf(each -> !isThrottled(each.getKey()) && resumed.addAll(each.getValue()));
    return resumed;
  }
}

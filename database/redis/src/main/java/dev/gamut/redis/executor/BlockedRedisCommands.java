package dev.gamut.redis.executor;

import dev.gamut.base.Bytes;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.WouldBlock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The blocked commands of a database. Those for one key are served in the order of their arrival.
/// The changes of an attempt can be rolled back.
final class BlockedRedisCommands {
  private final Map<Line, NavigableMap<Long, Waiter>> byLine = new HashMap<>();
  private final Map<RedisExecutorTask, Waiter> byTask = new LinkedHashMap<>();
  private final Deque<Runnable> rollback = new ArrayDeque<>();
  private long lastOrder;

  /// @param job what runs when one of the keys has changed
  record Waiter(long order, RedisExecutorTask task, WouldBlock.Wait details, Job job) {
    private List<Line> lines() {
      boolean isOfStream = details.type().equals("stream");
      return details.keys().stream().map(key -> new Line(key, isOfStream)).toList();
    }
  }

  /// The waiters for one key. Those for a stream are apart, because its deletion concerns them.
  record Line(Bytes key, boolean isOfStream) {}

  boolean isEmpty() {
    return byTask.isEmpty();
  }

  void add(RedisExecutorTask task, WouldBlock.Wait details, Job job) {
    Waiter waiter = new Waiter(++lastOrder, task, details, job);
    link(waiter);
    rollback.push(() -> unlink(waiter));
  }

  /// Removes a task, and returns whether it was waiting.
  boolean remove(RedisExecutorTask task) {
    Waiter waiter = byTask.get(task);
    if (waiter != null) {
      unlink(waiter);
      rollback.push(() -> link(waiter));
    }
    return waiter != null;
  }

  void removeAll(ExecutorSessionId session) {
    byTask.keySet().stream()
        .filter(task -> task.session.equals(session))
        .toList()
        .forEach(this::remove);
  }

  /// Returns the first waiter of a line that arrived after the given order, or null.
  @Nullable Waiter next(Line line, long afterOrder) {
    NavigableMap<Long, Waiter> queue = byLine.get(line);
    Map.Entry<Long, Waiter> next = queue == null ? null : queue.higherEntry(afterOrder);
    return next == null ? null : next.getValue();
  }

  void commit() {
    rollback.clear();
  }

  void rollBack() {
    while (!rollback.isEmpty()) {
      rollback.pop().run();
    }
  }

  private void link(Waiter waiter) {
    byTask.put(waiter.task(), waiter);
    for (Line line : waiter.lines()) {
      byLine.computeIfAbsent(line, _ -> new TreeMap<>()).put(waiter.order(), waiter);
    }
  }

  private void unlink(Waiter waiter) {
    byTask.remove(waiter.task());
    for (Line line : waiter.lines()) {
      byLine.computeIfPresent(
          line,
          (_, queue) -> {
            queue.remove(waiter.order());
            return queue.isEmpty() ? null : queue;
          });
    }
  }
}

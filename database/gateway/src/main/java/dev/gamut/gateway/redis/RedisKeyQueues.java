package dev.gamut.gateway.redis;

import dev.gamut.redis.command.Job;
import dev.gamut.redis.optimistic.OptimisticRedisJob;
import dev.gamut.redis.optimistic.OptimisticRedisTransaction;
import dev.gamut.redis.optimistic.QualifiedRedisKey;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// For tables without an executor: runs the commands of all connections of a node concurrently, but
/// those for one key in the order of their arrival.
///
/// A command runs when it is the first in the queue of each of its keys. Those that have gathered
/// behind each other for one key run together, with one read and one write: so a key that many want
/// takes more commands, not fewer. That is why the event loops share the queues: with separate
/// ones, only one loop's conditional write of a key would succeed at a time.
///
/// Thread-safe. The lock covers only the queues. A batch runs on the event loop of its first
/// command, and each command receives its result on its own event loop.
final class RedisKeyQueues {
  private static final int BATCH_COUNT_MAX = 256;

  private static final Resp LATE =
      new Resp.Fault("TRYAGAIN not executed: earlier commands on the same keys took too long");

  private final Map<QualifiedRedisKey, ArrayDeque<Queued>> queues = new HashMap<>();

  private static final class Queued {
    final OptimisticRedisJob job;
    final RedisTableAccess tables;
    final long sinceNanos = System.nanoTime();

    /// In how many queues another one is before it.
    int behind;

    Queued(OptimisticRedisJob job, RedisTableAccess tables) {
      this.job = job;
      this.tables = tables;
    }
  }

  /// @param tables of the calling event loop
  void add(OptimisticRedisJob job, RedisTableAccess tables) {
    if (job.names().isEmpty()) {
      new OptimisticRedisTransaction(tables, List.of(job), () -> {}).begin();
      return;
    }
    Queued queued = new Queued(job, tables);
    if (enqueue(queued)) {
      start(queued);
    }
  }

  /// Returns whether the command is the first in all its queues.
  private synchronized boolean enqueue(Queued queued) {
    for (QualifiedRedisKey name : queued.job.names()) {
      ArrayDeque<Queued> queue = queues.computeIfAbsent(name, _ -> new ArrayDeque<>(2));
      queued.behind += queue.isEmpty() ? 0 : 1;
      queue.add(queued);
    }
    return queued.behind == 0;
  }

  private void start(Queued first) {
    if (System.nanoTime() - first.sinceNanos > first.tables.timeoutNanos()) {
      first.job.done().accept(LATE);
      ended(List.of(first.job));
    } else {
      List<OptimisticRedisJob> batch = batch(first);
      new OptimisticRedisTransaction(first.tables, batch, () -> ended(batch)).begin();
    }
  }

  private ArrayDeque<Queued> queue(QualifiedRedisKey name) {
    return Objects.requireNonNull(queues.get(name));
  }

  private synchronized List<OptimisticRedisJob> batch(Queued head) {
    OptimisticRedisJob first = head.job;
    if (first.names().size() != 1) {
      return List.of(first);
    }
    List<OptimisticRedisJob> batch = new ArrayList<>();
    for (Queued each : queue(first.names().iterator().next())) {
      OptimisticRedisJob job = each.job;
      boolean isAlike =
          job.names().size() == 1
              && job.principal().equals(first.principal())
              && job.table().equals(first.table());
      boolean waits = job.job() instanceof Job.Watch && !batch.isEmpty();
      if (!isAlike || waits || batch.size() == BATCH_COUNT_MAX) {
        break;
      }
      batch.add(
          each.tables.equals(head.tables) ? job : job.completingOn(each.tables.loop()::execute));
    }
    return batch;
  }

  /// Starts the next commands in later tasks, because each may end before it returns.
  private void ended(List<OptimisticRedisJob> batch) {
    for (Queued next : dequeue(batch)) {
      next.tables.loop().execute(() -> start(next));
    }
  }

  /// Returns the commands that have become the first in all their queues.
  private synchronized List<Queued> dequeue(List<OptimisticRedisJob> batch) {
    List<Queued> ready = new ArrayList<>();
    for (QualifiedRedisKey name : batch.getFirst().names()) {
      ArrayDeque<Queued> queue = queue(name);
      batch.forEach(_ -> queue.remove());
      Queued next = queue.peek();
      if (next == null) {
        queues.remove(name);
      } else if (--next.behind == 0) {
        ready.add(next);
      }
    }
    return ready;
  }
}

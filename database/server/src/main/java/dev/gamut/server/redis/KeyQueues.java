package dev.gamut.server.redis;

import dev.gamut.base.Defect;
import dev.gamut.server.redis.command.KeyName;
import dev.gamut.server.redis.command.Resp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Runs the commands of one event loop's connections concurrently, but those for one key in the
/// order of their arrival.
///
/// A command runs when it is the first in the queue of each of its keys. Those that have gathered
/// behind each other for one key run together, with one read and one write: so a key that many want
/// takes more commands, not fewer.
final class KeyQueues {
  private static final int BATCH_COUNT_MAX = 256;

  private static final Resp LATE =
      new Resp.Fault("TRYAGAIN not executed: earlier commands on the same keys took too long");

  private final Tables tables;
  private final Map<KeyName, ArrayDeque<Queued>> queues = new HashMap<>();

  /// First in all their queues, and not begun.
  private final ArrayDeque<Queued> ready = new ArrayDeque<>();

  private boolean isStarting;

  private static final class Queued {
    final KeyJob job;
    final long sinceNanos = System.nanoTime();

    /// In how many queues another one is before it.
    int behind;

    Queued(KeyJob job) {
      this.job = job;
    }
  }

  KeyQueues(Tables tables) {
    this.tables = tables;
  }

  void add(KeyJob job) {
    if (Defect.REORDER_REDIS_PIPELINE.isPlanted()) {
      new KeyTransaction(tables, List.of(job), () -> {}).begin();
      return;
    }
    Queued queued = new Queued(job);
    for (KeyName name : job.names()) {
      ArrayDeque<Queued> queue = queues.computeIfAbsent(name, _ -> new ArrayDeque<>(2));
      queued.behind += queue.isEmpty() ? 0 : 1;
      queue.add(queued);
    }
    if (queued.behind == 0) {
      ready.add(queued);
      startReady();
    }
  }

  /// A command may end before it returns, and make others ready.
  private void startReady() {
    if (isStarting) {
      return;
    }
    isStarting = true;
    try {
      for (Queued first = ready.poll(); first != null; first = ready.poll()) {
        if (System.nanoTime() - first.sinceNanos > Tables.TIMEOUT_NANOS) {
          first.job.done().accept(LATE);
          ended(List.of(first.job));
        } else {
          List<KeyJob> batch = batch(first.job);
          new KeyTransaction(tables, batch, () -> ended(batch)).begin();
        }
      }
    } finally {
      isStarting = false;
    }
  }

  private ArrayDeque<Queued> queue(KeyName name) {
    return Objects.requireNonNull(queues.get(name));
  }

  private List<KeyJob> batch(KeyJob first) {
    if (first.names().size() != 1) {
      return List.of(first);
    }
    List<KeyJob> batch = new ArrayList<>();
    for (Queued each : queue(first.names().iterator().next())) {
      KeyJob job = each.job;
      boolean isAlike =
          job.names().size() == 1
              && job.principal().equals(first.principal())
              && job.table().equals(first.table());
      boolean waits = job.kind() == KeyJob.Kind.WATCH && !batch.isEmpty();
      if (!isAlike || waits || batch.size() == BATCH_COUNT_MAX) {
        break;
      }
      batch.add(job);
    }
    return batch;
  }

  private void ended(List<KeyJob> batch) {
    for (KeyName name : batch.getFirst().names()) {
      ArrayDeque<Queued> queue = queue(name);
      batch.forEach(_ -> queue.remove());
      Queued next = queue.peek();
      if (next == null) {
        queues.remove(name);
      } else if (--next.behind == 0) {
        ready.add(next);
      }
    }
    startReady();
  }
}

package dev.gamut.rocksdb;

import dev.gamut.base.Bytes;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import dev.gamut.io.Worker;
import dev.gamut.storage.Store.Caller;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;

/// Runs the point reads that may need the disk on a pool of threads. Used on the loop.
///
/// The reads of a turn are dispatched together at its end, and each job returns its results in one
/// task. Waking a thread costs more than a read from the operating system's page cache, so a
/// further thread is used only for [#JOB_NANOS_MIN] of work: fast reads share one thread, and slow
/// reads spread over all of them.
///
/// A job calls `get` for each key. `multiGet` is no faster for unrelated keys, and its Java binding
/// can report an error as a missing key.
final class RocksPointReadQueue {
  private static final int JOB_READS_MAX = 64;

  /// A job ends once its values reach this size, because no memory budget covers them yet.
  private static final int JOB_BYTES_MAX = 1 << 20;

  private static final long JOB_NANOS_MIN = 400_000;
  private static final long FAST_READ_NANOS = 300_000;

  /// A new measurement has this share, as a divisor, in the mean read time.
  private static final int SMOOTHING = 8;

  private record Get(Bytes key, Caller caller, Consumer<@Nullable Bytes> answer) {}

  private record Results(List<Runnable> answers, long nanos) {
    static final Results NONE = new Results(List.of(), 0);
  }

  private final StoreContext context;
  private final ReadOptions options;
  private final Loop loop;
  private final Clock clock;
  private final int threads;

  /// Used as a stack, so that the most recently active thread gets the next job.
  private final ArrayDeque<Worker> idle;

  private final ArrayDeque<Get> waiting = new ArrayDeque<>();
  private final Runnable dispatchAtTurnEnd = this::turnEnded;
  private boolean dispatchScheduled;
  private long meanReadNanos = JOB_NANOS_MIN;
  private int queued;
  private long completed;
  private long dropped;

  RocksPointReadQueue(StoreContext context, ReadOptions options, RocksStore.Dependencies world) {
    this.context = context;
    this.options = options;
    loop = world.loop();
    clock = world.clock();
    threads = world.readers().size();
    idle = new ArrayDeque<>(world.readers());
  }

  void add(Bytes key, Caller caller, Consumer<@Nullable Bytes> answer) {
    waiting.add(new Get(key, caller, answer));
    queued++;
    scheduleDispatch();
  }

  private void scheduleDispatch() {
    if (!dispatchScheduled && !waiting.isEmpty() && !idle.isEmpty()) {
      dispatchScheduled = true;
      loop.atTurnEnd(dispatchAtTurnEnd);
    }
  }

  private void turnEnded() {
    dispatchScheduled = false;
    int readsMin = Math.clamp(JOB_NANOS_MIN / Math.max(1, meanReadNanos), 1, JOB_READS_MAX);
    int reads = Math.clamp(Math.ceilDiv(waiting.size(), threads), readsMin, JOB_READS_MAX);
    while (!idle.isEmpty() && waiting.size() >= (idle.size() == threads ? 1 : readsMin)) {
      List<Get> job = take(waiting.size() < reads + readsMin ? JOB_READS_MAX : reads);
      if (context.tasks().isClosed()) {
        return;
      }
      if (!job.isEmpty()) {
        Worker reader = idle.pop();
        reader.submit(
            () -> context.access().use(() -> run(job), Results.NONE),
            loop,
            result -> finished(reader, job, result.get()));
      }
    }
  }

  /// Removes up to `count` reads from the queue, and drops those that are no longer needed.
  private List<Get> take(int count) {
    List<Get> job = new ArrayList<>(Math.min(count, waiting.size()));
    while (job.size() < count && !waiting.isEmpty()) {
      Get get = waiting.remove();
      if (get.caller().isWaiting()) {
        job.add(get);
      } else {
        queued--;
        dropped++;
        context.tasks().later(get.caller()::dropped);
      }
    }
    return job;
  }

  /// Runs on a reader thread, and returns the answers to a prefix of the job.
  private Results run(List<Get> job) {
    long start = clock.monotonicNanos();
    List<Runnable> answers = new ArrayList<>(job.size());
    long bytes = 0;
    while (answers.size() < job.size() && bytes < JOB_BYTES_MAX) {
      Get get = job.get(answers.size());
      Bytes key = get.key();
      try {
        byte[] value = context.database().get(options, key.array(), key.offset(), key.length());
        bytes += value == null ? 0 : value.length;
        answers.add(() -> get.answer().accept(value == null ? null : Bytes.wrap(value)));
      } catch (RocksDBException e) {
        answers.add(() -> context.health().failed(e, "read"));
      }
    }
    return new Results(answers, clock.monotonicNanos() - start);
  }

  private void finished(Worker reader, List<Get> job, Results results) {
    job.subList(results.answers().size(), job.size()).reversed().forEach(waiting::addFirst);
    idle.push(reader);
    for (Runnable answer : results.answers()) {
      if (context.tasks().isClosed()) {
        return;
      }
      queued--;
      completed++;
      answer.run();
    }
    long readNanos = results.nanos() / Math.max(1, results.answers().size());
    meanReadNanos += (readNanos - meanReadNanos) / SMOOTHING;
    scheduleDispatch();
  }

  /// Returns whether recent reads were as fast as those from a local SSD.
  boolean isFast() {
    return meanReadNanos < FAST_READ_NANOS;
  }

  StoreMetrics.ReadQueue metrics() {
    return new StoreMetrics.ReadQueue(queued, completed, dropped);
  }
}

package dev.gamut.storage.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.base.WallTime;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import dev.gamut.io.Worker;
import dev.gamut.storage.disk.MemoryDisk;
import dev.gamut.storage.journal.segment.JournalConfig;
import java.io.IOException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// A worker reports a job of one second as a slow disk operation, so the journal must not combine
/// ordinary syncs into a job of that length.
final class JobDurationTest {
  private static final long MILLI = 1_000_000;
  private static final int WRITES = 400;

  private final RandomSource entropy = RandomSource.seeded(1);
  private final SmallWorld world = new SmallWorld(entropy);
  private Runnable whileJobRuns = () -> {};
  private boolean isInJob;
  private long nowNanos;
  private long longestJobNanos;
  private int appended;
  private int acknowledged;

  @Test
  void continuousWritesDoNotKeepOneJobRunningForASecond() throws IOException {
    var dependencies =
        new Journal.Dependencies(
            new MemoryDisk(entropy), new TimedWorker(), world.worker(), new BusyClock(), entropy);
    Journal journal = Journal.open(dependencies, JournalConfig.tiny(false), _ -> 0).journal();
    JournalAppender appender = journal.appender(world.loop(), new FailingWritesTest.Patient());
    whileJobRuns = () -> append(appender);
    append(appender);
    world.settle(MILLI);
    assertEquals(WRITES, acknowledged);
    assertTrue(longestJobNanos < 500 * MILLI, "longest job: " + longestJobNanos / MILLI + " ms");
  }

  private void append(JournalAppender appender) {
    if (appended < WRITES) {
      appender.entry(new PartitionId(1), ++appended, Bytes.utf8("v"));
      appender.commit(() -> acknowledged++);
    }
  }

  /// A job reads the clock before and after each sync. Each time, 10 ms have passed and another
  /// write has arrived.
  private final class BusyClock implements Clock {
    @Override
    public long monotonicNanos() {
      if (isInJob) {
        nowNanos += 10 * MILLI;
        whileJobRuns.run();
      }
      return nowNanos;
    }

    @Override
    public WallTime wall() {
      throw new UnsupportedOperationException();
    }
  }

  private final class TimedWorker implements Worker {
    private final Worker worker = world.worker();

    @Override
    public <T> void submit(Job<T> job, Loop replyTo, Consumer<Result<T>> done) {
      worker.submit(() -> timed(job), replyTo, done);
    }

    private <T> T timed(Job<T> job) throws Exception {
      long startNanos = nowNanos;
      isInJob = true;
      T result = job.run();
      isInJob = false;
      longestJobNanos = Math.max(longestJobNanos, nowNanos - startNanos);
      return result;
    }
  }
}

package dev.gamut.commands.faults;

import dev.gamut.commands.faults.workload.FaultTestFindings;
import dev.gamut.commands.faults.workload.Workload.User;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// Runs users, each in its own thread. They pause between operations: the test looks for wrong
/// results, not for throughput, and its histories stay small.
final class FaultTestLoad implements AutoCloseable {
  private static final int PAUSE_MILLIS_MAX = 200;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final List<User> users;
  private final FaultTestFindings findings;
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean isStopping;

  FaultTestLoad(List<User> users, FaultTestFindings findings, SplittableRandom random) {
    this.users = users;
    this.findings = findings;
    for (User user : users) {
      RandomGenerator own = random.split();
      threads.add(Thread.startVirtualThread(() -> run(user, own)));
    }
  }

  private void run(User user, RandomGenerator random) {
    try {
      while (!isStopping) {
        if (user.operation().perform(random)) {
          findings.count(acknowledged(user));
        }
        Thread.sleep(random.nextInt(PAUSE_MILLIS_MAX));
      }
    } catch (InterruptedException _) {
      // The run was aborted.
    } catch (RuntimeException e) {
      findings.failure("unexpected-error", user.name(), e);
    }
  }

  private static String acknowledged(User user) {
    return "writes acknowledged to " + user.name();
  }

  /// Waits until another write is acknowledged through each interface of each workload, and reports
  /// those that are stuck.
  void requireProgress(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    Map<String, Long> before = findings.counts();
    for (User user : users) {
      while (findings.countOf(acknowledged(user)) == before.getOrDefault(acknowledged(user), 0L)) {
        if (System.nanoTime() - deadline >= 0) {
          findings.violation(
              "no-progress",
              user.name() + " had no write acknowledged in " + timeout.toSeconds() + " s");
          break;
        }
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  /// Lets the users finish their current operations.
  void stop() throws InterruptedException {
    isStopping = true;
    for (Thread thread : threads) {
      thread.join();
    }
  }

  @Override
  public void close() {
    isStopping = true;
    threads.forEach(Thread::interrupt);
  }
}

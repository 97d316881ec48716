package dev.gamut.commands.verify;

import dev.gamut.contract.ContractTestPlan;
import dev.gamut.contract.driver.ContractTarget;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.model.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A running cluster as the target of the contract test, with real time and threads and a limited
/// request rate. It injects no faults; a subclass can. Thread-safe.
///
/// A chain of calls finds a lagging replica only if the calls follow each other immediately.
/// Callers therefore wait for their turn in the pauses between chains, and within a chain only if
/// they are more than a second ahead of the rate.
public class ClusterTarget implements ContractTarget {
  private static final long SECOND = 1_000_000_000L;

  private final List<Driver> drivers;
  private final SortedMap<String, String> sites = new TreeMap<>();
  private final long intervalNanos;
  private final Consumer<String> progress;
  private final CountDownLatch canceled = new CountDownLatch(1);

  /// The first failure of any task, which the cancellations that follow it must not hide.
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  /// When the rate will have made up for the calls so far.
  private final AtomicLong dueNanos = new AtomicLong(System.nanoTime());

  /// @param rate the maximum number of calls per second
  public ClusterTarget(
      List<Member> members, List<Driver> drivers, int rate, Consumer<String> progress) {
    this.drivers = List.copyOf(drivers);
    this.progress = progress;
    members.forEach(member -> sites.put(member.id().toString(), member.site()));
    intervalNanos = SECOND / rate;
  }

  /// Returns a plan with every strategy and conflict policy, at about this target's rate.
  public ContractTestPlan plan(long seed, String prefix, Duration load, Set<Verb> commands) {
    int tables = 11;
    int workers = 2;
    int callsPerChain = 4;
    long pauseNanos =
        Math.min(intervalNanos * tables * workers * callsPerChain, load.toNanos() / 4);
    return new ContractTestPlan(
        seed, prefix, tables, workers, load.toNanos(), pauseNanos, Map.of(), commands);
  }

  /// Makes every pause and every later call throw a [CancellationException]. Calls in flight
  /// finish, so that no table is created or renamed after the run has ended.
  public void cancel() {
    canceled.countDown();
  }

  /// Sends a request through each driver, so that the time to load this process's own libraries
  /// does not count against the deadline of a checked request.
  public void warmUp() {
    runAll(
        drivers.stream()
            .<Runnable>map(driver -> () -> driver.call(new Request.NewClient()))
            .toList());
  }

  @Override
  public List<Driver> drivers() {
    return drivers;
  }

  @Override
  public SortedMap<String, String> sites() {
    return sites;
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public void progress(String phase) {
    if (canceled.getCount() > 0) {
      progress.accept(phase);
    }
  }

  @Override
  public void beforeCall() {
    long now = System.nanoTime();
    long due = dueNanos.updateAndGet(last -> now + Math.max(0, last - now) + intervalNanos);
    pause(due - now - SECOND);
  }

  @Override
  public void sleep(long nanos) {
    pause(nanos);
    pause(dueNanos.get() - System.nanoTime());
  }

  private void pause(long nanos) {
    try {
      if (!canceled.await(nanos, TimeUnit.NANOSECONDS)) {
        return;
      }
    } catch (InterruptedException _) {
      cancel();
    }
    throw new CancellationException();
  }

  /// Cancels the run if a task fails or this thread is interrupted.
  @Override
  public void runAll(List<Runnable> tasks) {

    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Runnable task : tasks) {
        threads.execute(
            () -> {
              try {
                task.run();
              } catch (RuntimeException | Error e) {
                failure.compareAndSet(null, e);
                cancel();
              }
            });
      }
    }
    switch (failure.get()) {
      case null -> {}
      case CancellationException cancellation -> throw cancellation;
      case Throwable bug ->
          throw new CompletionException("a client of the test failed: " + bug, bug);
    }
  }
}

package dev.gamut.commands.faults;

import dev.gamut.commands.faults.workload.FaultTestFindings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;

/// Performs faults in one thread and operator tasks in another, each in random order. The thread
/// that finishes its list first continues with random actions, so that the two always overlap. A
/// slow machine makes a round longer, but never skips an action.
final class FaultTestSchedule {
  /// Performs one action.
  interface Performer {
    void perform(FaultTestAction action, RandomGenerator random)
        throws IOException, InterruptedException;
  }

  private final Performer performer;
  private final FaultTestFindings findings;
  private final CountDownLatch unfinished = new CountDownLatch(2);

  FaultTestSchedule(Performer performer, FaultTestFindings findings) {
    this.performer = performer;
    this.findings = findings;
  }

  void run(List<FaultTestAction> actions, SplittableRandom random) throws InterruptedException {
    List<Callable<Boolean>> threads = new ArrayList<>();
    for (boolean isFault : List.of(true, false)) {
      List<FaultTestAction> own =
          actions.stream().filter(action -> action.isFault() == isFault).toList();
      RandomGenerator ownRandom = random.split();
      threads.add(() -> performAll(own, ownRandom));
    }
    try (ExecutorService executor = Executors.newFixedThreadPool(threads.size())) {
      for (Future<Boolean> thread : executor.invokeAll(threads)) {
        thread.get();
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  /// Returns whether all actions were completed. After a failure the state of the nodes or tables
  /// is unknown, so the thread stops.
  private boolean performAll(List<FaultTestAction> actions, RandomGenerator random)
      throws InterruptedException {
    List<FaultTestAction> shuffled = new ArrayList<>(actions);
    Collections.shuffle(shuffled, random);
    try {
      for (FaultTestAction action : shuffled) {
        if (!perform(action, random)) {
          return false;
        }
      }
    } finally {
      unfinished.countDown();
    }
    while (unfinished.getCount() > 0 && !actions.isEmpty()) {
      if (!perform(actions.get(random.nextInt(actions.size())), random)) {
        return false;
      }
    }
    return true;
  }

  private boolean perform(FaultTestAction action, RandomGenerator random)
      throws InterruptedException {
    try {
      performer.perform(action, random);
      findings.count("action " + action.name());
      return true;
    } catch (IOException | RuntimeException e) {
      findings.failure("action-failed", action.name(), e);
      return false;
    }
  }
}

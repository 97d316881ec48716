package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Defect;
import dev.gamut.base.Text;
import dev.gamut.client.ConsumerPositions.Stage;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.lock.LockView;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A member of a consumer group that processes a table's change feed. Consumers with the same name
/// divide the table's partitions among themselves, across any number of processes. When one stops,
/// the others take over its partitions. Immutable and thread-safe.
///
/// ```java
/// gamut.consumer("mailer").run(orders, change -> mail(change.text()));
/// ```
///
/// Delivery is at least once, and in order for each key. For leaderless and multi-leader tables,
/// see [Table#changes]. The consumer saves its position in the table `consumers` twice a second and
/// when it stops. After a crash, the changes since the last saved position are delivered again.
///
/// A consumer owns a partition by holding a distributed lock; see [#lockName].
public final class ChangeConsumer {
  /// The name of the table that stores consumer positions, keyed by consumer name, table and
  /// partition number.
  public static final String POSITIONS = "consumers";

  /// For so long a handler may go on when the consumer ends, before it is interrupted.
  private static final Duration GRACE = Duration.ofSeconds(5);

  /// How long an interrupted handler can delay closing the client or the exit of the JVM.
  private static final Duration GRACE_AFTER_INTERRUPT = Duration.ofSeconds(2);

  private static final Duration POLL = Duration.ofMillis(250);
  private static final Duration BALANCE_PAUSE = Duration.ofSeconds(2);
  private static final Duration FAILURE_PAUSE_MIN = Duration.ofMillis(100);
  private static final Duration FAILURE_PAUSE_MAX = Duration.ofSeconds(30);

  private final Gamut gamut;
  private final BlockingApiScheduler scheduler;
  private final String name;
  private final ChangePosition from;
  private final Duration lease;

  ChangeConsumer(Gamut gamut, String name) {
    this(gamut, name, ChangePosition.START, Duration.ofSeconds(10));
  }

  private ChangeConsumer(Gamut gamut, String name, ChangePosition from, Duration lease) {
    this.gamut = gamut;
    this.scheduler = gamut.scheduler();
    this.name = name;
    this.from = from;
    this.lease = lease;
  }

  /// Returns a copy of this consumer that starts at the given position if it has no saved position.
  /// By default, it starts at the oldest retained change.
  public ChangeConsumer from(ChangePosition position) {
    return new ChangeConsumer(gamut, name, requireGiven(position, "position"), lease);
  }

  /// Returns a copy of this consumer with the given lease: how long it can be unresponsive before
  /// other consumers take over its partitions. The default is ten seconds. See
  /// [DistributedLock#withLease].
  public ChangeConsumer withLease(Duration newLease) {
    ClientOptions.requireTime(newLease, "lease");
    return new ChangeConsumer(gamut, name, from, newLease);
  }

  /// Returns the name of the lock that the owner of the given partition holds.
  public String lockName(Table table, int partition) {
    return "consumer/" + name + "/" + table.name() + "/" + partition;
  }

  /// Passes each change of the table to the handler, and blocks until the calling thread is
  /// interrupted. The handler runs on one thread for each partition that this consumer owns, so it
  /// must be thread-safe.
  ///
  /// If the handler throws an exception, the same change is retried after a backoff while the other
  /// partitions continue. An [Error] ends the run. If the handler requests the single value of a
  /// change that has siblings, as with [ChangeEvent#text], the partition continues, because the
  /// merged value comes later in the feed. Until then, the saved position stays before the change,
  /// so the next run delivers it again.
  ///
  /// While the cluster is unreachable, overloaded or out of disk space, the consumer waits. It
  /// stops when the JVM shuts down (for example on SIGTERM) or the client is closed. Whenever it
  /// stops, handlers get five seconds to finish, the positions are saved and the locks are
  /// released.
  ///
  /// After an interrupt or a JVM shutdown, this method returns with the interrupt status set.
  /// Changes whose handlers had to be interrupted are delivered again. If the cluster is
  /// unreachable, closing the client or exiting waits at most 15 seconds, and the next run starts
  /// at the last saved position.
  ///
  /// During an online migration, the consumers finish the old partitions before any of them starts
  /// on the new ones, which preserves the order of each key.
  ///
  /// @throws GamutException.ClosedException if the client is closed
  /// @throws GamutException.ChangesGoneException if unprocessed changes are no longer retained
  /// @throws GamutException if the consumer cannot continue, for example because the table does not
  ///   exist or a privilege is missing
  public void run(Table table, Consumer<ChangeEvent> handler) {
    requireGiven(table, "table");
    requireGiven(handler, "handler");
    try {
      ConsumerPositions positions = await(() -> new ConsumerPositions(gamut, name, table.name()));
      ChangePosition first = from;
      while (true) {
        ChangePosition start = first;
        Stage stage = await(() -> positions.stage(start));
        if (!stage.table().isCut()) {
          // A range table has no partitions before its first items, which a later NOW would skip.
          if (first.kind() == ChangePosition.Kind.NOW) {
            first = ChangePosition.of(stage.table().id());
          }
          scheduler.sleep(POLL.toNanos());
          continue;
        }
        try (Run run = new Run(table, stage, positions, handler)) {
          run.start();
          scheduler.get(run.ended);
        }
      }
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case GamutException.InterruptedCallException unused -> Thread.currentThread().interrupt();
        case GamutException.ClosedException unused when Thread.currentThread().isInterrupted() -> {}
        case GamutException failure -> throw failure;
        case Error error -> throw error;
        case null, default -> throw new IllegalStateException(e.getCause());
      }
    } catch (InterruptedException | GamutException.InterruptedCallException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Asks until it is answered, however long the cluster is away.
  private <T> T await(Supplier<T> question) throws InterruptedException {
    boolean isTold = false;
    while (true) {
      try {
        return question.get();
      } catch (GamutException e) {
        if (!e.mayPass()) {
          throw e;
        }
        if (!isTold) {
          scheduler
              .logger()
              .log(
                  System.Logger.Level.WARNING,
                  "consumer {0} is waiting for the cluster: {1}",
                  name,
                  e.getMessage());
          isTold = true;
        }
      }
      scheduler.sleep(POLL.toNanos());
    }
  }

  /// Resets the saved position, so that the next [#run] starts at `position`. Use this method to
  /// process changes again or to resume after a [GamutException.ChangesGoneException]. Call it only
  /// while no consumer with this name is running.
  ///
  /// A position from a consumer's change or exception covers one partition. The other partitions
  /// keep their saved positions. After a restart at [ChangePosition#NOW], the next run receives all
  /// changes that were made after this method returned.
  ///
  /// @throws IllegalArgumentException if the position is from another table, or from an earlier
  ///   table with the same name
  public void restart(Table table, ChangePosition position) {
    requireGiven(position, "position");
    new ConsumerPositions(gamut, name, requireGiven(table, "table").name()).restart(position);
  }

  /// The part of one program, until a copy has taken the place of the table.
  private final class Run implements AutoCloseable {
    private final Table table;
    private final Stage stage;
    private final ConsumerPositions positions;
    private final Consumer<ChangeEvent> handler;
    private final String owner = "consumer " + scheduler.randomUuid();
    private final ConsumerThreads threads = new ConsumerThreads(scheduler);

    /// Completes with what ends it all.
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private final Set<Integer> held = ConcurrentHashMap.newKeySet();

    /// Those that another one is to have.
    private final Set<Integer> givenUp = ConcurrentHashMap.newKeySet();

    /// Those that are read to their ends: the table was replaced.
    private final Set<Integer> finished = ConcurrentHashMap.newKeySet();

    /// Of the partitions that are being handled.
    private final Set<ConsumerPartitionProgress> active = new CopyOnWriteArraySet<>();

    private final RunningConsumers.Registration registration =
        gamut.consumers.register(ended::completeExceptionally, !scheduler.isSimulated());

    /// Whether handlers have used up their time to finish.
    private volatile boolean isAborted;

    Run(Table table, Stage stage, ConsumerPositions positions, Consumer<ChangeEvent> handler) {
      this.table = table;
      this.stage = stage;
      this.positions = positions;
      this.handler = handler;
    }

    void start() {
      for (int i = 0; i < stage.partitionCount(); i++) {
        int partition = i;
        threads.start(() -> untilEnd(() -> work(partition)));
      }
      threads.start(() -> untilEnd(this::balance));
      threads.start(() -> untilEnd(this::endIfOver));
    }

    /// Ends once all programs together have read all of a table that was replaced.
    private void endIfOver() throws InterruptedException {
      for (long i = 0; i == 0 || (finished.isEmpty() && i < BALANCE_PAUSE.dividedBy(POLL)); i++) {
        threads.sleep(POLL);
      }
      if (positions.isOver(stage)) {
        boolean unused = ended.complete(null);
      }
    }

    /// A step that takes some time, and can be interrupted.
    private interface Step {
      void run() throws InterruptedException;
    }

    private void untilEnd(Step step) {
      while (!ended.isDone()) {
        try {
          step.run();
        } catch (InterruptedException | GamutException.InterruptedCallException unused) {
          // It was closed, or interrupted by its handler.
          var unused2 = Thread.interrupted();
        } catch (GamutException e) {
          if (e.mayPass() || e instanceof GamutException.FencedException) {
            // Fenced: another program has the partition since.
            scheduler.awaitUninterruptibly(ended, FAILURE_PAUSE_MIN);
          } else {
            boolean unused = ended.completeExceptionally(e);
          }
        } catch (RuntimeException | Error e) {
          boolean unused = ended.completeExceptionally(e);
        }
      }
    }

    private DistributedLock lock(int partition) {
      return gamut.lock(lockName(table, partition)).withLease(lease).withOwner(owner);
    }

    /// Waits until nobody else has the partition, and then has it until it is lost or given up.
    private void work(int partition) throws InterruptedException {
      if (finished.contains(partition)) {
        threads.sleep(BALANCE_PAUSE);
        return;
      }
      try (HeldLock lock = threads.whileIdle(lock(partition)::acquire)) {
        held.add(partition);
        boolean unused = lock.run(unused2 -> follow(partition, lock));
      } finally {
        held.remove(partition);
      }
      if (givenUp.remove(partition)) {
        // Whoever waits has it first.
        threads.sleep(BALANCE_PAUSE);
      }
    }

    private void follow(int partition, HeldLock lock) {
      ChangePosition start = positions.start(stage, partition);
      if (stage.isOver(start)) {
        finished.add(partition);
        return;
      }
      try {
        follow(partition, start, lock);
      } catch (GamutException.ChangesGoneException e) {
        if (!stage.isOver(e.position())) {
          throw e;
        }
        // A copy has taken the place of the table.
        ConsumerPartitionProgress last = progress(partition, start, lock);
        last.advanceTo(e.position());
        save(last, lock);
      }
    }

    private ConsumerPartitionProgress progress(int partition, ChangePosition start, HeldLock lock) {
      return new ConsumerPartitionProgress(
          scheduler,
          start,
          position -> lock.isHeld() && positions.save(stage, partition, position, lock));
    }

    private void follow(int partition, ChangePosition start, HeldLock lock) {
      ConsumerPartitionProgress progress = progress(partition, start, lock);
      active.add(progress);
      ChangePages pages = gamut.changePages(table.name(), start, partition, null).unconfirmed();
      try (Changes changes = new Changes(gamut, pages, start)) {
        deliver(changes, partition, progress, lock);
        save(progress, lock);
      } catch (RuntimeException | Error e) {
        saveOnce(progress);
        throw e;
      } finally {
        active.remove(progress);
      }
    }

    /// Stops only where the position is exact: otherwise the next holder of the partition would
    /// receive changes again that were handled here.
    private void deliver(
        Changes changes, int partition, ConsumerPartitionProgress progress, HeldLock lock) {
      while (isOurs(partition, lock) || !changes.isPositionExact()) {
        boolean isMidEntry = !changes.isPositionExact();
        ChangeEvent change = changes.take(POLL).orElse(null);
        if (change != null && progress.mustSave()) {
          progress.advanceTo(change.readBefore());
          save(progress, lock);
        }
        if (change != null) {
          if (Defect.CHECKPOINT_BEFORE_HANDLING.isPlanted()) {
            progress.advanceTo(changes.position());
          }
          boolean mayHandle = isMidEntry ? lock.isHeld() && !isAborted : isOurs(partition, lock);
          if (!mayHandle || !handle(change.under(lock), partition, progress)) {
            return;
          }
        }
        progress.advanceTo(changes.position());
        if (progress.isSaveDue()) {
          save(progress, lock);
        }
      }
    }

    /// Whether this program is to go on with a partition.
    private boolean isOurs(int partition, HeldLock lock) {
      return lock.isHeld() && !givenUp.contains(partition) && !ended.isDone();
    }

    /// Tries until the position is saved: to go on without, or to begin anew, would repeat more.
    private void save(ConsumerPartitionProgress progress, HeldLock lock) {
      while (lock.isHeld()) {
        try {
          if (progress.trySave() || ended.isDone()) {
            return;
          }
        } catch (GamutException e) {
          if (!e.mayPass() || ended.isDone()) {
            throw e;
          }
        }
        pause(FAILURE_PAUSE_MIN);
      }
    }

    /// Makes one last attempt, also on a thread that was interrupted.
    private void saveOnce(ConsumerPartitionProgress progress) {
      boolean wasInterrupted = Thread.interrupted();
      try {
        boolean unused = progress.trySave();
      } catch (GamutException e) {
        scheduler
            .logger()
            .log(
                System.Logger.Level.WARNING,
                "consumer {0} could not save its position in table {1}, so its last changes will be"
                    + " delivered again: {2}",
                name,
                table.name(),
                e.getMessage());
      } finally {
        if (wasInterrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }

    /// Calls the handler until it succeeds.
    ///
    /// @return false if the partition is to go to another program before that: it gets the change
    private boolean handle(ChangeEvent change, int partition, ConsumerPartitionProgress progress) {
      Duration pause = FAILURE_PAUSE_MIN;
      do {
        try {
          handler.accept(change);
          progress.resolve(change.key());
          return true;
        } catch (Exception e) { // Kotlin's lambdas throw checked ones, too.
          if (Thread.currentThread().isInterrupted() || !change.lock().isHeld() || ended.isDone()) {
            throw interrupted();
          }
          boolean isFinal = ChangeEvent.ConcurrentValuesException.isCauseOf(e);
          // Its value may be long, or nobody's business.
          scheduler
              .logger()
              .log(
                  System.Logger.Level.WARNING,
                  Text.format(
                      "consumer %s failed to handle a change to key '%s' of table %s and %s",
                      name,
                      change.key(),
                      table.name(),
                      isFinal
                          ? "continues, but saves no later position until the siblings are merged"
                          : "will retry it"),
                  e);
          if (isFinal) {
            progress.defer(change.key(), change.readBefore());
            return true;
          }
        }
        // The consumer's lag is measured from the saved position.
        save(progress, change.lock());
        pause(pause);
        pause = pause.multipliedBy(2);
        pause = pause.compareTo(FAILURE_PAUSE_MAX) < 0 ? pause : FAILURE_PAUSE_MAX;
      } while (isOurs(partition, change.lock()));
      return false;
    }

    /// Returns early when the run ends.
    private void pause(Duration time) {
      try {
        scheduler.get(ended, time.toNanos());
      } catch (ExecutionException | TimeoutException unused) {
        // The caller checks whether the run has ended.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw interrupted();
      }
    }

    private static GamutException interrupted() {
      return new GamutException.InterruptedCallException("interrupted while handling a change");
    }

    /// Gives up a partition that somebody waits for who has fewer.
    private void balance() throws InterruptedException {
      threads.sleep(BALANCE_PAUSE);
      String prefix = lockName(table, 0).replaceAll("0$", "");
      Set<String> programs = new HashSet<>();
      for (LockView lock : gamut.locks()) {
        if (lock.name().startsWith(prefix)) {
          lock.holders().forEach(holder -> programs.add(holder.owner()));
          lock.waiters().forEach(waiting -> programs.add(waiting.owner()));
        }
      }
      int share = Math.ceilDiv(stage.partitionCount(), Math.max(1, programs.size()));
      for (int partition : held) {
        if (held.size() - givenUp.size() > share) {
          givenUp.add(partition);
        }
      }
    }

    @Override
    public void close() {
      boolean unused = ended.complete(null);
      threads.stop();
      try (registration) {
        // The partitions' threads save their positions and release their locks.
        if (!threads.awaitTermination(GRACE)) {
          isAborted = true;
          // A handler may ignore the interrupt, and then its thread saves nothing.
          active.forEach(this::saveOnce);
          threads.interruptAll();
          boolean unused2 = threads.awaitTermination(GRACE_AFTER_INTERRUPT);
        }
      }
      while (!threads.awaitTermination(GRACE)) {
        // A handler ignores the interrupt.
      }
    }
  }
}

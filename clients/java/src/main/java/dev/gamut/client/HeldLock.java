package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Defect;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.LockLeaseRenewer;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.world.ClientWorld;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An acquired lock, which is held until it is closed or lost. The client renews its lease in the
/// background. Thread-safe.
///
/// The lock is lost if the cluster is unreachable or the process is paused for longer than the
/// lease, or if it is forcibly released. When a lease expires, the holder is notified before
/// another client can acquire the lock, unless the holder's process is paused. In that case, and
/// after [Locks#release], only [#fencingToken] protects its writes.
///
/// Closing the client also counts as a loss. The lock is then released, once a task that was passed
/// to [#run] has ended. If that task closes the client itself, the lock is closed instead of lost.
public final class HeldLock implements AutoCloseable {
  /// For how long closing waits for the cluster; after that the lease ends by itself.
  private static final Duration CLOSE_MAX = Duration.ofSeconds(2);

  /// Exceeds the time that a release gets between the most distant sites.
  private static final Duration REPLY_WAIT = Duration.ofSeconds(12);

  private final Gamut gamut;
  private final Claim claim;
  private final long token;
  private final LockLeaseRenewer keeper;
  private final ClientListenerDispatcher<String> listeners = new ClientListenerDispatcher<>();
  private final Object turn = new Object();

  /// By [BlockingApiScheduler#nanoTime].
  private volatile long untilNanos;

  /// Why it was lost; null while it was not. Guarded by `turn` where it changes.
  private volatile @Nullable String lost;

  private volatile boolean isClosed;

  /// Who is interrupted when it is lost; guarded by `turn`.
  private @Nullable Thread worker;

  /// Whether the client has ended while a task was running; guarded by `turn`.
  private boolean releasesAfterTask;

  /// Completes when closing the client has nothing left to release.
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private HeldLock(Gamut gamut, Claim claim, long token) {
    this.gamut = gamut;
    this.claim = claim;
    this.token = token;
    ClientWorld world = gamut.world();
    this.keeper =
        new LockLeaseRenewer(
            (call, done) -> {
              var unused = gamut.send(call, reply -> tell(done, reply));
            },
            world.loop(),
            world.clock(),
            claim,
            new LockLeaseRenewer.Listener() {
              @Override
              public void lasts(long until) {
                untilNanos = gamut.scheduler().nanoTime() + until - world.clock().monotonicNanos();
              }

              @Override
              public void lost(String why) {
                lose(why);
                ended.complete(null);
              }
            });
  }

  /// On the client's loop.
  ///
  /// @param askedNanos when the request was sent that got it
  static HeldLock begin(Gamut gamut, Claim claim, long token, long askedNanos) {
    HeldLock lock = new HeldLock(gamut, claim, token);
    lock.keeper.start(askedNanos);
    gamut.resources.add(lock.ended, lock::endWithClient);
    return lock;
  }

  /// Releases the lock, but not while its task is still running on another thread.
  private void endWithClient(OpenClientResources.Ending ending) {
    boolean isClosedByTask;
    synchronized (turn) {
      isClosedByTask = ending.closer().equals(worker);
    }
    if (!isClosedByTask) {
      lose(String.valueOf(ClientReplyConverter.failure(ending.reply()).getMessage()));
    }
    synchronized (turn) {
      if (worker != null && !isClosedByTask) {
        releasesAfterTask = true;
        return;
      }
    }
    var unused = giveUp();
  }

  private static Reply tell(Consumer<Reply> listener, Reply reply) {
    listener.accept(reply);
    return reply;
  }

  private void lose(String why) {
    synchronized (turn) {
      if (lost != null || isClosed) {
        return;
      }
      lost = why;
      if (worker != null) {
        gamut.scheduler().interrupt(worker);
      }
    }
    listeners.publish(why);
  }

  /// Returns the name of the lock.
  public String name() {
    return claim.lock();
  }

  /// Returns the fencing token, which is greater than that of every earlier holder. Send it with
  /// each operation that the lock protects. A recipient that has seen a greater token must reject
  /// the operation, because the lock has a newer holder.
  public long fencingToken() {
    return token;
  }

  /// Returns the ID by which the cluster identifies this holder. See [Locks#release].
  public ClaimId claim() {
    return claim.id();
  }

  /// Returns whether the lease is still valid and the lock is neither closed nor known to be lost.
  public boolean isHeld() {
    return remaining().isPositive();
  }

  /// Returns how long the lease remains valid without another renewal, or zero if the lock is
  /// closed or lost.
  public Duration remaining() {
    boolean isReleased = isClosed && !Defect.HOLD_CLOSED_LOCK.isPlanted();
    long left = lost == null && !isReleased ? untilNanos - gamut.scheduler().nanoTime() : 0;
    return Duration.ofNanos(Math.max(0, left));
  }

  /// Registers a listener that is called once, with the reason, when the lock is lost. Closing the
  /// lock does not call it. The listener runs on the client's own thread and must not block. If the
  /// lock is already lost, it runs immediately on the calling thread.
  public void onLost(Consumer<String> listener) {
    requireGiven(listener, "listener");
    String why;
    synchronized (turn) {
      why = lost;
      if (why == null) {
        listeners.add(listener);
      }
    }
    if (why != null) {
      listener.accept(why);
    }
  }

  /// Runs a task on the calling thread and interrupts it if the lock is lost. If the lock is
  /// already lost or closed, the task does not run.
  ///
  /// @return whether the lock was held until the task finished. If not, an exception from the task
  ///   is logged instead of propagated
  public boolean run(Consumer<HeldLock> task) {
    requireGiven(task, "task");
    synchronized (turn) {
      if (lost != null || isClosed) {
        return false;
      }
      worker = Thread.currentThread();
    }
    try {
      task.accept(this);
    } catch (Exception e) { // Kotlin's lambdas throw checked ones, too.
      if (lost == null) {
        throw e;
      }
      // An interrupt is what the lost lock ends it with: where that met it says nothing.
      Exception failure = e instanceof GamutException.InterruptedCallException ? null : e;
      gamut
          .scheduler()
          .logger()
          .log(
              System.Logger.Level.INFO,
              "a task failed after losing lock '" + name() + "'",
              failure);
    } finally {
      finishTask();
    }
    return lost == null;
  }

  private void finishTask() {
    synchronized (turn) {
      worker = null;
      if (lost != null) {
        // The interrupt was for the task alone.
        Thread.interrupted();
      }
      if (!releasesAfterTask) {
        return;
      }
    }
    var unused = giveUp();
  }

  /// Releases the lock, so that the next waiter acquires it immediately. If the cluster is
  /// unreachable, the lock is released when its lease expires.
  @Override
  public void close() {
    CompletableFuture<Boolean> released = giveUp();
    if (!gamut.isOwnThread()) {
      gamut.scheduler().awaitUninterruptibly(released, REPLY_WAIT);
    }
  }

  /// Releases it without waiting.
  CompletableFuture<Boolean> giveUp() {
    synchronized (turn) {
      if (isClosed) {
        return CompletableFuture.completedFuture(true);
      }
      isClosed = true;
    }
    gamut.world().loop().post(keeper::stop);
    return gamut
        .send(new LockCall.Release(claim.id(), CLOSE_MAX.toNanos()))
        .handle((unused, unused2) -> ended.complete(null));
  }

  @Override
  public String toString() {
    return name() + ":" + token;
  }
}

package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.client.core.Failure;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LockView;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// A cluster-wide lock or semaphore. Obtain it from [Locks]. Immutable and thread-safe. The lock is
/// not reentrant: each acquisition is a separate claim, even from a thread that already holds the
/// lock.
///
/// ```java
/// try (HeldLock lock = gamut.lock("backup").acquire(Duration.ofSeconds(10))) {
///   table.put(key, data, WriteOptions.DEFAULT.fencedBy(lock));
/// }
/// ```
///
/// Waiters acquire the lock in arrival order. A holder that crashes or cannot reach the cluster
/// loses the lock when its lease expires. A paused holder may not notice the loss before it writes
/// again, so protect its writes with [HeldLock#fencingToken].
public final class DistributedLock {
  private static final Duration LEASE = Duration.ofSeconds(10);

  /// As good as for ever.
  private static final Duration WAIT_MAX = Duration.ofDays(3650);

  private static final Duration PROBE_INTERVAL_MIN = Duration.ofSeconds(1);

  private final Gamut gamut;
  private final String name;
  private final int permits;
  private final Duration lease;
  private final String owner;

  private DistributedLock(Gamut gamut, String name, int permits, Duration lease, String owner) {
    this.gamut = gamut;
    this.name = name;
    this.permits = permits;
    this.lease = lease;
    this.owner = owner;
    // What is wrong is said before anybody waits.
    claim(new ClaimId(0, 0));
  }

  static DistributedLock of(Gamut gamut, String name, int permits) {
    return new DistributedLock(gamut, name, permits, LEASE, gamut.scheduler().processName());
  }

  private Claim claim(ClaimId id) {
    return new Claim(id, name, owner, permits, lease.toMillis());
  }

  /// Returns a copy of this lock with the given lease: how long a holder can be unresponsive before
  /// it loses the lock. A short lease frees the lock sooner after a crash. A long lease tolerates
  /// longer pauses and network failures.
  ///
  /// @param newLease half a second to one hour; the default is ten seconds
  public DistributedLock withLease(Duration newLease) {
    ClientOptions.requireTime(newLease, "lease");
    return new DistributedLock(gamut, name, permits, newLease, owner);
  }

  /// Returns a copy of this lock with the given owner name, which is shown in lock listings. The
  /// default is the process ID and host name.
  public DistributedLock withOwner(String newOwner) {
    return new DistributedLock(gamut, name, permits, lease, requireGiven(newOwner, "newOwner"));
  }

  /// Returns the name of the lock.
  public String name() {
    return name;
  }

  /// Acquires the lock, waiting indefinitely while it is held by others or the cluster is
  /// unreachable. An unreachable cluster is logged as a warning, at most once a minute.
  ///
  /// @return the held lock, which the caller must close
  public HeldLock acquire() {
    return acquire(WAIT_MAX);
  }

  /// Acquires the lock, waiting at most the given time.
  ///
  /// @return the held lock, which the caller must close
  /// @throws GamutException.LockBusyException if the lock did not become available in time; the
  ///   message identifies its holders
  public HeldLock acquire(Duration wait) {
    ClientOptions.requireTime(wait, "wait");
    Duration longest = wait.compareTo(WAIT_MAX) < 0 ? wait : WAIT_MAX;
    Attempt attempt = attempt(longest.toNanos());
    if (attempt.lock == null) {
      throw new GamutException.LockBusyException(busyMessage(name, attempt.answer.lock()));
    }
    return attempt.lock;
  }

  private static String busyMessage(String name, @Nullable LockView lock) {
    return lock == null || lock.holders().isEmpty()
        ? "'" + name + "' did not become available in time; gamut lock list shows its holder"
        : "'" + name + "' is " + lock.heldBy(System.currentTimeMillis());
  }

  /// Acquires the lock if it is available now.
  ///
  /// @return the held lock, which the caller must close, or empty if the lock is not available
  public Optional<HeldLock> tryAcquire() {
    return Optional.ofNullable(attempt(0).lock);
  }

  /// Returns the lock's current holders and waiters, or empty if it has none.
  public Optional<LockView> view() {
    return gamut.locks().stream().filter(lock -> lock.name().equals(name)).findFirst();
  }

  /// The answer to a claim.
  ///
  /// @param lock null when it did not get it
  private record Attempt(LockAnswer answer, @Nullable HeldLock lock) {
    void giveUp() {
      if (lock != null) {
        var unused = lock.giveUp();
      }
    }
  }

  /// Claims the lock, and again if the claim ended, or the lock was lost, before this thread had
  /// it.
  private Attempt attempt(long waitNanos) {
    BlockingApiScheduler scheduler = gamut.scheduler();
    long began = scheduler.nanoTime();
    long timeout = Math.max(waitNanos, gamut.deadline().toNanos());
    ConflictRetryBackoff pauses = new ConflictRetryBackoff(scheduler, 0);
    while (true) {
      Attempt attempt;
      try {
        attempt = ask(Math.max(0, waitNanos - (scheduler.nanoTime() - began)));
      } catch (GamutException e) {
        if (e.mayPass() && pauses.sleepBeforeRetry(began, began + waitNanos)) {
          warn(String.valueOf(e.getMessage()));
          continue;
        }
        throw e;
      }
      HeldLock lock = attempt.lock;
      if (lock == null ? attempt.answer.state() != LockAnswer.State.GONE : lock.isHeld()) {
        return attempt;
      }
      if (lock != null) {
        lock.close();
      }
      if (scheduler.nanoTime() - began >= timeout) {
        return new Attempt(attempt.answer, null);
      }
    }
  }

  private Attempt ask(long waitNanos) {
    gamut.requireCanBlock();
    if (gamut.isClosed()) {
      throw ClientReplyConverter.failure(ClientCallQueue.CLOSED);
    }
    Claim claim = claim(newClaimId());
    long timeout = gamut.deadline().toNanos();
    CompletableFuture<Attempt> asked =
        gamut.send(
            new LockCall.Acquire(claim, waitNanos, timeout), reply -> answered(claim, reply));
    gamut.resources.add(asked, ending -> withdraw(claim));
    try {
      return await(asked);
    } catch (GamutException e) {
      withdraw(claim);
      // An answer may be on its way, or the claim may be made only now.
      var unused = asked.thenAccept(Attempt::giveUp);
      throw e;
    }
  }

  private ClaimId newClaimId() {
    UUID random = gamut.scheduler().randomUuid();
    return new ClaimId(random.getMostSignificantBits(), random.getLeastSignificantBits());
  }

  /// Outlasts the outage that failed the request, because a failover restarts the claim's lease.
  private void withdraw(Claim claim) {
    var release = new LockCall.Release(claim.id(), gamut.longestDeadline().toNanos());
    gamut.resources.add(gamut.send(release), ending -> {});
  }

  private Attempt await(CompletableFuture<Attempt> asked) {
    try {
      long intervalNanos = Math.max(gamut.deadline().toNanos(), PROBE_INTERVAL_MIN.toNanos());
      while (gamut.outages != null && !gamut.scheduler().isSimulated()) {
        try {
          return gamut.scheduler().get(asked, intervalNanos);
        } catch (TimeoutException unused) {
          probe(asked, intervalNanos);
        }
      }
      return gamut.scheduler().get(asked);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new GamutException.InterruptedCallException(
          "interrupted while waiting for lock '" + name + "'; the request was withdrawn");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof GamutException cause ? cause : new IllegalStateException(e);
    }
  }

  /// Distinguishes an outage from a busy lock, because a request reports neither until its wait
  /// ends. Renewing an unknown claim changes nothing and requires no further privilege.
  private void probe(CompletableFuture<Attempt> asked, long timeoutNanos) {
    var unused =
        gamut
            .send(new LockCall.Renew(newClaimId(), timeoutNanos))
            .thenAccept(
                reply -> {
                  if (!asked.isDone()
                      && reply instanceof Reply.Failed(Failure failure)
                      && failure.reason() == Failure.Reason.UNAVAILABLE) {
                    warn(failure.message());
                  }
                });
  }

  private void warn(String cause) {
    if (gamut.outages != null && !gamut.isClosed()) {
      gamut.outages.warn("the request for lock '" + name + "'", cause);
    }
  }

  /// On the client's loop, so that the lease is kept from the first moment on.
  private Attempt answered(Claim claim, Reply reply) {
    if (reply instanceof Reply.Written) {
      if (gamut.isClosed()) {
        throw ClientReplyConverter.failure(ClientCallQueue.CLOSED);
      }
      // Whether it got the lock does not matter any more: it is given up.
      throw new GamutException.UnavailableException(
          "the nodes that store the locks did not respond in time; check them with"
              + " gamut status");
    }
    if (!(reply instanceof Reply.LockIs(LockAnswer answer, long askedNanos))) {
      throw ClientReplyConverter.failure(reply);
    }
    return answer.state() == LockAnswer.State.HELD
        ? new Attempt(answer, HeldLock.begin(gamut, claim, answer.token(), askedNanos))
        : new Attempt(answer, null);
  }
}

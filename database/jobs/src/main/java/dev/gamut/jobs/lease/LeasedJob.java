package dev.gamut.jobs.lease;

import dev.gamut.base.Defect;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Limits;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A background job that runs on one node at a time. Every node waits for the job's lock, and runs
/// the job under a [JobLease] while it holds that.
public final class LeasedJob {
  private static final long WAIT_NANOS = 30_000_000_000L;
  private static final long ANSWER_NANOS = 5_000_000_000L;
  private static final long PAUSE_NANOS = 500_000_000L;

  private final JobContext context;
  private final String lock;
  private final Consumer<JobLease> task;
  private ClaimId claim;
  private @Nullable JobLease lease;

  /// Hears that others can go on; null while it is not closed.
  private @Nullable Runnable whenReleased;

  /// @param task does the work under a lease, and ends that when it cannot go on
  public LeasedJob(JobContext context, String lock, Consumer<JobLease> task) {
    this.context = context;
    this.lock = lock;
    this.task = task;
    this.claim = newClaim();
  }

  private ClaimId newClaim() {
    RandomSource entropy = context.entropy();
    return new ClaimId(entropy.nextLong(), entropy.nextLong());
  }

  String lock() {
    return lock;
  }

  public void start() {
    if (whenReleased != null) {
      return;
    }
    long leaseMillis =
        Defect.KEEP_LOCK_OF_DEAD_WORKER.isPlanted()
            ? Limits.LEASE_MILLIS_MAX
            : context.leaseMillis();
    context
        .client()
        .accept(
            new LockCall.Acquire(
                new Claim(claim, lock, context.owner(), 1, leaseMillis),
                WAIT_NANOS,
                WAIT_NANOS + ANSWER_NANOS),
            this::answered);
  }

  private void answered(Reply reply) {
    if (reply instanceof Reply.LockIs(LockAnswer answer, long askedNanos)) {
      if (answer.state() == LockAnswer.State.HELD && whenReleased == null) {
        JobLease next = new JobLease(this, context, claim, answer.token(), askedNanos);
        lease = next;
        task.accept(next);
        return;
      }
      release();
    }
    // Without an answer the claim may stand, and is asked for again.
    context.later(PAUSE_NANOS, this::start);
  }

  /// The turn is over; another node may do better.
  void ended() {
    lease = null;
    release();
    context.later(PAUSE_NANOS, this::start);
  }

  private void release() {
    Runnable then = whenReleased;
    context
        .client()
        .accept(
            new LockCall.Release(claim, ANSWER_NANOS),
            _ -> {
              if (then != null) {
                then.run();
              }
            });
    claim = newClaim();
  }

  /// @param released runs when the lock has been released
  public void close(Runnable released) {
    whenReleased = released;
    if (lease == null) {
      release();
    } else {
      lease.end();
    }
  }
}

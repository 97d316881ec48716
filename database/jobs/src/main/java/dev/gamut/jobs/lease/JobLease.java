package dev.gamut.jobs.lease;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Outcome;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// One period in which a node holds the lock of a [LeasedJob]. It renews the lease, and retries the
/// job's calls until the lease ends. Writes should carry its fencing token, so that they cannot
/// undo those of the next holder.
public final class JobLease {
  private static final long MILLI = 1_000_000;
  public static final long TIMEOUT_NANOS = 5_000 * MILLI;
  private static final long PAUSE_NANOS = 100 * MILLI;
  private static final RarePath REPEATED_WRITE = new RarePath("jobs.repeated-write");
  private static final RarePath LOST_LEASE = new RarePath("jobs.lost-lease");

  private final LeasedJob job;
  private final JobContext context;
  private final ClaimId claim;
  private final long token;
  private final long leaseNanos;
  private long leaseEndNanos;
  private final List<Runnable> onEnd = new ArrayList<>();
  private boolean isOver;

  /// @param askedNanos when the lock was asked for
  JobLease(LeasedJob job, JobContext context, ClaimId claim, long token, long askedNanos) {
    this.job = job;
    this.context = context;
    this.claim = claim;
    this.token = token;
    this.leaseNanos = context.leaseMillis() * MILLI;
    this.leaseEndNanos = askedNanos + leaseNanos;
    renewLater();
  }

  public JobContext context() {
    return context;
  }

  public String lock() {
    return job.lock();
  }

  public long token() {
    return token;
  }

  public boolean isOver() {
    return isOver;
  }

  /// @param last called once, when the lease ends
  public void onEnd(Runnable last) {
    onEnd.add(last);
  }

  public void end() {
    if (!isOver) {
      isOver = true;
      onEnd.forEach(Runnable::run);
      job.ended();
    }
  }

  private void renewLater() {
    context.later(leaseNanos / 3, this::renew);
  }

  private void renew() {
    if (isOver) {
      return;
    }
    if (context.nowNanos() >= leaseEndNanos) {
      DefensiveBranch.WORKER_LEASE_EXPIRED.taken();
      end();
      return;
    }
    context
        .client()
        .accept(
            new LockCall.Renew(claim, leaseNanos / 3),
            reply -> {
              if (reply instanceof Reply.LockIs(LockAnswer answer, long askedNanos)) {
                if (answer.state() != LockAnswer.State.HELD || LOST_LEASE.isTaken()) {
                  end();
                  return;
                }
                leaseEndNanos = askedNanos + leaseNanos;
              }
              renewLater();
            });
  }

  /// Asks until there is an answer. What cannot be ends the lease.
  public void ask(BiConsumer<Call, Consumer<Reply>> client, Call call, Consumer<Reply> done) {
    if (isOver) {
      return;
    }
    client.accept(
        call,
        reply -> {
          if (isOver) {
            return;
          }
          switch (reply) {
            case Reply.Written(Outcome.Unknown _, _) -> pause(() -> ask(client, call, done));
            case Reply.Written _ when REPEATED_WRITE.isTaken() -> ask(client, call, done);
            case Reply.Failed(Failure failure) ->
                fail(failure, () -> pause(() -> ask(client, call, done)));
            default -> done.accept(reply);
          }
        });
  }

  /// Continues after a short pause.
  public void pause(Runnable again) {
    context.later(PAUSE_NANOS, again);
  }

  private void fail(Failure failure, Runnable again) {
    switch (failure.reason()) {
      case UNAVAILABLE, NAME_STILL_SERVED, OVERLOADED, READ_ONLY -> again.run();
      default -> end();
    }
  }

  /// Asks for all of it at once, and goes on when all is done.
  public void askAll(
      BiConsumer<Call, Consumer<Reply>> client, Collection<? extends Call> calls, Runnable then) {
    int[] left = {calls.size()};
    if (left[0] == 0) {
      then.run();
    }
    for (Call call : calls) {
      ask(
          client,
          call,
          _ -> {
            left[0]--;
            if (left[0] == 0) {
              then.run();
            }
          });
    }
  }

  /// Takes the reply to a scan; any other ends the lease.
  public Consumer<Reply> inPage(Consumer<Reply.Page> done) {
    return reply -> {
      if (reply instanceof Reply.Page page) {
        done.accept(page);
      } else {
        end();
      }
    };
  }
}

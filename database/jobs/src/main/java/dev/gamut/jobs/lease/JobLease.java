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

/// From when a node holds the lock for some [LeasedJob] until it has lost it. What it writes should
/// have the lock's token, so that it cannot undo what the next holder has written.
public final class JobLease {
  private static final long MILLI = 1_000_000;
  public static final long TIMEOUT_NANOS = 5_000 * MILLI;
  private static final long PAUSE_NANOS = 100 * MILLI;
  private static final RarePath REPEATED_WRITE = new RarePath("jobs.repeated-write");
  private static final RarePath LOST_LEASE = new RarePath("jobs.lost-lease");

  private final LeasedJob work;
  private final JobContext context;
  private final ClaimId claim;
  private final long token;
  private final long leaseNanos;
  private long leaseEndNanos;
  private final List<Runnable> whenOver = new ArrayList<>();
  private boolean isOver;

  /// @param askedNanos when the lock was asked for
  JobLease(LeasedJob work, JobContext context, ClaimId claim, long token, long askedNanos) {
    this.work = work;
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
    return work.lock();
  }

  public long token() {
    return token;
  }

  public boolean isOver() {
    return isOver;
  }

  /// @param last called once, when the turn ends
  public void whenOver(Runnable last) {
    whenOver.add(last);
  }

  public void end() {
    if (!isOver) {
      isOver = true;
      whenOver.forEach(Runnable::run);
      work.ended();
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

  /// Asks until there is an answer. What cannot be ends the turn.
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

  /// Goes on in a moment.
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

  /// Takes the reply to a scan; any other ends the turn.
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

package dev.gamut.jobs.migration;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.client.core.Reply;
import dev.gamut.jobs.lease.JobLease;
import dev.gamut.jobs.lease.JobTableReader;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Cutover;
import org.jspecify.annotations.Nullable;

/// Decides when a target is close enough to its table to lock it. A short page of changes does not
/// show that: it may have reached its size limit, or cover only some partitions.
///
/// The target catches up in rounds, each to where the change feed ended when the round began. What
/// remains after a round was written during it, so rounds continue until one is short or they stop
/// getting shorter. The backlog of a long round would not fit into a cutover, so such rounds must
/// fail to get shorter several times: a burst of writes prolongs only one or two.
final class MigrationBacklog {
  private static final Limit SHORT_ROUND_NANOS =
      new Limit("jobs.short-round-nanos", 50_000_000, 0, 5_000_000);

  private static final Limit LONG_ROUND_NANOS =
      new Limit("jobs.long-round-nanos", Cutover.BUDGET_MIN.toNanos() / 2, 0, 5_000_000);

  private static final Limit LONG_ROUND_STALLS = new Limit("jobs.long-round-stalls", 3, 1, 2);

  /// A round then starts again, because a replica that reported its end may have been lost.
  private static final long ROUND_NANOS_MAX = 30_000_000_000L;

  private final JobLease lease;
  private final JobTableReader reader;

  /// Null between rounds.
  private @Nullable ChangePosition end;

  private long beganNanos;
  private long previousRoundNanos = Long.MAX_VALUE;

  /// How many rounds have not been shorter than the one before.
  private int stalls;

  MigrationBacklog(JobLease lease, JobTableReader reader) {
    this.lease = lease;
    this.reader = reader;
  }

  /// Runs one of the two continuations after a page of changes has been copied.
  void check(Reply.Changes page, Runnable close, Runnable behind) {
    ChangePosition target = end;
    long roundNanos = lease.context().nowNanos() - beganNanos;
    if (page.isCaughtUp()) {
      finish(close);
    } else if (target == null) {
      beginRound(close, behind);
    } else if (!reader.hasRead(target)) {
      end = roundNanos < ROUND_NANOS_MAX ? target : null;
      behind.run();
    } else {
      boolean isShorter = roundNanos < previousRoundNanos;
      previousRoundNanos = roundNanos;
      stalls += isShorter ? 0 : 1;
      boolean isLong = LONG_ROUND_NANOS.isReachedBy(roundNanos);
      boolean isStalled = !isShorter && (LONG_ROUND_STALLS.isReachedBy(stalls) || !isLong);
      if (SHORT_ROUND_NANOS.isExceededBy(roundNanos) && !isStalled) {
        beginRound(close, behind);
      } else {
        finish(close);
      }
    }
  }

  private void beginRound(Runnable close, Runnable behind) {
    reader.findEnd(
        found -> {
          end = found;
          beganNanos = lease.context().nowNanos();
          if (reader.hasRead(found)) {
            finish(close);
          } else {
            behind.run();
          }
        });
  }

  private void finish(Runnable close) {
    end = null;
    stalls = 0;
    previousRoundNanos = Long.MAX_VALUE;
    close.run();
  }
}

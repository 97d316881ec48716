package dev.gamut.jobs.copy;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.client.core.Reply;
import dev.gamut.jobs.turn.TableReader;
import dev.gamut.jobs.turn.Turn;
import dev.gamut.model.ChangePosition;
import org.jspecify.annotations.Nullable;

/// Decides when a copy is close enough to its table to lock it. A short page of changes does not
/// show that: it may have reached its size limit, or cover only some partitions.
///
/// The copy catches up in rounds, each to where the change feed ended when the round began. What
/// remains after a round was written during it, so rounds continue until one is short or they stop
/// getting shorter.
final class ChangeBacklog {
  private static final Limit SHORT_ROUND_NANOS =
      new Limit("jobs.short-round-nanos", 50_000_000, 0, 5_000_000);

  /// A round then starts again, because a replica that reported its end may have been lost.
  private static final long ROUND_NANOS_MAX = 30_000_000_000L;

  private final Turn turn;
  private final TableReader reader;

  /// Null between rounds.
  private @Nullable ChangePosition end;

  private long beganNanos;
  private long previousRoundNanos = Long.MAX_VALUE;

  ChangeBacklog(Turn turn, TableReader reader) {
    this.turn = turn;
    this.reader = reader;
  }

  /// Runs one of the two continuations after a page of changes has been copied.
  void check(Reply.Changes page, Runnable close, Runnable behind) {
    ChangePosition target = end;
    long roundNanos = turn.surroundings().nowNanos() - beganNanos;
    if (page.isCaughtUp()) {
      finish(close);
    } else if (target == null) {
      beginRound(close, behind);
    } else if (!reader.hasRead(target)) {
      end = roundNanos < ROUND_NANOS_MAX ? target : null;
      behind.run();
    } else if (SHORT_ROUND_NANOS.isExceededBy(roundNanos)
        && roundNanos < previousRoundNanos / 4 * 3) {
      previousRoundNanos = roundNanos;
      beginRound(close, behind);
    } else {
      finish(close);
    }
  }

  private void beginRound(Runnable close, Runnable behind) {
    reader.findEnd(
        found -> {
          end = found;
          beganNanos = turn.surroundings().nowNanos();
          if (reader.hasRead(found)) {
            finish(close);
          } else {
            behind.run();
          }
        });
  }

  private void finish(Runnable close) {
    end = null;
    previousRoundNanos = Long.MAX_VALUE;
    close.run();
  }
}

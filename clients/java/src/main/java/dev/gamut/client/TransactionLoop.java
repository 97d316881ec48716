package dev.gamut.client;

import dev.gamut.base.Buggify.RarePath;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs a transaction, and retries it after conflicts until it commits or its deadline passes.
final class TransactionLoop {
  /// The upper limit on the time that a retry is assumed to need before the deadline. The estimate
  /// is the previous attempt's duration, which is misleading if a failing node delayed that
  /// attempt.
  private static final long TRY_NANOS_MAX = 500_000_000;

  private static final RarePath RERUN = new RarePath("client.transaction-rerun");

  private final Gamut gamut;
  private final long endNanos;
  private final ConflictRetryBackoff pauses;

  TransactionLoop(Gamut gamut, Duration within) {
    this.gamut = gamut;
    this.pauses = new ConflictRetryBackoff(gamut.scheduler(), TRY_NANOS_MAX);
    this.endNanos = gamut.scheduler().nanoTime() + TimeUnit.NANOSECONDS.convert(within);
  }

  <T extends @Nullable Object> T run(Function<Transaction, T> body) {
    ObservedCalls calls = gamut.observed();
    ObservedCalls.Observed observed = calls == null ? null : calls.beginTransaction();
    if (observed == null) {
      return run(body, null);
    }
    try {
      T result = run(body, observed);
      observed.ended(null, null);
      return result;
    } catch (Throwable thrown) {
      observed.ended(null, thrown);
      throw thrown;
    }
  }

  private <T extends @Nullable Object> T run(
      Function<Transaction, T> body, ObservedCalls.@Nullable Observed observed) {
    TransactionRetryQueue queue = gamut.reruns();
    TransactionRetryQueue.Entry entry = null;
    try {
      while (true) {
        long startNanos = gamut.scheduler().nanoTime();
        Transaction transaction = new Transaction(gamut, endNanos);
        try {
          T result = gamut.bypass.<T>watch(() -> body.apply(transaction));
          // Transactions that are already retrying take precedence.
          boolean isLate =
              entry == null
                  && transaction.writes()
                  && (queue.wants(transaction.footprint()) || RERUN.isTaken());
          if (!isLate && transaction.commit()) {
            return result;
          }
        } catch (RuntimeException | Error e) {
          if (!transaction.isOwnConflict(e) && (isCallOutcome(e) || transaction.wasConsistent())) {
            throw e;
          }
        } finally {
          transaction.end();
        }
        if (observed != null) {
          observed.reportRetry(transaction.retryCause());
        }
        boolean isTimeLeft;
        if (entry == null) {
          entry = queue.add(transaction.footprint());
          long tryNanos = Math.min(TRY_NANOS_MAX, gamut.scheduler().nanoTime() - startNanos);
          isTimeLeft = queue.await(entry, endNanos - tryNanos);
        } else {
          isTimeLeft = pauses.sleepBeforeRetry(startNanos, endNanos);
        }
        if (!isTimeLeft) {
          throw timeoutError(transaction);
        }
      }
    } finally {
      if (entry != null) {
        queue.remove(entry);
      }
    }
  }

  private static GamutException timeoutError(Transaction last) {
    GamutException cause = last.retryCause();
    return cause != null
        ? cause
        : new GamutException.TransactionConflictException(
            "not applied: every attempt of the transaction conflicted with"
                + " concurrent writes, the last one with writes to "
                + last.conflictingItems()
                + "; increase the deadline, or spread the writes over more keys");
  }

  /// Returns whether an exception from the transaction's body is the failure of a database call.
  /// Other exceptions may result from values that the body read in an inconsistent state.
  private static boolean isCallOutcome(Throwable thrown) {
    return thrown instanceof GamutException
        && !(thrown instanceof GamutException.TransactionRefusedException);
  }
}

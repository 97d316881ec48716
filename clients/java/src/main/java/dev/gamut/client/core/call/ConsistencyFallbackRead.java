package dev.gamut.client.core.call;

import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore.CallContext;
import dev.gamut.model.Level;
import dev.gamut.model.Receipt;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/// Executes a read whose consistency level has fallbacks, called *rungs*. It returns the result of
/// the first rung that responds in time.
///
/// Each rung is a separate read with its own deadline, which the client enforces, so that a frozen
/// node cannot consume the time of later rungs. A rung is skipped only if it is unavailable or
/// overloaded; an invalid request fails immediately.
final class ConsistencyFallbackRead {
  private final CallContext context;
  private final ReadTerms terms;
  private final LongSupplier nanoClock;
  private final Rung rung;
  private final List<String> skipped = new ArrayList<>();

  /// Performs the read at one of the alternative consistency levels.
  interface Rung {
    /// Performs the read at the consistency level in `terms`.
    ///
    /// @param once the call, with the deadline and reply callback for this level alone
    void read(ReadTerms terms, CallContext once);
  }

  ConsistencyFallbackRead(CallContext context, ReadTerms terms, LongSupplier nanoClock, Rung rung) {
    this.context = context;
    this.terms = terms;
    this.nanoClock = nanoClock;
    this.rung = rung;
  }

  /// Returns whether a level has fallbacks or a time limit of its own.
  static boolean isNeeded(Level level) {
    return level.rungs().size() > 1 || level.rungs().getFirst().withinNanos() > 0;
  }

  void readNext() {
    List<Level.Rung> left = terms.level().rungs();
    left = left.subList(skipped.size(), left.size());
    long now = nanoClock.getAsLong();
    long time = timeFor(left, context.deadlineNanos() - now);
    // Send the remaining fallback levels too, so that the node rejects an invalid one immediately.
    ReadTerms once = terms.with(new Level(left), Math.max(1, time));
    rung.read(once, context.with(now + time, this::answered));
  }

  private static long timeFor(List<Level.Rung> left, long nanos) {
    long within = left.getFirst().withinNanos();
    return within > 0 ? Math.min(within, nanos) : nanos / left.size();
  }

  private void answered(Reply reply) {
    switch (reply) {
      case Reply.Failed(Failure failure) -> failed(failure);
      case Reply.Read(var item, Receipt receipt) when receipt != null && !skipped.isEmpty() ->
          context.reply(new Reply.Read(item, receipt(receipt)));
      default -> context.reply(reply);
    }
  }

  private Receipt receipt(Receipt given) {
    return given.after(skipped);
  }

  private void failed(Failure failure) {
    boolean isPassedOver =
        failure.reason() == Failure.Reason.UNAVAILABLE
            || failure.reason() == Failure.Reason.OVERLOADED;
    if (!isPassedOver) {
      context.reply(new Reply.Failed(failure));
      return;
    }
    skipped.add(terms.level().rungs().get(skipped.size()) + ": " + failure.message());
    if (skipped.size() < terms.level().rungs().size()) {
      readNext();
    } else {
      String message = String.join("; ", skipped);
      context.reply(Reply.Failed.of(failure.reason(), message));
    }
  }
}

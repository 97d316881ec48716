package dev.gamut.node.strategy.transaction;

import dev.gamut.base.HybridTime;
import dev.gamut.model.Receipt;
import dev.gamut.node.statemachine.Conclusion;
import dev.gamut.node.strategy.replica.LoggedCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequestDetails.Wait;
import dev.gamut.wire.TransactionRequest;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A call that logs a transaction's prepare or decision. It uses the envelope and deadline of the
/// original request, and is acknowledged according to the table's settings.
final class TransactionEntry implements LoggedCall {
  private final NodeCall original;
  private final Request request;
  private final BiConsumer<Result, @Nullable Receipt> done;
  private final @Nullable Conclusion conclusion;
  private long index;
  private long term;
  private HybridTime time = HybridTime.ZERO;

  TransactionEntry(
      NodeCall original, TransactionRequest entry, BiConsumer<Result, @Nullable Receipt> done) {
    this(original, new Operation.OfTransaction(entry), null, done);
  }

  TransactionEntry(
      NodeCall original,
      Operation entry,
      @Nullable Conclusion conclusion,
      BiConsumer<Result, @Nullable Receipt> done) {
    this.original = original;
    this.request = new Request(original.request().envelope(), entry);
    this.conclusion = conclusion;
    this.done = done;
  }

  @Override
  public @Nullable Conclusion conclusion() {
    return conclusion;
  }

  @Override
  public Request request() {
    return request;
  }

  @Override
  public long deadlineNanos() {
    return original.deadlineNanos();
  }

  @Override
  public void waitsFor(Wait next, long nowNanos) {
    original.waitsFor(next, nowNanos);
  }

  @Override
  public void appended(long entryIndex, long entryTerm, HybridTime timestamp) {
    index = entryIndex;
    term = entryTerm;
    time = timestamp;
    reportPosition(original);
  }

  /// Passes this entry's log position to the client's call, so that the response can wait until as
  /// many replicas have the entry as the table requires.
  void reportPosition(NodeCall call) {
    if (index != 0 && call instanceof LoggedCall logged) {
      logged.appended(index, term, time);
    }
  }

  @Override
  public boolean isRepeated() {
    return false;
  }

  @Override
  public void answer(Result result, @Nullable Receipt receipt) {
    done.accept(result, receipt);
  }
}

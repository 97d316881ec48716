package dev.gamut.node.strategy.singleleader;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.node.strategy.replica.DelegatingCall;
import dev.gamut.node.strategy.replica.LoggedCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A write to a single-leader table. Depending on the table's settings, the leader acknowledges it
/// before it is committed, or only once more replicas than a majority have it.
final class PendingWrite implements LoggedCall, DelegatingCall {
  private final NodeCall call;
  private final Listener listener;
  private boolean isAnswered;
  long index;
  long term;
  HybridTime time = HybridTime.ZERO;

  /// The result of the applied write, while the response is withheld until as many replicas have
  /// the write as the table requires; otherwise null.
  private @Nullable Result result;

  private @Nullable Receipt receipt;

  interface Listener {
    void appended(PendingWrite write);

    /// Called when a write is committed and applied, to decide whether it can be acknowledged.
    ///
    /// @return whether the response must wait for more replicas
    boolean holdsBack(PendingWrite write);
  }

  PendingWrite(NodeCall call, Listener listener) {
    this.call = call;
    this.listener = listener;
  }

  @Override
  public NodeCall call() {
    return call;
  }

  @Override
  public void appended(long entryIndex, long entryTerm, HybridTime timestamp) {
    index = entryIndex;
    term = entryTerm;
    time = timestamp;
    listener.appended(this);
  }

  @Override
  public boolean isRepeated() {
    return !hasCondition() && request().envelope().attempts().ageNanos() != 0;
  }

  boolean hasCondition() {
    return !(request().operation() instanceof Operation.Write write) || write.isConditional();
  }

  boolean isAnswered() {
    return isAnswered;
  }

  @Override
  public void answer(Result response, @Nullable Receipt responseReceipt) {
    if (isAnswered) {
      return;
    }
    boolean isApplied =
        response instanceof Result.Written(Outcome outcome) && outcome.written() != null;
    if (isApplied && index != 0 && result == null && listener.holdsBack(this)) {
      result = response;
      receipt = responseReceipt;
      return;
    }
    answerNow(response, responseReceipt);
  }

  void answerNow(Result response, @Nullable Receipt responseReceipt) {
    isAnswered = true;
    call.answer(response, responseReceipt);
  }

  /// Sends the response that was withheld until enough replicas had the write. Its receipt lists
  /// those replicas.
  void release(List<NodeId> replicas) {
    if (result != null && !isAnswered) {
      answerNow(result, receipt == null ? null : receipt.answeredBy(replicas));
    }
  }
}

package dev.gamut.node.strategy.transaction;

import dev.gamut.base.HybridTime;
import dev.gamut.model.Receipt;
import dev.gamut.node.strategy.replica.LoggedCall;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A call that records its responses, and the log index of its entry.
record Caller(Request request, long deadlineNanos, List<Long> places, List<Result> answers)
    implements LoggedCall {
  @Override
  public void appended(long index, long term, HybridTime time) {
    places.add(index);
  }

  @Override
  public boolean isRepeated() {
    return false;
  }

  @Override
  public void answer(Result result, @Nullable Receipt receipt) {
    answers.add(result);
  }

  Caller(Request request, long deadlineNanos) {
    this(request, deadlineNanos, new ArrayList<>(), new ArrayList<>());
  }
}

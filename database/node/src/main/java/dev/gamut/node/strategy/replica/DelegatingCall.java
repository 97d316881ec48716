package dev.gamut.node.strategy.replica;

import dev.gamut.model.Receipt;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequestDetails.Wait;
import org.jspecify.annotations.Nullable;

/// A wrapper that adds state to a request in progress, and forwards its methods to the wrapped
/// call.
public interface DelegatingCall extends NodeCall {
  NodeCall call();

  @Override
  default Request request() {
    return call().request();
  }

  @Override
  default long deadlineNanos() {
    return call().deadlineNanos();
  }

  @Override
  default void waitsFor(Wait next, long nowNanos) {
    call().waitsFor(next, nowNanos);
  }

  @Override
  default void answeredElsewhere() {
    call().answeredElsewhere();
  }

  @Override
  default void answer(Result result, @Nullable Receipt receipt) {
    call().answer(result, receipt);
  }
}

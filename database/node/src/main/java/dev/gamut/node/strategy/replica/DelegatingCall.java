package dev.gamut.node.strategy.replica;

import dev.gamut.model.Receipt;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowDetails.Wait;
import org.jspecify.annotations.Nullable;

/// A call that adds state to another one, and forwards to it.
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

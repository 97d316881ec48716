package dev.gamut.resilience.guard;

import dev.gamut.base.RandomSource;
import dev.gamut.resilience.CircuitBreaker;
import dev.gamut.resilience.CircuitBreaker.State;
import dev.gamut.resilience.guard.GuardAttemptOutcome.Health;

/// A circuit breaker that can say why it is as it is. Not for two threads.
final class GuardCircuitBreaker {
  private final String service;
  private final CircuitBreaker breaker;
  private final BreakerStateNotifier changes;
  private State known = State.CLOSED;
  private String reason = "";

  GuardCircuitBreaker(
      String service, GuardOptions options, RandomSource random, BreakerStateNotifier to) {
    this.service = service;
    breaker = new CircuitBreaker(options.breaker(), random);
    changes = to;
  }

  State state(long now) {
    State state = breaker.state(now);
    if (state == State.HALF_OPEN && known == State.OPEN) {
      changed(state, "the next call is a trial");
    }
    return state;
  }

  boolean tryCall(long now) {
    return state(now) != State.OPEN && breaker.tryCall(now);
  }

  /// How long it stays open.
  long openNanos(long now) {
    return state(now) == State.OPEN ? breaker.openUntilNanos() - now : 0;
  }

  /// Why it is open, or was last.
  String reason() {
    return reason;
  }

  /// When an attempt began and ended.
  record Span(long begun, long ended) {}

  void ended(Health health, GuardAttemptOutcome<?> ending, Span span) {
    long now = span.ended();
    State before = state(now);
    // The breaker forgets them when it opens.
    int calls = breaker.callCount(now) + 1;
    int bad = breaker.badCount(now) + 1;
    switch (health) {
      case WELL -> breaker.answered(span.begun(), now);
      case FAILED -> breaker.failed(span.begun(), now);
      case UNKNOWN -> {}
    }
    State after = breaker.state(now);
    if (after == State.OPEN && before != State.OPEN) {
      String last = ending.inWords(now - span.begun());
      reason =
          before == State.HALF_OPEN
              ? "a trial call failed (" + last + ")"
              : bad + " of " + calls + " attempts failed (last failure: " + last + ")";
      changed(after, reason);
    } else if (after == State.CLOSED && before != State.CLOSED) {
      changed(after, "a trial call succeeded");
    }
  }

  private void changed(State to, String why) {
    changes.add(new StateChange(service, known, to, why));
    known = to;
  }
}

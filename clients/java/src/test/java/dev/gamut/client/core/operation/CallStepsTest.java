package dev.gamut.client.core.operation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Invariant;
import dev.gamut.client.core.CallExceptionPolicy;
import dev.gamut.client.core.Reply;
import dev.gamut.io.BatonSteps;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Whom a defect in the work for one call ends.
final class CallStepsTest {
  private final List<Reply> replies = new ArrayList<>();
  private final IllegalStateException defect = new IllegalStateException("planted");

  private void fail() {
    throw defect;
  }

  @Test
  void itIsTheReplyToItsCall() {
    new CallSteps(CallExceptionPolicy.END_THEIR_CALL, new BatonSteps())
        .run(replies::add, this::fail);
    assertEquals(List.of(new Reply.Broken(defect)), replies);
  }

  @Test
  void aViolatedInvariantIsOneToo() {
    Invariant.Violation violation = Invariant.unreachable("planted");
    new CallSteps(CallExceptionPolicy.END_THEIR_CALL, new BatonSteps())
        .run(
            replies::add,
            () -> {
              throw violation;
            });
    assertEquals(List.of(new Reply.Broken(violation)), replies);
  }

  @Test
  void theSimulatorHearsOfIt() {
    CallSteps steps = new CallSteps(CallExceptionPolicy.ESCAPE, new BatonSteps());
    assertSame(
        defect,
        assertThrows(IllegalStateException.class, () -> steps.run(replies::add, this::fail)));
    assertEquals(List.of(), replies);
  }
}

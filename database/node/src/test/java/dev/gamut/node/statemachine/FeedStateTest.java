package dev.gamut.node.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FeedStateTest {
  @Test
  void theStateWithABackfillHasAStableFormat() throws MalformedException {
    FeedState state =
        new FeedState(
            1, false, 3, 0, Frontier.EMPTY, 2, 3, List.of(new FeedState.Stretch(4, 5, 6, 7)));

    assertEquals("04010003000002030104050607", state.encode().toHex());
    assertEquals(state, FeedState.decode(state.encode()));
  }
}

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
            1,
            false,
            false,
            3,
            0,
            Frontier.EMPTY,
            2,
            3,
            List.of(new FeedState.Stretch(4, 5, 6, 7)));

    assertEquals("04010003000002030104050607", state.encode().toHex());
    assertEquals(state, FeedState.decode(state.encode()));
  }

  @Test
  void theStateOfAFeedOfNewValuesHasAStableFormat() throws MalformedException {
    FeedState plain = new FeedState(1, false, true, 3, 0, null, 2, 3, List.of());
    FeedState backfilled = new FeedState(1, false, true, 3, 0, Frontier.EMPTY, 2, 3, List.of());

    assertEquals("050100030000020300", plain.encode().toHex());
    assertEquals("05010003000100020300", backfilled.encode().toHex());
    assertEquals(plain, FeedState.decode(plain.encode()));
    assertEquals(backfilled, FeedState.decode(backfilled.encode()));
  }
}

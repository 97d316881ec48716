package dev.gamut.node.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.node.admission.LoadSampler.RefusalEpisode;
import dev.gamut.node.admission.LoadSampler.RefusalEpisode.Change;
import org.junit.jupiter.api.Test;

final class RefusalEpisodeTest {
  private static final long SECOND = 1_000_000_000L;

  private final RefusalEpisode episode = new RefusalEpisode();

  @Test
  void itBeginsOnceAndEndsWhenNothingWasRefusedForSomeSeconds() {
    assertEquals(Change.NONE, episode.update(SECOND, 0));
    assertEquals(Change.BEGINS, episode.update(2 * SECOND, 10));
    assertTrue(episode.isOn());
    assertEquals(Change.NONE, episode.update(5 * SECOND, 30));
    assertEquals(Change.NONE, episode.update(9 * SECOND, 30));
    assertEquals(Change.ENDS, episode.update(10 * SECOND, 30));
    assertFalse(episode.isOn());
    assertEquals(30, episode.refused());
    assertEquals(3_000, episode.millis());
    assertEquals(Change.NONE, episode.update(20 * SECOND, 30));
    assertEquals(Change.BEGINS, episode.update(21 * SECOND, 31));
    assertEquals(1, episode.refused());
  }
}

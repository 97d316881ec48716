package dev.gamut.node.strategy.leaderless.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.ConflictPolicy;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/// The format of a replica's state record `seen`.
final class FutureTimestampsTest {
  private static final Frontier SEEN = Frontier.ofRange(2, 1, 5);
  private static final Bytes GOLDEN =
      Bytes.wrap(HexFormat.of().parseHex("0102010004" + "0403000000000000" + "0201000000000000"));
  private static final Bytes RELEASED = GOLDEN.slice(0, GOLDEN.length() - 2 * Long.BYTES);

  private final FutureTimestamps stamps = new FutureTimestamps(ConflictPolicy.LAST_WRITER_WINS);

  @Test
  void theTimestampsFollowTheFrontierUntilTheLogReachesThem() {
    assertEquals(SEEN, stamps.load(GOLDEN));
    assertEquals(new HybridTime(0x304), stamps.latest());
    assertTrue(stamps.mayBeRaised(new Version(new HybridTime(0x102), new Dot(2, 5))));
    assertFalse(stamps.mayBeRaised(new Version(new HybridTime(0x103), new Dot(2, 5))));
    assertEquals(GOLDEN, stamps.save(SEEN));
    stamps.applying(stamps.latest());
    assertEquals(RELEASED, stamps.save(SEEN));
  }

  @Test
  void theRecordOfAnEarlierReleaseHasOnlyTheFrontier() {
    assertEquals(RELEASED, stamps.save(SEEN));
    assertEquals(SEEN, stamps.load(RELEASED));
    assertEquals(HybridTime.ZERO, stamps.latest());
  }

  @Test
  void truncatedTimestampsAreRejected() {
    for (int length = RELEASED.length() + 1; length < GOLDEN.length(); length++) {
      Bytes truncated = GOLDEN.slice(0, length);
      assertThrows(IllegalStateException.class, () -> stamps.load(truncated));
    }
  }
}

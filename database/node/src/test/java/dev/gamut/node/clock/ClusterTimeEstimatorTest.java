package dev.gamut.node.clock;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.base.WallTime;
import dev.gamut.node.clock.CachedClock.CorrectedTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ClusterTimeEstimatorTest {
  private static final long MILLI = 1_000_000;
  private static final long HOUR = 3_600_000;
  private static final long NOON = 1_000 * HOUR;
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId SECOND = new NodeId(2);
  private static final NodeId THIRD = new NodeId(3);
  private static final List<NodeId> ALL = List.of(SELF, SECOND, THIRD);

  private final ClusterTimeEstimator clocks = new ClusterTimeEstimator(SELF, 0);

  private static WallTime wall(long millis) {
    return new WallTime(millis - 10, millis + 10);
  }

  private static ClockReading shown(long millis) {
    return ClockReading.fromResponse(millis, 0, 2 * MILLI);
  }

  /// The time that this node goes by when its own clock shows noon.
  private long time() {
    ClockReading agreed = requireNonNull(clocks.agreed(ALL.size()));
    CorrectedTime time = new CorrectedTime();
    time.follow(agreed, wall(NOON), 0);
    return time.latestMillis(wall(NOON), 0) - 10;
  }

  @Test
  void oneWrongClockOfThreeMovesNobodysTime() {
    clocks.readOwn(ClockReading.own(wall(NOON), 0), ALL);
    clocks.read(SECOND, shown(NOON + 50));
    for (long wrong : new long[] {HOUR, -HOUR, 24 * 365 * HOUR}) {
      clocks.read(THIRD, shown(NOON + wrong));
      assertEquals(NOON, time());
      ClockReading agreed = requireNonNull(clocks.agreed(ALL.size()));
      assertEquals(List.of(THIRD), List.copyOf(clocks.skewed(agreed).keySet()));
      assertTrue(clocks.isCertain(agreed, ALL.size()));
    }
  }

  @Test
  void aNodeWhoseOwnClockIsWrongGoesByThatOfTheOthers() {
    clocks.readOwn(ClockReading.own(wall(NOON), 0), ALL);
    clocks.read(SECOND, shown(NOON - HOUR + 1));
    clocks.read(THIRD, shown(NOON - HOUR + 1));
    assertEquals(NOON - HOUR, time());
    assertEquals(Map.of(SELF, HOUR), clocks.skewed(requireNonNull(clocks.agreed(ALL.size()))));
  }

  @Test
  void ofTwoClocksThatDifferTheEarlierCountsAndNobodyIsSure() {
    clocks.readOwn(ClockReading.own(wall(NOON), 0), ALL);
    clocks.read(SECOND, shown(NOON - HOUR + 1));
    assertEquals(NOON - HOUR, time());
    assertFalse(clocks.isCertain(requireNonNull(clocks.agreed(ALL.size())), ALL.size()));
  }

  @Test
  void aNodeThatReachesFewerThanHalfKeepsItsOwnTime() {
    clocks.readOwn(ClockReading.own(wall(NOON), 0), ALL);
    assertNull(clocks.agreed(ALL.size()));
  }

  @Test
  void aSlowAnswerReplacesAnExactOneOnlyIfTheClockWasSet() {
    clocks.readOwn(ClockReading.own(wall(NOON), 0), ALL);
    clocks.read(SECOND, shown(NOON - HOUR + 1));
    clocks.read(SECOND, ClockReading.fromResponse(NOON - HOUR, 0, 4_000 * MILLI));
    assertEquals(NOON - HOUR, time());
    clocks.read(SECOND, ClockReading.fromResponse(NOON + 2_000, 0, 4_000 * MILLI));
    assertEquals(NOON, time());
  }

  /// The uptime before a reboot is usually longer, so the request appears to be from the future.
  @Test
  void aResponseToARequestFromBeforeARebootDoesNotSetTheTimeBack() {
    clocks.readOwn(ClockReading.own(wall(NOON), 0), ALL);
    clocks.readResponse(THIRD, NOON, 90 * HOUR * MILLI, 2 * MILLI);
    clocks.readResponse(SECOND, NOON, 0, 2 * MILLI);
    clocks.readResponse(SECOND, NOON, 90 * HOUR * MILLI, 2 * MILLI);
    assertEquals(NOON, time());
    assertEquals(Map.of(), clocks.skewed(requireNonNull(clocks.agreed(ALL.size()))));
  }

  @Test
  void onlyResponsesToRequestsOfThisProcessCount() {
    clocks.readOwn(ClockReading.own(wall(NOON), 0), ALL);
    for (long askedNanos : new long[] {-90 * HOUR * MILLI, -1, 2 * MILLI + 1}) {
      clocks.readResponse(SECOND, NOON, askedNanos, 2 * MILLI);
      assertNull(clocks.agreed(ALL.size()), "requested at " + askedNanos);
    }
    clocks.readResponse(SECOND, NOON - HOUR, 0, 0);
    assertEquals(NOON - HOUR, time());
  }

  @Test
  void aClockThatIsSetBetweenTwoComparisonsMovesNoTime() {
    CorrectedTime time = new CorrectedTime();
    long before = time.latestMillis(wall(NOON), 0);
    assertEquals(before + 10, time.latestMillis(wall(NOON + HOUR), 10 * MILLI));
    assertEquals(before + 20, time.latestMillis(wall(NOON - HOUR), 20 * MILLI));
    time.follow(ClockReading.own(wall(NOON), 30 * MILLI), wall(NOON), 30 * MILLI);
    assertEquals(before, time.latestMillis(wall(NOON), 30 * MILLI));
  }

  @Test
  void aClockThatRunsALittleTooFastIsBelieved() {
    CorrectedTime time = new CorrectedTime();
    long before = time.latestMillis(wall(NOON), 0);
    assertEquals(before + 11_000, time.latestMillis(wall(NOON + 11_000), 10_000 * MILLI));
  }
}

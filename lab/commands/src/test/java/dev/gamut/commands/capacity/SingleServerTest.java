package dev.gamut.commands.capacity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.commands.capacity.CapacityReport.SingleServer;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class SingleServerTest {
  private static final double MILLI = 1e6;

  @Test
  void halfLoadedServersOfExponentialServiceHaveOneServiceTimeOfWait() {
    SingleServer server = new SingleServer(MILLI, 1);
    assertEquals(0.5, server.utilisation(500));
    assertEquals(MILLI, server.meanWaitNanos(500), 1);
    assertEquals(9 * MILLI, server.meanWaitNanos(900), 10);
    // M/M/1: P(W > t) = 0.5 exp(-t / 2 ms)
    assertEquals(2 * MILLI * Math.log(50), server.waitNanos(500, 0.99), 10);
  }

  @Test
  void equalServiceTimesHalveTheWait() {
    assertEquals(MILLI / 2, new SingleServer(MILLI, 0).meanWaitNanos(500), 1);
  }

  @Test
  void nobodyWaitsOfAHundredWhenLessThanOneMeetsAnother() {
    assertEquals(0, new SingleServer(MILLI, 1).waitNanos(5, 0.99));
  }

  @Test
  void moreThanCanBeServedWaitsForEver() {
    SingleServer server = new SingleServer(MILLI, 1);
    assertEquals(Double.POSITIVE_INFINITY, server.meanWaitNanos(1_000));
    assertEquals(Double.POSITIVE_INFINITY, server.waitNanos(1_000, 0.5));
  }

  /// Lindley's recursion: each waits for what the one before it left.
  @Test
  void aSimulatedQueueAgrees() {
    SplittableRandom random = new SplittableRandom(5);
    double perSecond = 800;
    double[] waits = new double[2_000_000];
    double sum = 0;
    for (int i = 1; i < waits.length; i++) {
      double service = random.nextBoolean() ? 0.2 * MILLI : 1.8 * MILLI;
      double gap = -Math.log(1 - random.nextDouble()) * 1e9 / perSecond;
      waits[i] = Math.max(0, waits[i - 1] + service - gap);
      sum += waits[i];
    }
    SingleServer server = new SingleServer(MILLI, 0.64);
    Arrays.sort(waits);
    assertEquals(1, sum / waits.length / server.meanWaitNanos(perSecond), 0.05);
    assertEquals(1, waits[(int) (0.99 * waits.length)] / server.waitNanos(perSecond, 0.99), 0.1);
  }
}

package dev.gamut.gateway;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class RequestMemoryLimiterTest {
  private static final long MEBIBYTE = 1 << 20;

  private final RequestMemoryLimiter memory = new RequestMemoryLimiter(64 * MEBIBYTE, true);
  private final RequestMemoryLimiter.Reservation request = requireNonNull(memory.enter());

  @Test
  void whatRedisHoldsIsNotAvailableToHttp() {
    assertTrue(memory.holdForRedis(40 * MEBIBYTE));
    assertThrows(ApiException.class, () -> request.hold(30 * MEBIBYTE));
    assertTrue(memory.holdForRedis(-40 * MEBIBYTE));
    request.hold(30 * MEBIBYTE);
  }

  @Test
  void whatHttpHoldsIsNotAvailableToRedis() {
    request.hold(40 * MEBIBYTE);
    assertFalse(memory.holdForRedis(30 * MEBIBYTE));
    request.leave();
    assertTrue(memory.holdForRedis(0));
  }

  @Test
  void neitherCanTakeTheLastEighthFromTheOther() {
    assertThrows(ApiException.class, () -> request.hold(57 * MEBIBYTE));
    assertFalse(memory.holdForRedis(57 * MEBIBYTE));
    requireNonNull(new RequestMemoryLimiter(64 * MEBIBYTE, false).enter()).hold(63 * MEBIBYTE);
  }
}

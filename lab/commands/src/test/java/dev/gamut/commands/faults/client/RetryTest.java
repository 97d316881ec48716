package dev.gamut.commands.faults.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RetryTest {
  private static final FaultTestResponse UNAVAILABLE =
      FaultTestResponse.rejected("unavailable", "no leader");
  private static final FaultTestResponse UNKNOWN = FaultTestResponse.unknown("connection reset");

  @Test
  void aRetryResolvesAnUnknownOutcome() throws InterruptedException {
    FaultTestResponse conflict = FaultTestResponse.rejected("transaction_conflict", "locked");
    for (FaultTestResponse last : List.of(FaultTestResponse.OK, conflict)) {
      Iterator<FaultTestResponse> attempts = List.of(UNKNOWN, UNAVAILABLE, last).iterator();
      assertEquals(last, FaultTestClients.retry(attempts::next, Duration.ofMinutes(1)));
    }
  }

  @Test
  void aRequestThatMayNotBeRetriedKeepsItsFirstOutcome() throws InterruptedException {
    for (FaultTestResponse first : List.of(UNKNOWN, UNAVAILABLE)) {
      Iterator<FaultTestResponse> attempts = List.of(first, FaultTestResponse.OK).iterator();
      assertEquals(first, FaultTestClients.retry(attempts::next, Duration.ZERO));
    }
  }
}

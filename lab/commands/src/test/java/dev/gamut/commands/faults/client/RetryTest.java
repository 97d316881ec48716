package dev.gamut.commands.faults.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RetryTest {
  private static final Response UNAVAILABLE = Response.rejected("unavailable", "no leader");
  private static final Response UNKNOWN = Response.unknown("connection reset");

  @Test
  void aRetryResolvesAnUnknownOutcome() throws InterruptedException {
    Response conflict = Response.rejected("transaction_conflict", "locked");
    for (Response last : List.of(Response.OK, conflict)) {
      Iterator<Response> attempts = List.of(UNKNOWN, UNAVAILABLE, last).iterator();
      assertEquals(last, Clients.retry(attempts::next, Duration.ofMinutes(1)));
    }
  }

  @Test
  void aRequestThatMayNotBeRetriedKeepsItsFirstOutcome() throws InterruptedException {
    for (Response first : List.of(UNKNOWN, UNAVAILABLE)) {
      Iterator<Response> attempts = List.of(first, Response.OK).iterator();
      assertEquals(first, Clients.retry(attempts::next, Duration.ZERO));
    }
  }
}

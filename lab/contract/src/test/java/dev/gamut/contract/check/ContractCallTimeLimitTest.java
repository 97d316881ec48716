package dev.gamut.contract.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractExchange;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// With a round trip of 100 ms, a request may take seven seconds.
final class ContractCallTimeLimitTest {
  private static final long ROUND_TRIP_NANOS = 100_000_000;

  private final Script script = new Script("strategy=consensus");

  @BeforeEach
  void timeCalls() {
    script.roundTripNanos = OptionalLong.of(ROUND_TRIP_NANOS);
    script.describe("n1", "n2", "n3");
    script.time += 60_000;
  }

  @Test
  void aLateSuccessIsAViolation() {
    script.duration = 7_000;
    script.put("a");
    script.duration++;
    script.assertViolatedBy(Guarantee.AVAILABILITY, () -> script.get("", "a"));
  }

  @Test
  void commandsAreTimed() {
    script.duration = 7_001;
    script.assertViolatedBy(
        Guarantee.AVAILABILITY, () -> script.command(Request.Verb.GRANT, Map.of()));
  }

  @Test
  void onlyACallWithoutItsQuorumMayBeLate() {
    script.cutFrom("n2", "n3");
    script.duration = 20_000;
    script.get("");
    script.node = "n2";
    script.assertViolatedBy(Guarantee.AVAILABILITY, () -> script.get(""));
  }

  @Test
  void callsAreNotTimedWithoutAKnownRoundTrip() {
    script.roundTripNanos = OptionalLong.empty();
    script.duration = 60_000;
    script.put("a");
    assertEquals(List.of(), script.check().violations());
  }

  @Test
  void eachRequestOfACallHasItsOwnTime() {
    assertLimit(7_000, () -> script.readAll(Request.Path.SCAN, ""));
    assertLimit(14_000, () -> script.readAll(Request.Path.COUNT, "20"));
    assertLimit(14_000, () -> script.readAll(Request.Path.SNAPSHOT, ""));
  }

  @Test
  void aFailedReadHasTimeForThePagesThatItReceived() {
    var feed = new Request.Read("t", Request.Path.FEED, List.of(), "", "", 0, null);
    ContractResult gone = ContractResult.of(ContractStatus.GONE, "");
    assertLimit(14_000, () -> script.add(feed, gone, null));
    assertLimit(21_000, () -> script.add(feed, gone.afterRows(20).inSession(""), null));
  }

  @Test
  void anIteratorHasTimeForItsSmallerPages() {
    var count = new Request.Read("t", Request.Path.COUNT, List.of(), "", "", 0, null);
    ContractResult five = ContractResult.ok(List.of(), "5");
    assertLimit(7_000, () -> script.add(count, five, null));
    assertLimit(14_000, () -> script.add(count, five.iterated().inSession(""), null));
  }

  @Test
  void aRequestedWaitIsAdded() {
    assertLimit(
        10_000,
        () ->
            script.add(
                new Request.Acquire("l", 1_000, 3_000), ContractResult.ok(List.of(), "1"), null));
  }

  private void assertLimit(long millis, Supplier<ContractExchange> call) {
    ContractCallTimeLimit limit = new ContractCallTimeLimit(ROUND_TRIP_NANOS, 1, 0);
    script.duration = millis;
    assertFalse(limit.isExceededBy(call.get()));
    script.duration++;
    assertTrue(limit.isExceededBy(call.get()));
  }
}

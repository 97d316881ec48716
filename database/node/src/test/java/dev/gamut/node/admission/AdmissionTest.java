package dev.gamut.node.admission;

import static dev.gamut.node.admission.ToyServer.CAPACITY;
import static dev.gamut.node.admission.ToyServer.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Priority;
import dev.gamut.model.TableId;
import dev.gamut.node.Requests;
import dev.gamut.node.admission.ToyServer.Callers;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class AdmissionTest {
  private static final long SECOND = 1_000 * MILLI;

  private final ToyServer server = new ToyServer(AdmissionConfig.defaults().withUnderWayMin(0));

  private static void assertBetween(double least, double most, double value) {
    assertTrue(least <= value && value <= most, value + " is not from " + least + " to " + most);
  }

  /// Lets time pass, and counts only from then on.
  private void settle(long nanos) {
    server.run(nanos);
    server.clear();
  }

  @Test
  void aLoopThatKeepsUpRefusesNothing() {
    Callers callers = server.callers(1, Priority.INTERACTIVE, 0.9 * CAPACITY);
    server.run(5 * SECOND);
    assertEquals(0, callers.refused);
    assertBetween(0.85, 1, server.load().loop());
  }

  @Test
  void atFiveTimesTheCapacityAsMuchIsServedAsEverAndNobodyWaitsLong() {
    Callers callers = server.callers(1, Priority.INTERACTIVE, 0.5 * CAPACITY);
    server.run(SECOND);
    callers.perSecond = 5 * CAPACITY;
    settle(SECOND);
    server.run(5 * SECOND);
    double possible = CAPACITY * (1 - 4 * ToyServer.REFUSED_SHARE);
    assertBetween(0.93, 1.05, callers.passed / (5 * possible));
    assertBetween(0, 50, callers.millis(0.99));
  }

  @Test
  void aLoadThatMultipliesAtOnceMakesNobodyWaitForSeconds() {
    Callers callers = server.callers(1, Priority.INTERACTIVE, 0.5 * CAPACITY);
    settle(SECOND);
    callers.perSecond = 10 * CAPACITY;
    server.run(SECOND);
    assertBetween(0, 150, callers.millis(1));
  }

  @Test
  void everythingPassesAgainSoonAfterTheLoadHasGone() {
    Callers callers = server.callers(1, Priority.INTERACTIVE, 5 * CAPACITY);
    server.run(5 * SECOND);
    callers.perSecond = 0.7 * CAPACITY;
    settle(SECOND / 2);
    server.run(5 * SECOND);
    assertEquals(0, callers.refused);
  }

  @Test
  void backgroundWorkMakesWayFirstThenBatchWork() {
    Callers interactive = server.callers(1, Priority.INTERACTIVE, 0.5 * CAPACITY);
    Callers batch = server.callers(1, Priority.BATCH, 0.6 * CAPACITY);
    Callers background = server.callers(1, Priority.BACKGROUND, 0.6 * CAPACITY);
    settle(2 * SECOND);
    server.run(5 * SECOND);
    assertEquals(0, interactive.refused);
    assertBetween(0.2, 0.4, batch.passed / CAPACITY / 5);
    assertBetween(0, 0.05, background.passed / CAPACITY / 5);
    assertBetween(0, 10, interactive.millis(0.99));
  }

  @Test
  void backgroundWorkAloneKeepsTheLoopAtThreeQuarters() {
    Callers background = server.callers(1, Priority.BACKGROUND, 3 * CAPACITY);
    settle(3 * SECOND);
    server.run(5 * SECOND);
    assertBetween(0.5, 0.75, background.passed / CAPACITY / 5);
  }

  @Test
  void aFloodedTableLeavesTheOthersAlone() {
    Callers flood = server.callers(1, Priority.INTERACTIVE, 5 * CAPACITY);
    Callers small = server.callers(2, Priority.INTERACTIVE, 0.1 * CAPACITY);
    Callers other = server.callers(3, Priority.INTERACTIVE, 0.2 * CAPACITY);
    settle(SECOND);
    server.run(5 * SECOND);
    assertEquals(0, small.refused);
    assertEquals(0, other.refused);
    assertBetween(0.4, 0.7, flood.passed / CAPACITY / 5);
  }

  @Test
  void aBurstOfCallersWhoHaveTimeIsServedWithoutDelayingOthers() {
    Callers small = server.callers(2, Priority.INTERACTIVE, 0.1 * CAPACITY);
    settle(SECOND);
    Callers burst = server.callers(1, Priority.INTERACTIVE, 10 * CAPACITY, 10 * SECOND);
    server.run(50 * MILLI);
    burst.perSecond = 1;
    server.run(5 * SECOND);
    assertEquals(0, burst.refused);
    assertBetween(0, 0.01, (double) small.refused / small.passed);
    assertBetween(0, 2_500, burst.millis(1));
    assertBetween(0, 150, small.millis(1));
  }

  @Test
  void callersWhoHaveTimeWaitAPartOfItWhileTheLoadIsTooMuch() {
    Callers small = server.callers(2, Priority.INTERACTIVE, 0.1 * CAPACITY);
    Callers flood = server.callers(1, Priority.INTERACTIVE, 5 * CAPACITY, 10 * SECOND);
    settle(3 * SECOND);
    server.run(5 * SECOND);
    assertEquals(0, small.refused);
    assertBetween(0, 60, small.millis(0.99));
    assertBetween(0, 5_000, flood.millis(1));
    assertBetween(0.6, 1, flood.passed / CAPACITY / 5);
  }

  @Test
  void tablesThatAllAskForTooMuchGetTheSame() {
    Callers more = server.callers(1, Priority.INTERACTIVE, 3 * CAPACITY);
    Callers less = server.callers(2, Priority.INTERACTIVE, CAPACITY);
    settle(SECOND);
    server.run(5 * SECOND);
    assertBetween(0.9, 1.1, (double) more.passed / less.passed);
  }

  @Test
  void aPauseOfTheWholeProcessRefusesNothing() {
    Callers callers = server.callers(1, Priority.INTERACTIVE, 0.3 * CAPACITY);
    for (int i = 0; i < 10; i++) {
      server.run(SECOND);
      server.pause(100 * MILLI);
    }
    assertEquals(0, callers.refused);
  }

  @Test
  void controlAndWhatIsAskedOfTheCatalogAlwaysPass() {
    Callers control = server.callers(1, Priority.CONTROL, 0.01 * CAPACITY);
    Callers catalog = server.callers(0, Priority.INTERACTIVE, 0.01 * CAPACITY);
    Callers flood = server.callers(1, Priority.INTERACTIVE, 5 * CAPACITY);
    server.run(5 * SECOND);
    assertTrue(flood.refused > 0);
    assertEquals(0, control.refused);
    assertEquals(0, catalog.refused);
  }

  @Test
  void whoeverIsRefusedOftenIsToldToComeBackLater() {
    assertEquals(50, TableRequestLimiter.busy(0.5).retryAfterMillis());
    assertEquals(1_000, TableRequestLimiter.busy(0).retryAfterMillis());
  }

  /// A loop may be late because its code is not compiled yet, or because others have the processor.
  @Test
  void aFewRequestsAtATimeAlwaysPassHoweverLateTheLoopIs() {
    Admission admission = new Admission(AdmissionConfig.defaults());
    admission.apply(Arrays.asList(null, new TableId(1)));
    Envelope request =
        Requests.to(new PartitionId(1))
            .within(SECOND)
            .asks(new Operation.Get(Bytes.EMPTY))
            .envelope();
    for (int sample = 1; sample < 200; sample++) {
      for (int i = 0; i < 20; i++) {
        assertNull(admission.check(request));
        admission.admitted();
      }
      for (int i = 0; i < 20; i++) {
        admission.served();
      }
      admission.adjust(sample * 25_000_000L, new LoopLoad(1, 5, 5, 0, 0));
    }
  }
}

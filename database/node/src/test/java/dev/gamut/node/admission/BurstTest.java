package dev.gamut.node.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Limits;
import dev.gamut.model.TableId;
import dev.gamut.node.Requests;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Bursts of requests on an idle loop whose earlier requests were slow, as after a start.
final class BurstTest {
  private static final long MILLI = 1_000_000;
  private static final LoopLoad SLOW = new LoopLoad(1, 5, 5, 0, 0);

  private final Admission admission = new Admission(AdmissionConfig.defaults());
  private long nowNanos;
  private int inFlight;

  @BeforeEach
  void serveSlowRequests() {
    admission.apply(Arrays.asList(null, new TableId(1)));
    for (int i = 0; i < 40; i++) {
      assertEquals(0, send(1, 5_000));
      pass(25);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1_500, 5_000})
  void theLargestBatchIsServedInTime(int timeoutMillis) {
    for (int batch = 0; batch < 3; batch++) {
      assertEquals(0, send(Limits.BATCH_COUNT_MAX, timeoutMillis));
      pass(timeoutMillis / 2);
      assertEquals(0, admission.held());
    }
  }

  @Test
  void sustainedOverloadIsRejectedUntilItEnds() {
    for (int i = 0; i < 100; i++) {
      assertTrue(send(3_000, 2_000) > 0);
      pass(25);
    }
    assertEquals(0, admission.held());
    pass(1_000);
    assertEquals(0, send(Limits.BATCH_COUNT_MAX, 2_000));
  }

  /// Requests with such a short timeout are never queued.
  @ParameterizedTest
  @ValueSource(doubles = {0, 0.3})
  void aLoopWithoutRequestsForgetsItsSlowOnes(double backgroundWork) {
    for (int second = 0; second < 10; second++) {
      nowNanos += 1_000 * MILLI;
      admission.adjust(nowNanos, new LoopLoad(backgroundWork, 0, 0, 0, 0));
    }
    assertEquals(0, send(500, 500));
  }

  /// Returns the number of rejected requests.
  private int send(int count, int timeoutMillis) {
    Envelope request =
        Requests.to(new PartitionId(1))
            .within(timeoutMillis * MILLI)
            .asks(new Operation.Get(Bytes.EMPTY))
            .envelope();
    int rejected = 0;
    for (int i = 0; i < count; i++) {
      Result.Refused refusal = admission.check(request);
      if (refusal == null) {
        start();
      } else if (!admission.hold(request, refusal, this::start)) {
        rejected++;
      }
    }
    return rejected;
  }

  private void start() {
    admission.admitted();
    inFlight++;
  }

  /// Each turn of the loop takes 25 ms, and completes the requests in flight.
  private void pass(int millis) {
    for (int turn = 0; turn < millis / 25; turn++) {
      for (; inFlight > 0; inFlight--) {
        admission.served();
      }
      nowNanos += 25 * MILLI;
      admission.adjust(nowNanos, SLOW);
      admission.release(0.02);
    }
  }
}

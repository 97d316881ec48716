package dev.gamut.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpRequestWriter;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.model.Refusal;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Bodies that come slowly, on an event loop whose time the test makes pass.
final class RequestBodyTimeoutTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final HttpRequestWriter body = HttpRequest.streaming(HttpMethod.PUT, "/");
  private final CompletableFuture<AggregatedHttpRequest> whole;

  RequestBodyTimeoutTest() {
    channel.freezeTime();
    var context = ServiceRequestContext.builder(body).eventLoop(channel.eventLoop()).build();
    RequestMemoryLimiter.Reservation place =
        Objects.requireNonNull(new RequestMemoryLimiter(1 << 20, false).enter());
    whole = RequestBodyTimeout.watched(context, body, place, 3).aggregate(channel.eventLoop());
    pass(0);
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      channel.advanceTimeBy(1, TimeUnit.SECONDS);
      channel.runScheduledPendingTasks();
    }
    channel.runPendingTasks();
  }

  private void send() {
    body.write(HttpData.ofUtf8("x"));
    channel.runPendingTasks();
  }

  private void assertTimedOut(String reason) {
    assertTrue(whole.isDone());
    Throwable failure = assertThrows(CompletionException.class, whole::join).getCause();
    ApiError error = assertInstanceOf(ApiException.class, failure).error();
    assertEquals(Refusal.BODY_TIMEOUT, error.code());
    assertEquals(reason, error.reason());
  }

  @Test
  void aBodyWithoutAPauseOfTwentySecondsMayTakeAMinute() {
    for (int i = 0; i < 6; i++) {
      send();
      pass(9);
    }
    assertFalse(whole.isDone());
    body.close();
    pass(60);
    assertEquals("xxxxxx", whole.join().contentUtf8());
  }

  @Test
  void aPauseOfTwentySecondsEndsTheRequest() {
    pass(5);
    send();
    pass(5);
    assertFalse(whole.isDone());
    pass(14);
    assertTimedOut("the request body timed out: 1 bytes arrived in 20 seconds");
  }

  @Test
  void aMinuteEndsTheRequestHoweverSteadilyItsBodyComes() {
    for (int i = 0; i < 59; i++) {
      send();
      pass(1);
    }
    assertFalse(whole.isDone());
    pass(1);
    assertTimedOut("the request body timed out: 59 bytes arrived in 60 seconds");
  }
}

package dev.gamut.resilience.guard;

import static dev.gamut.resilience.guard.GuardTest.ms;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.gamut.base.RandomSource;
import dev.gamut.resilience.CircuitBreaker.State;
import dev.gamut.resilience.guard.GuardException.NotPermittedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Real responses, on time that the test controls.
final class HttpGuardTest {
  private final TestTimers time = new TestTimers();
  private final Guard guard =
      Guard.of("stock", GuardOptions.defaults(), time, RandomSource.seeded(7));
  private final HttpClient http = HttpClient.newHttpClient();
  private final HttpServer server;

  HttpGuardTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  }

  @BeforeEach
  void start() {
    AtomicInteger busy = new AtomicInteger();
    server.createContext(
        "/",
        exchange -> {
          String path = exchange.getRequestURI().getPath();
          boolean isBusy = path.startsWith("/busy") && busy.getAndIncrement() % 2 == 0;
          if (isBusy) {
            exchange.getResponseHeaders().add("Retry-After", path.substring("/busy/".length()));
          }
          int status = path.equals("/unknown") ? 404 : isBusy || path.equals("/down") ? 503 : 200;
          exchange.sendResponseHeaders(status, -1);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void close() {
    server.stop(0);
    http.close();
  }

  private int get(Guard through, String path) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
    HttpResponse<Void> response =
        through.call(
            unused -> http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding()));
    return response.statusCode();
  }

  @Test
  void aMissingPageIsAnAnswerAndStatus503AFailure() throws IOException {
    for (int i = 0; i < 40; i++) {
      assertEquals(404, get(guard, "/unknown"));
    }
    assertEquals(State.CLOSED, guard.metrics().state());
    time.pass(ms(10_000));
    for (int i = 0; i < 20; i++) {
      assertEquals(503, get(guard, "/down"));
    }
    NotPermittedException refused =
        assertThrows(NotPermittedException.class, () -> get(guard, "/down"));
    assertTrue(String.valueOf(refused.getMessage()).contains("HTTP status 503"));
  }

  @Test
  void aServiceIsLeftAloneForAsLongAsItAsks() throws IOException {
    assertEquals(200, get(guard.idempotent(), "/busy/2"));
    assertEquals(2_000_000_000L, time.pauses().getFirst());
  }

  @Test
  void aServiceThatAsksForMoreTimeThanThereIsIsNotCalledAgain() throws IOException {
    assertEquals(503, get(guard.idempotent(), "/busy/6"));
    assertEquals(0, guard.metrics().retries());
  }

  @Test
  void aDateThatIsOverAsksForNothing() throws IOException {
    assertEquals(200, get(guard.idempotent(), "/busy/Fri,%2031%20Dec%201999%2023:59:59%20GMT"));
    assertTrue(time.pauses().getFirst() <= 100_000_000);
  }
}

package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.gateway.http.RealGateway.Sent;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class LargeBodiesTest {
  private static final int LARGE = 1 << 20;

  /// More than there are threads, and than event loops.
  private static final int MANY = 8;

  @Test
  void smallCallsAreAnsweredWhileNoThreadIsFreeForLargeBodies(@TempDir Path folder)
      throws Exception {
    try (RealGateway gateway = RealGateway.start(folder)) {
      gateway.send(new Sent("post", "/v1/tables", Map.of(), "{\"name\": \"carts\"}"));
      CountDownLatch free = new CountDownLatch(1);
      Executor largeBodies = gateway.http().largeBodies().executor(LARGE, Runnable::run);
      for (int i = 0; i < MANY; i++) {
        largeBodies.execute(() -> await(free));
      }
      String item = "{\"key\": \"a\", \"text\": \"" + "x".repeat(LARGE / 2) + "\"}";
      Sent batch =
          new Sent("post", "/v1/tables/carts/batch/put", Map.of(), "{\"items\": [" + item + "]}");
      List<CompletableFuture<HttpResponse<String>>> large = new ArrayList<>();
      for (int i = 0; i < MANY; i++) {
        large.add(gateway.sendSoon(batch));
      }
      for (int i = 0; i < MANY; i++) {
        Sent small = new Sent("put", "/v1/tables/carts/items/b", Map.of(), "1");
        assertEquals(200, gateway.send(small).statusCode());
      }
      assertFalse(large.stream().anyMatch(CompletableFuture::isDone));
      free.countDown();
      for (CompletableFuture<HttpResponse<String>> each : large) {
        assertTrue(each.join().body().contains("\"done\",\"version\""), each.join().body());
      }
    }
  }

  private static void await(CountDownLatch free) {
    try {
      free.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

package dev.gamut.iosystem.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.junit.jupiter.api.Test;

final class TlsWorkersTest {
  @Test
  void theNewestHandshakeOvertakesABacklog() {
    List<String> order = new ArrayList<>();
    CompletableFuture<Boolean> queued = new CompletableFuture<>();
    try (ExecutorService worker = TlsWorkers.newestFirst(1)) {
      worker.execute(queued::join);
      worker.execute(() -> order.add("old"));
      worker.execute(() -> order.add("new"));
      queued.complete(true);
    }
    assertEquals(List.of("new", "old"), order);
  }
}

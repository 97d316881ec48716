package dev.gamut.node.strategy.leaderless.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.model.WriteName;
import org.junit.jupiter.api.Test;

final class RetriedClientsTest {
  @Test
  void aPendingRetryOutlastsThoseOfManyOtherClients() {
    RetriedClients retried = new RetriedClients();
    for (int client = 1; client <= 2_000; client++) {
      retried.expect(new WriteName(client, 1), client);
    }
    retried.applied(new WriteName(1, 1), 5);
    retried.applied(new WriteName(1, 2), 6);
    assertEquals(5, retried.lastChange());
  }
}

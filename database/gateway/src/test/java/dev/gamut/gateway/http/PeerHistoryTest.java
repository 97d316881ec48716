package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PeerHistoryTest {
  private static final NodeId PEER = new NodeId(2);

  private final PeerHistory history = new PeerHistory();

  private void sample(boolean isConnected, long second) {
    history.record(Map.of(PEER, isConnected), Instant.ofEpochSecond(second));
  }

  @Test
  void theFirstConnectionIsNotAnEvent() {
    sample(false, 0);
    assertNull(history.disconnectedSince(PEER));
    sample(true, 1);
    assertEquals(List.of(), history.toList());
  }

  @Test
  void anOutageKeepsItsStartTime() {
    sample(true, 0);
    sample(false, 1);
    sample(false, 2);
    assertEquals(Instant.ofEpochSecond(1), history.disconnectedSince(PEER));
    sample(true, 3);
    assertNull(history.disconnectedSince(PEER));
    assertEquals(
        List.of(
            Map.of("time", "1970-01-01T00:00:03Z", "node", "n2", "event", "reconnected"),
            Map.of("time", "1970-01-01T00:00:01Z", "node", "n2", "event", "disconnected")),
        history.toList());
  }

  @Test
  void theHistoryIsBounded() {
    for (int second = 0; second < 3 * PeerHistory.EVENTS_MAX; second++) {
      sample(second % 2 == 0, second);
    }
    assertEquals(PeerHistory.EVENTS_MAX, history.toList().size());
  }
}

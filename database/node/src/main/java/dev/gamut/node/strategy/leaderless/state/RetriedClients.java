package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.model.WriteName;
import dev.gamut.model.internal.TableHistory;
import java.util.LinkedHashMap;

/// Tracks which clients have retried a write, and the last change of [ClientSequences] that may
/// have recorded such a write. Peers must receive that change before this replica's later messages,
/// so that they do not execute a delayed attempt at the write. A client that has retried is
/// remembered for as long as its ID can be valid.
final class RetriedClients {
  private record Retries(long highest, long lastMillis) {}

  /// The highest retried write number of each client, in the order of the clients' last retries.
  private final LinkedHashMap<Long, Retries> clients = new LinkedHashMap<>();

  private long lastChange = Long.MIN_VALUE;

  /// Records that a client has retried a write, which this replica may apply later.
  void expect(WriteName name, long nowMillis) {
    long highest = Math.max(name.sequence(), highestOf(name.client()));
    clients.putLast(name.client(), new Retries(highest, nowMillis));
    long expiredMillis = nowMillis - TableHistory.RETENTION_MILLIS;
    while (clients.firstEntry().getValue().lastMillis() < expiredMillis) {
      clients.pollFirstEntry();
    }
  }

  private long highestOf(long client) {
    Retries retries = clients.get(client);
    return retries == null ? 0 : retries.highest();
  }

  void applied(WriteName name, long change) {
    if (name.sequence() <= highestOf(name.client())) {
      add(change);
    }
  }

  void add(long change) {
    lastChange = Math.max(lastChange, change);
  }

  long lastChange() {
    return lastChange;
  }
}

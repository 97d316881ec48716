package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.model.WriteName;
import dev.gamut.model.internal.TableHistory;
import java.util.LinkedHashMap;

/// Tracks the last change of [ClientSequences] that may have applied a retry. A client that has
/// retried is retained for as long as its ID can be valid.
final class RetriedClients {
  private record Retries(long highest, long lastMillis) {}

  /// By client, in the order of their last retries.
  private final LinkedHashMap<Long, Retries> clients = new LinkedHashMap<>();

  private long lastChange = Long.MIN_VALUE;

  /// Records a retry that may be applied later.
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

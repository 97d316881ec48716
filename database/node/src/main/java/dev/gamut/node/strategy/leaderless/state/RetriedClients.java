package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.model.WriteName;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;

/// The latest clients whose retries this replica has applied, each with that change of
/// [ClientSequences].
final class RetriedClients {
  private static final int EXPECTED_MAX = 1_024;
  private static final int CLIENTS_MAX = 64;

  private final LinkedHashSet<WriteName> expected = new LinkedHashSet<>();
  private final LinkedHashMap<Long, Long> changes = new LinkedHashMap<>();
  private long lastChange = Long.MIN_VALUE;

  /// Records a retry that may be applied soon.
  void expect(WriteName name) {
    expected.addLast(name);
    if (expected.size() > EXPECTED_MAX) {
      expected.removeFirst();
    }
  }

  void applied(WriteName name, long change) {
    if (expected.remove(name)) {
      add(name.client(), change);
    }
  }

  void add(long client, long change) {
    lastChange = Math.max(lastChange, change);
    changes.putLast(client, change);
    if (changes.size() > CLIENTS_MAX) {
      changes.pollFirstEntry();
    }
  }

  long lastChange() {
    return lastChange;
  }

  List<Long> after(long change) {
    return changes.keySet().stream()
        .filter(it -> changes.getOrDefault(it, change) > change)
        .toList();
  }
}

package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.model.WriteName;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;

/// The latest clients whose retries this replica has applied, each with that change of
/// [ClientSequences].
public final class RetriedClients {
  private static final int EXPECTED_MAX = 1_024;
  private static final Limit CLIENTS_MAX = new Limit("leaderless.retried-clients", 64, 1, 2);

  private final LinkedHashSet<WriteName> expected = new LinkedHashSet<>();
  private final LinkedHashMap<Long, Long> changes = new LinkedHashMap<>();
  private long lastChange = Long.MIN_VALUE;

  RetriedClients() {}

  /// Returns whether a list of so many clients may omit earlier ones.
  public static boolean mayBeTruncated(int count) {
    return CLIENTS_MAX.isReachedBy(count);
  }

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
    if (CLIENTS_MAX.isExceededBy(changes.size())) {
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

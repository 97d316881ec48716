package dev.gamut.protocol.leaderless;

import dev.gamut.base.NodeId;
import dev.gamut.model.WriteName;
import java.util.Collection;
import java.util.LinkedHashMap;

/// Remembers which node first looked up each recent write to a last-writer-wins table. That node
/// may be about to execute an abandoned attempt, whose timestamp would beat the writes that follow
/// the acknowledgment of another attempt. Unlike [RivalLookups], this works between separated
/// nodes.
final class FirstLookups {
  private static final int COUNT_MAX = 8_192;

  private final LinkedHashMap<WriteName, Lookup> lookups = new LinkedHashMap<>();

  private record Lookup(NodeId node, long untilNanos) {}

  /// @param keptNanos the time after which a node ignores the response to its lookup
  void record(WriteName name, NodeId node, long nowNanos, long keptNanos) {
    while (!lookups.isEmpty()
        && (lookups.size() >= COUNT_MAX
            || lookups.firstEntry().getValue().untilNanos() <= nowNanos)) {
      lookups.pollFirstEntry();
    }
    lookups.putIfAbsent(name, new Lookup(node, nowNanos + keptNanos));
  }

  /// Returns whether the first lookup is still valid, and came from none of the given nodes.
  boolean isContested(WriteName name, Collection<NodeId> known, long nowNanos) {
    Lookup first = lookups.get(name);
    return first != null && nowNanos < first.untilNanos() && !known.contains(first.node());
  }
}

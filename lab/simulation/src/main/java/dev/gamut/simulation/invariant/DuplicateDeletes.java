package dev.gamut.simulation.invariant;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.model.Item;
import dev.gamut.model.WriteName;
import java.util.HashMap;
import java.util.Map;

/// Recognizes the tombstone with which a leaderless replica, on its own initiative, deletes the
/// second copy of a retried write.
final class DuplicateDeletes {
  private final Map<Bytes, Map<WriteName, Frontier>> attempts = new HashMap<>();

  void coordinated(Bytes encodedKey, Item.Sibling sibling) {
    if (!sibling.name().isNone()) {
      attempts
          .computeIfAbsent(encodedKey, _ -> new HashMap<>())
          .merge(sibling.name(), Frontier.of(sibling.dot()), Frontier::join);
    }
  }

  /// Returns whether a write is a tombstone without an operation ID that supersedes a copy of a
  /// write with several dots.
  boolean matches(Bytes encodedKey, Item.Sibling sibling, Frontier superseded) {
    return sibling.name().isNone()
        && sibling.value().isTombstone()
        && attempts.getOrDefault(encodedKey, Map.of()).values().stream()
            .anyMatch(dots -> dots.dotCount() > 1 && !dots.meet(superseded).isEmpty());
  }
}

package dev.gamut.model;

import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.model.internal.Markers;

/// The rule by which a table resolves concurrent writes of a key, that is, writes of which neither
/// has seen the other. The codes are part of the catalog format.
public enum ConflictPolicy {
  /// Retains all concurrent values as siblings until a client that has read them writes a merged
  /// value.
  SIBLINGS,
  /// Retains the value with the latest timestamp. The other values are recorded in the conflict log
  /// for a limited time.
  LAST_WRITER_WINS,
  /// Treats each write as an amount to add. Reads return the sum.
  COUNTER,
  /// Retains a value until a write that has seen it replaces it, so a concurrent delete does not
  /// remove it. Of several concurrent values, reads return the one with the latest timestamp, and
  /// the others are recorded in the conflict log.
  ADD_WINS;

  /// Whether the first releases have it, which end at a catalog with another.
  boolean isOfFirstReleases() {
    return compareTo(COUNTER) < 0;
  }

  /// Returns whether values can lose to concurrent writes, and are then recorded in the conflict
  /// log.
  public boolean hasLedger() {
    return this == LAST_WRITER_WINS || this == ADD_WINS;
  }

  /// Returns an item as clients see it under this policy.
  public Item shown(Item item) {
    return switch (this) {
      case SIBLINGS, LAST_WRITER_WINS -> item.shown();
      case ADD_WINS -> Markers.withoutOutdated(item).shown().latest();
      case COUNTER -> CounterTotal.shown(item);
    };
  }

  /// Returns the name used on the command line and in JSON, such as `last-writer-wins`.
  public String label() {
    return Text.label(this);
  }

  public static ConflictPolicy of(int code) throws MalformedException {
    if (code >= values().length) {
      throw new MalformedException("unknown conflict policy " + code);
    }
    return values()[code];
  }
}

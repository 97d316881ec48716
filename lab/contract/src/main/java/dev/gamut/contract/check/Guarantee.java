package dev.gamut.contract.check;

import dev.gamut.base.Text;

/// The guarantees of the manual, in the order of their numbers.
public enum Guarantee {
  NO_INVENTED_DATA,
  EXACTLY_ONCE,
  HONEST_SUCCESS,
  STRONG_READS,
  NO_GOING_BACK,
  LINEARIZABILITY,
  BOUNDED_STALENESS,
  SESSIONS,
  CAUSALITY,
  CONVERGENCE,
  EVERY_READ_PATH,
  WRITES_HAVE_VIEWS,
  SIBLINGS,
  LAST_WRITER_WINS,
  ADD_WINS,
  COUNTERS,
  CONDITIONS,
  TTL,
  TRANSACTIONS,
  SNAPSHOTS,
  CHANGE_FEEDS,
  CAUGHT_UP,
  SETTINGS,
  NAMES,
  MAINTENANCE,
  DURABILITY,
  ASYNCHRONOUS_LOSS,
  LOCKS,
  FENCING,
  AVAILABILITY,
  RANGE_READS,
  SYNCHRONOUS_INDEXES,
  UNIQUE_INDEXES;

  /// Returns the number in the manual.
  @SuppressWarnings("EnumOrdinal")
  public int number() {
    return ordinal() + 1;
  }

  /// Returns the name in lowercase, such as `strong-reads`.
  public String label() {
    return Text.label(this);
  }
}

package dev.gamut.backup.item;

import dev.gamut.model.Item;
import dev.gamut.model.Value;

/// A value and when it is to be gone: to write it anew, later, without a change of that.
///
/// @param deadlineMillis the moment, [Long#MAX_VALUE] for never; [#BY_VALUE] where the value's time
///   to live counts from the write, or else the table's
public record ValueWithExpiry(Value value, long deadlineMillis) {
  private static final long BY_VALUE = 0;

  /// How far apart two moments may be that were meant to be one: a write takes a while.
  private static final long SAME_MILLIS = 1_000;

  /// How long a write may take.
  private static final long WRITE_MILLIS_MAX = 30_000;

  /// A new value, kept for as long as it says or else its table.
  public static ValueWithExpiry fresh(Value value) {
    return new ValueWithExpiry(value, BY_VALUE);
  }

  /// What a table holds or held.
  public static ValueWithExpiry of(Item.Sibling sibling) {
    return new ValueWithExpiry(sibling.value(), sibling.deadlineMillis());
  }

  public ValueWithExpiry until(long millis) {
    return new ValueWithExpiry(value, millis);
  }

  /// Whether it says when it is to be gone, or that it never is.
  public boolean isDated() {
    return deadlineMillis != BY_VALUE;
  }

  public boolean isGoneAt(long nowMillis) {
    return isDated() && deadlineMillis <= nowMillis;
  }

  /// The value to write at this time of day. What is past its time is gone at once: what it
  /// replaces must not come back.
  public Value writtenAt(long nowMillis) {
    if (!isDated()) {
      return value;
    }
    return value.withTtl(
        deadlineMillis == Long.MAX_VALUE
            ? Value.FOREVER
            : Math.clamp(deadlineMillis - nowMillis, 1, Value.STORED_TTL_MILLIS_MAX));
  }

  /// Whether this was written anew there, by [#writtenAt]. Its time to live was reckoned when it
  /// was sent, and began when a busy cluster wrote it.
  public boolean isRestoredAs(Item.Sibling held) {
    long later = held.deadlineMillis() - deadlineMillis;
    return held.value().equals(value) && later >= -SAME_MILLIS && later <= WRITE_MILLIS_MAX;
  }

  /// Whether a table holds the same, to be gone at the same moment.
  ///
  /// @param tableMillis the table's time to live; 0 for none
  public boolean isIn(Item.Sibling held, long tableMillis, long nowMillis) {
    long deadline = deadlineMillis;
    if (!isDated()) {
      long lives = value.ttlMillis() == 0 ? tableMillis : value.ttlMillis();
      deadline = lives > 0 ? nowMillis + lives : Long.MAX_VALUE;
    }
    return held.value().equals(value) && Math.abs(held.deadlineMillis() - deadline) <= SAME_MILLIS;
  }
}

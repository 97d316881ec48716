package dev.gamut.wire;

import dev.gamut.base.MalformedException;

/// The retry history of a write, which a request carries so that nodes can detect duplicates.
///
/// @param ageNanos if earlier attempts may have taken effect, the time since the first of them was
///   sent; 0 for a first attempt
/// @param transitNanos for the first attempt of a write that is not idempotent, how long it may
///   have been in transit; at least 1. Nodes also set it for a delayed attempt to acquire a lock.
///   Otherwise 0
/// @param isOfSite whether all attempts went to replicas of one site, so that no other site can
///   have applied the write. On a leaderless table, whether all went to the same replica
/// @param isDelayed whether this attempt was in transit for so long that the client may have sent
///   another one since. The receiving node determines this; it is not transmitted
public record WriteRetryHistory(
    long ageNanos, long transitNanos, boolean isOfSite, boolean isDelayed) {
  public static final WriteRetryHistory FIRST = new WriteRetryHistory(0, 0, false);

  /// The age of a write whose caller does not specify whether it was sent before. It exceeds the
  /// time for which any node remembers writes.
  public static final long AGE_UNKNOWN = 1L << 60;

  public WriteRetryHistory(long ageNanos, long transitNanos, boolean isOfSite) {
    this(ageNanos, transitNanos, isOfSite, false);
  }

  static WriteRetryHistory checked(long ageNanos, long transitNanos, boolean isOfSite)
      throws MalformedException {
    if (ageNanos < 0 || transitNanos < 0) {
      throw new MalformedException(
          "invalid request age: " + ageNanos + " ns, " + transitNanos + " in transit");
    }
    return new WriteRetryHistory(ageNanos, transitNanos, isOfSite);
  }

  /// Returns a copy with a transit time of at least 1 ns. Delays are added only to a nonzero
  /// transit time, so this starts their measurement.
  WriteRetryHistory timed() {
    return new WriteRetryHistory(ageNanos, Math.max(1, transitNanos), isOfSite, isDelayed);
  }

  /// Returns a copy whose age and transit time, where nonzero, are increased by a delay.
  WriteRetryHistory after(long nanos) {
    return new WriteRetryHistory(
        ageNanos == 0 ? 0 : ageNanos + nanos,
        transitNanos == 0 ? 0 : transitNanos + nanos,
        isOfSite,
        isDelayed);
  }

  /// Returns a copy for an attempt that was delayed for so long that another attempt of the same
  /// write may have been executed first, possibly in another site.
  WriteRetryHistory overtaken(long nanos) {
    boolean isRepeated = ageNanos != 0 || transitNanos == 0;
    return new WriteRetryHistory(
        isRepeated ? ageNanos + nanos : 0,
        transitNanos == 0 ? 0 : transitNanos + nanos,
        false,
        true);
  }
}

package dev.gamut.wire;

import dev.gamut.base.MalformedException;

/// What a request says of the attempts at its write, this one and those before it.
///
/// @param ageNanos if earlier attempts may have taken effect, the time since the first of them was
///   sent; 0 for a first attempt
/// @param transitNanos of the first attempt at a write that counts again if it is carried out
///   twice, for how long it may have been on its way: at least 1. Nodes also set it for a delayed
///   attempt to acquire a lock. 0 for any other
/// @param isOfSite whether all went to replicas of one site, so that no other site can have carried
///   the write out. On a leaderless table, whether all went to the same replica
/// @param isDelayed whether this attempt was in transit for so long that the client may have sent
///   another one since. The receiving node determines this; it is not transmitted
public record Attempts(long ageNanos, long transitNanos, boolean isOfSite, boolean isDelayed) {
  public static final Attempts FIRST = new Attempts(0, 0, false);

  /// Older than anybody remembers, of a write whose caller does not say whether it was sent before.
  public static final long AGE_UNKNOWN = 1L << 60;

  public Attempts(long ageNanos, long transitNanos, boolean isOfSite) {
    this(ageNanos, transitNanos, isOfSite, false);
  }

  static Attempts checked(long ageNanos, long transitNanos, boolean isOfSite)
      throws MalformedException {
    if (ageNanos < 0 || transitNanos < 0) {
      throw new MalformedException(
          "invalid request age: " + ageNanos + " ns, " + transitNanos + " in transit");
    }
    return new Attempts(ageNanos, transitNanos, isOfSite);
  }

  /// Returns these attempts with a transit time, so that later delays are added to it.
  Attempts timed() {
    return new Attempts(ageNanos, Math.max(1, transitNanos), isOfSite, isDelayed);
  }

  /// The same some time later.
  Attempts after(long nanos) {
    return new Attempts(
        ageNanos == 0 ? 0 : ageNanos + nanos,
        transitNanos == 0 ? 0 : transitNanos + nanos,
        isOfSite,
        isDelayed);
  }

  /// The same some time later, when another attempt may have been carried out before this one,
  /// perhaps in another site.
  Attempts overtaken(long nanos) {
    boolean isRepeated = ageNanos != 0 || transitNanos == 0;
    return new Attempts(
        isRepeated ? ageNanos + nanos : 0,
        transitNanos == 0 ? 0 : transitNanos + nanos,
        false,
        true);
  }
}

package dev.gamut.client.core;

import dev.gamut.base.Invariant;
import dev.gamut.wire.Attempts;

/// The age of a write, as a caller who names it knows it, see [Call.Named]. What only adds up, as
/// counters of leaderless tables do, must not be carried out twice, so that replicas have to know
/// which of them can remember.
///
/// @param isFirst whether there was no earlier attempt
/// @param nanos since the first attempt was sent, or a little more
public record AttemptAge(boolean isFirst, long nanos) {
  /// Nobody says it. Counters of leaderless tables refuse such a write.
  public static final AttemptAge UNKNOWN = new AttemptAge(false, Attempts.AGE_UNKNOWN);

  public AttemptAge {
    Invariant.require(
        nanos >= 0 && nanos <= Attempts.AGE_UNKNOWN, "a first attempt %d ns ago", nanos);
  }

  /// @param transitNanos for how long it may have been on its way until now
  public static AttemptAge first(long transitNanos) {
    return new AttemptAge(true, transitNanos);
  }

  /// @param nanos since the first attempt was sent
  public static AttemptAge repeated(long nanos) {
    return new AttemptAge(false, nanos);
  }

  /// Returns this age after more time has passed. An unknown age remains unknown.
  public AttemptAge plus(long elapsedNanos) {
    return new AttemptAge(isFirst, Math.min(nanos + elapsedNanos, Attempts.AGE_UNKNOWN));
  }
}

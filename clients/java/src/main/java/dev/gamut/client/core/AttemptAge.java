package dev.gamut.client.core;

import dev.gamut.base.Invariant;
import dev.gamut.wire.WriteRetryHistory;

/// The age of a write, as stated by a caller that supplies its operation ID; see [Call.Named]. A
/// counter increment in a leaderless table must not be applied twice, and the age tells the
/// replicas which of them can remember an earlier attempt.
///
/// @param isFirst whether there was no earlier attempt
/// @param nanos the time since the first attempt was sent, or slightly more
public record AttemptAge(boolean isFirst, long nanos) {
  /// The age of a write whose caller states none. Leaderless counters reject such a write.
  public static final AttemptAge UNKNOWN = new AttemptAge(false, WriteRetryHistory.AGE_UNKNOWN);

  public AttemptAge {
    Invariant.require(
        nanos >= 0 && nanos <= WriteRetryHistory.AGE_UNKNOWN, "a first attempt %d ns ago", nanos);
  }

  /// Returns the age of a first attempt.
  ///
  /// @param transitNanos how long it may have been in transit
  public static AttemptAge first(long transitNanos) {
    return new AttemptAge(true, transitNanos);
  }

  /// Returns the age of a retry.
  ///
  /// @param nanos the time since the first attempt was sent
  public static AttemptAge repeated(long nanos) {
    return new AttemptAge(false, nanos);
  }

  /// Returns this age after more time has passed. An unknown age remains unknown.
  public AttemptAge plus(long elapsedNanos) {
    return new AttemptAge(isFirst, Math.min(nanos + elapsedNanos, WriteRetryHistory.AGE_UNKNOWN));
  }
}

package dev.gamut.model.internal;

/// The longest time for which a cutover, a change of a table's name or a snapshot may pause
/// requests: [#NANOS] plus [#ROUND_TRIPS] measured round trips.
///
/// A request that waits must still succeed within five seconds and 20 round trips (guarantee 30).
/// The difference covers the end of the pause, up to one second of backoff, and the retry.
public final class RequestPauseLimit {
  public static final long NANOS = 3_500_000_000L;
  public static final int ROUND_TRIPS = 12;

  private RequestPauseLimit() {}
}

package dev.gamut.node.admission;

/// Measures how long journal appends wait to become durable, relative to the disk's usual latency.
/// One batch is timed between two samples. Whether a sync is in progress is not a useful signal,
/// because under any load there always is one.
public final class JournalLatencyMonitor {
  /// The disk is overloaded when a journal batch takes this multiple of its usual latency. A batch
  /// may wait for the previous sync, and syncs vary.
  private static final double TIMES_USUAL = 8;

  /// Caps the tolerated latency at this multiple of the configured maximum queueing delay, however
  /// slow the disk usually is.
  private static final double TIMES_MAX = 10;

  /// The fraction by which the estimate of the disk's usual latency moves toward a lower
  /// measurement. A higher measurement raises it by at most the factor `RISE`. The estimate thus
  /// falls quickly but takes minutes to double, so that a long overload does not become the
  /// baseline.
  private static final double FALL = 0.2;

  private static final double RISE = 1.0001;

  /// A journal that completes no batch for this long is considered to hang.
  private static final long HANG_NANOS = 5_000_000_000L;

  private volatile boolean isHanging;
  private int pendingBatches;
  private boolean hasProgressed = true;
  private long progressNanos;
  private boolean isReadWatched;
  private boolean isReadNew;
  private long readSinceNanos;

  private long startNanos;
  private boolean isWaiting;
  private boolean isMeasured;
  private long latencyNanos;
  private double usualNanos;

  /// Returns whether the next journal batch should be timed. One is timed per load sample.
  public boolean isDue() {
    return !isWaiting && !isMeasured;
  }

  public void startTiming(long nowNanos) {
    isWaiting = true;
    startNanos = nowNanos;
  }

  public void stopTiming(long nowNanos) {
    isWaiting = false;
    isMeasured = true;
    latencyNanos = nowNanos - startNanos;
  }

  /// Counts a batch that was handed to the journal, whether or not it is measured.
  public void submitted() {
    hasProgressed |= pendingBatches++ == 0;
  }

  /// Counts a batch that has become durable.
  public void completed() {
    pendingBatches--;
    hasProgressed = true;
  }

  /// Starts to time a point read of the store in order to detect a hanging disk, unless another is
  /// being timed. Completed reads do not show that the disk responds, because they may come from a
  /// cache.
  ///
  /// @return whether the caller must call [#endRead]
  public boolean watchRead() {
    if (isReadWatched) {
      return false;
    }
    isReadWatched = true;
    isReadNew = true;
    return true;
  }

  public void endRead() {
    isReadWatched = false;
  }

  /// Returns whether the disk hangs: the timed read, or all pending journal batches, have been
  /// waiting for `HANG_NANOS`. Must be called at every load sample.
  boolean checkHanging(long nowNanos) {
    if (hasProgressed || pendingBatches == 0) {
      progressNanos = nowNanos;
      hasProgressed = false;
    }
    if (isReadNew || !isReadWatched) {
      readSinceNanos = nowNanos;
      isReadNew = false;
    }
    isHanging = nowNanos - Math.min(progressNanos, readSinceNanos) >= HANG_NANOS;
    return isHanging;
  }

  /// Returns the last result of [#checkHanging]. Thread-safe.
  public boolean isHanging() {
    return isHanging;
  }

  /// Returns the measured latency relative to the tolerated one; above 1, the disk is overloaded.
  ///
  /// @param turnNanos how long the disk's completion may have waited for the loop
  double sample(long nowNanos, long turnNanos, long delayNanosMax) {
    long waited = isWaiting ? nowNanos - startNanos : isMeasured ? latencyNanos : 0;
    double nanos = Math.max(0, waited - turnNanos);
    if (isMeasured) {
      updateBaseline(nanos);
    }
    isMeasured = false;
    double toleratedNanos = Math.min(TIMES_USUAL * usualNanos, TIMES_MAX * delayNanosMax);
    return nanos / Math.max((double) delayNanosMax, toleratedNanos);
  }

  private void updateBaseline(double nanos) {
    if (usualNanos == 0) {
      usualNanos = nanos;
    } else if (nanos < usualNanos) {
      usualNanos += FALL * (nanos - usualNanos);
    } else {
      usualNanos = Math.min(nanos, usualNanos * RISE);
    }
  }
}

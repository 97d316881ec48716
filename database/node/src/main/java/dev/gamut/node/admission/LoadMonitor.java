package dev.gamut.node.admission;

/// Computes a loop's load from samples that the loop takes of itself.
///
/// A sample consists of a timer, which may fire late, and a task that the timer posts. The task
/// runs after all work that is already queued, so its wait is also the wait of a request.
public final class LoadMonitor {
  private static final double SMOOTHING = 0.3;

  /// An event loop's delay is attributed to its requests only up to this multiple of the time that
  /// the loop worked during the delay. If the loop gets less than half a CPU, the rest of the delay
  /// has other causes, and rejecting requests would not reduce it.
  private static final int TIMES_WORK = 2;

  private final long delayNanosMax;
  private final JournalLatencyMonitor disk = new JournalLatencyMonitor();
  private long sampledNanos;
  private long workedNanos;
  private long lateNanos;
  private LoopLoad load = LoopLoad.NONE;

  LoadMonitor(long delayNanosMax) {
    this.delayNanosMax = delayNanosMax;
  }

  /// The measurements of one load sample, in which a timer fires and posts a task to the loop.
  ///
  /// @param nowNanos when the task ran
  /// @param workedNanos the loop's total working time
  /// @param lateNanos how late the timer fired
  /// @param turnNanos the time from the timer to the task
  /// @param turnWorkNanos the loop's working time between the timer and the task
  record Sample(
      long nowNanos, long workedNanos, long lateNanos, long turnNanos, long turnWorkNanos) {}

  void add(Sample sample, double storePressure) {
    long elapsed = Math.max(1, sample.nowNanos - sampledNanos);
    double share = (double) (sample.workedNanos - workedNanos) / elapsed;
    double working = sampledNanos == 0 ? 0 : load.working() + SMOOTHING * (share - load.working());
    // One late timer is a past pause. Two in a row show that the loop is starved of CPU time.
    long delay = Math.max(sample.turnNanos, Math.min(sample.lateNanos, lateNanos));
    sampledNanos = sample.nowNanos;
    workedNanos = sample.workedNanos;
    lateNanos = sample.lateNanos;
    load =
        new LoopLoad(
            working,
            (double) delay / delayNanosMax,
            (double) Math.min(delay, TIMES_WORK * sample.turnWorkNanos) / delayNanosMax,
            disk.sample(sample.nowNanos, sample.turnNanos, delayNanosMax),
            storePressure);
  }

  LoopLoad load() {
    return load;
  }

  public JournalLatencyMonitor disk() {
    return disk;
  }
}

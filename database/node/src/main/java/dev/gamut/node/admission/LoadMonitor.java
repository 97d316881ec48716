package dev.gamut.node.admission;

/// Measures how busy a loop is, from samples that the loop takes of itself.
///
/// A sample is a timer, which may be late, and then a task that it posts, which runs when the loop
/// has done everything that came before: as long as that takes, a request waits too.
public final class LoadMonitor {
  private static final double SMOOTHING = 0.3;

  /// A loop gets half of a processor at least, or its trouble is not that of its requests.
  private static final int TIMES_WORK = 2;

  private final long delayNanosMax;
  private final DiskDelay disk = new DiskDelay();
  private long sampledNanos;
  private long workedNanos;
  private long lateNanos;
  private LoopLoad load = LoopLoad.NONE;

  LoadMonitor(long delayNanosMax) {
    this.delayNanosMax = delayNanosMax;
  }

  /// @param nowNanos when the task ran
  /// @param workedNanos how long the loop has worked in all
  /// @param lateNanos how late the timer was
  /// @param turnNanos from the timer to the task
  /// @param turnWorkNanos how long the loop worked between them
  record Sample(
      long nowNanos, long workedNanos, long lateNanos, long turnNanos, long turnWorkNanos) {}

  void add(Sample sample, double storePressure) {
    long elapsed = Math.max(1, sample.nowNanos - sampledNanos);
    double share = (double) (sample.workedNanos - workedNanos) / elapsed;
    double working = sampledNanos == 0 ? 0 : load.working() + SMOOTHING * (share - load.working());
    // A single late timer is a pause that is over. Late again, it shows that the loop is kept from
    // its processor.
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

  public DiskDelay disk() {
    return disk;
  }
}

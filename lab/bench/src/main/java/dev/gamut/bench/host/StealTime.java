package dev.gamut.bench.host;

import dev.gamut.base.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/// The CPU time that the hypervisor of a virtual machine gave to other machines while this one had
/// work to do. It is 0 on systems other than Linux.
///
/// @param stolenTicks clock ticks, summed over all processors
/// @param totalTicks all clock ticks of the same period, including idle ones
public record StealTime(double stolenTicks, double totalTicks) {
  public static final StealTime NONE = new StealTime(0, 0);

  private static final double PERCENT_MAX = 5;

  /// `steal` is the eighth number. The guest times that follow it are already part of the others.
  private static final int FIELDS = 8;

  /// Returns the times since the machine started.
  public static StealTime read() {
    try {
      return parse(Files.readAllLines(Path.of("/proc/stat")).getFirst());
    } catch (IOException _) {
      return NONE;
    }
  }

  static StealTime parse(String line) {
    long[] ticks =
        Arrays.stream(line.split(" +")).skip(1).limit(FIELDS).mapToLong(Long::parseLong).toArray();
    return ticks.length < FIELDS
        ? NONE
        : new StealTime((double) ticks[FIELDS - 1], (double) Arrays.stream(ticks).sum());
  }

  public StealTime minus(StealTime earlier) {
    return new StealTime(stolenTicks - earlier.stolenTicks, totalTicks - earlier.totalTicks);
  }

  public StealTime plus(StealTime other) {
    return new StealTime(stolenTicks + other.stolenTicks, totalTicks + other.totalTicks);
  }

  /// Returns the stolen share of the period, rounded to one decimal.
  public double percent() {
    return totalTicks <= 0 ? 0 : Math.round(1000 * stolenTicks / totalTicks) / 10.0;
  }

  /// Returns a warning if the share is large enough to distort a measurement.
  ///
  /// @param measurement what was measured in this period
  public Optional<String> warning(String measurement) {
    if (percent() <= PERCENT_MAX) {
      return Optional.empty();
    }
    return Optional.of(
        Text.format(
            "warning: %s: the hypervisor stole %.1f %% of the CPU time; repeat on a quieter host",
            measurement, percent()));
  }
}

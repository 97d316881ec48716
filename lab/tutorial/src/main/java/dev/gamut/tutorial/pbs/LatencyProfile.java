package dev.gamut.tutorial.pbs;

import java.util.Arrays;
import java.util.List;

/// The latencies of a service in production, as Bailis et al. (VLDB 2012, table 3) fitted them.
///
/// @param label the word that people type
/// @param afterNanos how long after a write's acknowledgement the reads begin that are looked at
public record LatencyProfile(String label, WarsLatencies latencies, List<Long> afterNanos) {
  private static final LatencyFit SOLID_STATE = new LatencyFit(0.9122, 0.235, 10, 1.66);

  /// LinkedIn's Voldemort on solid-state disks.
  static final LatencyProfile LNKD_SSD =
      new LatencyProfile(
          "lnkd-ssd",
          new WarsLatencies(SOLID_STATE, SOLID_STATE),
          millis(0, 0.2, 0.25, 0.3, 0.5, 1, 2, 5));

  /// LinkedIn's Voldemort on spinning disks: reads are served from memory.
  static final LatencyProfile LNKD_DISK =
      new LatencyProfile(
          "lnkd-disk",
          new WarsLatencies(new LatencyFit(0.38, 1.05, 1.51, 0.183), SOLID_STATE),
          millis(0, 1, 2, 5, 10, 20, 50, 100, 200));

  /// Yammer's Riak. The shape of its writes is 3.35 in the paper's table and 3.5 in its authors'
  /// simulator, which gives the 10.83 ms and 89.3 % of their results; with 3.35 it is 11.28 ms and
  /// 88.8 %.
  static final LatencyProfile YMMR =
      new LatencyProfile(
          "ymmr",
          new WarsLatencies(
              new LatencyFit(0.939, 3, 3.35, 0.0028), new LatencyFit(0.982, 1.5, 3.8, 0.0217)),
          millis(0, 1, 2, 5, 10, 20, 50, 100, 200, 400));

  public static final List<LatencyProfile> ALL = List.of(LNKD_SSD, LNKD_DISK, YMMR);

  public LatencyProfile {
    afterNanos = List.copyOf(afterNanos);
  }

  private static List<Long> millis(double... millis) {
    return Arrays.stream(millis).mapToObj(each -> Math.round(each * 1e6)).toList();
  }
}

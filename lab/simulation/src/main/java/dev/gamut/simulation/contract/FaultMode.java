package dev.gamut.simulation.contract;

import dev.gamut.base.RandomSource;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/// The faults of a run.
enum FaultMode {
  NONE(20, 32),
  /// Brief network partitions and outages.
  SHORT(30, 16),
  /// Network partitions and outages that last long enough to check availability.
  LONG(70, 20),
  /// One network partition or outage that outlasts leases and client IDs.
  VERY_LONG(800, 1),
  /// One network partition or outage of days, for most of which all machines are suspended.
  DAYS(90, 4),
  /// As `SHORT`, while one node starts on an empty disk.
  DISK_LOSS(30, 4),
  /// After a power failure, one node starts on a disk that its peers know to be outdated.
  OUTDATED_DISK(50, 5),
  /// One disk after another is emptied, each after the cluster has had time to recover.
  DISKS_IN_TURN(120, 2),
  /// Lost and late messages, pauses, power losses and I/O errors.
  NEMESIS(30, 16);

  private static final List<FaultKind> KINDS =
      List.of(
          FaultKind.FRAME_LOST,
          FaultKind.FRAME_DUPLICATED,
          FaultKind.FRAME_REORDERED,
          FaultKind.FRAME_DELAYED,
          FaultKind.CONNECTION_RESET,
          FaultKind.CONNECTION_STALLED,
          FaultKind.LINK_CUT_ONE_WAY,
          FaultKind.LINK_FLAPPING,
          FaultKind.PARTITION_BRIDGE,
          FaultKind.PARTITION_PARTIAL,
          FaultKind.POWER_LOST,
          FaultKind.POWER_LOST_BY_ALL,
          FaultKind.POWER_LOST_AT_DISK,
          FaultKind.PAUSED,
          FaultKind.DISK_STALLED,
          FaultKind.DISK_FULL,
          FaultKind.SYNC_FAILED,
          FaultKind.STORE_STALLED,
          FaultKind.CLIENT_CUT_OFF,
          FaultKind.STEP_INTERRUPTED,
          FaultKind.REQUEST_LATE,
          FaultKind.RESPONSE_LATE,
          FaultKind.PEER_MESSAGE_LATE,
          FaultKind.REPLICA_LAGGING,
          FaultKind.READS_SLOW);

  final long loadNanos;
  private final int weight;

  FaultMode(int loadSeconds, int weight) {
    loadNanos = loadSeconds * 1_000_000_000L;
    this.weight = weight;
  }

  static FaultMode draw(RandomSource random) {
    List<FaultMode> modes =
        Arrays.stream(values())
            .flatMap(mode -> Collections.nCopies(mode.weight, mode).stream())
            .toList();
    return modes.get(random.below(modes.size()));
  }

  /// Returns the time that passes without events, in addition to the load.
  long suspendedNanos() {
    return this == DAYS ? Duration.ofDays(3).toNanos() : 0;
  }

  /// Draws the rates of the faults that the nemesis injects.
  FaultMix mix(RandomSource random) {
    FaultMix mix = FaultMix.quiet();
    for (FaultKind kind : KINDS) {
      if (this == NEMESIS && random.chance(0.25)) {
        mix = mix.with(kind, kind.rateMax() * random.between(10, 70) / 100);
      }
    }
    return mix;
  }
}

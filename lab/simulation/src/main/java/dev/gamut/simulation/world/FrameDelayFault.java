package dev.gamut.simulation.world;

import dev.gamut.base.Bytes;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Holds frames between nodes back because of what they carry.
final class FrameDelayFault {
  private static final long NANOS_MIN = 10_000_000;
  static final long NANOS_MAX = 8_000_000_000L;

  /// How often it is looked whether the event has happened that a frame waits for.
  static final long LOOK_NANOS = 20_000_000;

  private static final double AWAITING = 0.5;
  private static final List<FaultKind> KINDS =
      List.of(
          FaultKind.SNAPSHOT_START_LATE,
          FaultKind.DECISION_LATE,
          FaultKind.WRITE_LATE,
          FaultKind.TRANSFER_LATE);

  private final SimulatedWorld world;
  private final SeededRandom draws;
  private SimulatedNetwork.Contents contents = (_, _) -> false;

  FrameDelayFault(SimulatedWorld world, SeededRandom draws) {
    this.world = world;
    this.draws = draws;
  }

  void inspect(SimulatedNetwork.Contents newContents) {
    contents = newContents;
  }

  boolean carries(Bytes frame, FaultKind kind) {
    return contents.carries(frame, kind);
  }

  /// Why a frame is held back; null when it is not, for that.
  @Nullable FaultKind reason(Bytes frame) {
    for (FaultKind kind : KINDS) {
      double chance = world.chance(kind);
      if (chance > 0 && contents.carries(frame, kind) && draws.chance(chance)) {
        return kind;
      }
    }
    return null;
  }

  /// What a frame that is held back waits for; null when it comes at a random time.
  @Nullable BooleanSupplier event(Bytes frame, SimulatedMachine to) {
    return draws.chance(AWAITING) ? contents.event(frame, to) : null;
  }

  long nanos() {
    return draws.between(NANOS_MIN, NANOS_MAX);
  }
}

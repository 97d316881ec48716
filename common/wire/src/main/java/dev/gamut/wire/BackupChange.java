package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.BackupState;
import dev.gamut.model.BackupStatus;
import org.jspecify.annotations.Nullable;

/// A change of the catalog's [BackupState]. Applying it again has no effect.
public sealed interface BackupChange extends CatalogChange {
  /// The operation number.
  int NUMBER = 64;

  /// @param schedule null to remove it
  record SetSchedule(@Nullable BackupSchedule schedule) implements BackupChange {}

  record TrackChanges(boolean isOn) implements BackupChange {}

  /// Sent by the node that runs a schedule.
  record Report(long schedule, BackupStatus status) implements BackupChange {}

  default BackupState applyTo(BackupState state, long nowMillis) {
    return switch (this) {
      case SetSchedule set -> state.with(set.schedule(), nowMillis);
      case TrackChanges(boolean isOn) -> state.tracking(isOn);
      case Report(long schedule, BackupStatus status) -> state.reported(schedule, status);
    };
  }

  /// Writes what follows the operation number.
  default void writeFields(ByteWriter out) {
    switch (this) {
      case SetSchedule set -> {
        BackupSchedule schedule = set.schedule();
        out.u8(schedule == null ? 0 : 1);
        if (schedule != null) {
          schedule.write(out);
        }
      }
      case TrackChanges(boolean isOn) -> out.u8(2).bool(isOn);
      case Report(long schedule, BackupStatus status) -> status.write(out.u8(3).i64(schedule));
    }
  }

  static BackupChange readFields(ByteReader in) throws MalformedException {
    int kind = in.u8();
    return switch (kind) {
      case 0 -> new SetSchedule(null);
      case 1 -> new SetSchedule(BackupSchedule.read(in));
      case 2 -> new TrackChanges(in.bool());
      case 3 -> new Report(in.i64(), BackupStatus.read(in));
      default -> throw new MalformedException("unknown backup change " + kind);
    };
  }
}

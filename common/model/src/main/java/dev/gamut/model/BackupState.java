package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import org.jspecify.annotations.Nullable;

/// The catalog's record of scheduled backups and change tracking. Only administrators and the
/// backup role can read it. Immutable.
///
/// @param schedule null if there is none
/// @param sinceMillis when the schedule was set, in milliseconds since 1970
/// @param tracksChanges whether changes are tracked even without a schedule
public record BackupState(
    @Nullable BackupSchedule schedule,
    long sinceMillis,
    BackupStatus status,
    boolean tracksChanges) {
  public static final BackupState NONE = new BackupState(null, 0, BackupStatus.NONE, false);

  /// The shortest retention of tracked changes, which bridges an outage of the backup storage.
  public static final long TRACKING_MILLIS_MIN = 3_600_000;

  /// Long enough for weekly backups.
  private static final long UNSCHEDULED_TRACKING_MILLIS = 8 * 86_400_000L;

  /// Returns how long partitions remember which keys have changed, or 0 if they do not.
  public long trackingMillis() {
    long scheduled =
        schedule == null ? 0 : Math.max(TRACKING_MILLIS_MIN, 2 * schedule.everyMillis());
    return Math.max(scheduled, tracksChanges ? UNSCHEDULED_TRACKING_MILLIS : 0);
  }

  /// Replaces or, with null, removes the schedule. The times of its status are retained if it
  /// continues in the same location.
  public BackupState with(@Nullable BackupSchedule next, long nowMillis) {
    if (next == null) {
      return new BackupState(null, 0, BackupStatus.NONE, tracksChanges);
    }
    if (schedule == null
        || !schedule.location().equals(next.location())
        || schedule.isContinuous() != next.isContinuous()) {
      return new BackupState(next, nowMillis, BackupStatus.NONE, tracksChanges);
    }
    return next.equals(schedule)
        ? this
        : new BackupState(next, nowMillis, status.updatedBy(BackupStatus.NONE), tracksChanges);
  }

  public BackupState tracking(boolean isOn) {
    return new BackupState(schedule, sinceMillis, status, isOn);
  }

  /// Applies a report, unless it is about a schedule that has been replaced.
  public BackupState reported(long scheduleId, BackupStatus report) {
    return schedule != null && schedule.id() == scheduleId
        ? new BackupState(schedule, sinceMillis, status.updatedBy(report), tracksChanges)
        : this;
  }

  /// Returns the age of the last restore point, or of the schedule until there is one; -1 without
  /// continuous archiving.
  public long lagMillis(long nowMillis) {
    return schedule != null && schedule.isContinuous()
        ? Math.max(0, nowMillis - (status.pointMillis() > 0 ? status.pointMillis() : sinceMillis))
        : -1;
  }

  void write(ByteWriter out) {
    out.bool(schedule != null);
    if (schedule != null) {
      schedule.write(out);
    }
    status.write(out.varint(sinceMillis));
    out.bool(tracksChanges);
  }

  static BackupState read(ByteReader in) throws MalformedException {
    BackupSchedule schedule = in.bool() ? BackupSchedule.read(in) : null;
    return new BackupState(schedule, in.varint(), BackupStatus.read(in), in.bool());
  }
}

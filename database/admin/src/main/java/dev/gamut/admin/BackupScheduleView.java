package dev.gamut.admin;

import dev.gamut.backup.repository.RestoreTimeFormat;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.BackupState;
import dev.gamut.model.BackupStatus;
import dev.gamut.model.TimeToLive;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The backup schedule and its status, as `gamut status` and the console show them.
public record BackupScheduleView(BackupState state, BackupSchedule schedule, Instant now) {
  /// The name of its field in the JSON of a cluster.
  public static final String FIELD = "backupSchedule";

  /// Returns null if there is no schedule.
  public static @Nullable BackupScheduleView of(BackupState state, Instant now) {
    BackupSchedule schedule = state.schedule();
    return schedule == null ? null : new BackupScheduleView(state, schedule, now);
  }

  /// Returns `failing`, `starting` until there is something to restore, `lagging` or `ok`.
  public String condition() {
    BackupStatus status = state.status();
    if (!status.error().isEmpty()) {
      return "failing";
    }
    if (status.backupMillis() == 0 || (schedule.isContinuous() && status.pointMillis() == 0)) {
      return "starting";
    }
    boolean isOverdue =
        now.toEpochMilli() - status.backupMillis()
            > 2 * schedule.everyMillis() + BackupStatus.GAP_MILLIS;
    return isOverdue || isInGap() ? "lagging" : "ok";
  }

  boolean isInGap() {
    return state.lagMillis(now.toEpochMilli()) > BackupStatus.GAP_MILLIS;
  }

  public List<String> toLines(ZoneId zone) {
    BackupStatus status = state.status();
    List<String> lines = new ArrayList<>();
    lines.add(
        Text.format(
            "backup schedule: %s; to %s every %s, %s%s%s",
            condition(),
            Text.visible(schedule.location()),
            TimeToLive.text(schedule.everyMillis()),
            schedule.keepMillis() == 0
                ? "never pruned"
                : "kept for " + TimeToLive.text(schedule.keepMillis()),
            schedule.isContinuous() ? ", continuous" : "",
            schedule.keyFile().isEmpty() ? ", not encrypted" : ", encrypted"));
    lines.add(
        "  last scheduled backup: "
            + time(status.backupMillis(), zone)
            + (status.node().isEmpty() ? "" : "; run by " + status.node()));
    if (schedule.isContinuous()) {
      lines.add("  last restore point: " + time(status.pointMillis(), zone));
    }
    if (status.gapToMillis() > 0) {
      lines.add(
          Text.format(
              "  last gap: from %s to %s",
              RestoreTimeFormat.selecting(status.gapFromMillis(), zone),
              RestoreTimeFormat.selecting(status.gapToMillis(), zone)));
    }
    if (!status.error().isEmpty()) {
      lines.add("  error: " + Text.visible(status.error()));
    }
    return lines;
  }

  private String time(long millis, ZoneId zone) {
    long seconds = Math.max(1, (now.toEpochMilli() - millis) / 1_000);
    return millis == 0
        ? "none yet"
        : RestoreTimeFormat.selecting(millis, zone)
            + " ("
            + TimeToLive.text(1_000 * seconds)
            + " ago)";
  }

  public Map<String, Object> toMap() {
    BackupStatus status = state.status();
    return JsonFields.of(
        "state", condition(),
        "location", schedule.location(),
        "everyMillis", schedule.everyMillis(),
        "keepMillis", schedule.keepMillis(),
        "continuous", schedule.isContinuous(),
        "keyFile", text(schedule.keyFile()),
        "node", text(status.node()),
        "lastBackup", instant(status.backupMillis()),
        "nextBackup",
            instant(
                status.backupMillis() == 0 ? 0 : status.backupMillis() + schedule.everyMillis()),
        "lastRestorePoint", instant(status.pointMillis()),
        "lagMillis",
            schedule.isContinuous() ? state.lagMillis(now.toEpochMilli()) : JsonFields.NONE,
        "lastGapFrom", instant(status.gapFromMillis()),
        "lastGapTo", instant(status.gapToMillis()),
        "error", text(status.error()));
  }

  private static Object text(String text) {
    return text.isEmpty() ? JsonFields.NONE : text;
  }

  private static Object instant(long millis) {
    return millis == 0 ? JsonFields.NONE : Instant.ofEpochMilli(millis).toString();
  }
}

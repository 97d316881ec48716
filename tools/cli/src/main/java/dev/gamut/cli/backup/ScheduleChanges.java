package dev.gamut.cli.backup;

import dev.gamut.base.Text;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.TimeToLive;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Describes the protection that a cluster loses when its backup schedule is replaced.
final class ScheduleChanges {
  private ScheduleChanges() {}

  /// @param previous null if there was no schedule
  /// @param next null if the schedule was removed
  static List<String> describe(@Nullable BackupSchedule previous, @Nullable BackupSchedule next) {
    List<String> changes = new ArrayList<>();
    if (previous == null) {
      return changes;
    }
    if (previous.isContinuous() && (next == null || !next.isContinuous())) {
      changes.add(
          "continuous archiving is now off (was --continuous): no more restore points are taken");
    }
    String keep = "--keep " + TimeToLive.text(previous.keepMillis());
    if (previous.keepMillis() > 0 && (next == null || next.keepMillis() == 0)) {
      changes.add("retention is now off (was " + keep + "): old backups are no longer pruned");
    }
    if (next == null) {
      return changes;
    }
    if (next.keepMillis() > 0 && next.keepMillis() < previous.keepMillis()) {
      changes.add("retention is now shorter (was " + keep + "): older backups will be deleted");
    }
    if (!previous.keyFile().isEmpty() && next.keyFile().isEmpty()) {
      changes.add(
          "encryption is now off (was --key-file " + Text.visible(previous.keyFile()) + ")");
    }
    if (next.everyMillis() > previous.everyMillis()) {
      changes.add(
          "backups are now less frequent (was --every "
              + TimeToLive.text(previous.everyMillis())
              + ")");
    }
    if (!next.location().equals(previous.location())) {
      changes.add(
          "the schedule no longer writes to or prunes " + Text.visible(previous.location()));
    }
    return changes;
  }
}

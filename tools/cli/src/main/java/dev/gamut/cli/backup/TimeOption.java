package dev.gamut.cli.backup;

import dev.gamut.backup.repository.BackupSelector;
import dev.gamut.backup.repository.RestoreTimeFormat;
import dev.gamut.base.Text;
import dev.gamut.model.TimeToLive;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// `--at`: the time to which data is recovered.
public final class TimeOption {
  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "Use the last restore point within 30 seconds before TIME: '2026-12-26 14:02' in the"
              + " local time zone, '2026-12-26 14:02:30 UTC', or '10 minutes ago'.")
  private @Nullable String text;

  private final ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());

  public boolean isGiven() {
    return text != null;
  }

  boolean isRelative() {
    return text != null && RestoreTimeFormat.isRelative(text);
  }

  /// Returns a past time, in the zone of this option, with its age.
  String withAge(long millis) {
    ZoneId zone = Objects.requireNonNullElse(time(), now).getZone();
    return RestoreTimeFormat.text(millis, zone)
        + ", "
        + TimeToLive.text(ageMillis(millis))
        + " ago";
  }

  long ageMillis(long millis) {
    return Math.max(0, now.toInstant().toEpochMilli() - millis);
  }

  /// Returns null if no time is specified.
  public @Nullable ZonedDateTime time() {
    return text == null ? null : RestoreTimeFormat.parse(text, now);
  }

  /// Returns the id of a backup, or the time and id of a restore point.
  public String describe(BackupSelector.Selection selection) {
    ZoneId zone = Objects.requireNonNullElse(time(), now).getZone();
    String region = zone.normalized() instanceof ZoneOffset ? "" : zone + ", ";
    return selection.isPoint()
        ? Text.format(
            "the restore point at %s (%sid %s)",
            RestoreTimeFormat.text(selection.manifest().timeMillis(), zone), region, selection.id())
        : selection.id();
  }
}

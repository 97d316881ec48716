package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;

/// What the node that runs a [BackupSchedule] has last reported. Times are in milliseconds since
/// 1970, and 0 for never. Immutable.
///
/// @param node the name of that node; empty until one has tried to open the location
/// @param isOpen whether that node could open the location
/// @param backupMillis the time of the last complete backup
/// @param pointMillis the time of the last restore point from which all tables can be restored
/// @param gapFromMillis the start of the last interval without such restore points
/// @param gapToMillis its end
/// @param error why the last attempt failed; empty if it succeeded
public record BackupStatus(
    String node,
    boolean isOpen,
    long backupMillis,
    long pointMillis,
    long gapFromMillis,
    long gapToMillis,
    String error) {
  public static final BackupStatus NONE = new BackupStatus("", false, 0, 0, 0, 0, "");

  /// A longer interval between two restore points is a gap.
  public static final long GAP_MILLIS = 30_000;

  private static final int ERROR_LENGTH_MAX = 1_000;

  public BackupStatus {
    if (error.codePointCount(0, error.length()) > ERROR_LENGTH_MAX) {
      error = error.substring(0, error.offsetByCodePoints(0, ERROR_LENGTH_MAX - 1)) + "…";
    }
  }

  /// Returns this status updated by a report, whose times may be 0 or out of date.
  BackupStatus updatedBy(BackupStatus report) {
    boolean endsGap = pointMillis > 0 && report.pointMillis - pointMillis > GAP_MILLIS;
    return new BackupStatus(
        report.node,
        report.isOpen,
        Math.max(backupMillis, report.backupMillis),
        Math.max(pointMillis, report.pointMillis),
        endsGap ? pointMillis : gapFromMillis,
        endsGap ? report.pointMillis : gapToMillis,
        report.error);
  }

  public void write(ByteWriter out) {
    out.text(node)
        .bool(isOpen)
        .varint(backupMillis)
        .varint(pointMillis)
        .varint(gapFromMillis)
        .varint(gapToMillis)
        .text(error);
  }

  public static BackupStatus read(ByteReader in) throws MalformedException {
    return new BackupStatus(
        in.text(), in.bool(), in.varint(), in.varint(), in.varint(), in.varint(), in.text());
  }
}

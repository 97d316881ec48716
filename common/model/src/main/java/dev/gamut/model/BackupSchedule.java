package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;

/// The backups that a cluster takes itself. It contains no secrets. Immutable.
///
/// @param id random; distinguishes this schedule from the one that it replaced
/// @param location a directory on every node, or an `s3://` URL
/// @param keepMillis how far back the cluster stays restorable; 0 to delete nothing
/// @param isContinuous whether restore points are archived between backups
/// @param keyFile the path of the encryption key on every node; empty for no encryption
public record BackupSchedule(
    long id,
    String location,
    long everyMillis,
    long keepMillis,
    boolean isContinuous,
    String keyFile) {
  /// The lock of the node that runs the schedule.
  public static final String LOCK = "gamut.backup";

  public static final long EVERY_MILLIS_MIN = 10_000;
  public static final long MILLIS_MAX = 100 * 366 * 86_400_000L;
  private static final int PATH_LENGTH_MAX = 1_000;

  public BackupSchedule {
    Invariant.require(
        !location.isEmpty() && Math.max(location.length(), keyFile.length()) <= PATH_LENGTH_MAX,
        "the backup location and the key file must have 1 to %d characters",
        PATH_LENGTH_MAX);
    Invariant.require(
        everyMillis >= EVERY_MILLIS_MIN && everyMillis <= MILLIS_MAX,
        "the interval between backups must be from 10 seconds to 100 years");
    Invariant.require(
        keepMillis >= 0 && keepMillis <= MILLIS_MAX,
        "the retention period of backups must be at most 100 years");
  }

  public void write(ByteWriter out) {
    out.i64(id)
        .text(location)
        .varint(everyMillis)
        .varint(keepMillis)
        .bool(isContinuous)
        .text(keyFile);
  }

  public static BackupSchedule read(ByteReader in) throws MalformedException {
    return in.valid(
        "a backup schedule",
        of ->
            new BackupSchedule(
                of.i64(), of.text(), of.varint(), of.varint(), of.bool(), of.text()));
  }
}

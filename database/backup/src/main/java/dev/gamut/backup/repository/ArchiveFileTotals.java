package dev.gamut.backup.repository;

import dev.gamut.backup.storage.BackupStorage.Stored;
import dev.gamut.backup.storage.RepositoryLayout;

/// The totals of archive files. An archive grows by thousands of files a day, so the listing of a
/// long period does not fit in the heap of a node.
public final class ArchiveFileTotals {
  private long bytes;
  private long points;
  private String firstPoint = "";
  private String lastPoint = "";

  void add(Stored file) {
    bytes += file.bytes();
    String id = RepositoryLayout.pointId(file.name());
    if (id != null) {
      firstPoint = points == 0 || id.compareTo(firstPoint) < 0 ? id : firstPoint;
      lastPoint = id.compareTo(lastPoint) > 0 ? id : lastPoint;
      points++;
    }
  }

  public long bytes() {
    return bytes;
  }

  public long points() {
    return points;
  }

  /// Returns the id of the oldest restore point, or an empty string if there is none.
  public String firstPoint() {
    return firstPoint;
  }

  /// Returns the id of the newest restore point, or an empty string if there is none.
  public String lastPoint() {
    return lastPoint;
  }
}

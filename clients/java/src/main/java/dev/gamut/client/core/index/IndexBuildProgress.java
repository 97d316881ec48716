package dev.gamut.client.core.index;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Item;
import org.jspecify.annotations.Nullable;

/// The checkpoint of the build of a synchronous index, stored in the row [IndexRows#PROGRESS] as
/// `format u8 = 1 · checking u8 · documents varint · permille varint · position bytes`.
///
/// @param isChecking whether all rows are written, and the build is searching them for conflicts
/// @param documents the number of documents whose rows are written
/// @param permille the completed share of the current phase
/// @param position the page token of the table's scan, or while checking, the position of the
///   `IndexConflictScan`; empty at the start of a phase
public record IndexBuildProgress(boolean isChecking, long documents, int permille, Bytes position) {
  public static final IndexBuildProgress START = new IndexBuildProgress(false, 0, 0, Bytes.EMPTY);

  private static final int FORMAT = 1;

  /// Decodes the checkpoint's row, which is null before the first checkpoint.
  public static IndexBuildProgress of(@Nullable Item row) throws MalformedException {
    if (row == null) {
      return START;
    }
    ByteReader in = new ByteReader(row.single().value().bytes());
    if (in.u8() != FORMAT) {
      throw new MalformedException("the index build progress was written by a later release");
    }
    IndexBuildProgress progress =
        new IndexBuildProgress(in.bool(), in.varint(), in.natural(), in.bytes());
    in.finish();
    return progress;
  }

  public Bytes encode() {
    ByteWriter out = new ByteWriter().u8(FORMAT).bool(isChecking).varint(documents);
    return out.varint(permille).bytes(position).take();
  }

  /// Estimates the completed share of the whole build, of which the check is the last tenth.
  public int percent() {
    return isChecking ? Math.min(99, 90 + permille / 100) : permille * 9 / 100;
  }

  /// Returns the position before which the index has no conflicts.
  public Bytes checked() {
    return isChecking ? position : Bytes.EMPTY;
  }
}

package dev.gamut.redis.data;

import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Receipt;

/// What a read with [dev.gamut.wire.RequestIntent#REVALIDATE] or
/// [dev.gamut.wire.RequestIntent#WATCH] reports about a missing key.
///
/// @param position of the partition's log at the read
/// @param lastWrite of the key; without a timestamp, only an upper bound
public record Absence(long position, Version lastWrite) {

  /// Returns the report in a receipt.
  public static Absence of(Receipt receipt) {
    return new Absence(receipt.position(), receipt.version());
  }

  /// Returns false if the node has not reported the last write, as in release 0.5.0.
  public boolean isTracked() {
    return !lastWrite.equals(Version.NONE);
  }

  /// Returns whether both reads refer to the same log.
  public boolean isComparableTo(Absence other) {
    return lastWrite.dot().origin() == other.lastWrite.dot().origin();
  }

  /// Returns whether the key has certainly been missing since a position of the same log.
  public boolean hasLastedSince(long earlier) {
    return earlier <= position
        && (isTracked() ? lastWrite.dot().sequence() <= earlier : position == earlier);
  }

  /// Returns whether the key has certainly been written since a position of the same log.
  public boolean isWrittenSince(long earlier) {
    return !lastWrite.time().equals(HybridTime.ZERO) && lastWrite.dot().sequence() > earlier;
  }
}

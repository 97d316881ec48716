package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;

/// The position up to which a backup has read the tracked changes of a replica. Immutable.
///
/// Format 1: `format u8 = 1 · position bytes · witness index LEB128 · witness millis LEB128`.
///
/// Between the pages of one read, the witness index is positive and its time is 0.
///
/// @param witnessIndex the log index of a change at about this position; 0 for none. If a replica
///   has another change there, its disk was rolled back
/// @param witnessMillis the time of that change; without one, the time at which tracking started,
///   or 0
public record TrackedPosition(PartitionPosition position, long witnessIndex, long witnessMillis) {
  private static final int FORMAT = 1;

  /// Returns a position between two pages of one read, which needs no witness.
  public static TrackedPosition within(PartitionPosition position) {
    return new TrackedPosition(position, position.index() + 1, 0);
  }

  public boolean isWithinRead() {
    return witnessIndex > 0 && witnessMillis == 0;
  }

  public Bytes encode() {
    return new ByteWriter()
        .u8(FORMAT)
        .bytes(position.encode())
        .varint(witnessIndex)
        .varint(witnessMillis)
        .take();
  }

  public static TrackedPosition decode(Bytes encoded) throws MalformedException {
    ByteReader in = new ByteReader(encoded);
    if (in.u8() != FORMAT) {
      throw new MalformedException("unsupported format of a tracked position");
    }
    TrackedPosition read =
        new TrackedPosition(PartitionPosition.read(in.bytes()), in.varint(), in.varint());
    in.finish();
    if (read.witnessIndex < 0) {
      throw new MalformedException("invalid log position");
    }
    return read;
  }
}

package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Limits;

/// Reads the items of an open view that have changed since an earlier view of the partition.
/// Answered with [TrackedChanges].
///
/// @param after a position that an earlier response returned; empty to obtain the view's position
/// @param from the first encoded key, if the previous page ended early; otherwise empty
/// @param countMax the maximum number of change records to examine
public record ReadViewChanges(
    PartitionId partition, long view, Bytes after, Bytes from, int countMax, int sizeMax)
    implements Operation.NodeRead {
  static final int NUMBER = 61;

  @Override
  public int size() {
    return Math.min(sizeMax, Limits.PAGE_SIZE_MAX);
  }

  void writeFields(ByteWriter out) {
    out.varint(partition.value())
        .i64(view)
        .bytes(after)
        .bytes(from)
        .varint(countMax)
        .varint(sizeMax);
  }

  static ReadViewChanges readFields(ByteReader in) throws MalformedException {
    ReadViewChanges read =
        new ReadViewChanges(
            OperationCodec.readPartition(in),
            in.i64(),
            in.bytes(),
            in.bytes(),
            in.natural(),
            in.natural());
    OperationCodec.checkPage(read.countMax, read.sizeMax);
    return read;
  }
}

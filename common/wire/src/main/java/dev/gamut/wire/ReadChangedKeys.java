package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;

/// Lists the keys that have changed at one replica of a leaderless partition. A handoff node lists
/// all its keys. Answered with [TrackedChanges] whose items are empty.
///
/// @param after a position that any replica has returned; empty to obtain the current position
/// @param settles whether the replica first completes the conditional writes that it has accepted
public record ReadChangedKeys(Bytes after, int countMax, int sizeMax, boolean settles)
    implements Operation.PagedRead {
  static final int NUMBER = 62;

  void writeFields(ByteWriter out) {
    out.bytes(after).varint(countMax).varint(sizeMax).bool(settles);
  }

  static ReadChangedKeys readFields(ByteReader in) throws MalformedException {
    ReadChangedKeys read = new ReadChangedKeys(in.bytes(), in.natural(), in.natural(), in.bool());
    OperationCodec.checkPage(read.countMax, read.sizeMax);
    return read;
  }
}

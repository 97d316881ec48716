package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;

/// The last applied entry of a partition's log. It is written in the same batch as the entries'
/// changes, so that each entry is applied exactly once even after a crash. (etcd once stored them
/// separately, and skipped entries.)
public record AppliedPosition(long index, long term, HybridTime time) {
  public static final AppliedPosition START = new AppliedPosition(0, 0, HybridTime.ZERO);
  private static final int FORMAT = 1;

  public Bytes encode() {
    ByteWriter out = new ByteWriter(32);
    return out.u8(FORMAT).varint(index).varint(term).i64(time.value()).take();
  }

  public static AppliedPosition decode(Bytes bytes) throws MalformedException {
    ByteReader in = new ByteReader(bytes);
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("position format " + format + " is not known here");
    }
    AppliedPosition position =
        new AppliedPosition(in.varint(), in.varint(), new HybridTime(in.i64()));
    in.finish();
    return position;
  }
}

package dev.gamut.wire.frame;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;

/// The protocol versions that one side of a connection supports, from `min` to `max` inclusive.
public record ProtocolVersionRange(int min, int max) {
  /// The versions that this release supports.
  public static final ProtocolVersionRange OURS = new ProtocolVersionRange(1, 1);

  public ProtocolVersionRange {
    Invariant.require(
        min > 0 && min <= max && max <= 0xffff, "versions not in order: %d to %d", min, max);
  }

  /// Returns the newest version that both sides support, or 0 if there is none.
  public int newestCommon(ProtocolVersionRange other) {
    int newest = Math.min(max, other.max);
    return newest >= Math.max(min, other.min) ? newest : 0;
  }

  void write(ByteWriter out) {
    out.u16(min).u16(max);
  }

  static ProtocolVersionRange read(ByteReader in) throws MalformedException {
    int min = in.u16();
    int max = in.u16();
    if (min == 0 || min > max) {
      throw new MalformedException("versions not in order: " + min + " to " + max);
    }
    return new ProtocolVersionRange(min, max);
  }

  @Override
  public String toString() {
    return min == max ? "version " + min : "versions " + min + " to " + max;
  }
}

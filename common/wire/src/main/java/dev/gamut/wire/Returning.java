package dev.gamut.wire;

/// The state of its item that a write returns. The ordinals are part of the wire format.
public enum Returning {
  NOTHING,
  /// The item before the write.
  OLD,
  /// The item after the write.
  NEW
}

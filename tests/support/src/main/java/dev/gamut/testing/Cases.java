package dev.gamut.testing;

/// Scales randomized tests down for the first test tier, which sets `-Dcases.sample=true`.
///
/// A test that uses this class needs the tag `randomized`, so that the full tier runs all its
/// cases.
public final class Cases {
  private static final int DIVISOR = Boolean.getBoolean("cases.sample") ? 10 : 1;

  private Cases() {}

  /// Returns a tenth of `fullCount`, rounded up, in the first tier, and `fullCount` otherwise.
  public static int count(int fullCount) {
    return Math.ceilDiv(fullCount, DIVISOR);
  }
}

package dev.gamut.base;

/// A release of Gamut. Nodes say which one they run, so that people see what is left to upgrade.
///
/// The present one stands here and not only in the build, because nodes also run from class files
/// and inside other programs' archives, whose manifests have another version or none.
///
/// @param number with three digits for each part, 1_002_003 for `1.2.3`: later ones are higher
public record Release(long number) implements Comparable<Release> {
  public static final Release CURRENT = of(0, 6, 0);

  public static Release of(int major, int minor, int patch) {
    return new Release(1_000_000L * major + 1_000L * minor + patch);
  }

  @Override
  public int compareTo(Release other) {
    return Long.compare(number, other.number);
  }

  @Override
  public String toString() {
    return number / 1_000_000 + "." + number / 1_000 % 1_000 + "." + number % 1_000;
  }
}

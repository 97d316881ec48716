package dev.gamut.tutorial.overload;

/// Which of the protections against overload are on.
///
/// @param admission whether nodes refuse early what they cannot serve in time
/// @param budget whether clients bound how many retries they add to the load
public record OverloadProtections(boolean admission, boolean budget) {
  public static final OverloadProtections ALL = new OverloadProtections(true, true);
  public static final OverloadProtections NONE = new OverloadProtections(false, false);
}

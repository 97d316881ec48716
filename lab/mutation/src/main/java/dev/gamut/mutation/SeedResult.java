package dev.gamut.mutation;

/// The result of one simulated run.
///
/// @param failure a one-line message, or empty if all checks passed
record SeedResult(long traceHash, String failure) {
  private static final int FAILURE_LENGTH_MAX = 160;

  static SeedResult failed(String message) {
    String line = message.strip().lines().findFirst().orElse("no message");
    return new SeedResult(0, line.substring(0, Math.min(line.length(), FAILURE_LENGTH_MAX)));
  }

  boolean passed() {
    return failure.isEmpty();
  }
}

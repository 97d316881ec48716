package dev.gamut.redis.command;

/// The ranks from one to before another.
record RankRange(long from, long to) {
  RankRange {
    to = Math.max(from, to);
  }

  /// Resolves two inclusive indexes, of which negative ones count from the end.
  static RankRange of(long first, long last, long size) {
    return new RankRange(
        Math.clamp(first < 0 ? size + first : first, 0, size),
        Math.clamp(last < 0 ? size + last : last, -1, size - 1) + 1);
  }

  long size() {
    return to - from;
  }

  /// Returns up to `count` ranks after skipping `offset`, from the start or from the end.
  RankRange limit(long offset, long count, boolean isFromEnd) {
    long skipped = Math.min(offset, size());
    long taken = Math.min(count, size() - skipped);
    long start = isFromEnd ? to - skipped - taken : from + skipped;
    return new RankRange(start, start + taken);
  }
}

package dev.gamut.mutation;

import java.io.IOException;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// A program with one mutant of each kind, and a check of its results.
final class ToySimulator {
  record Annotated(@Nullable String name, long count) {
    long next() {
      return count + 8;
    }
  }

  private static final BitSet LEASES = new BitSet();

  private ToySimulator() {}

  public static void main(String[] arguments) throws IOException {
    WorkerMain.serve(ToySimulator::run);
  }

  private static SeedResult run(long seed) {
    if (seed == 0 || (seed == 2 && checked(seed) != 7)) {
      return SeedResult.failed("wrong sum");
    }
    if (seed % 100 == 4 || (seed == 3 && isLeaked())) {
      return SeedResult.failed("leak");
    }
    BitSet isDone = new BitSet();
    while (!isDone.get(0)) {
      isDone.set(0);
    }
    return new SeedResult(unchecked(seed) + absolute(seed), "");
  }

  private static boolean isLeaked() {
    boolean isLeaked = LEASES.get(0);
    LEASES.set(0);
    LEASES.clear();
    return isLeaked;
  }

  private static long checked(long seed) {
    return seed + 5;
  }

  private static long unchecked(long seed) {
    if (seed > 100) {
      return seed + 7;
    }
    return seed + 6;
  }

  private static long absolute(long seed) {
    return seed < 0 ? -seed : seed;
  }
}

package dev.gamut.fuzz;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import java.io.IOException;
import java.util.List;

/// A parser with its seed inputs and its oracle. See `tests/fuzz/README.md`.
public interface FuzzTarget {
  /// Returns valid inputs, from which the fuzzer derives others.
  List<Bytes> seeds(RandomSource random) throws IOException;

  /// Parses an input and checks the result. A documented rejection is not a failure; any exception
  /// that leaves this method is one.
  ///
  /// @return whether the parser accepted the input
  boolean check(Bytes input) throws Exception;

  /// Returns tokens of the format that the fuzzer is unlikely to find by mutation.
  default List<Bytes> dictionary() {
    return List.of();
  }

  /// Returns how many bytes [#check] may allocate for an input, including garbage.
  default long allocationMax(int inputLength) {
    return (1 << 20) + 2_000L * inputLength;
  }
}

package dev.gamut.fuzz;

import dev.gamut.base.Bytes;
import dev.gamut.base.Crc32c;
import dev.gamut.base.RandomSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The entry points that `.ci/fuzz` and Jazzer call.
public final class Fuzzer {
  /// Only one in this many inputs with a [Repetition] is run, because each takes as long as a
  /// hundred others.
  private static final int REPETITION_SAMPLING = 32;

  private static @Nullable FuzzTarget target;

  private Fuzzer() {}

  /// Writes `TARGET/seeds/` and `TARGET/dictionary` for each target into the given directory.
  public static void main(String[] arguments) throws IOException {
    RandomSource random = RandomSource.seeded(System.nanoTime());
    for (String name : FuzzTargets.names()) {
      FuzzTarget each = FuzzTargets.named(name);
      Path seeds = Files.createDirectories(Path.of(arguments[0], name, "seeds"));
      int number = 0;
      for (Bytes seed : each.seeds(random)) {
        Files.write(seeds.resolve("seed-" + number++), seed.toByteArray());
      }
      Files.write(
          seeds.resolveSibling("dictionary"),
          Stream.concat(each.dictionary().stream(), Repetition.markers().stream())
              .map(Fuzzer::dictionaryEntry)
              .toList());
    }
  }

  private static String dictionaryEntry(Bytes token) {
    return '"' + HexFormat.of().withPrefix("\\x").formatHex(token.toByteArray()) + '"';
  }

  /// Selects the target that Jazzer's option `--target_args` names.
  public static void fuzzerInitialize(String[] arguments) throws IOException {
    target = FuzzTargets.named(arguments[0]);
    // Instrumenting the classes takes seconds, which must not count as fuzzing time.
    for (Bytes seed : target.seeds(RandomSource.seeded(1))) {
      try {
        target.check(seed);
      } catch (Exception | AssertionError _) {
        // Only a failure during the run saves its input, and the run starts with similar seeds.
      }
    }
  }

  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    Bytes bytes = Bytes.wrap(input);
    if (Repetition.find(bytes) < 0 || Crc32c.of(bytes) % REPETITION_SAMPLING == 0) {
      FuzzTargets.check(Objects.requireNonNull(target), bytes);
    }
  }
}

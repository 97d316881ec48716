package dev.gamut.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the fuzz targets without the fuzzer: on their seeds, and on the inputs that once failed.
final class FuzzReplayTest {
  /// Contains one directory for each target that has had a failure.
  private static final Path FAILURES = Path.of("src/test/resources/failures");

  private static final Duration TIME_LIMIT = Duration.ofSeconds(60);

  static List<String> targets() {
    return FuzzTargets.names();
  }

  static List<Path> failures() throws IOException {
    try (Stream<Path> files = Files.walk(FAILURES)) {
      return files.filter(Files::isRegularFile).map(FAILURES::relativize).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("targets")
  void everySeedIsAccepted(String name) throws Exception {
    FuzzTarget target = FuzzTargets.named(name);
    List<Bytes> seeds = target.seeds(RandomSource.seeded(1));
    assertFalse(seeds.isEmpty());
    for (Bytes seed : seeds) {
      assertTrue(target.check(seed), () -> "rejected " + seed.toHex());
    }
  }

  @ParameterizedTest
  @MethodSource("failures")
  void anInputThatOnceFailedPasses(Path file) throws IOException {
    FuzzTarget target = FuzzTargets.named(file.getName(0).toString());
    Bytes input = Bytes.wrap(Files.readAllBytes(FAILURES.resolve(file)));
    assertTimeoutPreemptively(TIME_LIMIT, () -> FuzzTargets.check(target, input), file::toString);
  }

  @Test
  void anAllocationOfTheDeclaredLengthFails() {
    FuzzTarget target =
        new CodecTarget(
            List.of(
                Codec.of(
                    'x',
                    _ -> 0,
                    (length, out) -> out.varint(length),
                    in -> new byte[in.natural()].length)));
    Bytes input = new ByteWriter().u8('x').varint(4 << 20).take();
    AssertionError error =
        assertThrows(AssertionError.class, () -> FuzzTargets.check(target, input));
    assertTrue(String.valueOf(error.getMessage()).startsWith("allocated "), error.getMessage());
  }

  @Test
  void aMarkerRepeatsTheBytesBeforeIt() {
    assertEquals(
        Bytes.utf8("x" + "ab".repeat(1 + Repetition.SIZE / 2) + "y"),
        Repetition.expand(Bytes.utf8("xab~~2y")));
    assertEquals(Bytes.utf8("a~~2"), Repetition.expand(Bytes.utf8("a~~2")));
  }
}

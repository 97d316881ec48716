package dev.gamut.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.architecture.Sources.Source;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Limits the size of files, methods and lines.
final class SizeRules {
  private static final int CODE_LINES_MAX = 800;
  private static final int METHOD_LINES_MAX = 60;
  private static final int LINE_LENGTH_MAX = 100;

  private static long codeLines(Source source) {
    return source.lines().stream()
        .map(String::strip)
        .filter(line -> !line.isEmpty() && !line.startsWith("//") && !line.startsWith("import "))
        .count();
  }

  @Test
  void noFileIsTooLong() {
    List<String> tooLong =
        Sources.java().stream()
            .filter(source -> codeLines(source) > CODE_LINES_MAX)
            .map(source -> source.path() + " has " + codeLines(source) + " lines of code")
            .toList();
    assertEquals(List.of(), tooLong, "split these by role");
  }

  @Test
  void noMethodIsTooLong() throws IOException {
    Map<String, Integer> sizes = new TreeMap<>(Methods.lines(Sources.java()));
    sizes.values().removeIf(lines -> lines <= METHOD_LINES_MAX);
    assertEquals(Map.of(), sizes, "extract steps from these");
  }

  @Test
  void linesFitBesideEachOther() {
    List<String> tooLong =
        Sources.java().stream()
            .flatMap(
                source ->
                    source.lines().stream()
                        .filter(line -> line.codePointCount(0, line.length()) > LINE_LENGTH_MAX)
                        .filter(line -> !line.startsWith("import "))
                        .map(line -> source.path() + ": " + line))
            .toList();
    assertEquals(List.of(), tooLong);
  }
}

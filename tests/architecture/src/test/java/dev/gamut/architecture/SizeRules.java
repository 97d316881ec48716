package dev.gamut.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.architecture.Sources.Source;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// A file that one can read in one sitting, a method that one can see whole.
final class SizeRules {
  private static final int FILE_LINES_MAX = 600;
  private static final int FILE_LINES_WANTED = 500;
  private static final int METHOD_LINES_MAX = 60;
  private static final int LINE_LENGTH_MAX = 100;
  private static final Pattern PUBLIC_API =
      Pattern.compile("(clients/java|common/model)/src/main/java/dev/gamut/\\w+/\\w+\\.java");

  /// Returns the files whose length is limited. `Defect` is exempt: it is one enum with a constant
  /// for each injected bug, and grows with every regression test.
  private static List<Source> limitedFiles() {
    return Sources.java().stream()
        .filter(source -> !source.path().endsWith("/dev/gamut/base/Defect.java"))
        .toList();
  }

  /// Counts the lines of a file. The Javadoc of the public API is excluded: a released class cannot
  /// be split, and the limit must not be a reason to leave its methods undocumented.
  private static int size(Source source) {
    boolean isPublicApi = PUBLIC_API.matcher(source.path()).matches();
    return (int)
        source.lines().stream()
            .filter(line -> !(isPublicApi && line.strip().startsWith("///")))
            .count();
  }

  @Test
  void noFileIsTooLongToRead() {
    List<String> tooLong =
        limitedFiles().stream()
            .filter(source -> size(source) > FILE_LINES_MAX)
            .map(source -> source.path() + " has " + size(source) + " lines")
            .toList();
    assertEquals(List.of(), tooLong, "split these by role");
  }

  @Test
  void longFilesOnlyShrink() throws IOException {
    Map<String, Integer> sizes = new TreeMap<>();
    for (Source source : limitedFiles()) {
      if (size(source) > FILE_LINES_WANTED) {
        sizes.put(source.path(), size(source));
      }
    }
    Ratchet ratchet = new Ratchet("files.ratchet", "split it by role");
    assertEquals(List.of(), ratchet.judge(sizes));
  }

  @Test
  void longMethodsOnlyShrink() throws IOException {
    Map<String, Integer> sizes = new TreeMap<>(Methods.lines(Sources.java()));
    sizes.values().removeIf(lines -> lines <= METHOD_LINES_MAX);
    Ratchet ratchet = new Ratchet("methods.ratchet", "take parts out of it");
    assertEquals(List.of(), ratchet.judge(sizes));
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

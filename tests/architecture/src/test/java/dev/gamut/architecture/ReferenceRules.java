package dev.gamut.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.architecture.Sources.Source;
import dev.gamut.client.GamutException;
import dev.gamut.model.Limits;
import dev.gamut.node.request.NodeOperatingMode;
import dev.gamut.wire.OperationKind;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that the lists in the reference pages match the code.
final class ReferenceRules {
  private static final String MAIN = "/src/main/java/";
  private static final Pattern FIRST_CELL = Pattern.compile("(?m)^\\| (`[^|]+)\\|");
  private static final Pattern NAME = Pattern.compile("`([\\w-]+)`");
  private static final Pattern CODE = Pattern.compile("`([a-z_]+)`");

  /// The first argument of `LogLine.of`: a literal, or a conditional expression with two literals.
  private static final Pattern EVENT_ARGUMENT = Pattern.compile("LogLine\\.of\\(([^,;]*)");

  private static final Pattern LITERAL = Pattern.compile("\"([a-z-]+)\"");
  private static final Pattern LIMIT =
      Pattern.compile("\\| ([\\d,]+) (?:(\\w+) )?<!-- (\\w+)\\.(\\w+) --> \\|");
  private static final Map<String, Long> UNITS =
      Map.of("KiB", 1L << 10, "MiB", 1L << 20, "hour", 3_600_000L, "days", 86_400_000L);

  @Test
  void everyLogEventHasARow() throws IOException {
    Stream<String> events =
        mainSources().stream()
            .flatMap(source -> find(EVENT_ARGUMENT, String.join("\n", source.lines())))
            .flatMap(argument -> find(LITERAL, argument));
    assertSameNames(events, rowNames(page("log-events.md")));
  }

  @Test
  void everyNodeStateHasARow() throws IOException {
    assertSameNames(
        Arrays.stream(NodeOperatingMode.values()).map(ReferenceRules::label),
        rowNames(section("metrics.md", "### Node states").replace("| `state`", "")));
  }

  @Test
  void everyOperationLabelIsListed() throws IOException {
    assertSameNames(
        Arrays.stream(OperationKind.values()).map(ReferenceRules::label),
        find(CODE, section("metrics.md", "### Operations").replace("`operation`", "")));
  }

  @Test
  void everyClientExceptionHasARow() throws IOException {
    assertSameNames(
        Arrays.stream(GamutException.class.getClasses())
            .filter(GamutException.class::isAssignableFrom)
            .map(Class::getSimpleName),
        rowNames(section("errors.md", "## Java exceptions")));
  }

  @Test
  void limitsHaveTheirValuesAndNoneIsMissing() throws IOException, ReflectiveOperationException {
    List<Source> sources = mainSources();
    List<MatchResult> rows = LIMIT.matcher(page("limits.md")).results().toList();
    for (MatchResult row : rows) {
      long unit = row.group(2) == null ? 1 : UNITS.getOrDefault(row.group(2), 1L);
      long documented = Long.parseLong(row.group(1).replace(",", "")) * unit;
      assertEquals(constant(sources, row.group(3), row.group(4)), documented, row.group());
    }
    assertSameNames(
        Arrays.stream(Limits.class.getFields()).map(Field::getName),
        rows.stream().filter(row -> row.group(3).equals("Limits")).map(row -> row.group(4)));
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private static long constant(List<Source> sources, String type, String name)
      throws ReflectiveOperationException {
    for (Source source : sources) {
      String path = source.path();
      if (path.endsWith("/" + type + ".java")
          && source.lines().stream().anyMatch(line -> line.contains(" " + name + " ="))) {
        String file = path.substring(path.indexOf(MAIN) + MAIN.length());
        Field field =
            Class.forName(file.replace(".java", "").replace('/', '.')).getDeclaredField(name);
        field.setAccessible(true);
        return field.getLong(null);
      }
    }
    throw new NoSuchFieldException(type + "." + name);
  }

  private static void assertSameNames(Stream<String> inCode, Stream<String> inPage) {
    Set<String> code = inCode.collect(Collectors.toCollection(TreeSet::new));
    Set<String> page = inPage.collect(Collectors.toCollection(TreeSet::new));
    assertEquals(List.of(), difference(code, page), "missing from the page");
    assertEquals(List.of(), difference(page, code), "missing from the code");
  }

  private static List<String> difference(Set<String> names, Set<String> excluded) {
    return names.stream().filter(name -> !excluded.contains(name)).toList();
  }

  /// Returns the names in the first column of every table.
  private static Stream<String> rowNames(String text) {
    return find(FIRST_CELL, text).flatMap(cell -> find(NAME, cell));
  }

  private static Stream<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1));
  }

  private static List<Source> mainSources() {
    return Sources.java().stream().filter(source -> source.path().contains(MAIN)).toList();
  }

  private static String page(String name) throws IOException {
    return Files.readString(Sources.ROOT.resolve("docs/reference").resolve(name));
  }

  private static String section(String name, String heading) throws IOException {
    String page = page(name);
    int start = page.indexOf("\n" + heading + "\n") + 1;
    return page.substring(start, page.indexOf("\n#", start));
  }
}

package dev.gamut.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.DynamicTest;

/// A script with golden text: commands, and below each the exact lines it caused.
///
///     # Why this story is told. The first line of every file says it.
///
///     propose n1 hello
///     > n1 persists #3: 2/1 hello
///
/// Lines that begin with `#` and blank lines are for readers. `-Dgolden=rewrite` puts what happened
/// in the place of what was expected; whoever does that reads the difference before committing it.
public final class TestScript {
  /// Answers commands. One player plays one story from its beginning.
  @FunctionalInterface
  public interface Player {
    /// Does it and says what happened, one line each; every exception fails the story.
    List<String> play(ScriptCommand command) throws Exception;
  }

  private static final String ANSWER = ">";
  private static final boolean REWRITE = "rewrite".equals(System.getProperty("golden"));

  private final Path file;
  private final List<String> lines;

  private TestScript(Path file, List<String> lines) {
    this.file = file;
    this.lines = lines;
  }

  /// A test for every `.txt` file of a directory below `src/test/resources`, in the order of names.
  public static Stream<DynamicTest> in(String directory, Supplier<Player> players) {
    Path root = Path.of("src", "test", "resources", directory);
    List<Path> files;
    try (Stream<Path> found = Files.list(root)) {
      files = found.filter(path -> path.toString().endsWith(".txt")).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Assertions.assertFalse(files.isEmpty(), () -> "no stories in " + root.toAbsolutePath());
    return files.stream()
        .map(path -> DynamicTest.dynamicTest(nameOf(path), () -> read(path).run(players.get())));
  }

  /// Runs one script, and fails unless its output is the expected one. Never rewrites it.
  public static void check(String directory, String name, Player player) throws Exception {
    read(Path.of("src", "test", "resources", directory, name + ".txt")).compare(player);
  }

  private static String nameOf(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.substring(0, name.length() - ".txt".length()).replace('-', ' ');
  }

  private static TestScript read(Path file) throws IOException {
    List<String> lines = Files.readAllLines(file);
    Assertions.assertTrue(
        !lines.isEmpty() && lines.getFirst().startsWith("# "),
        () -> file + ": the first line says why");
    return new TestScript(file, lines);
  }

  private void run(Player player) throws Exception {
    if (REWRITE) {
      Files.write(file, play(player));
    } else {
      compare(player);
    }
  }

  private void compare(Player player) throws Exception {
    List<String> actual = play(player);
    Assertions.assertEquals(
        String.join("\n", lines), String.join("\n", actual), () -> firstDifference(actual));
  }

  private String firstDifference(List<String> actual) {
    int line = 0;
    while (line < Math.min(lines.size(), actual.size())
        && lines.get(line).equals(actual.get(line))) {
      line++;
    }
    return file
        + ":"
        + (line + 1)
        + ": wanted "
        + answer(lines, line)
        + "; got "
        + answer(actual, line);
  }

  private static String answer(List<String> script, int line) {
    boolean isAnswer = line < script.size() && script.get(line).startsWith(ANSWER);
    return isAnswer ? script.get(line).substring(ANSWER.length()).strip() : "no more output";
  }

  private List<String> play(Player player) {
    List<String> actual = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (line.startsWith(ANSWER)) {
        continue;
      }
      actual.add(line);
      if (!line.isBlank() && !line.startsWith("#")) {
        for (String answer : play(player, line, i + 1)) {
          actual.add(answer.isEmpty() ? ANSWER : ANSWER + " " + answer);
        }
      }
    }
    return actual;
  }

  private List<String> play(Player player, String line, int number) {
    try {
      return player.play(ScriptCommand.parse(line));
    } catch (Exception | AssertionError e) {
      throw new AssertionError(file + ":" + number + ": " + line + ": " + e, e);
    }
  }

  /// A line of a [TestScript]: a name, then words, and options of the form `name=value`, in any
  /// order.
  public record ScriptCommand(String name, List<String> words, Map<String, String> options) {
    static ScriptCommand parse(String line) {
      String[] tokens = line.strip().split("\\s+", -1);
      List<String> words = new ArrayList<>();
      Map<String, String> options = new LinkedHashMap<>();
      for (int i = 1; i < tokens.length; i++) {
        int equals = tokens[i].indexOf('=');
        if (equals > 0) {
          options.put(tokens[i].substring(0, equals), tokens[i].substring(equals + 1));
        } else {
          words.add(tokens[i]);
        }
      }
      return new ScriptCommand(tokens[0], words, options);
    }

    public String word(int position) {
      if (position >= words.size()) {
        throw new IllegalArgumentException(name + " needs word " + (position + 1));
      }
      return words.get(position);
    }

    public String option(String option, String otherwise) {
      return options.getOrDefault(option, otherwise);
    }

    public long number(String option, long otherwise) {
      String value = options.get(option);
      return value == null ? otherwise : Long.parseLong(value);
    }

    public boolean has(String word) {
      return words.contains(word);
    }
  }
}

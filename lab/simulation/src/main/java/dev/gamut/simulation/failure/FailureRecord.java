package dev.gamut.simulation.failure;

import dev.gamut.base.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The record of a failing seed: a text file of `name: value` fields. A value continues on lines
/// that are indented by two spaces.
///
///     status     open, fixed or dismissed
///     commit     of the code that failed
///     modified   whether the source tree had uncommitted changes
///     command    replays the run at that commit
///     message    the beginning of the failure message
///     cause      required unless the record is open
///     fix        if fixed: begins with the hash of the fixing commit
///     reason     if dismissed: why no fix is needed
final class FailureRecord {
  private static final List<String> FIELDS =
      List.of("status", "commit", "modified", "command", "message", "cause", "fix", "reason");
  private static final Pattern FIELD = Pattern.compile("([a-z]+):(.*)");
  private static final Pattern FURTHER_FRAMES =
      Pattern.compile("((?:\\R\\tat .*){4})(?:\\R\\tat .*)++");
  private static final String INDENT = "  ";
  private static final String HASH = "[0-9a-f]{7,64}\\b";
  private static final int MESSAGE_LINES_MAX = 20;
  private static final int LINE_LENGTH_MAX = 400;

  private final Map<String, String> fields = new LinkedHashMap<>();
  private final List<String> syntaxErrors = new ArrayList<>();

  private FailureRecord() {}

  static FailureRecord open(SourceTree.Revision revision, String command, String message) {
    FailureRecord record = new FailureRecord();
    FIELDS.forEach(name -> record.fields.put(name, ""));
    record.fields.put("status", "open");
    record.fields.put("commit", revision.commit());
    record.fields.put("modified", revision.modified());
    record.fields.put("command", command);
    record.fields.put("message", abridged(message));
    return record;
  }

  /// Shortens each stack trace, so that the lines that remain include the cause of an exception.
  private static String abridged(String message) {
    return FURTHER_FRAMES
        .matcher(message)
        .replaceAll("$1")
        .lines()
        .filter(line -> !line.isBlank())
        .limit(MESSAGE_LINES_MAX)
        .map(line -> line.replace("\t", INDENT))
        .map(line -> line.codePoints().limit(LINE_LENGTH_MAX).toArray())
        .map(line -> new String(line, 0, line.length).stripTrailing())
        .collect(Collectors.joining("\n"))
        .strip();
  }

  /// Parses any text. [#problems] reports what is malformed.
  static FailureRecord parse(String text) {
    FailureRecord record = new FailureRecord();
    String name = null;
    for (String line : text.lines().filter(each -> !each.isBlank()).toList()) {
      Matcher field = FIELD.matcher(line);
      if (name != null && line.startsWith(INDENT)) {
        record.fields.put(name, record.get(name) + "\n" + line.substring(INDENT.length()));
      } else if (field.matches()
          && FIELDS.contains(field.group(1))
          && !record.fields.containsKey(field.group(1))) {
        name = field.group(1);
        record.fields.put(name, field.group(2).strip());
      } else {
        record.syntaxErrors.add("unexpected line: " + line);
      }
    }
    return record;
  }

  /// Returns the record files in a directory, which need not exist.
  static List<Path> filesIn(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".txt")).sorted().toList();
    }
  }

  private String get(String name) {
    return fields.getOrDefault(name, "").strip();
  }

  boolean isOpen() {
    return get("status").equals("open");
  }

  boolean hasSameCommit(FailureRecord other) {
    return get("commit").equals(other.get("commit"));
  }

  /// Whether both records have the same command and the same first line of the message.
  boolean isSameFailure(FailureRecord other) {
    return get("command").equals(other.get("command")) && headline().equals(other.headline());
  }

  /// Whether the first lines of the messages differ only in their numbers.
  boolean hasSimilarMessage(FailureRecord other) {
    return headline().replaceAll("\\d+", "0").equals(other.headline().replaceAll("\\d+", "0"));
  }

  private String headline() {
    return get("message").lines().findFirst().orElse("");
  }

  /// Returns a file name that differs between commits, commands and messages.
  String fileName(long seed) {
    int hash = List.of(get("commit"), get("command"), headline()).hashCode();
    return Text.format("seed-%d-%08x.txt", seed, hash);
  }

  /// Returns what makes this record invalid. An open record can be valid.
  List<String> problems() {
    List<String> problems = new ArrayList<>(syntaxErrors);
    expect("status", "open|fixed|dismissed", "open, fixed or dismissed", problems);
    expect("commit", "(" + HASH + "|unknown).*", "a commit hash or unknown", problems);
    expect("modified", "yes|no|unknown", "yes, no or unknown", problems);
    expect(
        "command",
        "(\\./)?gamut ((lab )?simulate (contract )?--seed -?\\d+|test -).*",
        "the replay command",
        problems);
    expect("message", ".+", "the failure message", problems);
    if (!isOpen()) {
      expect("cause", ".+", "an explanation of the failure", problems);
    }
    if (get("status").equals("fixed")) {
      expect("fix", HASH + ".*", "the hash of the fixing commit", problems);
    }
    if (get("status").equals("dismissed")) {
      expect(
          "reason",
          "(Trade-off \\d+|Exception \\(.+?\\)): .+",
          "a trade-off or an exception",
          problems);
    }
    return problems;
  }

  private void expect(String name, String pattern, String expected, List<String> problems) {
    if (!Pattern.compile(pattern, Pattern.DOTALL).matcher(get(name)).matches()) {
      problems.add(name + ": expected " + expected);
    }
  }

  String text() {
    return fields.keySet().stream()
        .map(name -> (name + ": " + get(name).replace("\n", "\n" + INDENT)).strip() + "\n")
        .collect(Collectors.joining());
  }
}

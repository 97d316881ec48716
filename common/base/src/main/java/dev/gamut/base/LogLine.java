package dev.gamut.base;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What a node writes into its log: the name of an event and what belongs to it, so that people can
/// read it and programs need not guess.
///
///     role-changed partition=p3 role=leader term=7 leader=n1
///     peer-lost peer=n2 reason="the other end closed without a word"
///
/// Values may have text of strangers. So nothing in them ends a line, or reaches the terminal of
/// whoever reads the log as a command, and none is so long that it drives older lines out.
public final class LogLine {
  private static final int VALUE_LENGTH_MAX = 4_000;
  private static final Pattern NAME = Pattern.compile("[a-z][\\w.-]*");
  private static final Pattern CODE_UNIT = Pattern.compile("u[0-9a-f]{4}");

  private LogLine() {}

  /// @param event its name: words with hyphens, and the same for every event of the kind
  /// @param pairs names and values in turn; what is null is left out
  public static String of(String event, @Nullable Object... pairs) {
    Invariant.check(pairs.length % 2 == 0, "a name without a value in the line %s", event);
    StringBuilder line = new StringBuilder(event);
    for (int i = 0; i < pairs.length; i += 2) {
      Object value = pairs[i + 1];
      if (value != null) {
        line.append(' ').append(pairs[i]).append('=');
        append(line, value.toString());
      }
    }
    return line.toString();
  }

  /// The parts of a line.
  public record Parsed(String event, Map<String, String> fields) {}

  /// Parses the result of [#of], or returns null for any other message.
  public static @Nullable Parsed parse(String line) {
    Matcher name = NAME.matcher(line);
    if (!name.lookingAt()) {
      return null;
    }
    String event = name.group();
    Map<String, String> fields = new LinkedHashMap<>();
    int at = name.end();
    while (at < line.length()) {
      if (line.charAt(at) != ' '
          || !name.region(at + 1, line.length()).lookingAt()
          || !line.startsWith("=", name.end())) {
        return null;
      }
      StringBuilder value = new StringBuilder();
      at = readValue(line, name.end() + 1, value);
      if (at < 0) {
        return null;
      }
      fields.put(name.group(), value.toString());
    }
    return new Parsed(event, fields);
  }

  /// Returns the position after the value, or -1 if it is malformed.
  private static int readValue(String line, int start, StringBuilder value) {
    if (!line.startsWith("\"", start)) {
      int space = line.indexOf(' ', start);
      int end = space < 0 ? line.length() : space;
      value.append(line, start, end);
      return end;
    }
    int at = start + 1;
    while (at < line.length() && line.charAt(at) != '"') {
      char c = line.charAt(at++);
      if (c != '\\' || at == line.length()) {
        value.append(c);
      } else if (CODE_UNIT.matcher(line).region(at, line.length()).lookingAt()) {
        value.append((char) Integer.parseInt(line, at + 1, at + 5, 16));
        at += 5;
      } else {
        char escaped = line.charAt(at++);
        value.append(escaped == 'n' ? '\n' : escaped == 'r' ? '\r' : escaped);
      }
    }
    return at < line.length() ? at + 1 : -1;
  }

  private static void append(StringBuilder line, String value) {
    if (isPlain(value)) {
      line.append(value);
      return;
    }
    line.append('"');
    int shown = Math.min(value.length(), VALUE_LENGTH_MAX);
    for (int i = 0; i < shown; i++) {
      char c = value.charAt(i);
      switch (c) {
        case '"', '\\' -> line.append('\\').append(c);
        case '\n' -> line.append("\\n");
        case '\r' -> line.append("\\r");
        default -> {
          if (Text.isControl(c)) {
            line.append(Text.format("\\u%04x", (int) c));
          } else {
            line.append(c);
          }
        }
      }
    }
    if (shown < value.length()) {
      line.append("… (").append(value.length() - shown).append(" more characters)");
    }
    line.append('"');
  }

  private static boolean isPlain(String value) {
    if (value.length() > VALUE_LENGTH_MAX) {
      return false;
    }
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (c <= ' ' || c == '"' || c == '=' || c == '\\' || Text.isControl(c)) {
        return false;
      }
    }
    return !value.isEmpty();
  }
}

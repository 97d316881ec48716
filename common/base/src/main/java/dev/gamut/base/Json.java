package dev.gamut.base;

import java.util.Map;

/// Writes plain values (maps, lists, text, numbers, booleans, null) as JSON on one line. A data
/// binder would cost a command half of its start.
public final class Json {
  private Json() {}

  /// A value that is JSON already.
  public record Raw(String json) {}

  public static String write(Object value) {
    StringBuilder text = new StringBuilder();
    append(text, value);
    return text.toString();
  }

  private static void append(StringBuilder text, Object value) {
    switch (value) {
      case null -> text.append("null");
      case Raw(String json) -> text.append(json);
      case Map<?, ?> map -> appendMap(text, map);
      case Iterable<?> list -> appendList(text, list);
      case Double number when !Double.isFinite(number) -> text.append("null");
      case Number number -> text.append(number);
      case Boolean truth -> text.append(truth);
      default -> appendText(text, value.toString());
    }
  }

  private static void appendMap(StringBuilder text, Map<?, ?> map) {
    text.append('{');
    String separator = "";
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      text.append(separator);
      appendText(text, String.valueOf(entry.getKey()));
      text.append(':');
      append(text, entry.getValue());
      separator = ",";
    }
    text.append('}');
  }

  private static void appendList(StringBuilder text, Iterable<?> list) {
    text.append('[');
    String separator = "";
    for (Object element : list) {
      text.append(separator);
      append(text, element);
      separator = ",";
    }
    text.append(']');
  }

  private static void appendText(StringBuilder text, String value) {
    text.append('"');
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      switch (c) {
        case '"' -> text.append("\\\"");
        case '\\' -> text.append("\\\\");
        case '\n' -> text.append("\\n");
        case '\r' -> text.append("\\r");
        case '\t' -> text.append("\\t");
        default -> {
          if (Text.isControl(c) || (Character.isSurrogate(c) && !isPair(value, i))) {
            text.append(Text.format("\\u%04x", (int) c));
          } else {
            text.append(c);
          }
        }
      }
    }
    text.append('"');
  }

  /// The same JSON value on one line: line breaks can only stand between its parts, and go with the
  /// spaces after them. Tabs, likewise, become spaces; other control characters are escaped.
  public static String oneLine(String json) {
    boolean isPlain = json.indexOf('\n') < 0 && json.indexOf('\r') < 0 && json.indexOf('\t') < 0;
    return Text.visible(isPlain ? json : joined(json));
  }

  private static String joined(String json) {
    StringBuilder line = new StringBuilder(json.length());
    boolean isLineStart = false;
    for (int i = 0; i < json.length(); i++) {
      char c = json.charAt(i);
      isLineStart = c == '\n' || c == '\r' || (isLineStart && (c == ' ' || c == '\t'));
      if (!isLineStart) {
        line.append(c == '\t' ? ' ' : c);
      }
    }
    return line.toString();
  }

  private static boolean isPair(String value, int index) {
    char c = value.charAt(index);
    return Character.isHighSurrogate(c)
        ? index + 1 < value.length() && Character.isLowSurrogate(value.charAt(index + 1))
        : index > 0 && Character.isHighSurrogate(value.charAt(index - 1));
  }
}

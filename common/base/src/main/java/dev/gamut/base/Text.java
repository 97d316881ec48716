package dev.gamut.base;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Text for people, logs and files, which is the same whatever the locale of the process is.
public final class Text {
  private Text() {}

  /// As [String#format], with digits and letters of no locale.
  @FormatMethod
  public static String format(String format, @Nullable Object... arguments) {
    return String.format(Locale.ROOT, format, arguments);
  }

  /// Whether a character ends a line for some reader, or means something to a terminal: it could
  /// hide text, or change its order.
  public static boolean isControl(char c) {
    return Character.isISOControl(c)
        || (c >= '\u2028' && c <= '\u202e')
        || (c >= '\u2066' && c <= '\u2069');
  }

  /// The word that people type for a constant: `last-writer-wins`.
  public static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Converts the ASCII letters of a string to lower case. Use this to match keywords in external
  /// input: [String#toLowerCase] takes quadratic time on some other letters, such as U+0130.
  public static String asciiLowerCase(String text) {
    return shift(text, 'A', 'a');
  }

  /// Converts the ASCII letters of a string to upper case. See [#asciiLowerCase].
  public static String asciiUpperCase(String text) {
    return shift(text, 'a', 'A');
  }

  private static String shift(String text, char fromA, char toA) {
    char[] chars = text.toCharArray();
    for (int i = 0; i < chars.length; i++) {
      int letter = chars[i] - fromA;
      if (letter >= 0 && letter <= 'z' - 'a') {
        chars[i] = (char) (toA + letter);
      }
    }
    return new String(chars);
  }

  /// Text for a terminal and on one line: control characters are escaped as in JSON.
  public static String visible(String text) {
    int plain = 0;
    while (plain < text.length() && !isControl(text.charAt(plain))) {
      plain++;
    }
    if (plain == text.length()) {
      return text;
    }
    StringBuilder visible = new StringBuilder(text.length() + 16);
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '\n' -> visible.append("\\n");
        case '\r' -> visible.append("\\r");
        case '\t' -> visible.append("\\t");
        default -> {
          if (isControl(c)) {
            visible.append(format("\\u%04x", (int) c));
          } else {
            visible.append(c);
          }
        }
      }
    }
    return visible.toString();
  }

  /// `1 replica`, `2 replicas`.
  public static String count(long count, String what) {
    return count + " " + what + (count == 1 ? "" : "s");
  }

  /// Bytes, in the largest unit of which there is one.
  public static String size(long bytes) {
    if (bytes < 1 << 10) {
      return bytes + " B";
    }
    if (bytes < 1 << 20) {
      return format("%,d KiB", bytes >> 10);
    }
    return bytes < 1 << 30
        ? format("%,.1f MiB", bytes / (double) (1 << 20))
        : format("%,.1f GiB", bytes / (double) (1 << 30));
  }
}

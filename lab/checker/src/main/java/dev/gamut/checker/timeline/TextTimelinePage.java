package dev.gamut.checker.timeline;

import com.google.errorprone.annotations.FormatMethod;
import dev.gamut.base.Text;

/// Operations drawn for a terminal, one a line.
public abstract class TextTimelinePage {
  protected static final int BARS_MIN = 16;
  private static final int COLUMNS_MIN = 60;

  protected final int width;
  protected final StringBuilder out = new StringBuilder();

  /// @param columns how wide the terminal is
  protected TextTimelinePage(int columns) {
    this.width = Math.max(columns, COLUMNS_MIN);
  }

  @FormatMethod
  protected final void line(String format, Object... arguments) {
    out.append(Text.format(format, arguments)).append(System.lineSeparator());
  }

  protected static String cut(String text, int length) {
    return text.length() <= length ? text : text.substring(0, length - 1) + "…";
  }

  protected static String fitted(String text, int length) {
    String cut = cut(text, length);
    return cut + " ".repeat(length - cut.length());
  }

  /// `├─────┤`: from call to return, or open.
  protected static String bar(int from, int to, boolean open) {
    return " ".repeat(from) + "├" + "─".repeat(Math.max(0, to - from - 1)) + (open ? '┄' : '┤');
  }
}

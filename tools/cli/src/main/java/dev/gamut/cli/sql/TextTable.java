package dev.gamut.cli.sql;

import dev.gamut.base.Text;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/// Formats rows as a text table below their column names. Numeric columns are right-aligned.
final class TextTable {
  private static final Pattern NUMBER = Pattern.compile("-?[0-9][0-9.eE+-]*|");

  /// A column is no wider on a terminal.
  private static final int WIDTH_MAX = 60;

  private TextTable() {}

  /// @param isShown whether people read it, and long values may be cut
  static String of(List<List<String>> rows, boolean isShown) {
    int columns = rows.getFirst().size();
    int[] widths = new int[columns];
    boolean[] areNumbers = new boolean[columns];
    Arrays.fill(areNumbers, true);
    List<List<String>> shown = new ArrayList<>();
    for (List<String> row : rows) {
      List<String> cells = new ArrayList<>();
      for (int i = 0; i < columns; i++) {
        String cell = Text.visible(row.get(i));
        if (isShown && cell.codePointCount(0, cell.length()) > WIDTH_MAX) {
          cell = cell.substring(0, cell.offsetByCodePoints(0, WIDTH_MAX - 1)) + "…";
        }
        cells.add(cell);
        widths[i] = Math.max(widths[i], cell.codePointCount(0, cell.length()));
        areNumbers[i] &= shown.isEmpty() || NUMBER.matcher(cell).matches();
      }
      shown.add(cells);
    }
    StringBuilder text = new StringBuilder();
    for (List<String> cells : shown) {
      StringBuilder line = new StringBuilder();
      // The padding after the last value is dropped, and the value's own spaces are not.
      int end = 0;
      for (int i = 0; i < columns; i++) {
        String cell = cells.get(i);
        String space = " ".repeat(widths[i] - cell.codePointCount(0, cell.length()));
        line.append(i == 0 ? "" : "  ").append(areNumbers[i] ? space : "").append(cell);
        end = cell.isEmpty() ? end : line.length();
        line.append(areNumbers[i] ? "" : space);
      }
      text.append(text.isEmpty() ? "" : "\n").append(line, 0, end);
    }
    return text.toString();
  }
}

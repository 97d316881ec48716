package dev.gamut.importing.records;

import dev.gamut.base.Text;
import dev.gamut.importing.records.CsvHeader.ColumnTypes;
import dev.gamut.importing.records.CsvHeader.Row;
import dev.gamut.importing.records.ImportFileSettings.Decimal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Detects CSV files whose first row is a record, as many databases export them, and names their
/// columns.
final class HeaderlessCsvDetector {
  private static final Pattern YEAR = Pattern.compile("(19|20)\\d\\d");
  private static final Pattern ID =
      Pattern.compile("\\{?[0-9a-fA-F]{8}-([0-9a-fA-F]{4}-){3}[0-9a-fA-F]{12}}?|[0-9a-fA-F]{16,}");

  private HeaderlessCsvDetector() {}

  /// Whether a row is like those below it: some cell has digits, and all others of its column are
  /// numbers, dates or ids of the same form.
  static boolean isRecord(List<Row> rows) {
    for (int i = 0; i < rows.getFirst().cells().size(); i++) {
      if (isLikeThoseBelow(rows, i)) {
        return true;
      }
    }
    return false;
  }

  static boolean isLikeThoseBelow(List<Row> rows, int column) {
    String first = rows.getFirst().cell(column);
    if (first.chars().noneMatch(Character::isDigit)) {
      return false;
    }
    String form = form(first);
    return rows.stream()
        .map(row -> row.cell(column))
        .allMatch(cell -> cell.isEmpty() || form(cell).equals(form));
  }

  /// Years are often the names of columns, above other numbers.
  private static String form(String cell) {
    if (YEAR.matcher(cell).matches()) {
      return "year";
    }
    if (Decimal.POINT.json(cell) != null || Decimal.COMMA.json(cell) != null) {
      return "number";
    }
    return ID.matcher(cell).matches()
        ? "id"
        : cell.replaceAll("\\p{L}+", "a").replaceAll("\\p{Nd}+", "0");
  }

  /// What names the columns of such a row.
  static String advice(Row row, String keyField) {
    boolean isValue = row.cells().contains(keyField);
    List<String> names = new ArrayList<>();
    names.add(isValue ? "id" : keyField);
    for (int i = 2; i <= row.cells().size(); i++) {
      names.add("column" + i);
    }
    return "--columns " + String.join(",", names) + (isValue ? ", without --key" : "");
  }

  /// The header that `--columns` stands for. A row with just these names is a header all the same,
  /// as above the rows that an import rejected.
  static CsvHeader named(String name, byte[] head, ImportFileSettings options, String keyField)
      throws IOException {
    List<String> names = options.columns().stream().map(String::strip).toList();
    String key = key(names, keyField);
    char best = options.delimiters().charAt(0);
    long bestCount = -1;
    int width = 0;
    for (char delimiter : options.delimiters().toCharArray()) {
      List<Row> rows = CsvHeader.first(name, head, delimiter);
      List<ColumnTypes> types = List.of();
      for (Row row : rows.subList(0, Math.min(2, rows.size()))) {
        if (String.join("\n", row.cells()).equalsIgnoreCase(String.join("\n", names))) {
          return new CsvHeader(delimiter, row.line(), names, key, types);
        }
        types = ColumnTypes.of(row.cells());
      }
      long count = rows.stream().filter(row -> row.cells().size() == names.size()).count();
      if (count > bestCount) {
        best = delimiter;
        bestCount = count;
      }
      width = Math.max(width, rows.isEmpty() ? 0 : rows.getLast().cells().size());
    }
    if (bestCount == 0 && width > 0) {
      throw new InputException(
          Text.format("--columns lists %d columns, but %s has %d", names.size(), name, width),
          "List all columns, in order.");
    }
    return new CsvHeader(best, 0, names, key, List.of());
  }

  private static String key(List<String> names, String keyField) {
    Set<String> seen = new HashSet<>();
    for (String column : names) {
      if (!column.isEmpty() && !seen.add(column)) {
        throw new InputException(
            "--columns lists " + column + " twice", "Field names must be unique.");
      }
    }
    String key = CsvHeader.key(names, keyField);
    if (key == null) {
      throw new InputException(
          "--columns does not include the key column, " + keyField,
          "Give a column that name, or specify the key column: --key '" + names.getFirst() + "'");
    }
    return key;
  }
}

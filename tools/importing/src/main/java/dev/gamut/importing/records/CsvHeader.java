package dev.gamut.importing.records;

import de.siegmar.fastcsv.reader.CsvRecord;
import dev.gamut.base.Text;
import dev.gamut.importing.records.ImportFileSettings.Decimal;
import dev.gamut.importing.records.ImportInputFile.Rows;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The column names of a CSV file. The header is the first row that contains the key column; the
/// rows above it are not records.
///
/// @param line the line on which the header starts
/// @param key the name of the key column, as the file spells it
/// @param types the column types that a row above the header declares; empty without such a row
record CsvHeader(
    char delimiter, long line, List<String> names, String key, List<ColumnTypes> types) {
  /// Titles and remarks above a header are short.
  private static final int ROWS_MAX = 50;

  /// @param cells without the spaces around them
  record Row(long line, List<String> cells) {
    String cell(int column) {
      return column < cells.size() ? cells.get(column) : "";
    }

    private List<String> filled() {
      return cells.stream().filter(each -> !each.isEmpty()).toList();
    }
  }

  /// @param head the beginning of the file, whole lines
  static CsvHeader find(String name, byte[] head, ImportFileSettings options, String keyField)
      throws IOException {
    if (!options.columns().isEmpty()) {
      return HeaderlessCsvDetector.named(name, head, options, keyField);
    }
    CsvHeader found = null;
    List<Row> fromHeader = List.of();
    List<Row> fromWidest = List.of(new Row(0, List.of()));
    for (char delimiter : options.delimiters().toCharArray()) {
      List<Row> rows = first(name, head, delimiter);
      List<ColumnTypes> types = List.of();
      for (int i = 0; i < rows.size(); i++) {
        Row row = rows.get(i);
        if (row.filled().size() > fromWidest.getFirst().filled().size()) {
          fromWidest = rows.subList(i, rows.size());
        }
        String key = key(row.cells(), keyField);
        if (key != null) {
          if (found == null || row.cells().size() > found.names().size()) {
            found = new CsvHeader(delimiter, row.line(), row.cells(), key, types);
            fromHeader = rows.subList(i, rows.size());
          }
          break;
        }
        types = row.filled().isEmpty() ? types : ColumnTypes.of(row.cells());
      }
    }
    if (found == null) {
      throw missing(name, fromWidest, keyField);
    }
    found.requireNames(name, fromHeader);
    found.requireDifferent(name);
    return found;
  }

  /// The first rows, as this character divides them.
  static List<Row> first(String name, byte[] head, char delimiter) throws IOException {
    Rows rows = new Rows(name, new ByteArrayInputStream(head), delimiter, Rows.QUOTE);
    List<Row> first = new ArrayList<>();
    for (CsvRecord row = next(rows); row != null && first.size() < ROWS_MAX; row = next(rows)) {
      first.add(
          new Row(
              row.getStartingLineNumber(), row.getFields().stream().map(String::strip).toList()));
    }
    return first;
  }

  /// With a wrong delimiter the quotes may seem wrong: that row is not the header then.
  private static @Nullable CsvRecord next(Rows rows) throws IOException {
    try {
      return rows.next();
    } catch (InputException _) {
      return null;
    }
  }

  static @Nullable String key(List<String> names, String keyField) {
    if (names.contains(keyField)) {
      return keyField;
    }
    return names.stream().filter(keyField::equalsIgnoreCase).findFirst().orElse(null);
  }

  /// @param rows from the one on that has the most cells
  private static InputException missing(String name, List<Row> rows, String keyField) {
    List<String> widest = rows.getFirst().filled();
    if (widest.size() < 2) {
      return new InputException(
          name + " is neither JSON nor CSV with a column named " + keyField,
          "The supported formats are JSON Lines, JSON arrays, CSV and TSV, optionally compressed"
              + " with gzip. Specify the key column with --key. If the file has no header, list"
              + " its columns with --columns.");
    }
    if (HeaderlessCsvDetector.isRecord(rows)) {
      return new InputException(
          noHeader(name, rows.getFirst()),
          "List the columns in order: " + HeaderlessCsvDetector.advice(rows.getFirst(), keyField));
    }
    return new InputException(
        Text.format(
            "%s looks like CSV, but has no column named %s; its columns are %s",
            name, keyField, String.join(", ", widest)),
        Text.format(
            "Specify the key column: --key '%s'. If that line is data rather than a header, list"
                + " the columns: %s",
            widest.getFirst(), HeaderlessCsvDetector.advice(rows.getFirst(), keyField)));
  }

  private static String noHeader(String name, Row row) {
    return Text.format(
        "%s appears to have no header: line %d (%s) looks like the records below it",
        name, row.line(), String.join(", ", row.filled()));
  }

  /// Whoever takes a value for the name of the keys would lose the first record.
  private void requireNames(String name, List<Row> rows) {
    if (types.isEmpty()
        && rows.size() > 1
        && HeaderlessCsvDetector.isLikeThoseBelow(rows, names.indexOf(key))) {
      throw new InputException(
          noHeader(name, rows.getFirst()),
          Text.format(
              "List the columns in order: %s. If that line is the header, use: --columns %s --key"
                  + " '%s'",
              HeaderlessCsvDetector.advice(rows.getFirst(), key), String.join(",", names), key));
    }
  }

  private void requireDifferent(String name) {
    Set<String> seen = new HashSet<>();
    for (String column : names) {
      if (!column.isEmpty() && !seen.add(column)) {
        throw new InputException(
            Text.format("%s has two columns named %s in line %d", name, column, line),
            "Field names must be unique. Rename one of the columns.");
      }
    }
  }

  /// The column of that name, as the file writes it.
  String column(String option, String asked) {
    String column = key(names, asked);
    if (column == null) {
      throw new InputException(
          Text.format("%s refers to column %s, which does not exist", option, asked),
          "Available columns: " + String.join(", ", names) + ".");
    }
    return column;
  }

  List<Column> columns() {
    List<Column> columns = new ArrayList<>();
    names.forEach(column -> columns.add(new Column(column)));
    return columns;
  }

  /// One of them.
  String separatorName() {
    return switch (delimiter) {
      case '\t' -> "tab";
      case ',' -> "comma";
      case ';' -> "semicolon";
      default -> separator();
    };
  }

  String separator() {
    return switch (delimiter) {
      case '\t' -> "tabs";
      case ',' -> "commas";
      case ';' -> "semicolons";
      default -> Text.format("'%c'", delimiter);
    };
  }

  /// What is known of a column of a table: whether all that it holds are numbers, and how those are
  /// written.
  static final class Column {
    /// A cell, with the line where its row begins.
    record Cell(long line, String text) {}

    final String name;
    private final boolean[] isNumber = {true, true};
    private boolean hasNumber;
    private @Nullable Cell text;
    private @Nullable Cell ambiguous;
    private @Nullable Cell marked;

    Column(String name) {
      this.name = name;
    }

    void see(long line, String cell) {
      if (cell.isEmpty()) {
        return;
      }
      String point = Decimal.POINT.json(cell);
      String comma = Decimal.COMMA.json(cell);
      isNumber[Decimal.POINT.ordinal()] &= point != null;
      isNumber[Decimal.COMMA.ordinal()] &= comma != null;
      hasNumber |= point != null || comma != null;
      if (point == null && comma == null) {
        text = text == null ? new Cell(line, cell) : text;
      } else if (point == null || comma == null) {
        marked = marked == null ? new Cell(line, cell) : marked;
      } else if (!point.equals(comma)) {
        ambiguous = ambiguous == null ? new Cell(line, cell) : ambiguous;
      }
    }

    boolean holdsNumbers(Decimal decimal) {
      return hasNumber && isNumber[decimal.ordinal()];
    }

    /// Whether no row has anything there.
    boolean isEmpty() {
      return !hasNumber && text == null;
    }

    /// A number that can be written so in one way only, in a column of such numbers.
    @Nullable Cell evidence(Decimal decimal) {
      return holdsNumbers(decimal) ? marked : null;
    }

    /// A number such as 1.234, which is another one where people write a decimal comma.
    @Nullable Cell ambiguous() {
      return marked == null && holdsNumbers(Decimal.POINT) ? ambiguous : null;
    }

    /// What stands beside numbers and keeps the column from being one of numbers.
    @Nullable Cell mixed() {
      boolean isText = !holdsNumbers(Decimal.POINT) && !holdsNumbers(Decimal.COMMA);
      return hasNumber && isText ? (text == null ? marked : text) : null;
    }
  }

  /// A row above a header that says what its columns hold, as the rows that an import rejected have
  /// it: the few that are left may not show it any more.
  ///
  ///     (text);(number with comma)
  ///     Zip;Price
  ///     8001;12,50
  enum ColumnTypes {
    TEXT("(text)"),
    NUMBER_POINT("(number with point)"),
    NUMBER_COMMA("(number with comma)"),

    /// Nothing but the rejected rows can tell.
    OPEN("(empty)");

    private final String word;

    ColumnTypes(String word) {
      this.word = word;
    }

    String word() {
      return word;
    }

    static ColumnTypes number(Decimal decimal) {
      return decimal == Decimal.COMMA ? NUMBER_COMMA : NUMBER_POINT;
    }

    /// Of each column; empty for any other row. Spreadsheets add empty cells at the end.
    static List<ColumnTypes> of(List<String> cells) {
      List<ColumnTypes> types =
          cells.stream()
              .flatMap(cell -> List.of(values()).stream().filter(type -> type.word.equals(cell)))
              .toList();
      boolean isEach = cells.subList(types.size(), cells.size()).stream().allMatch(String::isEmpty);
      return isEach ? types : List.of();
    }
  }
}

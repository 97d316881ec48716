package dev.gamut.importing.records;

import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.base.Text;
import dev.gamut.importing.records.CsvHeader.Column;
import dev.gamut.importing.records.CsvHeader.ColumnTypes;
import dev.gamut.importing.records.ImportFileSettings.Decimal;
import dev.gamut.importing.records.ImportInputFile.Rows;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts the rows of a CSV file to documents, with a field for each cell that is not empty.
///
/// A column is numeric only if all its cells are: one that contains `27`, `03` and `LA` is text.
/// All rows are therefore examined before the first is returned, or as many as fit in memory if the
/// input can be read only once.
final class CsvDocumentConverter implements ImportRecordReader {
  /// Characters of a cell that a message has.
  private static final int SHOWN_MAX = 40;

  /// Of what can be read only once, kept in memory to look at it.
  private static final long AHEAD_CHARS = 32 << 20;

  private static final int ROW_OVERHEAD = 64;
  private static final Pattern TOTAL =
      Pattern.compile("(?i)(grand |sub-?)?totals?|sum|summe|gesamt|total général|totale");

  /// As keys are.
  private static final Pattern ONE_WORD = Pattern.compile("[\\p{L}\\p{N}]\\S*");

  private final String name;
  private final Rows rows;
  private final CsvHeader header;
  private final List<Column> columns;
  private final boolean[] areNumbers;
  private final List<String> numbers;
  private final List<String> texts;
  private final Decimal decimal;
  private final Deque<CsvRecord> ahead = new ArrayDeque<>();

  /// @param before the same rows, to look at them; null if they can be read only once
  CsvDocumentConverter(
      String name, Rows rows, @Nullable Rows before, CsvHeader header, ImportFileSettings options)
      throws IOException {
    this.name = name;
    this.rows = rows;
    this.header = header;
    columns = header.columns();
    look(before);
    texts = asked("--text", options.texts());
    List<ColumnTypes> types = header.types();
    Decimal asked = options.decimalMark();
    if (asked == null && types.contains(ColumnTypes.NUMBER_COMMA)) {
      asked = Decimal.COMMA;
    } else if (asked == null && types.contains(ColumnTypes.NUMBER_POINT)) {
      asked = Decimal.POINT;
    }
    decimal = asked != null ? asked : decimal();
    areNumbers = new boolean[columns.size()];
    numbers = asked("--number", options.numbers());
    for (int i = 0; i < areNumbers.length; i++) {
      Column column = columns.get(i);
      boolean isKnown = i < types.size() && types.get(i) != ColumnTypes.OPEN;
      boolean holdsNumbers =
          isKnown ? types.get(i) != ColumnTypes.TEXT : column.holdsNumbers(decimal);
      boolean isNumber = holdsNumbers || numbers.contains(column.name);
      areNumbers[i] = isNumber && !texts.contains(column.name);
    }
  }

  private List<String> asked(String option, List<String> names) {
    return names.stream().map(column -> header.column(option, column)).toList();
  }

  private void look(@Nullable Rows before) throws IOException {
    long chars = 0;
    while (before != null || chars < AHEAD_CHARS) {
      CsvRecord row = before == null ? rows.next() : before.next();
      if (row == null) {
        return;
      }
      if (row.getStartingLineNumber() > header.line()) {
        look(row);
        if (before == null) {
          ahead.add(row);
          chars += ROW_OVERHEAD;
          for (int i = 0; i < row.getFieldCount(); i++) {
            chars += row.getField(i).length();
          }
        }
      }
    }
  }

  /// A row without a key, as one of units, is not imported, and says nothing of its columns; nor do
  /// totals, remarks, and rows whose cells have moved because a comma in them has no quotes.
  private void look(CsvRecord row) {
    int key = header.names().indexOf(header.key());
    if (key < row.getFieldCount()
        && !row.getField(key).isBlank()
        && isBlank(row, columns.size())
        && !isTotal(row)
        && !isRemark(row)) {
      for (int i = 0; i < Math.min(columns.size(), row.getFieldCount()); i++) {
        columns.get(i).see(row.getStartingLineNumber(), row.getField(i).strip());
      }
    }
  }

  /// As the numbers of the file show.
  private Decimal decimal() {
    Column.Cell point = null;
    Column.Cell comma = null;
    Column doubtful = null;
    for (Column column : columns) {
      if (texts.contains(column.name)) {
        continue;
      }
      point = point == null ? column.evidence(Decimal.POINT) : point;
      comma = comma == null ? column.evidence(Decimal.COMMA) : comma;
      Column.Cell cell = column.ambiguous();
      // Where commas separate columns, a point stands before decimals.
      boolean isClear = cell == null || (header.delimiter() == ',' && cell.text().indexOf(',') < 0);
      doubtful = isClear || doubtful != null ? doubtful : column;
    }
    if (point != null && comma != null) {
      throw new InputException(
          Text.format(
              "%s uses two decimal separators: %s in line %d, and %s in line %d",
              name, point.text(), point.line(), comma.text(), comma.line()),
          "Specify --decimal point or --decimal comma. Values in the other format are imported as"
              + " text.");
    }
    Column.Cell cell = doubtful == null ? null : doubtful.ambiguous();
    if (point == null && comma == null && doubtful != null && cell != null) {
      throw new InputException(
          Text.format(
              "%s has the ambiguous number %s in column %s, line %d: it is %s with a decimal"
                  + " point and %s with a decimal comma",
              name,
              cell.text(),
              doubtful.name,
              cell.line(),
              Decimal.POINT.json(cell.text()),
              Decimal.COMMA.json(cell.text())),
          "Specify --decimal point, --decimal comma, or --text '" + doubtful.name + "'");
    }
    return comma != null ? Decimal.COMMA : Decimal.POINT;
  }

  @Override
  public @Nullable ImportRecord next() throws IOException {
    CsvRecord row = ahead.isEmpty() ? rows.next() : ahead.remove();
    while (row != null && (row.getStartingLineNumber() <= header.line() || isBlank(row, 0))) {
      row = ahead.isEmpty() ? rows.next() : ahead.remove();
    }
    return row == null ? null : entry(row);
  }

  private static boolean isBlank(CsvRecord row, int from) {
    for (int i = from; i < row.getFieldCount(); i++) {
      if (!row.getField(i).isBlank()) {
        return false;
      }
    }
    return true;
  }

  /// Below the data of a sheet often stands their sum, with a word for it where the keys are.
  private boolean isTotal(CsvRecord row) {
    long filled = row.getFields().stream().filter(cell -> !cell.isBlank()).count();
    int key = header.names().indexOf(header.key());
    return filled < columns.size()
        && header.types().isEmpty()
        && key < row.getFieldCount()
        && TOTAL.matcher(row.getField(key).strip()).matches();
  }

  /// Rows that an import rejected may hold what their column did not, such as the word for a total.
  private boolean mayBeText(int column) {
    return !header.types().isEmpty() && !numbers.contains(columns.get(column).name);
  }

  /// Programs leave out empty cells at the end of a row, so one cell may be all of a record. People
  /// write remarks below a table.
  private boolean isRemark(CsvRecord row) {
    return row.getFieldCount() == 1
        && columns.size() > 1
        && !ONE_WORD.matcher(row.getField(0).strip()).matches();
  }

  private ImportRecord entry(CsvRecord row) {
    Map<String, Object> fields = new LinkedHashMap<>();
    String error = error(row);
    int cells = isBlank(row, columns.size()) ? Math.min(columns.size(), row.getFieldCount()) : 0;
    for (int i = 0; i < cells; i++) {
      String cell = row.getField(i).strip();
      String column = columns.get(i).name;
      if (cell.isEmpty()) {
        continue;
      }
      String number = areNumbers[i] ? decimal.json(cell) : null;
      if (areNumbers[i] && number == null && error.isEmpty() && !mayBeText(i)) {
        error =
            Text.format(
                "%s in column %s is not a number; use --text '%s' to import it as text",
                cell, column, column);
      }
      fields.put(column, number == null ? cell : new Json.Raw(number));
    }
    Object document = fields.isEmpty() ? row.getFields() : fields;
    Bytes json = Bytes.utf8(Json.write(document));
    return new ImportRecord(row.getStartingLineNumber(), json, error, row.getFields());
  }

  @Override
  public Bytes head() {
    List<String> types = new ArrayList<>();
    for (int i = 0; i < areNumbers.length; i++) {
      boolean isOpen = columns.get(i).isEmpty() && !texts.contains(columns.get(i).name);
      ColumnTypes other = isOpen ? ColumnTypes.OPEN : ColumnTypes.TEXT;
      types.add((areNumbers[i] ? ColumnTypes.number(decimal) : other).word());
    }
    return Bytes.concat(line(types), line(header.names()));
  }

  @Override
  public Bytes line(ImportRecord entry) {
    return line(entry.cells());
  }

  private Bytes line(List<String> cells) {
    StringWriter line = new StringWriter();
    CsvWriter.builder()
        .fieldSeparator(header.delimiter())
        .lineDelimiter(LineDelimiter.LF)
        .bufferSize(0)
        .build(line)
        .writeRecord(cells);
    return Bytes.utf8(line.toString());
  }

  private String error(CsvRecord row) {
    if (!isBlank(row, columns.size())) {
      return Text.format("%d cells, but the header has %d", row.getFieldCount(), columns.size());
    }
    if (isRemark(row)) {
      return Text.format(
          "one cell, but the header has %d: the line looks like a comment; if it is data, append"
              + " a %s",
          columns.size(), header.separatorName());
    }
    if (isTotal(row)) {
      return "the line looks like a row of totals; import the rejects file to include it";
    }
    for (int i = 0; i < row.getFieldCount(); i++) {
      if (row.getField(i).indexOf('\ufffd') >= 0) {
        return "invalid UTF-8 in " + row.getField(i);
      }
      if (i < columns.size() && columns.get(i).name.isEmpty() && !row.getField(i).isBlank()) {
        return Text.format("%s is in column %d, which has no name", row.getField(i), i + 1);
      }
    }
    return "";
  }

  private static String shown(String cell) {
    return cell.length() <= SHOWN_MAX ? cell : cell.substring(0, SHOWN_MAX) + "…";
  }

  @Override
  public String note() {
    List<String> numbers = new ArrayList<>();
    List<String> mixed = new ArrayList<>();
    for (int i = 0; i < areNumbers.length; i++) {
      Column column = columns.get(i);
      Column.Cell text = column.mixed();
      if (areNumbers[i]) {
        numbers.add(column.name);
      } else if (text != null) {
        mixed.add(Text.format("%s (%s in line %d)", column.name, shown(text.text()), text.line()));
      }
    }
    return Text.format(
        "%s is CSV delimited by %s%s; numeric columns: %s%s",
        name,
        header.separator(),
        decimal == Decimal.COMMA ? " and a decimal comma" : "",
        numbers.isEmpty() ? "none" : String.join(", ", numbers),
        mixed.isEmpty() ? "" : "; mixed columns imported as text: " + String.join(", ", mixed));
  }
}

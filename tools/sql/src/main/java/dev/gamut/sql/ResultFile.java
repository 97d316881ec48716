package dev.gamut.sql;

import dev.gamut.schema.SqlType.Scalar;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The file that `--to` names: CSV, JSON Lines or Parquet, by its extension.
///
/// @param isForSpreadsheet whether CSV cells are protected from conversion and evaluation
public record ResultFile(Path path, SqlQueryResult.Encoding encoding, boolean isForSpreadsheet) {
  private static final Pattern NEEDS_QUOTES = Pattern.compile("^$|[,\"#\r\n]");

  /// Spreadsheets in many locales also split cells at these.
  private static final Pattern OTHER_SEPARATORS = Pattern.compile("[;\t]");

  /// Text that a spreadsheet may take for a formula, number, date, time or boolean.
  private static final Pattern CONVERTED =
      Pattern.compile(
          "(?is)[^\\p{L}_].*|true|false|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov"
              + "|dec)[a-z]*\\W*\\d.*");

  /// Spreadsheets round numbers to this many significant digits.
  private static final int SPREADSHEET_DIGITS = 15;

  /// Tells spreadsheets that the file is UTF-8.
  private static final char BYTE_ORDER_MARK = 0xfeff;

  public static ResultFile of(Path path, boolean isForSpreadsheet) {
    String name = path.toString().toLowerCase(Locale.ROOT);
    SqlQueryResult.Encoding encoding =
        switch (name.substring(Math.max(0, name.lastIndexOf('.')))) {
          case ".csv" -> SqlQueryResult.Encoding.TEXT;
          case ".json" -> SqlQueryResult.Encoding.JSON;
          case ".parquet" -> SqlQueryResult.Encoding.PARQUET;
          default ->
              throw QueryException.usage(
                  "the extension of " + path + " is not a supported format",
                  "Specify a file that ends in .csv, .json or .parquet.");
        };
    return new ResultFile(path, encoding, isForSpreadsheet);
  }

  public void write(SqlQueryResult result) throws IOException {
    if (encoding == SqlQueryResult.Encoding.PARQUET) {
      try (OutputStream out = Files.newOutputStream(path)) {
        Files.copy(result.file(), out);
      }
      return;
    }
    try (Writer out = Files.newBufferedWriter(path, StandardCharsets.UTF_8)) {
      if (encoding == SqlQueryResult.Encoding.JSON) {
        result.forEachObject(row -> out.append(row).append('\n'));
      } else {
        writeCsv(result, out);
      }
    }
  }

  private void writeCsv(SqlQueryResult result, Writer out) throws IOException {
    if (isForSpreadsheet) {
      out.append(BYTE_ORDER_MARK);
    }
    out.append(String.join(",", result.names().stream().map(name -> cell(name, false)).toList()));
    out.append('\n');
    List<Boolean> areValues =
        result.columns().stream()
            .map(column -> column.type() instanceof Scalar scalar && isNative(scalar))
            .toList();
    result.forEachRow(
        row -> {
          List<String> cells = new ArrayList<>();
          for (int i = 0; i < row.size(); i++) {
            cells.add(cell(row.get(i), areValues.get(i)));
          }
          out.append(String.join(",", cells)).append('\n');
        });
  }

  /// Returns whether a spreadsheet should convert values of this type to its own.
  private static boolean isNative(Scalar type) {
    return type.isNumeric() || type.name().equals("BOOLEAN") || type.name().equals("DATE");
  }

  /// NULL is an empty cell, and the empty string is a pair of quotes.
  private String cell(@Nullable String value, boolean isNative) {
    if (value == null) {
      return "";
    }
    boolean isProtected =
        isForSpreadsheet && (isNative ? isTooPrecise(value) : CONVERTED.matcher(value).matches());
    String text = isProtected ? "'" + value : value;
    boolean isQuoted =
        NEEDS_QUOTES.matcher(text).find()
            || (isForSpreadsheet && OTHER_SEPARATORS.matcher(text).find());
    return isQuoted ? '"' + text.replace("\"", "\"\"") + '"' : text;
  }

  private static boolean isTooPrecise(String number) {
    String digits = number.replaceAll("e.*|\\D", "").replaceAll("^0+|0+$", "");
    return digits.length() > SPREADSHEET_DIGITS || number.equals("-inf") || number.equals("-nan");
  }
}

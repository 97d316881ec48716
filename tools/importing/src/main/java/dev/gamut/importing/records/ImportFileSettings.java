package dev.gamut.importing.records;

import dev.gamut.base.Text;
import java.nio.charset.Charset;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Specifies how to read a file. A setting that is null or empty is detected from the content. Each
/// is validated when it is first needed, so the CSV settings are ignored for a JSON file.
///
/// @param encoding the name of a character set
/// @param delimiter the column delimiter: one character, or `tab`
/// @param columns the column names of a CSV file without a header
/// @param decimal the decimal separator: `point` or `comma`
/// @param texts the columns to read as text
/// @param numbers the columns to read as numbers
public record ImportFileSettings(
    @Nullable Format format,
    @Nullable String encoding,
    @Nullable String delimiter,
    List<String> columns,
    @Nullable String decimal,
    List<String> texts,
    List<String> numbers) {
  /// The format of a file.
  public enum Format {
    json,
    csv,
    tsv
  }

  public ImportFileSettings {
    columns = List.copyOf(columns);
    texts = List.copyOf(texts);
    numbers = List.copyOf(numbers);
  }

  @Nullable Charset charset() {
    try {
      return encoding == null ? null : Charset.forName(encoding);
    } catch (IllegalArgumentException _) {
      throw new InputException(
          "unknown encoding " + encoding, "Examples: UTF-8, UTF-16LE, windows-1252.");
    }
  }

  @Nullable Decimal decimalMark() {
    if (decimal == null) {
      return null;
    }
    return switch (decimal) {
      case "point" -> Decimal.POINT;
      case "comma" -> Decimal.COMMA;
      default ->
          throw new InputException(
              "--decimal is " + decimal, "Use `point`, as in 1.5, or `comma`, as in 1,5.");
    };
  }

  /// The characters that may separate columns.
  String delimiters() {
    if (delimiter == null) {
      return format == Format.tsv ? "\t" : ",;\t|";
    }
    String meant = delimiter.equals("\\t") || delimiter.equals("tab") ? "\t" : delimiter;
    if (meant.length() != 1 || "\"\r\n".contains(meant)) {
      throw new InputException(
          "--delimiter is '" + delimiter + "', but must be a single character",
          "For a tab, use `tab`.");
    }
    return meant;
  }

  boolean isTable() {
    return format == Format.csv
        || format == Format.tsv
        || (format == null && (delimiter != null || !columns.isEmpty()));
  }

  /// The decimal separator of numbers. The other mark, or a no-break space as spreadsheets write
  /// it, may separate thousands.
  enum Decimal {
    POINT('.', ','),
    COMMA(',', '.');

    /// Whole numbers with more digits are ids, and programs would round them.
    private static final int DIGITS_MAX = 15;

    private static final String SPACES = "\u00a0\u202f";

    private final Pattern groups;
    private final Pattern number;

    Decimal(char mark, char group) {
      groups = Pattern.compile("[" + group + SPACES + "]");
      number =
          Pattern.compile(
              Text.format(
                  "(-?(?:0|[1-9][0-9]{0,%d}|[1-9][0-9]{0,2}(?:[%s][0-9]{3}){1,4}"
                      + "|[1-9][0-9]{0,2}(?:["
                      + SPACES
                      + "][0-9]{3}){1,4}))"
                      + "(?:[%s]([0-9]+))?([eE][+-]?[0-9]{1,3})?",
                  DIGITS_MAX - 1,
                  group,
                  mark));
    }

    /// The number that a cell holds, as JSON writes it; null if it holds none. What begins with a
    /// zero or a plus, as postal codes and telephone numbers do, is none.
    @Nullable String json(String cell) {
      if (cell.isEmpty() || cell.charAt(cell.length() - 1) > '9' || cell.charAt(0) > '9') {
        return null;
      }
      Matcher matcher = number.matcher(cell);
      if (!matcher.matches()) {
        return null;
      }
      String whole = groups.matcher(matcher.group(1)).replaceAll("");
      String decimals = matcher.group(2);
      String exponent = matcher.group(3);
      return whole + (decimals == null ? "" : "." + decimals) + (exponent == null ? "" : exponent);
    }
  }
}

package dev.gamut.cli.importing;

import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// How a file is to be read, where it does not say so itself.
public final class FileOptions {
  /// What a file holds.
  public enum Format {
    json,
    csv,
    tsv
  }

  @Option(
      names = "--format",
      paramLabel = "json|csv|tsv",
      description = "The file format. Default: detected from the content.")
  @Nullable Format format;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description =
          "The character encoding, such as windows-1252. Default: UTF-8, or UTF-16 if detected.")
  private @Nullable String encoding;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      description =
          "CSV: the column delimiter. Default: detected (comma, semicolon, tab or vertical bar).")
  private @Nullable String delimiter;

  @Option(
      names = "--columns",
      paramLabel = "NAME",
      split = ",",
      description = "CSV without a header: the column names, in order.")
  List<String> columns = new ArrayList<>();

  @Option(
      names = "--decimal",
      paramLabel = "point|comma",
      description = "CSV: the decimal separator. Default: detected from the numbers in the file.")
  private @Nullable String decimal;

  @Option(
      names = "--text",
      paramLabel = "COLUMN",
      split = ",",
      description = "CSV: columns to import as text, even if they contain only numbers.")
  List<String> texts = new ArrayList<>();

  @Option(
      names = "--number",
      paramLabel = "COLUMN",
      split = ",",
      description =
          "CSV: columns to import as numbers. Rows with other values in them are rejected.")
  List<String> numbers = new ArrayList<>();

  @Nullable Charset charset() {
    try {
      return encoding == null ? null : Charset.forName(encoding);
    } catch (IllegalArgumentException _) {
      throw CommandException.usage(
          "unknown encoding " + encoding, "Examples: UTF-8, UTF-16LE, windows-1252.");
    }
  }

  @Nullable Decimal decimal() {
    if (decimal == null) {
      return null;
    }
    return switch (decimal) {
      case "point" -> Decimal.POINT;
      case "comma" -> Decimal.COMMA;
      default ->
          throw CommandException.usage(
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
      throw CommandException.usage(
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

  /// Which mark stands before the decimals of a number; the other one may group its thousands, and
  /// so may a space that does not break a line, as spreadsheets write it.
  public enum Decimal {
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

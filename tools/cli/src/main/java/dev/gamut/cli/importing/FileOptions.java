package dev.gamut.cli.importing;

import dev.gamut.importing.records.ImportFileSettings;
import dev.gamut.importing.records.ImportFileSettings.Format;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that specify the format of an input file, where it cannot be detected.
public final class FileOptions {
  @Option(
      names = "--format",
      paramLabel = "json|csv|tsv",
      description = "The file format. Default: detected from the content.")
  private @Nullable Format format;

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
  private List<String> columns = new ArrayList<>();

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
  private List<String> texts = new ArrayList<>();

  @Option(
      names = "--number",
      paramLabel = "COLUMN",
      split = ",",
      description =
          "CSV: columns to import as numbers. Rows with other values in them are rejected.")
  private List<String> numbers = new ArrayList<>();

  /// Returns the values of the options.
  public ImportFileSettings settings() {
    return new ImportFileSettings(format, encoding, delimiter, columns, decimal, texts, numbers);
  }
}

package dev.gamut.importing.records;

import dev.gamut.base.Bytes;
import dev.gamut.importing.records.FileEncodingDetector.Lines;
import java.util.List;

/// A record of an input file, with the number of its first line.
///
/// @param text the JSON document, or the original text if the record is malformed
/// @param error why the record is not a document; empty if no error has been found yet
/// @param cells the original cells of a CSV row; empty for a JSON record
public record ImportRecord(long line, Bytes text, String error, List<String> cells) {
  /// Longer than any value may be: longer records are cut there.
  public static final int SIZE_MAX = Lines.SIZE_MAX;

  public ImportRecord(long line, Bytes text, String error) {
    this(line, text, error, List.of());
  }

  public static ImportRecord of(long line, Bytes text) {
    return new ImportRecord(line, text, "");
  }
}

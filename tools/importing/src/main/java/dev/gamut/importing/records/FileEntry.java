package dev.gamut.importing.records;

import dev.gamut.base.Bytes;
import dev.gamut.importing.records.Encodings.Lines;
import java.util.List;

/// A record of a file, from the line where it begins.
///
/// @param text the JSON document; what there was instead, if there is trouble
/// @param error why it is no document; empty when it is one, as far as is known yet
/// @param cells of a row of a table, as they were; none of a JSON document
public record FileEntry(long line, Bytes text, String error, List<String> cells) {
  /// Longer than any value may be: longer records are cut there.
  public static final int SIZE_MAX = Lines.SIZE_MAX;

  public FileEntry(long line, Bytes text, String error) {
    this(line, text, error, List.of());
  }

  public static FileEntry of(long line, Bytes text) {
    return new FileEntry(line, text, "");
  }
}

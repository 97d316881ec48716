package dev.gamut.importing.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.cli.importing.FileOptions;
import dev.gamut.fuzz.Inputs;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine;

/// The result of reading an input as `gamut import` does.
///
/// @param isRejected whether the input was rejected after these entries
record ImportedRecords(List<ImportRecord> entries, boolean isRejected) {
  /// The readers allocate buffers of a fixed size, and the targets read each input several times.
  static long allocationMax(int inputLength) {
    return (24 << 20) + 10_000L * inputLength;
  }

  /// Reads an input from a file and, in small parts, from standard input, which must agree.
  static ImportedRecords fromFileAndPipe(Bytes input, ImportFileSettings options)
      throws IOException {
    Path file = Files.createTempFile("gamut-fuzz", null);
    try {
      ImportedRecords records = read(Files.write(file, input.toByteArray()), options);
      assertEquals(records, fromPipe(input, options), "standard input");
      return records;
    } finally {
      Files.delete(file);
    }
  }

  static ImportedRecords fromPipe(Bytes input, ImportFileSettings options) throws IOException {
    InputStream original = System.in;
    List<ByteArrayInputStream> parts =
        Inputs.split(input, 40).stream()
            .map(part -> new ByteArrayInputStream(part.toByteArray()))
            .toList();
    System.setIn(new SequenceInputStream(Collections.enumeration(parts)));
    try {
      return read(Path.of("-"), options);
    } finally {
      System.setIn(original);
    }
  }

  private static ImportedRecords read(Path file, ImportFileSettings options) throws IOException {
    List<ImportRecord> entries = new ArrayList<>();
    try (ImportInputFile records = new ImportInputFile(file, options, "id")) {
      for (ImportRecord entry = records.next(); entry != null; entry = records.next()) {
        assertTrue(entries.isEmpty() || entries.getLast().line() <= entry.line(), "line order");
        entries.add(entry);
      }
      return new ImportedRecords(entries, false);
    } catch (InputException _) {
      return new ImportedRecords(entries, true);
    }
  }

  static ImportFileSettings options(String... arguments) {
    return CommandLine.populateCommand(new FileOptions(), arguments).settings();
  }
}

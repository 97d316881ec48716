package dev.gamut.mutation;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.mutation.MutantResult.Verdict;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A file with one [MutantResult] per line. Empty lines and lines that start with `#` are ignored.
record MutantSampleFile(Path file) {
  /// Returns the IDs of the mutants in all samples of a directory.
  static Set<String> usedIds(Path directory) throws IOException {
    Set<String> ids = new HashSet<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.tsv")) {
      for (Path each : files) {
        new MutantSampleFile(each).results().forEach(result -> ids.add(result.id()));
      }
    }
    return ids;
  }

  List<MutantResult> results() throws IOException {
    List<MutantResult> results = new ArrayList<>();
    List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).replace("\uFEFF", "");
      try {
        if (!line.isBlank() && !line.startsWith("#")) {
          results.add(MutantResult.parse(line));
        }
      } catch (IllegalArgumentException e) {
        throw new IOException(file + ", line " + (i + 1) + ": " + e.getMessage(), e);
      }
    }
    return results;
  }

  void append(String line) throws IOException {
    // An editor may have removed the final line break.
    String saved = Files.exists(file) ? Files.readString(file) : "";
    String text = (saved.isEmpty() || saved.endsWith("\n") ? "" : "\n") + line + "\n";
    Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  /// Returns the survivors, the count of each verdict, and the share detected.
  String text() throws IOException {
    List<MutantResult> results = results();
    List<String> lines = new ArrayList<>();
    results.stream()
        .filter(result -> result.verdict() != Verdict.DETECTED)
        .forEach(result -> lines.add(result.text()));
    counts(results).forEach((label, count) -> lines.add(Text.format("%5d %s", count, label)));
    long detected = count(results, Verdict.DETECTED);
    long total = results.size() - count(results, Verdict.EQUIVALENT);
    if (total > 0) {
      lines.add(
          Text.format(
              "detected %d of %d non-equivalent mutants (%.0f%%)",
              detected, total, 100.0 * detected / total));
    }
    return String.join("\n", lines);
  }

  Map<String, Object> fields() throws IOException {
    List<MutantResult> results = results();
    return JsonFields.of(
        "sample",
        file.toString(),
        "counts",
        counts(results),
        "mutants",
        results.stream().map(MutantResult::fields).toList());
  }

  private static Map<String, Long> counts(List<MutantResult> results) {
    Map<String, Long> counts = new LinkedHashMap<>();
    for (Verdict verdict : Verdict.values()) {
      counts.put(Text.label(verdict), count(results, verdict));
    }
    return counts;
  }

  private static long count(List<MutantResult> results, Verdict verdict) {
    return results.stream().filter(result -> result.verdict() == verdict).count();
  }
}

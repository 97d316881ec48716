package dev.gamut.simulation.failure;

import dev.gamut.base.Defect;
import dev.gamut.simulation.cluster.RunOptions;
import dev.gamut.simulation.cluster.RunReport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes an open [FailureRecord] for each failing seed. It never changes or deletes a record.
///
/// One bug can fail hundreds of seeds, so the open records of a commit are limited, both in total
/// and for each kind of message. Not thread-safe.
public final class FailureRecorder {
  static final int OPEN_MAX = 20;
  static final int SIMILAR_MAX = 3;

  private final SourceTree.Revision revision;
  private final boolean isCheckout;
  private final @Nullable Path directory;

  /// The records that were only printed. They count toward the limits too.
  private final List<FailureRecord> unwritten = new ArrayList<>();

  /// Reads the revision now, because the source tree may change during a long campaign.
  ///
  /// @param checkout from which the running code was built; null for a release
  /// @param directory for the records; null for that of the checkout, or else to only print them
  public FailureRecorder(@Nullable SourceTree checkout, @Nullable Path directory)
      throws InterruptedException {
    this.revision = checkout == null ? SourceTree.Revision.ofRelease() : checkout.revision();
    this.isCheckout = checkout != null;
    this.directory = directory == null && checkout != null ? checkout.failures() : directory;
  }

  /// Records a failure, and returns text for the user: where the record is, or why there is none.
  /// The text includes a new record unless that was written to a checkout. Throws no I/O error.
  public String record(RunReport failed, RunOptions options) {
    long seed = failed.seed();
    return record(seed, options.replayArguments(seed), String.valueOf(failed.failure()));
  }

  /// @param arguments of `gamut`, to replay the run
  String record(long seed, String arguments, String message) {
    if (Defect.isAnyPlanted()) {
      return "not recorded, because a bug was injected";
    }
    FailureRecord record =
        FailureRecord.open(revision, (isCheckout ? "./gamut " : "gamut ") + arguments, message);
    List<FailureRecord> known = new ArrayList<>(unwritten);
    String unreadable = "";
    try {
      known.addAll(stored());
    } catch (IOException e) {
      unreadable = "cannot read the records in " + directory + " (" + e + ")\n";
    }
    String omitted = whyOmitted(record, known);
    return unreadable + (omitted != null ? omitted : write(record, seed));
  }

  private List<FailureRecord> stored() throws IOException {
    List<FailureRecord> records = new ArrayList<>();
    for (Path file : directory == null ? List.<Path>of() : FailureRecord.filesIn(directory)) {
      records.add(
          FailureRecord.parse(new String(Files.readAllBytes(file), StandardCharsets.UTF_8)));
    }
    return records;
  }

  /// A closed record of another commit is no duplicate: the failure has returned.
  private static @Nullable String whyOmitted(FailureRecord record, List<FailureRecord> known) {
    if (known.stream()
        .filter(record::isSameFailure)
        .anyMatch(same -> same.isOpen() || same.hasSameCommit(record))) {
      return "this failure is already recorded";
    }
    List<FailureRecord> open =
        known.stream().filter(FailureRecord::isOpen).filter(record::hasSameCommit).toList();
    if (open.stream().filter(record::hasSimilarMessage).count() >= SIMILAR_MAX) {
      return "not recorded, because " + SIMILAR_MAX + " similar failures of this commit are open";
    }
    return open.size() >= OPEN_MAX
        ? "not recorded, because " + OPEN_MAX + " failures of this commit are open"
        : null;
  }

  private String write(FailureRecord record, long seed) {
    String text = ":\n" + record.text().indent(2).stripTrailing();
    if (directory == null) {
      unwritten.add(record);
      return "record (add --failures DIR to save it)" + text;
    }
    Path file = directory.resolve(record.fileName(seed));
    try {
      Files.createDirectories(directory);
      Files.write(
          file, record.text().getBytes(StandardCharsets.UTF_8), StandardOpenOption.CREATE_NEW);
      return "recorded in " + file + (isCheckout ? "" : text);
    } catch (IOException e) {
      unwritten.add(record);
      return "cannot write " + file + " (" + e + "); save this record yourself" + text;
    }
  }
}

package dev.gamut.commands.faults.workload;

import dev.gamut.base.Text;
import dev.gamut.commands.faults.client.FaultTestResponse;
import dev.gamut.commands.faults.client.FaultTestResponse.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// What the clients of one workload were told about their writes. Each write stores its unique id
/// in the database, so the contents show how often it was applied. Thread-safe.
final class WorkloadWriteOutcomes {
  private record Write(
      String client, FaultTestResponse response, long beganNanos, long endedNanos) {
    boolean isAcknowledgedBefore(long nanos) {
      return response.isAcknowledged() && endedNanos - nanos < 0;
    }
  }

  private final String workload;
  private final FaultTestFindings findings;
  private final LongSupplier clockNanos;
  private final Map<String, Write> writes = new LinkedHashMap<>();

  WorkloadWriteOutcomes(String workload, FaultTestFindings findings) {
    this(workload, findings, System::nanoTime);
  }

  WorkloadWriteOutcomes(String workload, FaultTestFindings findings, LongSupplier clockNanos) {
    this.workload = workload;
    this.findings = findings;
    this.clockNanos = clockNanos;
  }

  /// Records the start of a write, and returns its id.
  synchronized String begin(String client) {
    String id = workload + "-" + (writes.size() + 1);
    writes.put(
        id, new Write(client, FaultTestResponse.unknown("in flight"), clockNanos.getAsLong(), 0));
    return id;
  }

  /// Records the outcome of a write, which only node failures and contention may prevent.
  void end(String id, FaultTestResponse response) {
    record(id, response);
    if (!response.isExpected()) {
      findings.violation("unexpected-error", describe(id));
    }
  }

  /// Records the outcome of a write, whatever it is.
  synchronized void record(String id, FaultTestResponse response) {
    writes.computeIfPresent(
        id,
        (_, write) -> new Write(write.client, response, write.beganNanos, clockNanos.getAsLong()));
    findings.count("writes " + Text.label(response.outcome()));
  }

  synchronized int size() {
    return writes.size();
  }

  /// Checks that acknowledged writes are present exactly once, and that rejected ones are absent.
  ///
  /// @param present the ids in the contents, each as often as it occurs
  synchronized void verify(Collection<String> present, FaultTestTableContents contents) {
    verify(present, contents, _ -> false);
  }

  /// Checks a key whose writes overwrite each other. An acknowledged write may be missing only if
  /// the stored one can have been applied after it.
  synchronized void verifyLatest(Collection<String> present, FaultTestTableContents contents) {
    List<Write> stored = present.stream().map(writes::get).filter(Objects::nonNull).toList();
    verify(
        present,
        contents,
        write -> stored.stream().anyMatch(it -> !it.isAcknowledgedBefore(write.beganNanos)));
  }

  private void verify(
      Collection<String> present, FaultTestTableContents contents, Predicate<Write> isReplaced) {
    Set<String> seen = new HashSet<>();
    for (String id : present) {
      Write write = writes.get(id);
      if (!seen.add(id)) {
        report("duplicate-write", id, "is more than once in", contents);
      } else if (write == null || write.beganNanos - contents.toNanos() > 0) {
        report("phantom-write", id, "had not begun, but is in", contents);
      } else if (write.response.outcome() == Outcome.REJECTED) {
        report("rejected-write-applied", id, "is in", contents);
      }
    }
    writes.forEach(
        (id, write) -> {
          boolean isDue = write.isAcknowledgedBefore(contents.fromNanos());
          if (isDue && !seen.contains(id) && !isReplaced.test(write)) {
            report("lost-write", id, "is missing from", contents);
          }
        });
  }

  private void report(String kind, String id, String what, FaultTestTableContents contents) {
    findings.violation(kind, describe(id) + ", " + what + " " + contents.source());
  }

  private synchronized String describe(String id) {
    Write write = writes.get(id);
    return write == null ? id : Text.format("%s by %s, %s", id, write.client, write.response);
  }

  synchronized void save(Path directory) throws IOException {
    Files.write(
        directory.resolve(workload + "-writes.txt"),
        writes.keySet().stream().map(this::describe).toList());
  }
}

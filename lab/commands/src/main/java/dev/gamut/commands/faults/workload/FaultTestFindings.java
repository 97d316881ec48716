package dev.gamut.commands.faults.workload;

import dev.gamut.base.Text;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The violations and event counts of a run. Thread-safe.
public final class FaultTestFindings {
  /// One bug can affect thousands of writes; the first few of each kind are enough to find it.
  private static final int EXAMPLES_MAX = 5;

  private static final int FRAMES_MAX = 5;

  /// @param kind a fixed name, such as `lost-write`
  public record Violation(String kind, String message) {
    @Override
    public String toString() {
      return kind + ": " + message;
    }
  }

  private final Consumer<String> progress;
  private final List<Violation> examples = new ArrayList<>();
  private final Map<String, Integer> violationsByKind = new HashMap<>();
  private final SortedMap<String, Long> counts = new TreeMap<>();

  /// @param progress receives each reported violation as soon as it is found
  public FaultTestFindings(Consumer<String> progress) {
    this.progress = progress;
  }

  public synchronized void violation(String kind, String message) {
    if (violationsByKind.merge(kind, 1, Integer::sum) <= EXAMPLES_MAX) {
      examples.add(new Violation(kind, message));
      progress.accept(Text.format("VIOLATION %s: %s", kind, message));
    }
  }

  /// Reports an exception as a violation. An unchecked one may be a bug in the client or in the
  /// test, so the message includes where it was thrown.
  public void failure(String kind, String task, Exception cause) {
    String reason =
        cause instanceof RuntimeException
            ? cause + " at " + Arrays.stream(cause.getStackTrace()).limit(FRAMES_MAX).toList()
            : cause.getMessage();
    violation(kind, task + ": " + reason);
  }

  /// Returns the first violations of each kind, in the order in which they were found.
  public synchronized List<Violation> violations() {
    return List.copyOf(examples);
  }

  public synchronized int violationCount() {
    return violationsByKind.values().stream().mapToInt(Integer::intValue).sum();
  }

  public void count(String event) {
    count(event, 1);
  }

  public synchronized void count(String event, long times) {
    counts.merge(event, times, Long::sum);
  }

  public synchronized long countOf(String event) {
    return counts.getOrDefault(event, 0L);
  }

  public synchronized SortedMap<String, Long> counts() {
    return new TreeMap<>(counts);
  }
}

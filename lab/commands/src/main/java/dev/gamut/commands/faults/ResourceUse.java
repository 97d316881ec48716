package dev.gamut.commands.faults;

import dev.gamut.base.Text;
import dev.gamut.commands.faults.workload.FaultTestFindings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The highest use of each resource by any node, round by round. Every round does the same work on
/// new tables, so growth from one half of a run to the next is a leak. Thread-safe.
final class ResourceUse {
  /// Shorter runs are dominated by the nodes' warm-up.
  private static final int ROUNDS_MIN = 4;

  /// Rounds differ in the order of their actions, and a sample can miss a peak.
  private static final double GROWTH_MAX = 1.25;

  enum Resource {
    MEMORY("memoryMebibytes", "MiB of memory"),
    FILES("openFiles", "open files"),
    THREADS("threads", "threads"),
    DISK("diskMebibytes", "MiB on disk");

    private final String field;
    private final String unit;

    Resource(String field, String unit) {
      this.field = field;
      this.unit = unit;
    }
  }

  private final List<Map<Resource, Long>> rounds = new ArrayList<>();
  private Map<Resource, Long> current = new EnumMap<>(Resource.class);

  synchronized void record(Resource resource, long amount) {
    current.merge(resource, amount, Math::max);
  }

  /// Ends a round, and returns a description of its peaks.
  synchronized String endRound() {
    rounds.add(current);
    current = new EnumMap<>(Resource.class);
    return rounds.getLast().entrySet().stream()
        .map(peak -> Text.format("%,d %s", peak.getValue(), peak.getKey().unit))
        .collect(Collectors.joining(", "));
  }

  /// Returns the peaks of each round, by the resource's JSON field.
  synchronized Map<String, List<Long>> peaks() {
    Map<String, List<Long>> peaks = new LinkedHashMap<>();
    for (Resource resource : Resource.values()) {
      peaks.put(resource.field, peaks(resource));
    }
    return peaks;
  }

  private List<Long> peaks(Resource resource) {
    return rounds.stream().map(round -> round.getOrDefault(resource, 0L)).toList();
  }

  /// Reports each resource whose use has not leveled off.
  void verify(FaultTestFindings findings) {
    verify(findings, EnumSet.allOf(Resource.class));
  }

  synchronized void verify(FaultTestFindings findings, Set<Resource> checked) {
    if (rounds.size() < ROUNDS_MIN) {
      return;
    }
    for (Resource resource : checked) {
      List<Long> peaks = peaks(resource);
      long early = Collections.max(peaks.subList(0, peaks.size() / 2));
      if (Collections.max(peaks) > GROWTH_MAX * early) {
        findings.violation(
            "resource-leak", "the peaks of the rounds were " + peaks + " " + resource.unit);
      }
    }
  }
}

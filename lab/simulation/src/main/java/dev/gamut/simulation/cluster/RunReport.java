package dev.gamut.simulation.cluster;

import dev.gamut.simulation.event.FaultReport;
import dev.gamut.simulation.pairs.FeaturePairCounts;
import dev.gamut.simulation.world.SimulatedWorld;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What came of one seed.
///
/// @param failure what was violated; null when all held
/// @param forwarded requests that a node passed on to another, which carried them out
/// @param pairs of features that have met, if that was noted
/// @param traceHash of every event: the same seed gives the same
/// @param misorder the history, when that is what was wrong; otherwise null
/// @param points the buggify points that fired, with their values
public record RunReport(
    long seed,
    String description,
    @Nullable String failure,
    long operations,
    long succeeded,
    long succeededAfterHealing,
    long invariantChecks,
    long forwarded,
    long events,
    double simulatedSeconds,
    FaultReport faults,
    FeaturePairCounts pairs,
    long traceHash,
    List<String> lastEvents,
    @Nullable LinearizabilityFailure misorder,
    Map<String, String> points) {
  public RunReport {
    lastEvents = List.copyOf(lastEvents);
  }

  /// Returns the report of a run that counts only its operations.
  public static RunReport of(
      SimulatedWorld world,
      String description,
      @Nullable String failure,
      long operations,
      long succeeded) {
    return new RunReport(
        world.seed(),
        description,
        failure,
        operations,
        succeeded,
        0,
        0,
        0,
        world.events(),
        world.nowNanos() / 1e9,
        world.faults(),
        new FeaturePairCounts(),
        world.traceHash(),
        failure == null ? List.of() : world.recentTrace(),
        null,
        Map.of());
  }

  /// Returns the text by which a report describes a failed check or an exception.
  public static String describe(Throwable thrown) {
    StringWriter text = new StringWriter();
    thrown.printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  RunReport withPoints(Map<String, String> fired) {
    return new RunReport(
        seed,
        description,
        failure,
        operations,
        succeeded,
        succeededAfterHealing,
        invariantChecks,
        forwarded,
        events,
        simulatedSeconds,
        faults,
        pairs,
        traceHash,
        lastEvents,
        misorder,
        fired);
  }

  public boolean passed() {
    return failure == null;
  }
}

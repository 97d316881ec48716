package dev.gamut.commands.capacity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.bench.mix.OperationMix;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopPlan;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopResult;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopResult.End;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopResult.Times;
import dev.gamut.commands.capacity.CapacityCommand.RisingLoad.BusyNodes;
import dev.gamut.commands.capacity.CapacityCommand.RisingLoad.Loads;
import dev.gamut.commands.capacity.CapacityReport.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class CapacityReportTest {
  private static final double MILLI = 1e6;

  private static Step step(int perSecond, double millis, double lateMillis, End end) {
    OpenLoopPlan plan =
        new OpenLoopPlan(
            perSecond, OperationMix.parse("get=1"), 1, Duration.ZERO, Duration.ofSeconds(1), 1);
    OpenLoopResult load =
        new OpenLoopResult(
            plan,
            perSecond,
            Math.min(perSecond, 9_500),
            times(perSecond, millis),
            times(perSecond, lateMillis),
            Map.of(),
            end);
    return new Step(load, new BusyNodes.Busy(perSecond / 12_000.0, 0.9, 0.4));
  }

  private static Times times(int count, double millis) {
    long nanos = (long) (millis * MILLI);
    return new Times(count, nanos, nanos, nanos, 4 * nanos, 8 * nanos, 9 * nanos);
  }

  private static CapacityReport report(double lateMillis) {
    List<Step> steps = new ArrayList<>();
    for (int i = 1; i <= 8; i++) {
      steps.add(step(1_000 * i, 1 + i / 100.0, lateMillis, End.DONE));
    }
    steps.add(step(9_000, 12, lateMillis, End.DONE));
    steps.add(step(10_000, 300, lateMillis, End.UNANSWERED));
    return new CapacityReport(steps);
  }

  @Test
  void theRecommendedLoadLeavesRoomBelowTheKnee() {
    CapacityReport report = report(0);
    assertEquals(8_000, report.knee().perSecond());
    assertEquals(5_000, report.recommended().perSecond());
    assertEquals(9_500, report.highestPerSecond());
    assertFalse(report.isClientLimit());
    assertFalse(report.isOpen());
    assertTrue(new CapacityReport(report.sustained()).isOpen());
  }

  @Test
  void theReportSaysWhatToDoAndFitsOnATerminal() {
    String text = new CapacityText(report(0), (_, plain) -> plain).text();
    assertTrue(text.contains("Stay below 5,000/s: p99 4.20 ms. The knee is at 8,000/s"), text);
    assertTrue(text.contains("latency rises sharply"), text);
    assertTrue(text.lines().allMatch(line -> line.length() <= 100), text);
    assertEquals(11, text.lines().takeWhile(line -> !line.isEmpty()).count(), text);
    assertTrue(text.contains("●") && text.contains("○") && text.contains("┆"), text);
  }

  @Test
  void aLateClientIsNamed() {
    String text = new CapacityText(report(3), (_, plain) -> plain).text();
    assertTrue(text.contains("The client was a bottleneck"), text);
  }

  @Test
  void thePictureHasBothLinesAndTheKnee() {
    String svg = new CapacityChart(report(0)).draw("stock", "get=1");
    assertTrue(svg.startsWith("<svg") && svg.strip().endsWith("</svg>"), svg);
    assertTrue(svg.contains("<polyline class=\"p99\"") && svg.contains("8,000 per second"), svg);
    assertFalse(svg.contains("NaN") || svg.contains("Infinity"), svg);
  }

  /// A load of which nothing was measured.
  private static Step empty(int perSecond, End end) {
    OpenLoopPlan plan = step(perSecond, 1, 0, end).load().plan();
    OpenLoopResult load = new OpenLoopResult(plan, 0, 0, times(0, 0), times(0, 0), Map.of(), end);
    return new Step(load, new BusyNodes.Busy(0, 0, 0));
  }

  @Test
  void aLoadInWhichNothingCameSaysNothing() {
    List<Step> steps = new ArrayList<>(List.of(empty(100, End.DONE)));
    steps.addAll(report(0).steps());
    assertEquals(report(0).toMap(), new CapacityReport(steps).toMap());
    assertEquals(List.of(), new CapacityReport(List.of(empty(100, End.DONE))).steps());
  }

  @Test
  void aLoadThatBreaksDownAtOnceHasNoLatency() {
    List<Step> steps = new ArrayList<>(report(0).sustained());
    steps.add(empty(10_000, End.CLIENT_LATE));
    CapacityReport report = new CapacityReport(steps);
    assertEquals(8_000, report.knee().perSecond());
    assertEquals(1, report.model().variation(), 1e-9);
    String text = new CapacityText(report, (_, plain) -> plain).text();
    assertTrue(text.contains("1 ms┤") && text.contains("the client could not send"), text);
    String svg = new CapacityChart(report).draw("stock", "get=1");
    assertFalse(svg.contains("NaN") || svg.contains("Infinity"), svg);
  }

  @Test
  void loadsRiseInEvenStepsAndThenFaster() {
    List<Double> loads = new ArrayList<>();
    for (double load = Loads.FIRST; load <= Loads.MOST; load = Loads.after(load)) {
      loads.add(load);
    }
    assertEquals(0.5, loads.get(4), 1e-9);
    assertEquals(1, loads.get(9), 1e-9);
    assertEquals(1.25, loads.get(12) / loads.get(11), 1e-9);
    assertTrue(loads.size() < 30, loads::toString);
    assertEquals(12_000, Loads.round(12_345), 1e-6);
    assertEquals(870, Loads.round(869.6), 1e-6);
  }
}

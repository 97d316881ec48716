package dev.gamut.bench.ycsb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.bench.host.StealTime;
import dev.gamut.bench.ycsb.IntervalLogs.Window;
import dev.gamut.bench.ycsb.YcsbClient.Sample;
import dev.gamut.bench.ycsb.YcsbResult.Latency;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class IntervalLogsTest {
  private static final long START_MILLIS = 1_800_000_000_000L;

  @TempDir private Path folder;

  /// Writes a log as YCSB does. The operations of second `i` take `i + 1` microseconds.
  private void log(String name, int... countsBySecond) throws IOException {
    HistogramLogWriter writer = new HistogramLogWriter(folder.resolve(name + ".hdr").toFile());
    writer.outputStartTime(START_MILLIS);
    writer.setBaseTime(START_MILLIS);
    for (int i = 0; i < countsBySecond.length; i++) {
      Histogram interval = new Histogram(3);
      interval.recordValueWithCount(i + 1, countsBySecond[i]);
      interval.setStartTimeStamp(START_MILLIS + i * 1000L);
      interval.setEndTimeStamp(START_MILLIS + (i + 1) * 1000L);
      writer.outputIntervalHistogram(interval);
    }
    writer.close();
  }

  @Test
  void throughputExcludesTheWarmUpAndTheIncompleteLastSecond() throws IOException {
    log("READ", 1, 2, 100, 200, 7, 0, 0);
    log("INSERT", 1, 1, 10, 20, 1);
    log("READ-FAILED", 5, 0, 3);
    IntervalLogs logs = new IntervalLogs(folder);
    Window window = logs.last(2).orElseThrow();
    assertEquals(2, window.seconds(), 0.01);
    assertEquals(330, logs.successes(window));
    assertEquals(3, logs.failures(window));
    assertEquals(
        List.of(
            new Latency("read", 0.004, 0.005, 0.005), new Latency("insert", 0.004, 0.005, 0.005)),
        Latency.of(logs.latencies(window)));
  }

  @Test
  void aStallLowersTheThroughput() throws IOException {
    log("READ", 100, 100, 0, 0, 0, 100, 1);
    IntervalLogs logs = new IntervalLogs(folder);
    Window window = logs.last(3).orElseThrow();
    assertEquals(33.3, logs.successes(window) / window.seconds(), 0.1);
  }

  @Test
  void aSystemThatFailsUntilTheEndIsMeasuredUntilTheEnd() throws IOException {
    log("READ", 100, 100, 100, 100, 100, 0, 0, 0, 0);
    log("READ-FAILED", 0, 0, 0, 0, 0, 9, 9, 9, 0);
    IntervalLogs logs = new IntervalLogs(folder);
    Window window = logs.last(3).orElseThrow();
    assertEquals(100, logs.successes(window));
    assertEquals(27, logs.failures(window));
  }

  @Test
  void theOperationsOfAStallAtTheEndAreNotLost() throws IOException {
    log("READ", 100, 100, 0, 0, 0, 60, 0);
    log("READ-FAILED", 0, 0, 0, 0, 0, 4, 0);
    IntervalLogs logs = new IntervalLogs(folder);
    Window window = logs.last(4).orElseThrow();
    assertEquals(4, logs.failures(window));
    assertEquals(0.006, Latency.of(logs.latencies(window)).getFirst().p99Millis());
  }

  @Test
  void aLogThatAnotherThreadTruncatedIsRead() throws IOException {
    log("READ", 1, 20, 300);
    Path file = folder.resolve("READ.hdr");
    List<String> lines = Files.readAllLines(file);
    String hole = "\0".repeat(lines.get(1).length() + 1);
    Files.write(file, List.of(lines.get(0), hole + lines.get(2), lines.get(3)));
    assertEquals(320, new IntervalLogs(folder).successes(Window.ALL));
  }

  @Test
  void aReadModifyWriteIsOneOperation() throws IOException {
    log("READ", 10);
    log("UPDATE", 4);
    log("READ-MODIFY-WRITE", 4);
    assertEquals(10, new IntervalLogs(folder).successes(Window.ALL));
  }

  @Test
  void aRunWithoutOperationsHasNoWindow() throws IOException {
    assertEquals(Optional.empty(), new IntervalLogs(folder).last(1));
  }

  @Test
  void theSummaryShowsWhetherTheRunWasCompleted() {
    String status = "3 sec: 70 operations; [INSERT: Count=9] [CLEANUP: Count=2]\n";
    assertEquals(new YcsbSummary(0, 0), YcsbSummary.parse(status));
    String totals =
        """
        [CLEANUP], Operations, 4
        [INSERT-FAILED], Operations, 3
        [INSERT], Operations, 100
        """;
    assertEquals(new YcsbSummary(4, 100), YcsbSummary.parse(status + totals));
  }

  @Test
  void cpuTimeIsInterpolatedToTheWindow() {
    List<Sample> samples =
        List.of(
            new Sample(0, 0, 0, StealTime.NONE),
            new Sample(100, 10, 0, StealTime.NONE),
            new Sample(200, 12, 0, StealTime.NONE));
    assertEquals(6, YcsbClient.used(samples, new Window(50, 150), Sample::clientSeconds), 1e-9);
  }
}

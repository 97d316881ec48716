package dev.gamut.bench.ycsb;

import dev.gamut.base.Text;
import dev.gamut.bench.comparison.CpuBreakdown;
import dev.gamut.bench.comparison.SystemUnderTest;
import dev.gamut.bench.comparison.SystemUnderTest.SystemUnavailableException;
import dev.gamut.bench.host.StealTime;
import dev.gamut.bench.host.ThreadCpu;
import dev.gamut.bench.ycsb.IntervalLogs.Window;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.iosystem.program.ExternalPrograms.NodeProcesses;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;

/// Runs the unmodified YCSB client against one system, in a new process for each workload.
public final class YcsbClient {
  private static final long SAMPLE_MILLIS = 200;
  private static final long PROGRESS_MILLIS = 15_000;
  private static final long OVERRUN_MILLIS = 300_000;
  private static final Pattern STATUS = Pattern.compile("\\d+ sec: \\d+ operations");

  private final SystemUnderTest system;
  private final YcsbBinding binding;
  private final Path ycsb;
  private final Path folder;
  private long inserted;

  /// The nodes' threads at the end of the current run's warm-up. Cassandra has too many threads to
  /// read them with each sample.
  private ThreadCpu warmThreads = ThreadCpu.NONE;

  /// The CPU time used up to a time of the wall clock, which YCSB's logs use.
  record Sample(long millis, double clientSeconds, double serverSeconds, StealTime steal) {}

  /// @param system a started system
  /// @param ycsb the directory of YCSB's jars
  /// @param folder a directory for the logs, which is emptied before each run
  public YcsbClient(SystemUnderTest system, YcsbBinding binding, Path ycsb, Path folder) {
    this.system = system;
    this.binding = binding;
    this.ycsb = ycsb;
    this.folder = folder;
  }

  SystemUnderTest system() {
    return system;
  }

  /// Runs a workload. The first must be [Workload#LOAD].
  YcsbResult run(YcsbPlan plan, Workload workload, Consumer<String> progress)
      throws IOException, InterruptedException {
    boolean isLoad = workload == Workload.LOAD;
    Folders.delete(folder);
    Files.createDirectories(folder);
    List<Sample> samples;
    try (NodeProcesses client = new NodeProcesses()) {
      long stored = isLoad ? plan.records() : inserted;
      client.start(command(plan.propertiesOf(workload, stored)), Map.of(), output());
      long limitMillis = isLoad ? Long.MAX_VALUE : plan.runSeconds() * 1000L + OVERRUN_MILLIS;
      samples = await(client, isLoad ? 0 : plan.warmUpSeconds() * 1000L, limitMillis, progress);
    }
    var threadSeconds = ThreadCpu.read(system.processes()).secondsSince(warmThreads);
    // YCSB exits with 0 after most errors.
    YcsbSummary summary =
        YcsbSummary.parse(Files.readString(output(), StandardCharsets.ISO_8859_1));
    if (summary.finishedThreads() < plan.threads()) {
      String what =
          Text.format("finished %d of %d threads", summary.finishedThreads(), plan.threads());
      throw failure(what, NodeProcesses.lastWords(output()));
    }
    inserted += summary.inserts();
    if (inserted < plan.records()) {
      throw failure("loaded only " + inserted + " records", NodeProcesses.lastWords(output()));
    }
    IntervalLogs logs = new IntervalLogs(folder);
    Optional<Window> measured = logs.last(isLoad ? Integer.MAX_VALUE : plan.seconds());
    if (measured.isEmpty()) {
      throw failure("completed no operation", "the run ended before the client had connected");
    }
    Window window = measured.get();
    long operations = logs.successes(window);
    return new YcsbResult(
        operations / window.seconds(),
        logs.failures(window),
        used(samples, window, Sample::clientSeconds) * 1e6 / Math.max(1, operations),
        used(samples, window, Sample::serverSeconds) * 1e6 / Math.max(1, operations),
        new CpuBreakdown(threadSeconds, operations),
        new StealTime(
            used(samples, window, sample -> sample.steal().stolenTicks()),
            used(samples, window, sample -> sample.steal().totalTicks())),
        YcsbResult.Latency.of(logs.latencies(window)));
  }

  private List<String> command(Map<String, String> workload) {
    Map<String, String> properties = new LinkedHashMap<>(workload);
    properties.putAll(binding.properties());
    // These would move failures into logs of other names.
    properties.keySet().removeAll(List.of("reportlatencyforeacherror", "latencytrackederrors"));
    properties.put("status.interval", "1");
    properties.put("measurementtype", "hdrhistogram");
    properties.put("hdrhistogram.fileoutput", "true");
    properties.put("hdrhistogram.output.path", folder + File.separator);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx512m", "--enable-native-access=ALL-UNNAMED"));
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.addAll(List.of("-cp", binding.classPath() + File.pathSeparator + ycsb.resolve("*")));
    command.addAll(List.of("site.ycsb.Client", "-s", "-db", binding.className()));
    properties.forEach((name, value) -> command.addAll(List.of("-p", name + "=" + value)));
    return command;
  }

  private List<Sample> await(
      NodeProcesses client, long warmUpMillis, long limitMillis, Consumer<String> progress)
      throws IOException, InterruptedException {
    List<Sample> samples = new ArrayList<>();
    long started = System.currentTimeMillis();
    long reported = started;
    boolean isWarm = false;
    while (true) {
      system.requireRunning();
      long now = System.currentTimeMillis();
      if (!isWarm && now - started >= warmUpMillis) {
        isWarm = true;
        warmThreads = ThreadCpu.read(system.processes());
      }
      Sample sample =
          new Sample(
              now, NodeProcesses.cpuSeconds(client.ids()), system.cpuSeconds(), StealTime.read());
      // A process that has exited reports no CPU time.
      if (client.ended().isPresent()) {
        return samples;
      }
      if (sample.clientSeconds() > 0) {
        samples.add(sample);
      }
      if (now - started > limitMillis) {
        throw failure("did not stop", NodeProcesses.lastWords(output()));
      }
      if (now - reported > PROGRESS_MILLIS) {
        reported = now;
        STATUS
            .matcher(Files.readString(output(), StandardCharsets.ISO_8859_1))
            .results()
            .reduce((_, last) -> last)
            .ifPresent(status -> progress.accept("  " + status.group()));
      }
      Thread.sleep(SAMPLE_MILLIS);
    }
  }

  /// Returns the CPU time used in the window, interpolating between samples.
  static double used(List<Sample> samples, Window window, ToDoubleFunction<Sample> seconds) {
    double used = 0;
    for (int i = 1; i < samples.size(); i++) {
      Sample from = samples.get(i - 1);
      Sample to = samples.get(i);
      long overlap =
          Math.min(to.millis(), window.toMillis()) - Math.max(from.millis(), window.fromMillis());
      if (overlap > 0) {
        double step = seconds.applyAsDouble(to) - seconds.applyAsDouble(from);
        used += step * overlap / (to.millis() - from.millis());
      }
    }
    return used;
  }

  private Path output() {
    return folder.resolve("output");
  }

  /// Returns a failure whose cause is the first error that YCSB printed, if there is one.
  private SystemUnavailableException failure(String what, String otherCause) throws IOException {
    List<String> lines = Files.readAllLines(output(), StandardCharsets.ISO_8859_1);
    String cause =
        lines.stream()
            .filter(line -> line.contains("Exception") || line.contains("operation failed"))
            .findFirst()
            .orElse(otherCause);
    return new SystemUnavailableException("YCSB " + what + " on " + system.name() + ": " + cause);
  }
}

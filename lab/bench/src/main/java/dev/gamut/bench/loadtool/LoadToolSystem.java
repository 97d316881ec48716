package dev.gamut.bench.loadtool;

import dev.gamut.base.Text;
import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.bench.comparison.SystemUnderTest;
import dev.gamut.bench.comparison.SystemUnderTest.PeerSettings;
import dev.gamut.bench.comparison.SystemUnderTest.SystemUnavailableException;
import dev.gamut.iosystem.program.ExternalPrograms;
import dev.gamut.iosystem.program.ExternalPrograms.DebianPackages;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.iosystem.program.ExternalPrograms.NodeProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A peer whose own load tool is run for each load: the tool's output says what it measured.
abstract class LoadToolSystem implements SystemUnderTest {
  /// For programs that only look, and that make or wait for something.
  static final Duration SOON = Duration.ofSeconds(10);

  static final Duration LONG = Duration.ofMinutes(2);

  private final PeerSettings settings;
  private final NodeProcesses nodes = new NodeProcesses();
  private final List<Path> logs = new ArrayList<>();
  private Path programs = Path.of("");
  private Map<String, String> environment = Map.of();
  private double clientCpuSeconds;

  /// What the peer says of itself once it has started.
  String version = "not started";

  private final String name;

  LoadToolSystem(String name, PeerSettings settings) {
    this.name = name;
    this.settings = settings;
  }

  @Override
  public final String name() {
    return name;
  }

  @Override
  public final String version() {
    return version;
  }

  /// How a program ended.
  record Ended(boolean isDone, String output) {
    String lastLine() {
      return output.lines().reduce("it said nothing", (_, last) -> last);
    }
  }

  final Path folder() {
    return settings.folder();
  }

  /// Returns the directory with the jars of a library, which is downloaded on first use.
  final Path jars(MavenArtifact library) throws IOException, InterruptedException {
    return library.jars(settings.cache(), settings.progress());
  }

  /// Of the tool, each with one operation under way.
  final int connections() {
    return settings.channels();
  }

  /// Finds programs that lie in one folder: beside the first of them on PATH, where Debian puts
  /// them, or in Debian's packages, unpacked into the cache. Nothing is installed into the system.
  ///
  /// @param home the folder of Debian in or below which they lie, without the first `/`; the newest
  ///   version counts
  /// @param packages that have them, by preference
  final void findPrograms(List<String> names, String home, List<List<String>> packages)
      throws IOException, InterruptedException {
    Path onPath = ExternalPrograms.onPath(names.getFirst());
    Path beside = onPath == null ? null : onPath.toRealPath().getParent();
    Path found =
        beside != null && areIn(beside, names)
            ? beside
            : newestIn(Path.of("/").resolve(home), names);
    if (found == null) {
      DebianPackages unpacked = new DebianPackages(settings.cache().resolve(name() + "-debian"));
      found = newestIn(unpacked.root().resolve(home), names);
      String trouble = "no Debian package provides them";
      for (int i = 0; found == null && i < packages.size(); i++) {
        settings.progress().accept("unpacking Debian's " + packages.get(i).getFirst());
        String failure = unpacked.fetch(packages.get(i));
        trouble = failure == null ? trouble : failure;
        found = newestIn(unpacked.root().resolve(home), names);
      }
      if (found == null) {
        throw new SystemUnavailableException(
            Text.format(
                "%s needs the programs %s, which were not found: %s. Install them, and put them on"
                    + " PATH.",
                name(), String.join(", ", names), trouble));
      }
      environment = unpacked.environment();
    }
    programs = found;
  }

  private static boolean areIn(Path folder, List<String> names) {
    return names.stream().allMatch(name -> Files.isExecutable(folder.resolve(name)));
  }

  private static @Nullable Path newestIn(Path home, List<String> names) throws IOException {
    if (!Files.isDirectory(home)) {
      return null;
    }
    try (Stream<Path> folders = Files.find(home, 2, (folder, _) -> areIn(folder, names))) {
      return folders.max(Comparator.naturalOrder()).orElse(null);
    }
  }

  /// The command of one of its programs.
  List<String> command(String program, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(programs.resolve(program).toString()));
    command.addAll(arguments);
    return command;
  }

  final void serve(String name, List<String> command) throws IOException {
    logs.add(folder().resolve(name + ".log"));
    nodes.start(command, environment, logs.getLast());
  }

  /// Runs a program to its end.
  ///
  /// @throws SystemUnavailableException if a server has ended
  final Ended run(List<String> command, Duration longest) throws IOException, InterruptedException {
    Path output = folder().resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder().toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().putAll(environment);
    builder.environment().put("LC_ALL", "C"); // What it says is read here.
    long begun = System.nanoTime();
    Process process = builder.start();
    try {
      Duration used = Duration.ZERO; // Nobody can be asked for it once the process has ended.
      while (!process.waitFor(20, TimeUnit.MILLISECONDS)) {
        used = process.info().totalCpuDuration().orElse(used);
        requireRunning();
        if (System.nanoTime() - begun > longest.toNanos()) {
          return new Ended(false, "no end of " + command.getFirst() + " after " + longest);
        }
      }
      clientCpuSeconds += used.toNanos() / 1e9;
      return new Ended(process.exitValue() == 0, Files.readString(output));
    } finally {
      process.destroyForcibly();
    }
  }

  /// @throws SystemUnavailableException if a server has ended
  @Override
  public final void requireRunning() throws IOException {
    if (nodes.ended().isPresent()) {
      throw new SystemUnavailableException(
          "a server of " + name() + " exited. The logs end with:" + lastWords());
    }
  }

  /// Repeats a program that fails as long as the servers are starting.
  final void runOnceServed(List<String> command) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    Ended ended = run(command, LONG);
    while (!ended.isDone()) {
      if (System.nanoTime() - begun > LONG.toNanos()) {
        throw new SystemUnavailableException(
            Text.format("%s did not start: %s%s", name(), ended.lastLine(), lastWords()));
      }
      Thread.sleep(100);
      ended = run(command, LONG);
    }
  }

  /// What a load came to whose tool failed.
  static LoadResult failed(LoadPlan load, Ended ended) {
    double seconds = load.duration().toNanos() / 1e9;
    return new LoadResult(0, 1, seconds, 0, 0, 0, 0, Optional.of(ended.lastLine()));
  }

  /// Returns the end of each server's log, each on a new line. The logs are deleted on close.
  final String lastWords() throws IOException {
    StringBuilder words = new StringBuilder();
    for (Path log : logs) {
      words.append(Text.format("%n  %s: %s", log.getFileName(), NodeProcesses.lastWords(log)));
    }
    return words.toString();
  }

  @Override
  public double clientCpuSeconds() {
    return clientCpuSeconds;
  }

  @Override
  public final List<Long> processes() {
    return nodes.ids();
  }

  @Override
  public final double cpuSeconds() {
    return nodes.cpuSeconds();
  }

  @Override
  public void close() {
    nodes.close();
    Folders.delete(folder());
  }
}

package dev.gamut.commands.faults;

import dev.gamut.base.Text;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Main;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Runs `gamut` commands against the test cluster, each in a process of its own, and appends their
/// output to `commands.log`. Thread-safe.
public final class FaultTestCliRunner {
  /// How long one operator task on little data may take, including retries. It only has to catch a
  /// task that never finishes, so it is generous enough for a slow machine.
  public static final Duration TIMEOUT = Duration.ofMinutes(5);

  /// The amount of data for which a task gets one more minute.
  private static final int MEBIBYTES_PER_MINUTE = 100;

  private static final Duration LONG_TASK = Duration.ofMinutes(2);

  private static final Set<String> BULK_COMMANDS =
      Set.of("backup", "restore", "import", "export", "sql");

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /// A state of the cluster.
  public interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  /// @param out the standard output, which is JSON
  public record Result(List<String> arguments, long beganNanos, int exit, String out, String err) {
    public boolean isSuccess() {
      return exit == ExitCode.DONE.code();
    }

    boolean isRejection() {
      return exit == ExitCode.REFUSED.code();
    }

    /// Whether a node failure can explain the exit code.
    public boolean isTransient() {
      return exit == ExitCode.UNKNOWN.code()
          || (exit == ExitCode.UNAVAILABLE.code() && !isEarlierRestore());
    }

    /// Whether `restore --at` finished, but had to skip the restore points of an outage.
    boolean isEarlierRestore() {
      return exit == ExitCode.UNAVAILABLE.code()
          && arguments.contains("--at")
          && json().path("complete").asBoolean(false)
          && !json().path("skipped").isEmpty();
    }

    public JsonNode json() {
      return JsonMapper.shared().readTree(out);
    }

    public IOException failure() {
      return new IOException(
          Text.format(
              "`gamut %s` exited with %d: %s",
              String.join(" ", arguments),
              exit,
              err.lines().toList().reversed().stream().findFirst().orElse(out)));
    }
  }

  private final Path cluster;
  private final Path directory;
  private final Duration taskTimeout;
  private final Duration commandTimeout;
  private final List<String> jvmOptions;

  /// When each thread began its current task.
  private final Map<Thread, Long> taskBeganNanos = new ConcurrentHashMap<>();

  /// @param directory receives the log
  /// @param taskTimeout how long a command is retried
  /// @param commandTimeout how long one process may run before it is killed
  public FaultTestCliRunner(
      Path cluster,
      Path directory,
      Duration taskTimeout,
      Duration commandTimeout,
      String... jvmOptions) {
    this.jvmOptions = List.of(jvmOptions);
    this.cluster = cluster;
    this.directory = directory;
    this.taskTimeout = taskTimeout;
    this.commandTimeout = commandTimeout;
  }

  /// Returns the time limit for a task that may copy all data of the cluster, such as a backup.
  static Duration timeoutFor(int dataMebibytes) {
    return TIMEOUT.plusMinutes(dataMebibytes / MEBIBYTES_PER_MINUTE);
  }

  public Duration taskTimeout() {
    return taskTimeout;
  }

  /// In a cluster with bulk data, waits for the tasks that have run for [#LONG_TASK]. A backup
  /// loses its snapshot when a node restarts, so it finishes only if faults leave it time to read
  /// the data.
  void awaitLongTasks() throws InterruptedException {
    while (taskTimeout.compareTo(TIMEOUT) > 0
        && taskBeganNanos.values().stream()
            .anyMatch(began -> System.nanoTime() - began > LONG_TASK.toNanos())) {
      Thread.sleep(RETRY_DELAY);
    }
  }

  /// Runs a command until it succeeds, as an operator would after exit code 3 or 4.
  ///
  /// @throws IOException if it fails in another way, or does not succeed within [#taskTimeout]
  public Result succeed(String... arguments) throws IOException, InterruptedException {
    Result result = retry(arguments).getLast();
    if (!result.isSuccess()) {
      throw result.failure();
    }
    return result;
  }

  /// Like [#succeed], for a command that is rejected once it has taken effect, which an attempt
  /// with an unknown outcome may have done. The caller must verify the effect.
  public void apply(String... arguments) throws IOException, InterruptedException {
    List<Result> attempts = retry(arguments);
    if (!attempts.getLast().isSuccess()
        && !(attempts.size() > 1 && attempts.getLast().isRejection())) {
      throw attempts.getLast().failure();
    }
  }

  /// Like [#apply], after an attempt that was killed.
  public void resume(String... arguments) throws IOException, InterruptedException {
    Result result = retry(arguments).getLast();
    if (!result.isSuccess() && !result.isRejection()) {
      throw result.failure();
    }
  }

  /// Repeats a command while it fails transiently, and returns all attempts.
  List<Result> retry(String... arguments) throws IOException, InterruptedException {
    long began = System.nanoTime();
    taskBeganNanos.put(Thread.currentThread(), began);
    try {
      List<Result> attempts = new ArrayList<>(List.of(run(List.of(arguments))));
      while (attempts.getLast().isTransient()
          && System.nanoTime() - began < taskTimeout.toNanos()) {
        Thread.sleep(RETRY_DELAY);
        attempts.add(run(List.of(arguments)));
      }
      return attempts;
    } finally {
      taskBeganNanos.remove(Thread.currentThread());
    }
  }

  /// Runs a command once. It is killed if it exceeds the command timeout.
  public Result run(List<String> arguments) throws IOException, InterruptedException {
    return runUntil(arguments, () -> false);
  }

  /// Runs a command once, and kills it as soon as a condition holds.
  public Result runUntil(List<String> arguments, Condition kill)
      throws IOException, InterruptedException {
    Path out = Files.createTempFile(directory, "command", ".out");
    Path err = Files.createTempFile(directory, "command", ".err");
    ProcessBuilder builder = new ProcessBuilder(command(arguments));
    builder.environment().put("GAMUT_DATA", cluster.toString());
    Instant began = Instant.now();
    long beganNanos = System.nanoTime();
    Process process = builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
    try {
      process.getOutputStream().close();
      boolean isOver = false;
      while (!isOver && System.nanoTime() - beganNanos < commandTimeout.toNanos()) {
        isOver = process.waitFor(POLL_INTERVAL) || kill.holds();
      }
    } finally {
      process.destroyForcibly();
    }
    Result result =
        new Result(
            arguments, beganNanos, process.waitFor(), Files.readString(out), Files.readString(err));
    Files.delete(out);
    Files.delete(err);
    log(began, result);
    return result;
  }

  private synchronized void log(Instant began, Result result) throws IOException {
    Files.writeString(
        directory.resolve("commands.log"),
        Text.format(
            "%s gamut %s%n%s%s%s exit code %d%n%n",
            began,
            String.join(" ", result.arguments()),
            result.err(),
            result.out(),
            Instant.now(),
            result.exit()),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  /// Children inherit the JVM options of this process, except for agents such as a debugger. As in
  /// the launcher, only the commands that process every item use the optimizing compiler.
  private List<String> command(List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> !option.startsWith("-agent") && !option.startsWith("-javaagent"))
        .forEach(command::add);
    command.add("-XX:TieredStopAtLevel=" + (BULK_COMMANDS.contains(arguments.getFirst()) ? 4 : 1));
    command.addAll(jvmOptions);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
    command.addAll(arguments);
    command.addAll(List.of("--output", "json"));
    return command;
  }
}

package dev.gamut.mutation;

import dev.gamut.base.TestMode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.jacoco.agent.rt.RT;

/// Starts a [WorkerMain], and sends requests to it.
final class MutationWorkerProcess implements AutoCloseable {
  private static final Duration REQUEST_LIMIT = Duration.ofMinutes(2);

  /// The exit code of `-XX:+ExitOnOutOfMemoryError`.
  private static final int OUT_OF_MEMORY = 3;

  /// Limits count CPU time, so that a busy machine causes no detection. A deadlock uses none, and
  /// ends after this multiple of the limit in elapsed time.
  private static final int ELAPSED_TIME_FACTOR = 20;

  private static final String AGENT_MANIFEST =
      """
      Manifest-Version: 1.0
      Premain-Class: dev.gamut.mutation.WorkerMain
      Can-Redefine-Classes: true
      """;

  private final Process process;
  private final Path log;

  private MutationWorkerProcess(Class<?> main, Path directory, String agent, int compilerTier)
      throws IOException {
    log = directory.resolve("worker.log");
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-javaagent:" + agent,
                "-XX:TieredStopAtLevel=" + compilerTier,
                "-XX:ReservedCodeCacheSize=240m",
                "-Xmx3g",
                "-Xmn200m",
                "-XX:+UseSerialGC",
                "-XX:-UseCompactObjectHeaders",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+DisplayVMOutputToStderr",
                "-Xlog:disable",
                "-Djdk.virtualThreadScheduler.parallelism=1",
                "-Dstdout.encoding=UTF-8",
                TestMode.OPTION,
                "-cp",
                System.getProperty("java.class.path"),
                main.getName())
            .redirectError(log.toFile())
            .start();
  }

  /// Starts a worker that supports [#coverage]. It runs too few seeds for the optimizing compiler.
  static MutationWorkerProcess forCoverage(Class<?> main, Path directory) throws IOException {
    URI jar = URI.create(RT.class.getProtectionDomain().getCodeSource().getLocation().toString());
    String options =
        "=output=none,includes=dev.gamut.*,excludes=*.simulation.*:*.checker.*:*.contract.*";
    return new MutationWorkerProcess(main, directory, Path.of(jar) + options, 1);
  }

  /// Starts a worker that supports [#define].
  static MutationWorkerProcess forMutants(Class<?> main, Path directory) throws IOException {
    Path jar = directory.resolve("agent.jar");
    byte[] manifest = AGENT_MANIFEST.getBytes(StandardCharsets.UTF_8);
    new JarOutputStream(
            Files.newOutputStream(jar), new Manifest(new ByteArrayInputStream(manifest)))
        .close();
    return new MutationWorkerProcess(main, directory, jar.toString(), 4);
  }

  /// Runs a seed. A run that exceeds the limit or the heap fails, and terminates this worker.
  SeedResult run(long seed, Duration cpuLimit) throws IOException, InterruptedException {
    try {
      String[] fields = request("run " + seed, cpuLimit).split(" ", 2);
      return new SeedResult(Long.parseLong(fields[0]), fields[1]);
    } catch (ExhaustedException e) {
      return SeedResult.failed(String.valueOf(e.getMessage()));
    }
  }

  void define(String className, byte[] classFile) throws IOException, InterruptedException {
    request(
        "define " + className + " " + Base64.getEncoder().encodeToString(classFile), REQUEST_LIMIT);
  }

  /// Returns and resets JaCoCo's execution data.
  byte[] coverage() throws IOException, InterruptedException {
    return Base64.getDecoder().decode(request("coverage", REQUEST_LIMIT));
  }

  boolean isAlive() {
    return process.isAlive();
  }

  Duration cpuTime() {
    return process.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  private String request(String line, Duration cpuLimit) throws IOException, InterruptedException {
    Duration cpuDeadline = cpuTime().plus(cpuLimit);
    process.outputWriter(StandardCharsets.UTF_8).append(line).append('\n').flush();
    FutureTask<String> response = new FutureTask<>(this::readResponse);
    Thread reader = Thread.ofPlatform().daemon().start(response);
    for (long seconds = 0; !reader.join(Duration.ofSeconds(1)); seconds++) {
      if (cpuTime().compareTo(cpuDeadline) > 0
          || seconds > ELAPSED_TIME_FACTOR * cpuLimit.toSeconds()) {
        close();
        throw new ExhaustedException("timed out after " + cpuLimit.toSeconds() + " s of CPU time");
      }
    }
    try {
      return response.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    }
  }

  private String readResponse() throws IOException, InterruptedException {
    String line = process.inputReader(StandardCharsets.UTF_8).readLine();
    if (line != null) {
      return line;
    }
    int code = process.waitFor();
    throw code == OUT_OF_MEMORY
        ? new ExhaustedException("out of memory")
        : new IOException("the worker exited with code " + code + "; see " + log);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  /// The worker has exceeded its time or memory limit.
  private static final class ExhaustedException extends IOException {
    private static final long serialVersionUID = 1;

    ExhaustedException(String message) {
      super(message);
    }
  }
}

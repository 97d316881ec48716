package dev.gamut.mutation;

import static java.util.Objects.requireNonNull;

import dev.gamut.simulation.cluster.RunOptions;
import dev.gamut.simulation.cluster.RunReport;
import dev.gamut.simulation.cluster.Strategies;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jacoco.agent.rt.RT;
import org.jspecify.annotations.Nullable;

/// The child JVM that runs seeds. It replaces classes in place, because a new JVM for each mutant
/// would spend most of its time in the JIT compiler.
///
/// It responds to each line of its standard input with one line. Binary data is in Base64.
///
///     run SEED              TRACE_HASH FAILURE
///     define CLASS BYTES    (empty)
///     coverage              JaCoCo's execution data since the previous request
public final class WorkerMain {
  private static @Nullable Instrumentation instrumentation;

  private WorkerMain() {}

  /// Receives the JVM's instrumentation at startup.
  public static void premain(String arguments, Instrumentation provided) {
    instrumentation = provided;
  }

  /// Runs the seeds that `gamut simulate` runs by default.
  public static void main(String[] arguments) throws IOException {
    RunOptions options = new RunOptions(List.of(Strategies.ANY), Set.of());
    serve(
        seed -> {
          RunReport report = options.run(options.newRun(seed));
          String failure = report.failure();
          return failure == null
              ? new SeedResult(report.traceHash(), "")
              : SeedResult.failed(failure);
        });
  }

  static void serve(LongFunction<SeedResult> simulator) throws IOException {
    // A mutant in an endless loop would not notice the end of its input.
    exitWith(ProcessHandle.current().parent());
    PrintStream responses = System.out;
    System.setOut(System.err);
    var requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      String[] words = line.split(" ", -1);
      responses.println(
          switch (words[0]) {
            case "run" -> run(simulator, Long.parseLong(words[1]));
            case "define" -> define(words[1], Base64.getDecoder().decode(words[2]));
            case "coverage" ->
                Base64.getEncoder().encodeToString(RT.getAgent().getExecutionData(true));
            default -> throw new IllegalArgumentException("unknown request: " + words[0]);
          });
      responses.flush();
    }
  }

  /// Halts this JVM when a process exits, or now if it no longer exists.
  static void exitWith(Optional<ProcessHandle> process) {
    var _ =
        process
            .map(ProcessHandle::onExit)
            .orElseGet(() -> CompletableFuture.completedFuture(ProcessHandle.current()))
            .thenRun(() -> Runtime.getRuntime().halt(MutateCommand.INCOMPLETE));
  }

  private static String run(LongFunction<SeedResult> simulator, long seed) {
    SeedResult result;
    try {
      result = simulator.apply(seed);
    } catch (RuntimeException | Error e) {
      result = SeedResult.failed(e.toString());
    }
    return result.traceHash() + " " + result.failure();
  }

  private static String define(String name, byte[] classFile) {
    try {
      Class<?> type = Class.forName(name.replace('/', '.'));
      requireNonNull(instrumentation).redefineClasses(new ClassDefinition(type, classFile));
      return "";
    } catch (ClassNotFoundException | UnmodifiableClassException e) {
      throw new IllegalStateException("cannot replace " + name, e);
    }
  }
}

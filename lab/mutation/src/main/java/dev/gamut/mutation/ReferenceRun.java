package dev.gamut.mutation;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.data.ExecutionDataStore;
import org.jacoco.core.tools.ExecFileLoader;
import org.pitest.mutationtest.engine.Location;

/// A seed's run on the unmodified code, and the lines that it executed.
record ReferenceRun(long seed, SeedResult result, Duration cpuTime, ExecutionDataStore coverage) {
  private static final Duration CPU_LIMIT = Duration.ofMinutes(10);

  /// Runs a seed, unless its run is saved in the directory, which must belong to this build.
  static ReferenceRun of(long seed, MutationWorkerProcess worker, Path directory)
      throws IOException, InterruptedException {
    Path file = directory.resolve(Long.toString(seed));
    if (!Files.exists(file)) {
      Path partial = Files.createDirectories(directory).resolve("partial");
      run(seed, worker, partial);
      Files.move(partial, file);
    }
    try (var in = new DataInputStream(Files.newInputStream(file))) {
      SeedResult result = new SeedResult(in.readLong(), in.readUTF());
      Duration cpuTime = Duration.ofMillis(in.readLong());
      ExecFileLoader loader = new ExecFileLoader();
      loader.load(in);
      return new ReferenceRun(seed, result, cpuTime, loader.getExecutionDataStore());
    }
  }

  private static void run(long seed, MutationWorkerProcess worker, Path file)
      throws IOException, InterruptedException {
    Duration start = worker.cpuTime();
    SeedResult result = worker.run(seed, CPU_LIMIT);
    if (!worker.isAlive()) {
      throw new IOException("seed " + seed + " failed without a mutant: " + result.failure());
    }
    try (var out = new DataOutputStream(Files.newOutputStream(file))) {
      out.writeLong(result.traceHash());
      out.writeUTF(result.failure());
      out.writeLong(worker.cpuTime().minus(start).toMillis());
      out.write(worker.coverage());
    }
  }

  /// Returns whether this run may have executed the mutated line. If not, it is the same run with
  /// the mutant, because runs are deterministic.
  boolean reaches(Mutant mutant) throws IOException {
    CoverageBuilder classes = new CoverageBuilder();
    new Analyzer(coverage, classes)
        .analyzeClass(SourceFile.classFile(mutant.className()), mutant.className());
    Location location = mutant.details().getId().getLocation();
    int line = mutant.details().getLineNumber();
    return classes.getClasses().stream()
        .flatMap(type -> type.getMethods().stream())
        .filter(method -> method.getName().equals(location.getMethodName()))
        .filter(method -> method.getDesc().equals(location.getMethodDesc()))
        .noneMatch(method -> method.getLine(line).getStatus() == ICounter.NOT_COVERED);
  }
}

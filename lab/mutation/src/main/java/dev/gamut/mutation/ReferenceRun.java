package dev.gamut.mutation;

import java.io.ByteArrayInputStream;
import java.io.IOException;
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

  static ReferenceRun of(long seed, WorkerProcess worker) throws IOException, InterruptedException {
    Duration start = worker.cpuTime();
    SeedResult result = worker.run(seed, CPU_LIMIT);
    if (!worker.isAlive()) {
      throw new IOException("seed " + seed + " failed without a mutant: " + result.failure());
    }
    ExecFileLoader loader = new ExecFileLoader();
    loader.load(new ByteArrayInputStream(worker.coverage()));
    return new ReferenceRun(
        seed, result, worker.cpuTime().minus(start), loader.getExecutionDataStore());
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

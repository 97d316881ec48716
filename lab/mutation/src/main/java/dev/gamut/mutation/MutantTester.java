package dev.gamut.mutation;

import dev.gamut.base.Text;
import dev.gamut.mutation.MutantResult.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/// Repeats the reference runs that reach a mutant, fastest first, until one of them fails twice.
final class MutantTester implements AutoCloseable {
  static final int PROGRESS_SEEDS = 10;
  private static final int SLOWDOWN_MAX = 10;

  private final Class<?> main;
  private final Path directory;
  private final Duration warmUp;
  private final List<ReferenceRun> references;
  private MutationWorkerProcess worker;

  /// Creates a tester that ignores the references that failed.
  ///
  /// @param warmUp the CPU time that each run may take in addition to a multiple of its reference
  MutantTester(Class<?> main, Path directory, Duration warmUp, List<ReferenceRun> references)
      throws IOException {
    this.main = main;
    this.directory = directory;
    this.warmUp = warmUp;
    this.references =
        references.stream()
            .filter(run -> run.result().passed())
            .sorted(Comparator.comparing(ReferenceRun::cpuTime))
            .toList();
    this.worker = MutationWorkerProcess.forMutants(main, directory);
  }

  MutantResult test(Mutant mutant, Consumer<String> progress)
      throws IOException, InterruptedException {
    List<ReferenceRun> reaching = new ArrayList<>();
    for (ReferenceRun reference : references) {
      if (reference.reaches(mutant)) {
        reaching.add(reference);
      }
    }
    if (reaching.isEmpty()) {
      return new MutantResult(mutant, Verdict.NOT_REACHED, "no passing seed executes the line");
    }
    apply(mutant);
    int changed = 0;
    for (int done = 0; done < reaching.size(); done++) {
      if (done > 0 && done % PROGRESS_SEEDS == 0) {
        progress.accept(
            Text.format("  %s: %d of %d seeds", mutant.location(), done, reaching.size()));
      }
      ReferenceRun reference = reaching.get(done);
      SeedResult result = repeat(reference);
      if (!result.passed()) {
        // An earlier mutant may have corrupted static state, or the worker may have stalled.
        restore(mutant);
        requireReproducible(reference);
        apply(mutant);
        result = repeat(reference);
      }
      if (!result.passed()) {
        restore(mutant);
        requireReproducible(reference);
        return new MutantResult(
            mutant, Verdict.DETECTED, "seed " + reference.seed() + ": " + result.failure());
      }
      changed += result.equals(reference.result()) ? 0 : 1;
    }
    restore(mutant);
    return new MutantResult(
        mutant,
        changed > 0 ? Verdict.NOT_CHECKED : Verdict.POSSIBLY_EQUIVALENT,
        Text.format("reached by %s, changed %d", Text.count(reaching.size(), "seed"), changed));
  }

  private SeedResult repeat(ReferenceRun reference) throws IOException, InterruptedException {
    return worker.run(
        reference.seed(), reference.cpuTime().multipliedBy(SLOWDOWN_MAX).plus(warmUp));
  }

  private void apply(Mutant mutant) throws IOException, InterruptedException {
    worker.define(mutant.className(), MutantGenerator.classFile(mutant));
  }

  private void restore(Mutant mutant) throws IOException, InterruptedException {
    if (worker.isAlive()) {
      worker.define(mutant.className(), SourceFile.classFile(mutant.className()));
    } else {
      worker = MutationWorkerProcess.forMutants(main, directory);
    }
  }

  /// Verifies that the run passes without a mutant, in a new worker if necessary.
  private void requireReproducible(ReferenceRun reference)
      throws IOException, InterruptedException {
    if (repeat(reference).equals(reference.result())) {
      return;
    }
    // A mutant may have corrupted static state.
    worker.close();
    worker = MutationWorkerProcess.forMutants(main, directory);
    if (!repeat(reference).equals(reference.result())) {
      throw new IOException(
          "seed " + reference.seed() + " is not deterministic; compare two of its traces");
    }
  }

  @Override
  public void close() {
    worker.close();
  }
}

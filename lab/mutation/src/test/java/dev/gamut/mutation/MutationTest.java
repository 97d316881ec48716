package dev.gamut.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.mutation.MutantResult.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MutationTest {
  private static final SourceFile TOY =
      new SourceFile(Path.of("src/test/java"), "dev/gamut/mutation/ToySimulator.java");

  @TempDir Path directory;

  private static List<Mutant> draw(int count, Set<String> used) throws IOException {
    BitSet lines = new BitSet();
    lines.set(1, 1_000);
    MutantGenerator generator = new MutantGenerator();
    generator.add(TOY, lines);
    return generator.draw(count, used, 1);
  }

  private static Mutant mutant(String statement, String mutation) throws IOException {
    return draw(1_000, Set.of()).stream()
        .filter(
            each -> each.statement().contains(statement) && each.description().contains(mutation))
        .findFirst()
        .orElseThrow();
  }

  private List<ReferenceRun> references() throws IOException, InterruptedException {
    List<ReferenceRun> runs = new ArrayList<>();
    try (MutationWorkerProcess worker =
        MutationWorkerProcess.forCoverage(ToySimulator.class, directory)) {
      for (long seed = 0; seed < 4; seed++) {
        runs.add(ReferenceRun.of(seed, worker, directory));
      }
    }
    return runs;
  }

  @Test
  void aFailureThatAnEarlierMutantCausedIsNotADetection() throws Exception {
    try (var tester =
        new MutantTester(ToySimulator.class, directory, Duration.ofMinutes(1), references())) {
      for (Mutant harmless :
          List.of(mutant("LEASES.clear", "removed call"), mutant("seed < 0", "boundary"))) {
        assertEquals(Verdict.POSSIBLY_EQUIVALENT, tester.test(harmless, _ -> {}).verdict());
      }
    }
  }

  @Test
  void aResultIsAppendedAfterALineWithoutALineBreak() throws IOException {
    MutantSampleFile sample =
        new MutantSampleFile(Files.writeString(directory.resolve("sample.tsv"), "# reviewed"));
    sample.append(new MutantResult(Verdict.DETECTED, "id", "A.java:1", "", "", "").toLine());
    assertEquals(1, sample.results().size());
  }

  @Tag("slow")
  @Test
  void mutantsAreClassifiedByTheirEffectOnPassingSeeds() throws Exception {
    List<ReferenceRun> runs = references();
    LineCoverage coverage = new LineCoverage(List.of(TOY), runs);
    coverage.writeHtml(directory);
    assertTrue(
        Files.readString(directory.resolve("dev.gamut.mutation/ToySimulator.java.html"))
            .lines()
            .anyMatch(line -> line.contains("class=\"nc\"") && line.contains("seed + 7")));
    Mutant checked = mutant("seed + 5", "addition");
    assertFalse(runs.getFirst().reaches(checked));

    try (var tester =
        new MutantTester(ToySimulator.class, directory, Duration.ofSeconds(2), runs)) {
      assertEquals(
          new MutantResult(checked, Verdict.DETECTED, "seed 2: wrong sum"),
          tester.test(checked, _ -> {}));
      assertTrue(
          tester
              .test(mutant("isDone.set", "removed call"), _ -> {})
              .evidence()
              .contains("timed out"));
      assertEquals(
          Verdict.NOT_CHECKED, tester.test(mutant("seed + 6", "addition"), _ -> {}).verdict());
      assertEquals(
          Verdict.NOT_REACHED, tester.test(mutant("seed + 7", "addition"), _ -> {}).verdict());
      assertEquals(
          Verdict.POSSIBLY_EQUIVALENT,
          tester.test(mutant("seed < 0", "boundary"), _ -> {}).verdict());
    }
  }

  @Test
  void aDescriptionIdentifiesOneOfSeveralConditionsOnALine() throws IOException {
    String description = mutant("seed == 0", "negated").description();
    assertTrue(description.matches("negated conditional, [123] of 3"), description);
    assertEquals("negated conditional", mutant("seed > 100", "negated").description());
  }

  @Test
  void aSavedReferenceRunNeedsNoWorker() throws Exception {
    MutationWorkerProcess worker = MutationWorkerProcess.forCoverage(ToySimulator.class, directory);
    ReferenceRun first;
    try (worker) {
      first = ReferenceRun.of(2, worker, directory);
    }
    assertEquals(first.result(), ReferenceRun.of(2, worker, directory).result());
  }

  @Test
  void aRecordWithAnAnnotatedComponentCanBeMutatedAndRestored() throws Exception {
    Mutant mutant = mutant("count + 8", "addition");
    try (MutationWorkerProcess worker =
        MutationWorkerProcess.forMutants(ToySimulator.class, directory)) {
      worker.define(mutant.className(), MutantGenerator.classFile(mutant));
      worker.define(mutant.className(), SourceFile.classFile(mutant.className()));
      assertTrue(worker.run(1, Duration.ofMinutes(1)).passed());
    }
  }

  @Test
  void aRecordedMutantIsNeverDrawnAgain() throws IOException {
    List<Mutant> all = draw(1_000, Set.of());
    MutantSampleFile sample = new MutantSampleFile(directory.resolve("first.tsv"));
    for (Mutant mutant : draw(5, Set.of())) {
      sample.append(new MutantResult(mutant, Verdict.DETECTED, "a\ttab").toLine());
    }
    assertEquals(all.subList(5, all.size()), draw(1_000, MutantSampleFile.usedIds(directory)));
  }

  @Test
  void onlyReviewedEquivalentMutantsAreExcludedFromTheScore() throws IOException {
    MutantSampleFile sample = new MutantSampleFile(directory.resolve("sample.tsv"));
    sample.append("\uFEFF# comment\n");
    for (Verdict verdict : Verdict.values()) {
      sample.append(new MutantResult(verdict, "id", "A.java:1", "", "", "").toLine());
    }
    assertTrue(sample.text().endsWith("detected 1 of 4 non-equivalent mutants (25%)"));
    sample.append("equivalent;id");
    assertTrue(assertThrows(IOException.class, sample::text).toString().contains("line 8"));
  }

  @Test
  void onlyAddedAndModifiedLinesCountAsChanged() {
    String diff =
        """
        +++ b/src/test/java/dev/gamut/mutation/ToySimulator.java
        @@ -3 +3 @@ class ToySimulator
        @@ -5,2 +4,0 @@
        @@ -9,0 +8,2 @@
        +++ b/Other.java
        @@ -20 +20 @@
        """;
    assertEquals("{3, 8, 9}", new ChangedLines(Path.of(""), diff).of(TOY).toString());
  }
}

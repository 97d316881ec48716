package dev.gamut.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.simulation.failure.SourceTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class MutateCommandTest {
  @TempDir Path directory;

  private void assertRun(int code, String expected, String... arguments) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output);
    CommandLine command = new CommandLine(new MutateCommand(directory, ToySimulator.class));
    assertEquals(code, command.setOut(writer).setErr(writer).execute(arguments), output::toString);
    assertTrue(output.toString().contains(expected), output::toString);
  }

  /// Creates a checkout whose last commit changes one line, which has two mutants.
  private Path commitToy() throws IOException, InterruptedException {
    for (String module : SourceFile.SIMULATED_MODULES) {
      Files.createDirectories(directory.resolve(module + "/src/main/java/dev/gamut/mutation"));
    }
    String name = "java/dev/gamut/mutation/ToySimulator.java";
    String source = Files.readString(Path.of("src/test", name));
    Path file = directory.resolve("database/node/src/main/" + name);
    git("init");
    for (String version : List.of(source.replace("seed + 7", "seed"), source)) {
      Files.writeString(file, version);
      git("add", ".");
      git("-c", "user.name=A", "-c", "user.email=a@example.com", "commit", "--no-gpg-sign", "-mA");
    }
    return file;
  }

  private void git(String... arguments) throws InterruptedException {
    assertNotNull(new SourceTree(directory).git(arguments));
  }

  private Set<String> usedIds() throws IOException {
    return MutantSampleFile.usedIds(directory.resolve("lab/mutation/samples"));
  }

  @Test
  @Tag("slow")
  void aSampleOfTheChangedLinesIsCompletedAndNeverReused() throws Exception {
    commitToy();
    assertRun(0, "\"failedSeeds\":[]", "--mutants=0", "--seeds=2", "--output=json");
    assertEquals(Set.of(), usedIds());
    assertRun(0, "reached by 2 seeds, changed 2", "--mutants=1", "--seeds=2", "--since=HEAD~");
    for (int repetition = 0; repetition < 2; repetition++) {
      assertRun(0, "2 not-checked", "--mutants=2", "--seeds=2", "--since=HEAD~");
      assertEquals(2, usedIds().size());
    }
    assertRun(2, "only 0 unused mutants", "--mutants=1", "--seeds=3", "--since=HEAD~");
    assertRun(1, "fails without a mutant: leak", "--mutants=0", "--seeds=5");
  }

  @Test
  void aSampleNeedsAKnownCommitAndCommittedSources() throws Exception {
    Path file = commitToy();
    assertRun(2, "Git cannot find HEAD~100");
    assertRun(2, "Git cannot find ;", "--since=");
    Files.writeString(file, "\n", StandardOpenOption.APPEND);
    assertRun(2, "commit or stash", "--mutants=1", "--seeds=1", "--since=HEAD~");
  }

  @Test
  void invalidOptionsAreUsageErrors() {
    assertRun(2, "--seeds must be at least 1", "--seeds", "0");
    assertRun(2, "--mutants must not be negative", "--mutants=-1");
    assertRun(2, "is not a file", "--report", directory.toString());
    assertRun(2, "cannot be combined with --seeds", "--report=sample.tsv", "--seeds=1");
  }

  @Test
  void aReportSummarizesASampleOrNamesItsInvalidLine() throws IOException {
    Path file = directory.resolve("sample.tsv");
    Files.writeString(file, "detected\ta\tA.java:1\t\t\t\nnot-checked\tb\tA.java:2\t\t\t\n");
    assertRun(0, "detected 1 of 2", "--report", file.toString());
    assertRun(0, "\"A.java:2\"", "--report", file.toString(), "-o", "json");
    CommandLine command = new CommandLine(new MutateCommand(directory, ToySimulator.class));
    PrintWriter closed = new PrintWriter(new StringWriter());
    closed.close();
    assertEquals(
        MutateCommand.INCOMPLETE,
        command.setOut(closed).setErr(closed).execute("--report=" + file));
    Files.writeString(file, "# comment\n");
    assertRun(2, "is not a file with results", "--report", file.toString());
    Files.writeString(file, "# comment\nkilled\ta\tA.java:1\t\t\t\n");
    assertRun(MutateCommand.INCOMPLETE, "line 2", "--report", file.toString());
  }
}

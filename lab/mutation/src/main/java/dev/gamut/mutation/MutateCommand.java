package dev.gamut.mutation;

import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.simulation.failure.SourceTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jacoco.core.analysis.ICounter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `./gamut mutate`.
@Command(
    name = "./gamut mutate",
    sortOptions = false,
    exitCodeOnExecutionException = MutateCommand.INCOMPLETE,
    description = {
      "Measure the share of random bugs that the simulator detects, and its line coverage.",
      "",
      "Each mutant changes one instruction of recently modified, simulated code. Results are saved"
          + " in lab/mutation/samples, and no mutant in that directory is used again. After an"
          + " interruption, repeat the command to complete the sample.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 measured; 1 a seed fails without a mutant; 2 usage;",
      "4 the measurement is incomplete."
    })
public final class MutateCommand implements Callable<Integer> {
  static final int INCOMPLETE = 4;

  private static final Duration WARM_UP = Duration.ofMinutes(1);

  private enum Format {
    text,
    json
  }

  @Option(
      names = "--mutants",
      paramLabel = "N",
      description = "Size of the sample; 0 measures only coverage. Default: ${DEFAULT-VALUE}.")
  private int mutants = 20;

  @Option(
      names = "--seeds",
      paramLabel = "N",
      description = "Number of seeds for each mutant. Default: ${DEFAULT-VALUE}.")
  private int seeds = 100;

  @Option(
      names = "--since",
      paramLabel = "COMMIT",
      description = "Mutate lines that changed after this commit. Default: ${DEFAULT-VALUE}.")
  private String since = "HEAD~100";

  @Option(names = "--report", paramLabel = "FILE", description = "Only summarize a saved sample.")
  private @Nullable Path report;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "text|json",
      description = "Output format. Default: text.")
  private Format format = Format.text;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  boolean isHelpRequested;

  @Spec private CommandSpec spec = CommandSpec.create();

  private final SourceTree checkout;
  private final Class<?> simulator;
  private final Path samples;
  private final Path work;

  /// @param simulator the main class of the workers
  MutateCommand(Path root, Class<?> simulator) {
    this.simulator = simulator;
    checkout = new SourceTree(root);
    samples = root.resolve("lab/mutation/samples");
    work = root.resolve("target/gamut/mutation");
  }

  /// Runs the command in the checkout that the system property `gamut.home` specifies. It exits
  /// with the process in `gamut.launcher`, a shell script that does not forward signals.
  public static void main(String[] arguments) {
    Optional.ofNullable(Long.getLong("gamut.launcher"))
        .ifPresent(pid -> WorkerMain.exitWith(ProcessHandle.of(pid)));
    Path root = Path.of(System.getProperty("gamut.home", "")).toAbsolutePath();
    CommandLine command = new CommandLine(new MutateCommand(root, WorkerMain.class));
    // Picocli's own writer does not report the errors of the stream.
    command.setOut(new PrintWriter(System.out, true, System.out.charset()));
    System.exit(command.execute(arguments));
  }

  @Override
  public Integer call() throws InterruptedException {
    if (mutants < 0 || seeds < 1) {
      throw usage(seeds < 1 ? "--seeds must be at least 1" : "--mutants must not be negative");
    }
    try {
      return report == null ? measure() : summarize(report);
    } catch (IOException e) {
      progress("error: " + e.getMessage());
      return INCOMPLETE;
    }
  }

  private int summarize(Path file) throws IOException {
    for (String option : List.of("--mutants", "--seeds", "--since")) {
      if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw usage("--report cannot be combined with " + option);
      }
    }
    MutantSampleFile sample = new MutantSampleFile(file);
    if (!Files.isRegularFile(file) || sample.results().isEmpty()) {
      throw usage(file + " is not a file with results; specify a sample in " + samples);
    }
    print(sample.text(), sample.fields());
    return 0;
  }

  private int measure() throws IOException, InterruptedException {
    String commit = resolve("HEAD");
    if (mutants > 0) {
      requireCommitted();
    }
    long firstSeed = Long.parseLong(commit, 16) * 10_000;
    Files.createDirectories(samples);
    Files.createDirectories(work);
    List<SourceFile> sources = SourceFile.simulated(checkout.root());
    String base = mutants == 0 ? commit : resolve(since);
    MutantSampleFile sample =
        new MutantSampleFile(samples.resolve(Text.format("%s-%s-%d.tsv", base, commit, seeds)));
    int tested = sample.results().size();
    List<Mutant> drawn = draw(sources, base, Math.max(0, mutants - tested), firstSeed);

    List<ReferenceRun> references = runReferences(firstSeed);
    LineCoverage coverage = new LineCoverage(sources, references);
    coverage.writeHtml(work.resolve("coverage"));
    progress("coverage report: " + work.resolve("coverage/index.html"));
    ICounter lines = coverage.lines();
    List<Long> failed =
        references.stream().filter(run -> !run.result().passed()).map(ReferenceRun::seed).toList();
    String summary =
        Text.format(
            "seeds %d to %d cover %,d of %,d lines (%.1f%%); %d fail without a mutant",
            firstSeed,
            firstSeed + seeds - 1,
            lines.getCoveredCount(),
            lines.getTotalCount(),
            100 * lines.getCoveredRatio(),
            failed.size());
    if (!drawn.isEmpty() && failed.size() < seeds) {
      sample.append("# " + summary);
      test(drawn, references, sample, tested);
    }

    Map<String, Object> fields = mutants == 0 ? new LinkedHashMap<>() : sample.fields();
    fields.putAll(
        JsonFields.of(
            "firstSeed",
            firstSeed,
            "seeds",
            seeds,
            "failedSeeds",
            failed,
            "lines",
            lines.getTotalCount(),
            "coveredLines",
            lines.getCoveredCount()));
    print(mutants == 0 ? summary : sample.text() + "\n" + summary, fields);
    return failed.isEmpty() ? 0 : 1;
  }

  /// A sample is named after a commit, so all of its results must be those of that commit's code.
  private void requireCommitted() throws IOException, InterruptedException {
    String changes = checkout.git("status", "--porcelain", "-uall", "*/src/main/*", "*pom.xml");
    if (changes == null) {
      throw new IOException("Git cannot list the uncommitted changes");
    }
    if (!changes.isEmpty()) {
      throw usage("a sample measures a commit; commit or stash these changes:\n" + changes);
    }
  }

  private String resolve(String revision) throws InterruptedException {
    String hash = checkout.git("rev-parse", "--verify", "--end-of-options", revision + "^{commit}");
    if (hash == null) {
      throw usage("Git cannot find " + revision + "; use a full clone, or change --since");
    }
    return hash.substring(0, 8);
  }

  private List<Mutant> draw(List<SourceFile> sources, String base, int count, long seed)
      throws IOException, InterruptedException {
    String diff = checkout.git("diff-index", "-M", "-U0", base, "--", "*/src/main/*.java");
    if (diff == null) {
      throw new IOException("Git cannot compare the checkout with " + base);
    }
    ChangedLines changes = new ChangedLines(checkout.root(), diff);
    MutantGenerator generator = new MutantGenerator();
    for (SourceFile source : sources) {
      generator.add(source, changes.of(source));
    }
    List<Mutant> drawn = generator.draw(count, MutantSampleFile.usedIds(samples), seed);
    if (drawn.size() < count) {
      throw usage(
          Text.format(
              "the changes since %s have only %d unused mutants; specify an earlier --since",
              since, drawn.size()));
    }
    return drawn;
  }

  private List<ReferenceRun> runReferences(long firstSeed)
      throws IOException, InterruptedException {
    List<ReferenceRun> runs = new ArrayList<>();
    try (MutationWorkerProcess worker = MutationWorkerProcess.forCoverage(simulator, work)) {
      for (int done = 0; done < seeds; done++) {
        if (done % MutantTester.PROGRESS_SEEDS == 0) {
          progress(Text.format("measuring coverage: %,d of %,d seeds", done, seeds));
        }
        ReferenceRun run = ReferenceRun.of(firstSeed + done, worker, work.resolve("references"));
        runs.add(run);
        if (!run.result().passed()) {
          progress(
              Text.format(
                  "./gamut simulate --seed %d fails without a mutant: %s",
                  run.seed(), run.result().failure()));
        }
      }
    }
    return runs;
  }

  private void test(
      List<Mutant> drawn, List<ReferenceRun> references, MutantSampleFile sample, int tested)
      throws IOException, InterruptedException {
    progress("saving results in " + sample.file());
    try (MutantTester tester = new MutantTester(simulator, work, WARM_UP, references)) {
      for (int i = 0; i < drawn.size(); i++) {
        MutantResult result = tester.test(drawn.get(i), this::progress);
        sample.append(result.toLine());
        progress(Text.format("%d of %d: %s", tested + i + 1, mutants, result.text()));
      }
    }
  }

  private void print(String text, Map<String, Object> fields) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    out.println(format == Format.json ? Json.write(fields) : text);
    if (out.checkError()) {
      throw new IOException("cannot write the result to standard output");
    }
  }

  private void progress(String line) {
    spec.commandLine().getErr().println(line);
  }

  private ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}

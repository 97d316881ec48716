package dev.gamut.commands.simulate;

import static dev.gamut.base.Text.format;

import dev.gamut.base.JsonFields;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.OutputWriter;
import dev.gamut.commands.simulate.CampaignCheckpoint.FailedSeed;
import dev.gamut.commands.simulate.SimulationFormatter.CampaignTexts;
import dev.gamut.simulation.cluster.BranchCoverage;
import dev.gamut.simulation.cluster.Campaign;
import dev.gamut.simulation.cluster.LinearizabilityFailure;
import dev.gamut.simulation.cluster.RunOptions;
import dev.gamut.simulation.cluster.RunReport;
import dev.gamut.simulation.cluster.Simulation;
import dev.gamut.simulation.cluster.SimulatorBenchmark;
import dev.gamut.simulation.failure.FailureRecorder;
import dev.gamut.simulation.failure.SourceTree;
import dev.gamut.simulation.pairs.CoverageFeature;
import dev.gamut.simulation.pairs.ExpectedFeaturePairs;
import dev.gamut.simulation.pairs.FeaturePairCounts;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/// `gamut simulate`.
@Command(
    name = "simulate",
    description = {
      "Test whole clusters under faults in a deterministic simulation.",
      "",
      "Each seed generates a cluster, a workload and a mix of faults: lost, duplicated and"
          + " delayed messages, network partitions, crashes, pauses, disk failures and clock"
          + " errors. Nodes and clients run the production code on virtual time; only their"
          + " environment is simulated.",
      "",
      "The seed also selects the kind of run, and the buggify points that lower limits and force"
          + " rare paths. Cluster runs check invariants after every event, and the history at the"
          + " end. Other runs check the guarantees, the Redis service or backups.",
      "",
      "The same seed always reproduces the same run, event for event."
    },
    synopsisSubcommandLabel = "[COMMAND]",
    subcommands = {
      ContractCommand.class,
      PbsCommand.class,
      NetworkPartitionCommand.class,
      OverloadCommand.class,
      FallaciesCommand.class,
      LevelsCommand.class
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab simulate --seeds 200",
      "  gamut lab simulate --minutes 10 --stop-at-first",
      "  gamut lab simulate --seeds 1000 --first-seed 5000",
      "  gamut lab simulate --seeds 200 --strategy leaderless",
      "  gamut lab simulate --seeds 3000 --resume campaign.txt",
      "  gamut lab simulate --seed 4711 --trace run.txt --html why.html",
      "  gamut lab simulate --seeds 100 --fault disk_replaced",
      "  gamut lab simulate --seeds 1000 --kind cluster --pairs",
      "  gamut lab simulate --steady",
      "  gamut lab simulate pbs",
      "  gamut lab simulate split",
      "  gamut lab simulate overload",
      "  gamut lab simulate levels",
      "  gamut lab simulate fallacies",
      "",
      "Exit codes: 0 all checks passed; 1 a violation was found, or a fault type,",
      "defensive branch or buggify point never occurred in a campaign of 1,000 or more",
      "seeds; 2 usage."
    })
public final class SimulateCommand implements Callable<Integer> {
  /// Enough for a figure once a campaign has had its code compiled.
  private static final int STEADY_SECONDS_AFTER_CAMPAIGN = 200;

  /// After a small campaign the figure is rougher, and takes no longer than the campaign did.
  private static final int STEADY_SECONDS_A_SEED = 1;

  private static final int STEADY_SECONDS_MAX = 100_000;
  private static final int SEEDS = 200;
  private static final double MINUTES_MAX = 7 * 24 * 60;

  private static final List<String> CAMPAIGN_OPTIONS =
      List.of("--seeds", "--first-seed", "--minutes", "--resume");

  /// Options that neither select runs nor request a check.
  private static final List<String> STEADY_OPTIONS =
      List.of(
          "--steady",
          "--output",
          "--workers",
          "--failures",
          "--stop-at-first",
          "--pairs",
          "--branches");

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private RunSelection selection = new RunSelection();

  @Option(
      names = "--seeds",
      paramLabel = "N",
      description = "Number of seeds to run. Default: 200, or unlimited with --minutes.")
  private @Nullable Integer seeds;

  @Option(
      names = "--minutes",
      paramLabel = "M",
      description = "Start no new runs after this time. Fractions such as 0.5 are allowed.")
  private @Nullable Double minutes;

  @Option(
      names = "--stop-at-first",
      description = "Stop at the first failing seed and print its full report.")
  private boolean stopAtFirst;

  @Option(
      names = "--pairs",
      description =
          "Report the pairs of features that were never exercised together on one table"
              + " of a cluster run: operation types, fault types, table options and interfaces.")
  private boolean withPairs;

  @Option(
      names = "--branches",
      description =
          "List how often each defensive branch was taken and, after a campaign, the buggify"
              + " points that never fired.")
  private boolean withBranches;

  @Option(
      names = "--resume",
      paramLabel = "FILE",
      description =
          "Save the campaign's progress in this file after every seed. If the file exists,"
              + " continue from it; the summary includes the earlier seeds. Requires the same"
              + " build and options, except for --workers, --minutes and --stop-at-first.")
  private @Nullable Path resume;

  @Option(
      names = "--failures",
      paramLabel = "DIR",
      description =
          "Write a record of each failing seed to this directory. Default:"
              + " lab/simulation/failures in a checkout; otherwise records are only printed.")
  private @Nullable Path failures;

  @Option(
      names = "--first-seed",
      paramLabel = "F",
      defaultValue = "1",
      description = "The first seed; the others follow consecutively. Default: ${DEFAULT-VALUE}.")
  private long firstSeed;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Run only this seed, and print its last events if it fails.")
  private @Nullable Long seed;

  @Option(
      names = "--trace",
      paramLabel = "FILE",
      description = "With --seed, write every event to this file.")
  private @Nullable Path trace;

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description =
          "With --seed, write a timeline of the violation if the history of a cluster run"
              + " is not linearizable, like `gamut lab check --html`.")
  private @Nullable Path html;

  @Option(
      names = "--workers",
      paramLabel = "N",
      description =
          "Number of seeds to run in parallel, one per thread. Does not affect the results."
              + " Default: the number of cores.")
  private @Nullable Integer workers;

  @Option(
      names = "--steady",
      paramLabel = "SECONDS",
      arity = "0..1",
      fallbackValue = "2000",
      description =
          "Only measure the simulator's speed: run five nodes without faults at 100"
              + " operations per second for this many simulated seconds, after a warm-up of the"
              + " same length. Without a value: ${FALLBACK-VALUE}.")
  private @Nullable Integer steady;

  @Override
  public Integer call() throws IOException, InterruptedException {
    requirePossible();
    requireApplicable();
    Integer steadySeconds = steady;
    if (steadySeconds != null) {
      return runSteady(steadySeconds);
    }
    Long one = seed;
    if (one != null) {
      return runOne(one);
    }
    if (trace != null || html != null) {
      throw CommandException.usage(
          (trace != null ? "--trace" : "--html")
              + " needs --seed, because it applies to a single run",
          "Add --seed N.");
    }
    return runMany();
  }

  private void requirePossible() {
    if (minutes != null && !(minutes > 0 && minutes <= MINUTES_MAX)) {
      throw CommandException.usage(
          "--minutes is " + minutes + ", but must be greater than 0 and at most one week",
          "For example: --minutes 10");
    }
    if (seeds != null && seeds < 1) {
      throw CommandException.usage("--seeds is " + seeds, "Specify at least 1, as in --seeds 200");
    }
    if (workers != null && workers < 1) {
      throw CommandException.usage("--workers is " + workers, "Specify at least 1.");
    }
    if (steady != null && (steady < 1 || steady > STEADY_SECONDS_MAX)) {
      throw CommandException.usage(
          "--steady is " + steady, "Specify 1 to " + STEADY_SECONDS_MAX + " simulated seconds.");
    }
  }

  /// Rejects options that would be ignored, because exit code 0 must cover all requested runs.
  private void requireApplicable() {
    for (String option : givenOptions(spec)) {
      if (steady != null && !STEADY_OPTIONS.contains(option)) {
        throw CommandException.usage(
            "--steady cannot be combined with " + option, "Omit " + option + ", or omit --steady.");
      }
      if (seed != null && CAMPAIGN_OPTIONS.contains(option)) {
        throw CommandException.usage(
            option + " applies only to a campaign, but --seed runs a single seed",
            "Omit " + option + ", or use --first-seed instead of --seed.");
      }
    }
  }

  private static List<String> givenOptions(CommandSpec command) {
    return command.commandLine().getParseResult().matchedOptions().stream()
        .map(OptionSpec::longestName)
        .toList();
  }

  private int runOne(long one) throws IOException, InterruptedException {
    RunOptions options = selection.toOptions();
    FailureRecorder recorder = recorder();
    BranchCoverage coverage = new BranchCoverage();
    Simulation run = options.newRun(one);
    RunReport report;
    Path file = trace;
    if (file == null) {
      report = options.run(run);
    } else {
      try (Writer writer = OutputWriter.of(file, Files.newOutputStream(file))) {
        run.world().writeTrace(writer);
        report = options.run(run);
      }
    }
    if (!report.passed()) {
      output.progress(recorder.record(report, options));
    }
    LinearizabilityFailure misorder = report.misorder();
    if (html != null && misorder != null) {
      OutputWriter.write(html, misorder.html());
      output.progress("timeline written to " + html);
    } else if (html != null) {
      output.progress(
          "no timeline written: this is not a cluster run that violates linearizability");
    }
    String text = SimulationFormatter.one(report);
    Map<String, Object> fields = new LinkedHashMap<>(SimulationFormatter.fields(report));
    if (withBranches) {
      BranchReport branches = new BranchReport(coverage.counts());
      text += branches.text(true);
      branches.addTo(fields);
    }
    output.say(text, fields);
    return Experiment.code(report.passed());
  }

  private FailureRecorder recorder() throws InterruptedException {
    String checkout = System.getenv("GAMUT_CHECKOUT");
    return new FailureRecorder(
        checkout == null || checkout.isEmpty() ? null : new SourceTree(Path.of(checkout)),
        failures);
  }

  private int runMany() throws IOException, InterruptedException {
    int threads = workers == null ? Runtime.getRuntime().availableProcessors() : workers;
    int most = seeds != null ? seeds : minutes != null ? Integer.MAX_VALUE : SEEDS;
    long nanos = minutes == null ? Long.MAX_VALUE : (long) (minutes * 60e9);
    RunOptions options = selection.toOptions();
    Campaign.Plan plan =
        new Campaign.Plan(firstSeed, most, threads, options, nanos, stopAtFirst, withPairs);
    CampaignCheckpoint checkpoint =
        resume == null ? null : new CampaignCheckpoint(resume, BuildFingerprint.compute(), plan);
    CampaignProgress progress = new CampaignProgress(output, plan, recorder(), checkpoint);
    Campaign.Report report = progress.run();
    List<FailedSeed> failed = progress.failedSeeds();
    boolean isStopped = stopAtFirst && !report.failed().isEmpty();
    // Whoever waits for the first failure does not wait for a measurement.
    SimulatorBenchmark.Report steady =
        isStopped
            ? null
            : SimulatorBenchmark.measure(
                Math.min(STEADY_SECONDS_AFTER_CAMPAIGN, STEADY_SECONDS_A_SEED * report.seeds()));
    Map<String, Object> fields = CampaignTexts.fields(report, failed, steady);
    BranchReport branches = new BranchReport(report.branches());
    branches.addTo(fields);
    BuggifyPointReport points = new BuggifyPointReport(report.points());
    points.addTo(fields);
    PairsFormatter pairs = new PairsFormatter(report.pairs());
    boolean isLarge = report.seeds() >= RequiredCoverage.SEEDS_MIN;
    List<String> gaps = RequiredCoverage.gaps(report, options);
    fields.put("coverageGaps", gaps);
    String first = isStopped ? SimulationFormatter.verdict(report.failed().getFirst()) + "\n" : "";
    output.say(
        first
            + CampaignTexts.text(report, failed, threads, steady)
            + branches.text(withBranches || isLarge)
            + points.text(withBranches || isLarge)
            + (withPairs ? pairs.text() : "")
            + (gaps.isEmpty() ? "" : "\nfailed: " + String.join("; ", gaps)),
        withPairs ? pairs.addTo(fields) : fields);
    boolean held = failed.isEmpty() && (steady == null || steady.failure() == null);
    return Experiment.code(held && gaps.isEmpty());
  }

  private int runSteady(int seconds) {
    SimulatorBenchmark.Report steady = SimulatorBenchmark.measure(seconds);
    output.say(SimulationFormatter.steady(steady), SimulationFormatter.steadyFields(steady));
    return Experiment.code(steady.failure() == null);
  }

  /// A simulation of one question, which gives the same results for the same seed.
  abstract static class Experiment implements Callable<Integer> {
    @Mixin OutputOptions output = new OutputOptions();
    @ParentCommand private SimulateCommand parent = new SimulateCommand();

    @Option(
        names = "--seed",
        paramLabel = "N",
        defaultValue = "1",
        description = "The same seed gives the same results. Default: ${DEFAULT-VALUE}.")
    long seed;

    @Override
    public final Integer call() throws IOException, InterruptedException {
      List<String> misplaced = givenOptions(parent.spec);
      if (!misplaced.isEmpty()) {
        throw CommandException.usage(
            misplaced.getFirst() + " has no effect before a subcommand",
            "Specify the subcommand first, as in: gamut lab simulate contract --seeds 100");
      }
      return execute();
    }

    /// Runs the simulation, and returns the exit code.
    abstract int execute() throws IOException, InterruptedException;

    /// @param held whether what is promised did
    static int code(boolean held) {
      return (held ? ExitCode.DONE : ExitCode.REFUSED).code();
    }
  }

  /// Shows which features have never met in a campaign.
  private record PairsFormatter(FeaturePairCounts pairs) {
    String text() {
      ExpectedFeaturePairs expected = ExpectedFeaturePairs.read();
      List<FeaturePairCounts.Pair> never = pairs.missing(expected);
      int all = expected.all().size();
      StringBuilder text = new StringBuilder();
      text.append(
          format("%nfeature pairs exercised on one table: %,d of %,d", all - never.size(), all));
      byFeature(never)
          .forEach(
              (feature, others) ->
                  text.append('\n')
                      .append(
                          CampaignTexts.wrapped(
                              feature + " was never combined with " + String.join(", ", others))));
      return text.toString();
    }

    /// Each pair once, with that of the two that lacks more.
    private static Map<CoverageFeature, List<String>> byFeature(
        List<FeaturePairCounts.Pair> never) {
      Map<CoverageFeature, Integer> counts = new LinkedHashMap<>();
      for (FeaturePairCounts.Pair pair : never) {
        counts.merge(pair.one(), 1, Integer::sum);
        counts.merge(pair.other(), 1, Integer::sum);
      }
      Map<CoverageFeature, List<String>> missing = new LinkedHashMap<>();
      for (FeaturePairCounts.Pair pair : never) {
        boolean isFirst =
            counts.getOrDefault(pair.one(), 0) >= counts.getOrDefault(pair.other(), 0);
        CoverageFeature other = isFirst ? pair.other() : pair.one();
        missing
            .computeIfAbsent(isFirst ? pair.one() : pair.other(), _ -> new ArrayList<>())
            .add(other.toString().replace(' ', '\u00a0'));
      }
      return missing;
    }

    /// Adds the same to what a campaign says as JSON.
    Map<String, Object> addTo(Map<String, Object> fields) {
      ExpectedFeaturePairs expected = ExpectedFeaturePairs.read();
      Map<String, Object> met = new LinkedHashMap<>();
      CoverageFeature.ALL.forEach(feature -> met.put(feature.toString(), pairs.others(feature)));
      List<List<String>> never =
          pairs.missing(expected).stream()
              .map(pair -> List.of(pair.one().toString(), pair.other().toString()))
              .toList();
      fields.put(
          "pairs", JsonFields.of("expected", expected.all().size(), "others", met, "never", never));
      return fields;
    }
  }
}

package dev.gamut.commands.bench;

import dev.gamut.base.Text;
import dev.gamut.bench.checker.CheckerBenchmark;
import dev.gamut.bench.checker.CheckerBenchmark.CheckComparisonReport;
import dev.gamut.bench.checker.CheckerBenchmark.CheckPlan;
import dev.gamut.bench.checker.CheckerBenchmark.Porcupine;
import dev.gamut.bench.checker.CheckerBenchmarkHistory.Workload;
import dev.gamut.bench.comparison.SystemUnderTest.SystemUnavailableException;
import dev.gamut.bench.mix.MixedLoadRunner;
import dev.gamut.bench.mix.MixedLoadRunner.MixPlan;
import dev.gamut.bench.mix.MixedLoadRunner.MixReport;
import dev.gamut.bench.mix.OperationMix;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Interruption;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.Tables;
import dev.gamut.commands.bench.BenchmarkTableTarget.ItemOptions;
import dev.gamut.iosystem.program.ExternalPrograms;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "bench",
    description = {
      "Benchmark a table of a running cluster, or compare Gamut with another system.",
      "",
      "Logical clients, each with one operation in flight, put and get benchmark items that are"
          + " spread over all partitions. Existing items are not modified. Puts are durable, and"
          + " gets use the table's default consistency level. The benchmark items are removed at"
          + " the end, even after Ctrl-C, which can take up to 20 seconds."
    },
    synopsisSubcommandLabel = "[COMMAND]",
    subcommands = {PeersCommand.class, BenchCommand.CheckersCommand.class},
    footer = {
      "",
      "Examples:",
      "  gamut lab bench cities --clients 64 --seconds 20 --mix put=50,get=50",
      "  gamut lab bench cities --mix get=100 --output json",
      "  gamut lab bench carts --seconds 30 --timeline  # while it runs, try: gamut local kill n2",
      "  gamut lab bench peers --against etcd --clients 64 --seconds 15",
      "  gamut lab bench peers --against cassandra",
      "  gamut lab bench check --against porcupine",
      "",
      "Exit codes: 0 success; 1 some operations failed, benchmark items remain, or the table was"
          + " not found; 2 an option is out of range; 4 no node responded."
    })
public final class BenchCommand implements Callable<Integer> {
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private ConnectionOptions connection = new ConnectionOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(arity = "0..1", paramLabel = "TABLE", description = "The table name.")
  private @Nullable String table;

  @Option(
      names = "--clients",
      paramLabel = "N",
      description = "Number of logical clients, each with one operation in flight. Default: 64.")
  private int clients = 64;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Duration of the benchmark. Default: 20.")
  private double seconds = 20;

  @Option(
      names = "--mix",
      paramLabel = "KIND=SHARE,…",
      description = "Proportions of put, get and delete. Default: put=50,get=50.")
  private String mix = "put=50,get=50";

  @Mixin private ItemOptions sizes = new ItemOptions();

  @Option(
      names = "--timeline",
      description = "Also report each second, for example to see the effect of killing a node.")
  private boolean timeline;

  @Override
  public Integer call() throws IOException, InterruptedException {
    String name = table;
    if (name == null) {
      throw new ParameterException(
          spec.commandLine(), "nothing to benchmark: specify a table or `peers`");
    }
    MixPlan plan = plan();
    BenchmarkTableTarget.Items items = new BenchmarkTableTarget.Items(sizes.keys, sizes.valueSize);
    try (Interruption _ = Interruption.ofThisThread();
        TcpClient client = connection.open();
        BenchmarkTableTarget target =
            new BenchmarkTableTarget(
                client,
                Tables.find(client, name, connection.timeoutNanos()),
                items,
                connection.timeoutNanos())) {
      output.progress(Text.format("writing %,d items of %d bytes", sizes.keys, sizes.valueSize));
      target.fill();
      MixReport report = MixedLoadRunner.run(plan, target, output::progress);
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("table", name);
      fields.putAll(report.toMap());
      String text = report.toText();
      if (timeline) {
        fields.put("timeline", report.timelineToMaps());
        text = report.timelineToText() + text;
      }
      output.say(text, fields);
      return (report.failures() == 0 ? ExitCode.DONE : ExitCode.REFUSED).code();
    }
  }

  private MixPlan plan() {
    try {
      Duration duration = Duration.ofNanos((long) (Math.clamp(seconds, 0, 1e6) * 1e9));
      return new MixPlan(clients, OperationMix.parse(mix), sizes.keys, duration, 1);
    } catch (IllegalArgumentException wrong) {
      throw CommandException.usage(
          String.valueOf(wrong.getMessage()), "See `gamut lab bench --help`.");
    }
  }

  @Command(
      name = "check",
      description = {
        "Compare the speed of the history checker with Porcupine.",
        "",
        "Generates histories that are hard to check, both valid ones and invalid ones with"
            + " one stale read. The same options always generate the same histories. Both"
            + " checkers receive the same files, and the median times are reported. The latest"
            + " Porcupine is built with Go and cached."
      },
      footer = {
        "",
        "Examples:",
        "  gamut lab bench check --against porcupine",
        "  gamut lab bench check --work kv,append --operations 1000 --limit 10 --output json",
        "",
        "Exit codes: 0 success; 1 the checkers disagree; 2 an option is out of range; 4 the"
            + " other checker is not available on this machine."
      })
  static final class CheckersCommand implements Callable<Integer> {
    @Mixin private OutputOptions output = new OutputOptions();

    @Option(
        names = "--against",
        paramLabel = "porcupine",
        description = "The checker to compare with. Default: porcupine, the only one supported.")
    private String against = "porcupine";

    @Option(
        names = "--work",
        paramLabel = "NAME",
        split = ",",
        description =
            "The workloads: append, append-few, kv, kv-few, register, cas-register."
                + " Default: all.")
    private List<String> works = Workload.ALL.stream().map(Workload::name).toList();

    @Option(
        names = "--operations",
        paramLabel = "N",
        description = "Operations per history. Default: 200.")
    private int operations = 200;

    @Option(names = "--keys", paramLabel = "N", description = "Keys per history. Default: 1.")
    private int keys = 1;

    @Option(
        names = "--keep",
        paramLabel = "DIR",
        description =
            "Save the histories in this directory, for use with `gamut lab check`. Default:"
                + " delete them at the end.")
    private @Nullable Path keep;

    @Option(
        names = "--clients",
        paramLabel = "N",
        description = "Number of clients, each with one operation in flight. Default: 10.")
    private int clients = 10;

    @Option(
        names = "--indeterminate",
        paramLabel = "PERCENT",
        split = ",",
        defaultValue = "0,10,30",
        description = "Percentages of operations with an unknown outcome. Default: 0,10,30.")
    private List<Integer> indeterminate = List.of(0, 10, 30);

    @Option(
        names = "--histories",
        paramLabel = "N",
        description = "Histories per workload, generated from seeds 1 to N. Default: 5.")
    private int histories = 5;

    @Option(
        names = "--runs",
        paramLabel = "N",
        description = "Number of times that each history is checked. Default: 5.")
    private int runs = 5;

    @Option(
        names = "--limit",
        paramLabel = "SECONDS",
        description = "Time limit per history. Default: 1.")
    private double limit = 1;

    @Override
    public Integer call() throws IOException, InterruptedException {
      if (!against.equals("porcupine")) {
        throw CommandException.usage("--against is " + against, "Only porcupine is supported.");
      }
      CheckPlan plan = plan();
      Path kept = keep;
      Path folder =
          kept == null
              ? Files.createTempDirectory("gamut-bench-check")
              : Files.createDirectories(kept);
      try {
        Porcupine peer = Porcupine.find(ExternalPrograms.cache(), output::progress);
        CheckComparisonReport report =
            new CheckerBenchmark(plan, peer, folder, output::progressInPlace).run();
        output.endProgress();
        output.say(report.toText(), report.toMap());
        return (report.isAgreed() ? ExitCode.DONE : ExitCode.REFUSED).code();
      } catch (SystemUnavailableException missing) {
        throw CommandException.unavailable(
            "skipped: " + missing.getMessage(), "Nothing was measured.");
      } finally {
        if (kept == null) {
          Folders.delete(folder);
        }
      }
    }

    private CheckPlan plan() {
      List<Workload> chosen = new ArrayList<>();
      works.forEach(name -> chosen.add(workload(name)));
      try {
        return new CheckPlan(
            chosen, operations, keys, clients, indeterminate, histories, runs, limit);
      } catch (IllegalArgumentException wrong) {
        throw CommandException.usage(
            String.valueOf(wrong.getMessage()), "See `gamut lab bench check --help`.");
      }
    }

    private static Workload workload(String name) {
      List<String> known = Workload.ALL.stream().map(Workload::name).toList();
      CommandException.requireKnown("--work", name, known);
      return Workload.ALL.get(known.indexOf(name));
    }
  }
}

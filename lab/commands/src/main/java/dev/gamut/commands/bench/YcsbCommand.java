package dev.gamut.commands.bench;

import static dev.gamut.cli.CommandException.requireKnown;

import dev.gamut.bench.comparison.SystemUnderTest.PeerSettings;
import dev.gamut.bench.comparison.SystemUnderTest.SystemUnavailableException;
import dev.gamut.bench.host.PageCacheEviction;
import dev.gamut.bench.loadtool.CassandraSystem;
import dev.gamut.bench.loadtool.MavenArtifact;
import dev.gamut.bench.ycsb.Workload;
import dev.gamut.bench.ycsb.YcsbBinding;
import dev.gamut.bench.ycsb.YcsbClient;
import dev.gamut.bench.ycsb.YcsbComparison;
import dev.gamut.bench.ycsb.YcsbPlan;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.DataOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.commands.bench.GamutVariants.Variant;
import dev.gamut.iosystem.program.ExternalPrograms;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.model.TableSpec;
import dev.gamut.ycsb.YcsbTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `gamut ycsb`. It is not a subcommand of `gamut bench`, where it would hide a table of that name.
@Command(
    name = "ycsb",
    description = {
      "Run YCSB workloads A to F against Gamut and Cassandra on this machine.",
      "",
      "Starts three new nodes of each system on the disk of --data, with the same memory. Both"
          + " sync each write on two of three replicas before they acknowledge it. Loads the"
          + " records and runs each workload on one system at a time, with the unmodified YCSB"
          + " client. Reports throughput, p50, p99 and p99.9 latency, and CPU time per operation.",
      "",
      "YCSB and Cassandra are downloaded with Maven and cached. Cassandra requires an installed"
          + " Java 17, and runs on 127.0.0.1, .2 and .3."
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab ycsb",
      "  gamut lab ycsb --records 16000000  # data five times the memory of a node",
      "  gamut lab ycsb --workloads a,c --rate 1000  # latency at a fixed rate",
      "  gamut lab ycsb --only gamut --property requestdistribution=uniform",
      "",
      "Exit codes: 0 success; 1 some operations failed; 2 an option is out of range; 4 YCSB or"
          + " a system is not available, or has stopped."
    })
public final class YcsbCommand implements Callable<Integer> {
  private static final List<String> WORKLOADS = List.of("a", "b", "c", "f", "d", "e");

  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private DataOptions data = new DataOptions();

  @Option(
      names = "--workloads",
      paramLabel = "a|b|c|d|e|f",
      split = ",",
      description =
          "The workloads, in the order in which they run. Default: a,b,c,f,d,e, which runs those"
              + " that insert records last.")
  private List<String> workloads = WORKLOADS;

  @Option(
      names = "--records",
      paramLabel = "N",
      description = "Number of records, each with ten fields of 100 bytes. Default: 100000.")
  private int records = 100_000;

  @Option(
      names = "--memory",
      paramLabel = "MIB",
      description =
          "Memory of each node of both systems, in MiB: the limit of a Gamut node's whole process,"
              + " and twice Cassandra's heap. On Linux, their data files are evicted from the page"
              + " cache. Default: 3072.")
  private int memory = 2 * CassandraSystem.HEAP_MEBIBYTES_MIN;

  @Option(
      names = "--clients",
      paramLabel = "N",
      description = "Number of YCSB threads, each with one operation in flight. Default: 64.")
  private int clients = 64;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Measured seconds per system and workload. Default: 30.")
  private int seconds = 30;

  @Option(
      names = "--warm-up-seconds",
      paramLabel = "S",
      description = "Unmeasured seconds at the start of each run. Default: 45.")
  private int warmUpSeconds = 45;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Send N operations per second, and measure latency from when each was due. Default:"
              + " as many as possible.")
  private int rate;

  @Option(
      names = "--strategy",
      paramLabel = "consensus|leaderless",
      description =
          "Gamut's table. leaderless (N=3, R=2, W=2, last-writer-wins) updates a field with a read"
              + " and a conditional write, unless writeallfields is true. Default: consensus.")
  private String strategy = "consensus";

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description = "Range partitions of Gamut's table. Default: 4.")
  private int partitions = 4;

  @Option(
      names = "--only",
      paramLabel = "gamut|cassandra",
      description = "Measure only this system. Default: both.")
  private String only = "both";

  @Option(
      names = "--property",
      paramLabel = "NAME=VALUE",
      description = "A YCSB property for all runs of both systems. Can be repeated.")
  private Map<String, String> properties = new LinkedHashMap<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    requireKnown("--only", only, List.of("both", "gamut", "cassandra"));
    requireKnown("--strategy", strategy, List.of("consensus", "leaderless"));
    workloads.forEach(workload -> requireKnown("--workloads", workload, WORKLOADS));
    MemoryOption.requireEnough(memory);
    YcsbPlan plan = validated(this::plan);
    TableSpec table = validated(this::table);
    try (PageCacheEviction eviction =
            new PageCacheEviction(List.of(folder("gamut"), folder("cassandra")));
        GamutSystem gamut =
            new GamutSystem(folder("gamut"), new Variant("", _ -> table, List.of()), memory);
        CassandraSystem cassandra = cassandra()) {
      Path ycsb = MavenArtifact.YCSB.jars(ExternalPrograms.cache(), output::progress);
      List<YcsbClient> all = new ArrayList<>();
      if (!only.equals("cassandra")) {
        output.progress("starting gamut");
        gamut.start();
        all.add(new YcsbClient(gamut, binding(gamut), ycsb, folder("ycsb")));
      }
      if (!only.equals("gamut")) {
        output.progress("starting cassandra");
        cassandra.start();
        all.add(new YcsbClient(cassandra, cassandra.ycsbBinding(ycsb), ycsb, folder("ycsb")));
      }
      YcsbComparison report =
          YcsbComparison.run(plan, all, eviction.description(), output::progress);
      output.say(report.toText(), report.toMap());
      return (report.hasFailures() ? ExitCode.REFUSED : ExitCode.DONE).code();
    } catch (SystemUnavailableException failure) {
      throw CommandException.unavailable(
          String.valueOf(failure.getMessage()), "The benchmark was not completed.");
    } finally {
      Folders.delete(folder("ycsb"));
    }
  }

  private static <T> T validated(Supplier<T> settings) {
    try {
      return settings.get();
    } catch (IllegalArgumentException invalid) {
      throw CommandException.usage(
          String.valueOf(invalid.getMessage()), "See `gamut lab ycsb --help`.");
    }
  }

  private YcsbPlan plan() {
    List<Workload> chosen =
        workloads.stream().map(name -> Workload.valueOf(name.toUpperCase(Locale.ROOT))).toList();
    return new YcsbPlan(chosen, records, clients, warmUpSeconds, seconds, rate, properties);
  }

  private TableSpec table() {
    TableSpec table =
        strategy.equals("consensus")
            ? TableSpec.consensus(GamutSystem.TABLE)
            : TableSpec.leaderless(GamutSystem.TABLE).lastWriterWins();
    return YcsbTable.partitioned(table, partitions).forNodes(3);
  }

  private CassandraSystem cassandra() {
    return new CassandraSystem(
        new PeerSettings(
            ExternalPrograms.cache(), folder("cassandra"), 1, true, memory, output::progress));
  }

  /// The class is named by a string, because it cannot be loaded without YCSB.
  private static YcsbBinding binding(GamutSystem gamut) {
    String nodes =
        gamut.members().stream()
            .map(member -> "127.0.0.1:" + member.framePort())
            .collect(Collectors.joining(","));
    return new YcsbBinding(
        "dev.gamut.ycsb.GamutBinding",
        System.getProperty("java.class.path"),
        Map.of("gamut.nodes", nodes, "table", GamutSystem.TABLE));
  }

  private Path folder(String name) {
    String own = name + "-" + ProcessHandle.current().pid();
    return data.directory().resolve("bench").resolve(own).toAbsolutePath();
  }
}

package dev.gamut.commands.bench;

import static dev.gamut.cli.CommandException.requireKnown;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.comparison.ColdStart;
import dev.gamut.bench.comparison.Comparison;
import dev.gamut.bench.comparison.Comparison.ComparisonPlan;
import dev.gamut.bench.comparison.ComparisonReport;
import dev.gamut.bench.comparison.SystemUnderTest;
import dev.gamut.bench.comparison.SystemUnderTest.PeerSettings;
import dev.gamut.bench.comparison.SystemUnderTest.SystemUnavailableException;
import dev.gamut.bench.comparison.WarmUp;
import dev.gamut.bench.host.PageCacheEviction;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.DataOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.commands.bench.BenchmarkTableTarget.ItemOptions;
import dev.gamut.commands.bench.GamutVariants.Variant;
import dev.gamut.iosystem.program.ExternalPrograms;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "peers",
    description = {
      "Compare Gamut's performance with another system on this machine.",
      "",
      "Starts three new nodes of each system on the disk of --data, with every acknowledged"
          + " write synced. Runs the same workload against the systems in alternating"
          + " rounds, and reports the medians. Nothing is installed system-wide.",
      "",
      "etcd is compared with a consensus table, using linearizable gets. The latest"
          + " available version is used: built with Go and cached, found on PATH, or extracted"
          + " from the Debian package.",
      "",
      "cassandra is compared with a last-writer-wins leaderless table (N=3, R=2, W=2),"
          + " using quorum and single-replica gets. It is downloaded with Maven and cached,"
          + " requires an installed Java 17, and runs on 127.0.0.1, .2 and .3.",
      "",
      "postgres (a primary and a synchronous standby) is compared with a semi-sync"
          + " single-leader table with three replicas, using single-row upserts and gets from the"
          + " leader. redis (a master and a replica that sync every second) is compared with an"
          + " async table. They are measured with pgbench and redis-benchmark, and taken from"
          + " this machine or from Debian packages. PostgreSQL's booking, insert-unique and"
          + " put-indexed workloads use its JDBC driver, which is downloaded with Maven.",
      "",
      "baseline is a second Gamut cluster with a consensus table of at most 10,000 keys and"
          + " the Java client. It shows the cost of --table, --api, a larger --keys and, because it"
          + " has no indexes, of a unique index.",
      "",
      "Reports throughput, p50, p99 and p99.9 latency, and CPU time per operation. Failed"
          + " operations and incorrect responses are reported, and do not count as operations."
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab bench peers  # 64 clients: puts, linearizable gets, locks",
      "  gamut lab bench peers --against etcd --clients 64 --seconds 15",
      "  gamut lab bench peers --against cassandra --work put,get,get-one",
      "  gamut lab bench peers --against postgres --work put",
      "  gamut lab bench peers --work lock  # locks with leases, against etcd's lock service",
      "  gamut lab bench peers --against postgres --work put,change,transaction,transaction-across",
      "  gamut lab bench peers --against postgres --work booking,insert-unique",
      "  gamut lab bench peers --against baseline --work put-indexed  # cost of a unique index",
      "  gamut lab bench peers --api java,grpc,http",
      "  gamut lab bench peers --work put,get --partitions 8,1 --reads quorum,lease",
      "  gamut lab bench peers --work put --cold-rounds 3  # also the first 10 s of new clusters",
      "  gamut lab bench peers --work put,get --half-rate-seconds 10",
      "  gamut lab bench peers --work put,get --rate 2000  # latency at a fixed rate",
      "  gamut lab bench peers --against baseline --work put --table change-feed",
      "  gamut lab bench peers --against baseline --work get --keys 10000000 --memory 768",
      "  gamut lab bench peers --clients 1 --work put --output json > peers.json",
      "",
      "Exit codes: 0 success; 1 some responses were incorrect; 2 an option is out of range;"
          + " 4 the other system is not available on this machine."
    })
final class PeersCommand implements Callable<Integer> {
  private static final Duration REST = Duration.ofSeconds(1);
  private static final List<OperationType> DEFAULT_WORKS =
      List.of(OperationType.PUT, OperationType.GET, OperationType.GET_ONE, OperationType.LOCK);
  private static final List<OperationType> GRPC_WORKS =
      List.of(
          OperationType.PUT,
          OperationType.GET,
          OperationType.TRANSACTION,
          OperationType.TRANSACTION_ACROSS);

  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private DataOptions data = new DataOptions();

  @Option(
      names = "--against",
      paramLabel = "etcd|cassandra|postgres|redis|baseline",
      description = "The system to compare with. Default: etcd.")
  private String against = "etcd";

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Measured seconds per system and workload, divided into --rounds. Default: 25.")
  private double seconds = 25;

  @Option(
      names = "--clients",
      paramLabel = "N",
      description = "Number of logical clients, each with one operation in flight. Default: 64.")
  private int clients = 64;

  @Mixin private ItemOptions sizes = new ItemOptions();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Measured rounds per system and workload. Default: 5.")
  private int rounds = 5;

  @Option(
      names = "--round-seconds",
      paramLabel = "S",
      description = "Length of a round, instead of --seconds.")
  private @Nullable Double roundSeconds;

  @Option(
      names = "--warm-up-seconds",
      paramLabel = "S",
      description = {
        "Warm-up of each cluster before the first round of each workload. Gamut's APIs and tables"
            + " take turns in it.",
        "Default: until the JIT compilers of its nodes use less than 3 percent of their CPU"
            + " time, for at least 20 seconds; 60 on systems other than Linux."
      })
  private @Nullable Integer warmUpSeconds;

  @Option(
      names = "--max-warm-up-seconds",
      paramLabel = "S",
      description = "Upper limit of the default warm-up. Default: 240.")
  private @Nullable Integer maxWarmUpSeconds;

  @Option(
      names = "--work",
      paramLabel = "WORKLOAD",
      split = ",",
      description = {
        "The workloads to measure. put and get use one key. get-one reads from one replica"
            + " (Cassandra only). lock"
            + " acquires and releases an uncontended lock, and then measures how long the locks"
            + " of failed holders take to be reassigned (etcd only). For etcd and PostgreSQL:"
            + " change increments a number that all clients share, transaction writes three items"
            + " atomically in one Gamut partition, and transaction-across writes them in three"
            + " partitions.",
        "For PostgreSQL and the baseline, verified after the last round: booking reads a range of"
            + " one of --keys rooms and inserts a stay in a serializable transaction, insert-unique"
            + " inserts into a table with a unique index, and put-indexed replaces an item without"
            + " changing its indexed value.",
        "Default: those of put, get, get-one and lock that the other system supports."
      })
  private List<String> works = List.of();

  @Option(
      names = "--only",
      paramLabel = "gamut|PEER",
      description = "Measure only this system. Default: both, in alternating rounds.")
  private String only = "both";

  @Option(
      names = "--channels",
      paramLabel = "N",
      description = {
        "Connections to each node of the other system that receives requests. Default: the"
            + " most efficient number, which is 2 for etcd's leader and 1 for each Cassandra"
            + " node.",
        "The PostgreSQL and Redis load generators have one operation in flight per"
            + " connection, so their default is one per client. Gamut's gRPC and HTTP clients open"
            + " as many connections to as many nodes as the other system's client."
      })
  private @Nullable Integer channels;

  @Option(
      names = "--spread",
      arity = "1",
      paramLabel = "true|false",
      description = {
        "Whether etcd or Cassandra clients send requests to all nodes instead of one (for"
            + " etcd, the leader).",
        "Default: false for etcd, true for Cassandra."
      })
  private @Nullable Boolean spread;

  @Option(
      names = "--api",
      paramLabel = "java|grpc|http",
      split = ",",
      description =
          "The Gamut APIs to measure, in alternating rounds on one cluster. http (HTTP/2)"
              + " supports only put and get, and grpc also the two transactions. Default: java.")
  private List<String> apis = List.of("java");

  @Mixin private GamutVariants variants = new GamutVariants();

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Run an open loop: send N operations per second at random times, and measure latency"
              + " from when each was due. Default: a closed loop of --clients.")
  private int rate;

  @Option(
      names = "--half-rate-seconds",
      paramLabel = "S",
      description =
          "After the rounds of each workload, also run an open loop on each system for this long,"
              + " at half the other system's measured throughput. It is extended to 10,000 requests"
              + " or one minute. Default: 0, for none.")
  private int halfRateSeconds;

  @Option(
      names = "--cold-rounds",
      paramLabel = "N",
      description =
          "At the end, start N new clusters of each system, one at a time, and report the mean put"
              + " throughput of their first 10 seconds. For etcd and the baseline. Default: 0.")
  private int coldRounds;

  @Mixin private MemoryOption memory = new MemoryOption();

  @Override
  public Integer call() throws IOException, InterruptedException {
    against = against.equals("postgresql") ? "postgres" : against;
    only = only.equals("postgresql") ? "postgres" : only;
    requireKnown("--against", against, ComparedSystem.labels());
    requireKnown("--only", only, List.of("both", "gamut", against));
    ComparedSystem rival = ComparedSystem.valueOf(against.toUpperCase(Locale.ROOT));
    apis.forEach(api -> requireKnown("--api", api, List.of("java", "grpc", "http")));
    variants.validate(rival);
    requireCompatibleOptions(rival);
    var _ = reach(rival);
    try (PageCacheEviction eviction = memory.evict(List.of(folder("gamut"), folder(against)))) {
      ComparisonPlan plan = plan(rival, eviction.description());
      ComparisonReport report = compare(plan, systems(rival, plan.works()));
      if (coldRounds > 0) {
        // A cluster that fails to start would otherwise lose these results.
        report.toText().lines().forEach(output::progress);
        LoadPlan load = plan.load().lasting(ColdStart.DURATION);
        report =
            report.with(ColdStart.measure(newSystems(rival), load, coldRounds, output::progress));
      }
      output.say(report.toText(), report.toMap());
      return (report.isRight() ? ExitCode.DONE : ExitCode.REFUSED).code();
    } catch (SystemUnavailableException missing) {
      throw CommandException.unavailable(
          "skipped: " + missing.getMessage(), "The comparison was not completed.");
    }
  }

  private void requireCompatibleOptions(ComparedSystem rival) {
    if (!rival.supportsRateAndMemory()
        && (rate != 0 || halfRateSeconds != 0 || memory.mebibytes() != 0)) {
      throw CommandException.usage(
          "--rate, --half-rate-seconds and --memory are not supported with " + against,
          "Omit them.");
    }
    if (rate != 0 && (halfRateSeconds != 0 || coldRounds != 0)) {
      throw CommandException.usage(
          "--half-rate-seconds and --cold-rounds need a closed loop", "Omit --rate.");
    }
    if (halfRateSeconds != 0 && only.equals("gamut")) {
      throw CommandException.usage(
          "--half-rate-seconds needs the throughput of " + against, "Omit --only, or use --rate.");
    }
    if (coldRounds != 0 && rival != ComparedSystem.ETCD && rival != ComparedSystem.BASELINE) {
      throw CommandException.usage("--cold-rounds is not supported with " + against, "Omit it.");
    }
    if (coldRounds != 0 && !works(rival).contains(OperationType.PUT)) {
      throw CommandException.usage(
          "--cold-rounds needs a client that puts have warmed up", "Add put to --work.");
    }
    if (warmUpSeconds != null && maxWarmUpSeconds != null) {
      throw CommandException.usage(
          "--max-warm-up-seconds does not apply to a fixed warm-up", "Omit --warm-up-seconds.");
    }
  }

  private ComparisonReport compare(ComparisonPlan plan, List<SystemUnderTest> systems)
      throws IOException, InterruptedException {
    List<SystemUnderTest> all = SystemUnderTest.inStartOrder(systems);
    try {
      for (SystemUnderTest system : all) {
        output.progress("starting " + system.name());
        system.start();
      }
      return new Comparison(plan, systems, output::progress).run();
    } finally {
      all.reversed().forEach(SystemUnderTest::close);
    }
  }

  /// Returns the systems to compare. All of Gamut's APIs and variants share one cluster.
  private List<SystemUnderTest> systems(ComparedSystem rival, List<OperationType> measured) {
    List<SystemUnderTest> systems = new ArrayList<>();
    GamutSystem owner = null;
    for (Variant variant : gamutVariants(rival, measured)) {
      GamutSystem tables = owner == null ? gamut(variant) : owner.with(variant);
      owner = owner == null ? tables : owner;
      apis.stream().distinct().forEach(api -> systems.add(client(tables, api, rival)));
    }
    if (!only.equals("gamut")) {
      systems.add(peer(rival, measured));
    }
    return systems;
  }

  /// Returns factories of the systems that run puts, each with a cluster of its own.
  private List<Supplier<SystemUnderTest>> newSystems(ComparedSystem rival) {
    List<OperationType> puts = List.of(OperationType.PUT);
    List<Supplier<SystemUnderTest>> systems = new ArrayList<>();
    for (Variant variant : gamutVariants(rival, puts)) {
      apis.stream()
          .distinct()
          .forEach(api -> systems.add(() -> client(gamut(variant), api, rival)));
    }
    if (!only.equals("gamut")) {
      systems.add(() -> peer(rival, puts));
    }
    return systems;
  }

  private List<Variant> gamutVariants(ComparedSystem rival, List<OperationType> measured) {
    return only.equals(against) ? List.of() : variants.of(rival, measured);
  }

  private GamutSystem gamut(Variant variant) {
    return new GamutSystem(folder("gamut"), variant, memory.mebibytes());
  }

  private SystemUnderTest client(GamutSystem tables, String api, ComparedSystem rival) {
    return api.equals("java")
        ? tables
        : new GatewaySystem(tables, api.equals("grpc"), reach(rival));
  }

  private SystemUnderTest peer(ComparedSystem rival, List<OperationType> measured) {
    ComparedSystem.Reach reach = reach(rival);
    Path folder = folder(against);
    return rival == ComparedSystem.BASELINE
        ? new GamutSystem(folder, variants.baseline(measured), memory.mebibytes()).asBaseline()
        : rival.peer(
            new PeerSettings(
                ExternalPrograms.cache(),
                folder,
                reach.channels(),
                reach.spread(),
                memory.mebibytes(),
                output::progress));
  }

  private ComparisonPlan plan(ComparedSystem rival, String pageCache) {
    try {
      Invariant.require(rounds > 0, "--rounds is %d, but must be at least 1", rounds);
      double each = roundSeconds != null ? roundSeconds : seconds / rounds;
      Invariant.require(
          each > 0 && each <= 3600,
          "a round lasts %s s, but must be longer than 0 and at most an hour",
          each);
      Duration round = Duration.ofNanos((long) (each * 1e9));
      LoadPlan load = new LoadPlan(clients, sizes.keys, sizes.valueSize, round, 1, rate);
      Invariant.require(coldRounds >= 0, "--cold-rounds is negative: %d", coldRounds);
      return new ComparisonPlan(load, warmUp(), rounds, REST, works(rival), pageCache)
          .withHalfRate(
              halfRateSeconds == 0
                  ? Duration.ZERO
                  : duration("--half-rate-seconds", halfRateSeconds));
    } catch (IllegalArgumentException wrong) {
      throw CommandException.usage(
          String.valueOf(wrong.getMessage()), "See `gamut lab bench peers --help`.");
    }
  }

  private WarmUp warmUp() {
    if (warmUpSeconds != null) {
      return WarmUp.fixed(duration("--warm-up-seconds", warmUpSeconds));
    }
    return maxWarmUpSeconds == null
        ? WarmUp.UNTIL_COMPILED
        : WarmUp.untilCompiled(duration("--max-warm-up-seconds", maxWarmUpSeconds));
  }

  private static Duration duration(String option, int seconds) {
    Invariant.require(
        seconds > 0 && seconds <= 3600, "%s is %d, but must be from 1 to 3600", option, seconds);
    return Duration.ofSeconds(seconds);
  }

  private List<OperationType> works(ComparedSystem rival) {
    List<OperationType> supported = new ArrayList<>(rival.works());
    if (apis.contains("http")) {
      supported.retainAll(List.of(OperationType.PUT, OperationType.GET));
    }
    if (apis.contains("grpc")) {
      supported.retainAll(GRPC_WORKS);
    }
    if (rate > 0 || halfRateSeconds > 0 || variants.areSeveral()) {
      // Locks and applications run in a closed loop, and do not use the tables of a variant.
      supported.removeIf(work -> work == OperationType.LOCK || work.isApplication());
    }
    if (variants.isAsync()) {
      // They need tables that support transactions.
      supported.removeIf(OperationType::isApplication);
    }
    List<String> known = supported.stream().map(OperationType::label).toList();
    works.forEach(label -> requireKnown("--work", label, known));
    return supported.stream()
        .filter(
            work -> works.isEmpty() ? DEFAULT_WORKS.contains(work) : works.contains(work.label()))
        .toList();
  }

  private ComparedSystem.Reach reach(ComparedSystem rival) {
    if (channels != null && channels < 1) {
      throw CommandException.usage(
          Text.format("--channels is %d, but must be at least 1", channels),
          "See `gamut lab bench peers --help`.");
    }
    int own = rival.reach().channels() > 0 ? rival.reach().channels() : clients;
    int connections = channels != null ? channels : own;
    if (spread != null && !List.of("etcd", "cassandra").contains(rival.label())) {
      throw CommandException.usage(
          "--spread applies only to etcd and cassandra: only one "
              + rival.label()
              + " server accepts writes",
          "Omit it.");
    }
    return new ComparedSystem.Reach(connections, spread != null ? spread : rival.reach().spread());
  }

  private Path folder(String name) {
    String own = name + "-" + ProcessHandle.current().pid();
    return data.directory().resolve("bench").resolve(own);
  }
}

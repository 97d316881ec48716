package dev.gamut.commands.faults;

import dev.gamut.cli.TcpClient;
import dev.gamut.cli.local.LocalNode;
import dev.gamut.commands.faults.client.FaultTestCredentials;
import dev.gamut.commands.faults.client.NodeClientPorts;
import dev.gamut.commands.faults.client.RedisDriver;
import dev.gamut.commands.verify.ClusterTarget;
import dev.gamut.commands.verify.ScratchTables;
import dev.gamut.commands.verify.driver.ContractDriverFactory;
import dev.gamut.contract.ContractTestPlan;
import dev.gamut.contract.check.ConstraintChecker;
import dev.gamut.contract.check.ContractChecker;
import dev.gamut.contract.check.ContractReport;
import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.generator.ConstraintLoadGenerator;
import dev.gamut.contract.generator.ContractLoadGenerator;
import dev.gamut.contract.history.ConstraintHistory;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.DocumentCall;
import dev.gamut.contract.history.HistoryText;
import dev.gamut.contract.history.TableCallHistory;
import dev.gamut.io.Credentials;
import dev.gamut.model.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.function.Consumer;

/// One contract test through all interfaces, between distant sites and under [ContractFaults]. The
/// table of the [RedisDriver] and the constraint test have their own generators, which run during
/// the same faults.
final class ContractRound {
  private static final Duration LOAD = Duration.ofMinutes(2);
  private static final int RATE = 30;
  private static final long REDIS_PAUSE_NANOS = 1_000_000_000L;

  private final FaultTestCluster cluster;
  private final ContractFaults faults;
  private final Path directory;
  private final Consumer<String> progress;
  private final List<ContractReport> reports = new CopyOnWriteArrayList<>();

  /// The faults start when all generators have created their tables.
  private final Phaser created = new Phaser(3);

  /// @param directory receives the histories and backups
  ContractRound(
      FaultTestCluster cluster, ContractFaults faults, Path directory, Consumer<String> progress) {
    this.cluster = cluster;
    this.faults = faults;
    this.directory = directory;
    this.progress = progress;
  }

  ContractReport run(SplittableRandom random) throws IOException, InterruptedException {
    Duration deadline = faults.deadline();
    Credentials credentials = cluster.local().credentials();
    try (TcpClient client = cluster.local().connect();
        ContractDriverFactory drivers =
            new ContractDriverFactory(credentials, deadline, directory.resolve("backups"))) {
      if (!new ScratchTables(client, "", deadline.toNanos()).dropAll()) {
        throw new IOException("cannot drop the tables of the previous round");
      }
      List<Member> members = client.catalog(deadline.toNanos()).members();
      Clients all =
          new Clients(
              members,
              drivers.open(members, ContractDriverFactory.INTERFACES),
              credentials == null
                  ? List.of()
                  : drivers.openAsUser(members, directory.resolve(Request.USER)),
              progress);
      Clients redis = new Clients(members, redisDrivers(drivers, members), List.of(), _ -> {});
      ContractTestPlan plan =
          all.plan(
              random.nextLong(),
              directory.getFileName() + "-",
              LOAD,
              EnumSet.allOf(Request.Verb.class));
      ContractTestPlan redisPlan =
          new ContractTestPlan(
              random.nextLong(),
              RedisDriver.PREFIX,
              1,
              2,
              LOAD.toNanos(),
              REDIS_PAUSE_NANOS,
              Map.of("strategy", "consensus", "partitions", "" + random.nextInt(1, 3)),
              Set.of(Request.Verb.MIGRATE));
      all.warmUp();
      all.runAll(
          List.of(
              () -> test(plan, all),
              () -> test(redisPlan, redis),
              () -> testConstraints(plan, all)));
    }
    return ContractReport.sum(reports);
  }

  private List<Driver> redisDrivers(ContractDriverFactory drivers, List<Member> members)
      throws IOException {
    FaultTestCredentials login =
        cluster.local().credentials() == null
            ? null
            : FaultTestCredentials.of(
                drivers.createUser(
                    members.getFirst(),
                    "redis",
                    directory.resolve("redis"),
                    "--write=" + RedisDriver.TABLE));
    List<Driver> all = new ArrayList<>();
    for (Driver java : drivers.open(members, List.of("java"))) {
      LocalNode node = cluster.local().node(java.node());
      NodeClientPorts endpoint =
          new NodeClientPorts(node.member().host(), node.member().httpPort(), node.redisPort());
      all.add(new RedisDriver(java, endpoint, login, faults.deadline()));
    }
    return all;
  }

  private void test(ContractTestPlan plan, Clients clients) {
    try {
      Instant origin = Instant.now();
      ContractLoadGenerator.Recording recording = new ContractLoadGenerator(plan, clients).run();
      for (TableCallHistory table : recording.tables()) {
        save(table, origin);
        reports.add(ContractChecker.check(table, recording.environment()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      created.forceTermination();
    }
  }

  private void testConstraints(ContractTestPlan plan, Clients clients) {
    try {
      ConstraintHistory history = new ConstraintLoadGenerator(plan, clients).run();
      Files.write(
          directory.resolve(history.commands().name() + ".history"),
          history.calls().stream().map(DocumentCall::toString).toList());
      reports.add(ConstraintChecker.check(history));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      created.forceTermination();
    }
  }

  private void save(TableCallHistory table, Instant origin) throws IOException {
    List<String> lines = new ArrayList<>(List.of("Times are seconds since " + origin));
    for (ContractExchange call : table.calls()) {
      if (call.keys().isEmpty()) {
        lines.add(HistoryText.of(call, ""));
      }
      call.keys().forEach(key -> lines.add(HistoryText.of(call, key) + " (key " + key + ")"));
    }
    Files.write(directory.resolve(table.name() + ".history"), lines);
  }

  private final class Clients extends ClusterTarget {
    private final List<Driver> users;

    Clients(
        List<Member> members, List<Driver> drivers, List<Driver> users, Consumer<String> progress) {
      super(members, drivers, RATE, progress);
      this.users = users;
    }

    @Override
    public List<Driver> userDrivers() {
      return users;
    }

    @Override
    public void startFaults() {
      created.arriveAndAwaitAdvance();
      faults.start();
    }

    @Override
    public List<ContractFault> endFaults() {
      return faults.end();
    }
  }
}

package dev.gamut.commands.latency;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.Replies;
import dev.gamut.cli.data.Tables;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.commands.latency.RoundTripTable.Operation;
import dev.gamut.commands.latency.RoundTripTable.Row;
import dev.gamut.commands.latency.TableLatencyProbe.TemporaryTables;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.SystemTables;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.wire.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Measures tables and locks in round trips between distant sites, one operation after another.
final class DistantMeasurement {
  /// The partitions of a temporary table with a home site, whose leaders are all alike.
  private static final int HOME_PARTITIONS = 2;

  private static final long LEASE_MILLIS = 30_000;
  private static final Duration POLL = Duration.ofMillis(200);

  private final TcpClient client;
  private final SiteDistances distances;
  private final long timeoutNanos;
  private final Consumer<String> progress;
  private final Consumer<String> notes;

  /// Creates a measurement.
  ///
  /// @param notes receives sentences about what could not be measured
  DistantMeasurement(
      TcpClient client,
      SiteDistances distances,
      long timeoutNanos,
      Consumer<String> progress,
      Consumer<String> notes) {
    this.client = client;
    this.distances = distances;
    this.timeoutNanos = timeoutNanos;
    this.progress = progress;
    this.notes = notes;
  }

  /// Measures an application's table, and removes the items that it writes.
  RoundTripTable of(String name) throws InterruptedException {
    Table table = Tables.find(client, name, timeoutNanos);
    String group = "table " + name + ", " + table.spec().strategy().label();
    try (RoundTripProbe probe = probe(group, List.of(table))) {
      return measure(List.of(probe));
    }
  }

  /// Measures the default consensus and leaderless tables, and consensus tables whose home is the
  /// client's site, with and without a lease.
  ///
  /// @param defaults a temporary table of each strategy
  RoundTripTable ofTemporary(List<Table> defaults, TemporaryTables temporary)
      throws InterruptedException {
    progress.accept("creating temporary tables with a home site");
    List<RoundTripProbe> probes = new ArrayList<>();
    Table second = temporary.create(StrategyKind.CONSENSUS, spec -> spec);
    probes.add(probe("consensus tables", List.of(find(defaults, StrategyKind.CONSENSUS), second)));
    UnaryOperator<TableSpec> home =
        spec -> TableOptions.HOME.set(spec.withPartitions(HOME_PARTITIONS), distances.site());
    UnaryOperator<TableSpec> lease = spec -> TableOptions.READS.set(home.apply(spec), "lease");
    try {
      List<Table> tables =
          Parallel.map(
              List.of(home, home, lease, lease),
              options -> temporary.create(StrategyKind.CONSENSUS, options));
      awaitHome(tables);
      probes.add(probe("consensus tables", tables.subList(0, 2)));
      probes.add(probe("consensus tables", tables.subList(2, 4)));
    } catch (CommandException rejected) {
      // As during a rolling upgrade.
      notes.accept("Tables with a home site were not measured: " + rejected.text());
    }
    probes.add(probe("a leaderless table", List.of(find(defaults, StrategyKind.LEADERLESS))));
    return measure(probes);
  }

  private static Table find(List<Table> tables, StrategyKind kind) {
    return tables.stream().filter(each -> each.spec().strategy() == kind).findAny().orElseThrow();
  }

  private RoundTripProbe probe(String group, List<Table> tables) {
    return new RoundTripProbe(
        client, distances, timeoutNanos, group + options(tables.getFirst().spec()), tables);
  }

  private static String options(TableSpec spec) {
    if (!SiteAdvice.hasLeaders(spec)) {
      return "";
    }
    String home = TableOptions.HOME.of(spec);
    return (home == null ? ", no home site" : ", home " + home)
        + (SiteAdvice.hasLease(spec) ? ", lease reads" : "");
  }

  /// Waits until the leaders of new tables are in the client's site.
  private void awaitHome(List<Table> tables) throws InterruptedException {
    long deadline = System.nanoTime() + timeoutNanos;
    while (!areAtHome(tables)) {
      if (System.nanoTime() - deadline > 0) {
        notes.accept("Some leaders of the temporary tables had not reached their home site.");
        return;
      }
      Thread.sleep(POLL);
    }
  }

  private boolean areAtHome(List<Table> tables) throws InterruptedException {
    long leaders = 0;
    for (Reply.MemberStatus member :
        client.ask(new BackupCall.ProbeMembers(timeoutNanos), Reply.Statuses.class).members()) {
      NodeStatus status = member.status();
      NodeId node = member.member().id();
      if (status != null && member.member().site().equals(distances.site())) {
        leaders +=
            status.replicas().stream()
                .filter(replica -> node.equals(replica.leader()))
                .filter(replica -> tables.stream().anyMatch(it -> it.id().equals(replica.table())))
                .count();
      }
    }
    return leaders >= tables.stream().mapToLong(table -> table.partitions().size()).sum();
  }

  private RoundTripTable measure(List<RoundTripProbe> probes) throws InterruptedException {
    progress.accept("writing items to each partition");
    Parallel.each(probes, RoundTripProbe::fill);
    List<Operation> operations =
        Stream.of(Operation.values())
            .filter(operation -> probes.stream().anyMatch(probe -> probe.accepts(operation)))
            .toList();
    int steps = operations.size() + 1;
    List<Row> rows = new ArrayList<>();
    for (Operation operation : operations) {
      report(operation, operations.indexOf(operation) + 1, steps);
      List<RoundTripProbe> able = probes.stream().filter(it -> it.accepts(operation)).toList();
      rows.addAll(Parallel.map(able, probe -> probe.measure(operation)));
    }
    List<String> groups = probes.stream().map(RoundTripProbe::group).toList();
    rows.sort(Comparator.comparingInt(row -> groups.indexOf(row.group())));
    report(Operation.LOCK, steps, steps);
    try {
      rows.add(locks());
    } catch (CommandException rejected) {
      // A user may lack the privilege.
      notes.accept("Locks were not measured: " + rejected.text());
    }
    return new RoundTripTable(distances, rows);
  }

  private void report(Operation operation, int step, int steps) {
    progress.accept(
        Text.format("measuring round trips (%d of %d): %s", step, steps, operation.label()));
  }

  /// Acquires and releases free locks. They are all in one partition.
  private Row locks() throws InterruptedException {
    // The first acquisition may create the table, and finds its leader.
    double _ = acquire();
    double[] nanos = new double[RoundTripProbe.CALLS];
    for (int call = 0; call < nanos.length; call++) {
      Parallel.checkInterrupt();
      nanos[call] = acquire();
    }
    double median = RoundTripProbe.median(nanos);
    Table table = client.catalog(timeoutNanos).table(SystemTables.LOCKS);
    List<NodeId> replicas =
        table == null
            ? List.copyOf(distances.nodeSites().keySet())
            : table.partitions().getFirst().replicas();
    return new Row(
        "locks" + (table == null ? "" : options(table.spec())),
        Operation.LOCK,
        Operation.LOCK.label(),
        median,
        median,
        median,
        distances.limit(replicas, replicas.size() / 2 + 1),
        false);
  }

  private double acquire() {
    UUID random = UUID.randomUUID();
    ClaimId id = new ClaimId(random.getMostSignificantBits(), random.getLeastSignificantBits());
    Claim claim = new Claim(id, "gamut-latency-" + id, "gamut lab latency", 1, LEASE_MILLIS);
    try {
      return RoundTripProbe.time(
          () -> {
            Reply reply = client.submit(new LockCall.Acquire(claim, 0, timeoutNanos)).join();
            if (!(reply instanceof Reply.LockIs(LockAnswer answer, _))
                || answer.state() != LockAnswer.State.HELD) {
              throw Replies.unexpected(reply);
            }
          });
    } finally {
      // If this fails, the lease expires.
      Reply _ = client.submit(new LockCall.Release(id, timeoutNanos)).join();
    }
  }
}

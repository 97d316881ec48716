package dev.gamut.simulation.workload.typed;

import dev.gamut.base.RandomSource;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Documents;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.pairs.CoverageFeature;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.simulation.workload.LogicalProcess.Seat;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.workload.TableSpecGenerator;
import dev.gamut.simulation.workload.Workload;
import dev.gamut.simulation.workload.operator.MigrationLoop;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.ClientApi;
import dev.gamut.world.ClientWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Applications that use the blocking Java API, unmodified, in virtual time. Each client process
/// has one [Gamut], which its [TypedUser]s share. In runs with conversions, their tables are
/// converted to every strategy that supports their calls.
public final class TypedCalls {
  private final SimulatedWorld world;
  private final RunParameters shape;
  private final TableSpecGenerator specs;
  private final RandomSource entropy;
  private final TokenLists carts = new TokenLists("cart");
  private final TokenLists ledgers = new TokenLists("ledger");
  private final TypedLocks.Model lock = new TypedLocks.Model();
  private final TypedFeed feed = new TypedFeed();

  /// Whether documents have a merge function, which permits tables that keep siblings.
  private final boolean isMerging;

  /// Whether a write quorum may be less than a majority, so that updates can bypass Paxos.
  private final boolean hasSmallQuorums;

  private final List<String> tables = new ArrayList<>();
  private int clients;

  public TypedCalls(SimulatedWorld world, RunParameters shape) {
    this.world = world;
    this.shape = shape;
    entropy = world.entropy("typed calls");
    specs = new TableSpecGenerator(shape, entropy);
    isMerging = entropy.chance(shape.sites() > 1 ? 0.85 : 0.6);
    hasSmallQuorums = isMerging && shape.damagedDisks(world.seed()) == 0 && entropy.chance(0.4);
    if (shape.has(world, Workload.TYPED_CALLS)) {
      addUpdatedTables();
    }
    if (shape.strategy().ordersWrites() && shape.has(world, Workload.TYPED_CONSUMERS)) {
      tables.add(TypedFeed.TABLE);
    }
    if (shape.strategy().ordersWrites() && shape.has(world, Workload.TYPED_LOCKS)) {
      tables.add(TypedLocks.TABLE);
    }
  }

  private void addUpdatedTables() {
    tables.add(TypedUpdates.TABLE);
    boolean hasTransactions = shape.strategy().ordersWrites() && entropy.chance(0.6);
    if (hasTransactions) {
      tables.add(TypedTransactions.TABLE);
    }
  }

  public void start(Seat seat, List<String> addresses) {
    if (tables.isEmpty()) {
      return;
    }
    Gamut gamut = connect(seat, addresses);
    int client = clients++;
    for (String table : tables) {
      for (int i = 0; i < userCount(table, client); i++) {
        String name = table + client + (char) ('a' + i);
        var context = new TypedUser.Setup(seat, gamut, this, name, world.entropy(name));
        user(table, context, client, i).start(drawn(table, shape.strategy().hasQuorums()));
      }
    }
    if (client == 0 && shape.hasTravellingTables(world)) {
      Documents<List<String>> documents = TypedUpdates.documents(gamut, true);
      new MigrationLoop(
              seat,
              world.entropy("typed conversions"),
              tables,
              table -> drawn(table.name(), table.strategy().ordersWrites() == entropy.chance(0.8)),
              () -> mergeSiblings(documents))
          .begin();
    }
  }

  private void mergeSiblings(Documents<List<String>> documents) {
    if (tables.contains(TypedUpdates.TABLE)) {
      carts.keys().forEach(key -> TypedUpdates.mergeSiblings(documents, key));
    }
  }

  /// Two users of one client compete even in runs with a single client.
  private int userCount(String table, int client) {
    int competitors = shape.clients() == 1 ? 2 : 1;
    return switch (table) {
      case TypedUpdates.TABLE, TypedTransactions.TABLE -> 2;
      case TypedLocks.TABLE -> competitors;
      case TypedFeed.TABLE -> client == 0 ? competitors + 1 : 1;
      default -> 1;
    };
  }

  private TypedUser user(String table, TypedUser.Setup setup, int client, int index) {
    return switch (table) {
      case TypedUpdates.TABLE -> new TypedUpdates(setup, carts, isMerging);
      case TypedTransactions.TABLE -> new TypedTransactions(setup, ledgers);
      case TypedLocks.TABLE -> new TypedLocks(setup, lock);
      case TypedFeed.TABLE ->
          client == 0 && index == 0 ? feed.new Writer(setup) : feed.new Member(setup);
      default -> throw new IllegalArgumentException("no workload uses " + table);
    };
  }

  private static Gamut connect(Seat seat, List<String> addresses) {
    SimulatedProcess process = seat.process();
    ClientConfig config =
        ClientConfig.of(addresses).withAttemptTimeoutNanos(LogicalProcess.SECOND / 2);
    return Gamut.simulated(
        ClientOptions.of(config, ClientApi.JAVA)
            .withDeadline(Duration.ofNanos(BasicWorkload.TIMEOUT_NANOS)),
        new ClientWorld(
            process.loops().getFirst(),
            process.clock(),
            process.entropy(),
            seat.load().dialer(process, CoverageFeature.LIBRARY),
            _ -> {},
            () -> {}),
        process.steps());
  }

  private TableSpec drawn(String table, boolean hasQuorums) {
    return switch (table) {
      case TypedTransactions.TABLE -> specs.partitioned(specs.ordered(table), 3);
      case TypedFeed.TABLE ->
          specs.partitioned(specs.ordered(table).withChanges(Duration.ofDays(1)), 3);
      case TypedLocks.TABLE -> specs.partitioned(specs.ordered(table), 1);
      default ->
          specs.partitioned(hasQuorums ? withQuorums(table) : specs.orderedOrLocal(table), 2);
    };
  }

  private TableSpec withQuorums(String table) {
    TableSpec kind = specs.withQuorums(table, isMerging);
    if (!kind.strategy().isOfSites() && entropy.chance(0.15)) {
      return kind.with(kind.quorums().onlyConditional());
    }
    if (hasSmallQuorums) {
      return kind.with(kind.quorums().with(1, 1));
    }
    return !isMerging && entropy.chance(0.4) ? kind.lastWriterWins() : kind;
  }

  /// Returns whether a read by a majority includes every acknowledged write.
  boolean areReadsCurrent() {
    return shape.sites() == 1 && !hasSmallQuorums;
  }
}

package dev.gamut.simulation.workload;

import dev.gamut.base.RandomSource;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Documents;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.invariant.DuplicateAdds;
import dev.gamut.simulation.invariant.LeaderlessWrites;
import dev.gamut.simulation.pairs.Feature;
import dev.gamut.simulation.workload.LogicalProcess.Seat;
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
final class TypedCalls {
  private final SimulatedWorld world;
  private final RunParameters shape;
  private final LeaderlessWrites writes;
  private final DuplicateAdds duplicates;
  private final TableSpecs specs;
  private final RandomSource entropy;
  private final TokenLists carts = new TokenLists("cart");
  private final TokenLists ledgers = new TokenLists("ledger");

  /// Whether documents have a merge function, which permits tables that keep siblings.
  private final boolean isMerging;

  /// Whether a write quorum may be less than a majority, so that updates can bypass Paxos.
  private final boolean hasSmallQuorums;

  private final List<String> tables = new ArrayList<>(List.of(TypedUpdates.TABLE));
  private int clients;

  TypedCalls(SimulatedWorld world, RunParameters shape, RunRecords records) {
    this.world = world;
    this.shape = shape;
    writes = records.writes();
    duplicates = records.duplicates();
    entropy = world.entropy("typed calls");
    specs = new TableSpecs(shape, entropy);
    isMerging = entropy.chance(shape.sites() > 1 ? 0.85 : 0.6);
    hasSmallQuorums = isMerging && shape.damagedDisks() == 0 && entropy.chance(0.4);
    boolean hasTransactions = shape.strategy().ordersWrites() && entropy.chance(0.6);
    if (hasTransactions) {
      tables.add(TypedTransactions.TABLE);
    } else {
      tables.add(entropy.chance(0.5) ? TypedCounter.TABLE : TypedSet.TABLE);
    }
  }

  void start(Seat seat, List<String> addresses) {
    Gamut gamut = connect(seat, addresses);
    int client = clients++;
    for (String table : tables) {
      // Two writers of one client conflict even in runs with a single client.
      int users = table.equals(TypedCounter.TABLE) || table.equals(TypedSet.TABLE) ? 1 : 2;
      for (int i = 0; i < users; i++) {
        String name = table + client + (char) ('a' + i);
        var context = new TypedUser.Setup(seat, gamut, this, name, world.entropy(name));
        user(table, context, client).start(drawn(table, shape.strategy().hasQuorums()));
      }
    }
    if (client == 0 && shape.hasTravellingTables(world)) {
      Documents<List<String>> documents = TypedUpdates.documents(gamut, true);
      new ConversionLoop(
              seat,
              world.entropy("typed conversions"),
              tables,
              table -> drawn(table.name(), table.strategy().ordersWrites() == entropy.chance(0.8)),
              () -> carts.keys().forEach(key -> TypedUpdates.mergeSiblings(documents, key)))
          .begin();
    }
  }

  private TypedUser user(String table, TypedUser.Setup setup, int client) {
    return switch (table) {
      case TypedUpdates.TABLE -> new TypedUpdates(setup, carts, isMerging);
      case TypedTransactions.TABLE -> new TypedTransactions(setup, ledgers);
      case TypedCounter.TABLE -> new TypedCounter(setup, client);
      default -> new TypedSet(setup, duplicates);
    };
  }

  private static Gamut connect(Seat seat, List<String> addresses) {
    SimulatedProcess process = seat.process();
    ClientConfig config =
        ClientConfig.of(addresses).withAttemptTimeoutNanos(LogicalProcess.SECOND / 2);
    return Gamut.simulated(
        ClientOptions.of(config, ClientApi.JAVA).withDeadline(Duration.ofNanos(Load.TIMEOUT_NANOS)),
        new ClientWorld(
            process.loops().getFirst(),
            process.clock(),
            process.entropy(),
            seat.load().dialer(process, Feature.LIBRARY),
            _ -> {},
            () -> {}),
        process.steps());
  }

  private TableSpec drawn(String table, boolean hasQuorums) {
    if (table.equals(TypedTransactions.TABLE)) {
      return specs.partitioned(specs.ordered(table), 3);
    }
    return specs.partitioned(hasQuorums ? withQuorums(table) : specs.orderedOrLocal(table), 2);
  }

  private TableSpec withQuorums(String table) {
    if (!table.equals(TypedUpdates.TABLE)) {
      TableSpec kind = specs.withQuorums(table, true);
      return table.equals(TypedCounter.TABLE) ? kind.counters() : kind.addWins();
    }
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

  /// Excludes a key from the checks of the main leaderless table.
  Key own(Key key) {
    for (PartitionBy order : PartitionBy.values()) {
      writes.judgedElsewhere(key.place(order));
    }
    return key;
  }
}

package dev.gamut.commands.bench;

import dev.gamut.bench.OperationType;
import dev.gamut.bench.comparison.SystemUnderTest;
import dev.gamut.bench.comparison.SystemUnderTest.PeerSettings;
import dev.gamut.bench.etcd.EtcdSystem;
import dev.gamut.bench.loadtool.CassandraSystem;
import dev.gamut.bench.loadtool.PostgresSystem;
import dev.gamut.bench.loadtool.RedisSystem;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/// Whom Gamut can be measured beside, and how: what each is asked, and what is fair to it.
enum ComparedSystem {
  /// Beside a consensus table. Two connections to its leader cost it least.
  ETCD(
      EtcdSystem::new,
      new Reach(2, false),
      List.of(
          OperationType.PUT,
          OperationType.GET,
          OperationType.LOCK,
          OperationType.CHANGE,
          OperationType.TRANSACTION,
          OperationType.TRANSACTION_ACROSS)) {
    @Override
    TableSpec table(String name, int partitions) {
      return new TableSpec(
          name, StrategyKind.CONSENSUS, PartitionBy.HASH, partitions, 3, List.of());
    }
  },

  /// Beside a leaderless table whose conflicts end as Cassandra's do: the last writer wins. Each of
  /// its nodes takes a third of the requests.
  CASSANDRA(
      CassandraSystem::new,
      new Reach(1, true),
      List.of(OperationType.PUT, OperationType.GET, OperationType.GET_ONE)) {
    @Override
    TableSpec table(String name, int partitions) {
      Quorums quorums = new Quorums(2, 2, false, ConflictPolicy.LAST_WRITER_WINS);
      return new TableSpec(
          name, StrategyKind.LEADERLESS, PartitionBy.HASH, partitions, 3, List.of(), quorums);
    }
  },

  /// Beside a single-leader table that waits for one other replica, too. Measured by `pgbench`,
  /// which has a connection for each client.
  POSTGRES(
      PostgresSystem::new,
      new Reach(0, false),
      List.of(
          OperationType.PUT,
          OperationType.GET,
          OperationType.CHANGE,
          OperationType.TRANSACTION,
          OperationType.TRANSACTION_ACROSS,
          OperationType.BOOKING,
          OperationType.INSERT_UNIQUE,
          OperationType.PUT_INDEXED)) {
    @Override
    TableSpec table(String name, int partitions) {
      return singleLeader(name, partitions, Acknowledgement.NONE);
    }
  },

  /// Beside a single-leader table that does not wait for others. Measured by `redis-benchmark`.
  REDIS(RedisSystem::new, new Reach(0, false), List.of(OperationType.PUT, OperationType.GET)) {
    @Override
    TableSpec table(String name, int partitions) {
      return singleLeader(name, partitions, Acknowledgement.ASYNC);
    }
  },

  /// A second Gamut cluster, with a plain consensus table whose data fits in memory, and no
  /// indexes.
  BASELINE(
      _ -> {
        throw new IllegalStateException("the baseline is created from Gamut's settings");
      },
      ETCD.reach,
      Stream.concat(ETCD.works.stream(), POSTGRES.works.stream()).distinct().toList()) {
    @Override
    TableSpec table(String name, int partitions) {
      return ETCD.table(name, partitions);
    }
  };

  static TableSpec singleLeader(String name, int partitions, Acknowledgement acknowledgement) {
    return TableSpec.singleLeader(name)
        .withPartitions(partitions)
        .withReplicas(3)
        .with(acknowledgement);
  }

  /// How clients reach a peer.
  ///
  /// @param channels connections to each node that is asked; 0 for one a client
  /// @param spread whether all nodes are asked, instead of one
  record Reach(int channels, boolean spread) {}

  @SuppressWarnings("ImmutableEnumChecker") // Refers to a constructor.
  private final Function<PeerSettings, SystemUnderTest> peer;

  @SuppressWarnings("ImmutableEnumChecker") // A record of two primitives.
  private final Reach reach;

  @SuppressWarnings("ImmutableEnumChecker") // Made with List.of.
  private final List<OperationType> works;

  ComparedSystem(
      Function<PeerSettings, SystemUnderTest> peer, Reach reach, List<OperationType> works) {
    this.peer = peer;
    this.reach = reach;
    this.works = works;
  }

  static List<String> labels() {
    return Arrays.stream(values()).map(ComparedSystem::label).toList();
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// What costs it least.
  Reach reach() {
    return reach;
  }

  /// Returns whether its load generator supports `--rate`, and its nodes `--memory`.
  boolean supportsRateAndMemory() {
    return this != POSTGRES && this != REDIS;
  }

  /// What it is asked.
  List<OperationType> works() {
    return works;
  }

  /// The table of Gamut that promises what this peer does.
  abstract TableSpec table(String name, int partitions);

  SystemUnderTest peer(PeerSettings settings) {
    return peer.apply(settings);
  }
}

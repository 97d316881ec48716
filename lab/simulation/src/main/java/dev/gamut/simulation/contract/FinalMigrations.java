package dev.gamut.simulation.contract;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.Gamut;
import dev.gamut.client.Snapshot;
import dev.gamut.client.WriteResult;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.model.Catalog;
import dev.gamut.model.LossReports;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Migrates the table of a run after its final reads, while reads are paused. During the load, a
/// cutover seldom falls between two pages. Without faults and writers, each result is known. Some
/// runs first rebuild replicas, which must preserve the conflict log.
///
/// @param isSettled whether a key has converged, and is not written any more
record FinalMigrations(
    PostRunScenarios epilogue, JavaCommands commands, Predicate<String> isSettled) {
  private static final double SHARE = 0.5;
  private static final int REBUILD_SECONDS_MAX = 300;

  void run(String name) {
    RandomSource random = epilogue.random;
    Gamut gamut = commands.gamut();
    Catalog catalog = gamut.catalog();
    Table table = catalog.table(name);
    if (table == null || catalog.copyOf(table) != null) {
      return;
    }
    boolean isDrawn = random.chance(SHARE);
    if (isDrawn && table.spec().strategy().hasQuorums() && LossReports.areKeptBy(table.spec())) {
      MigratedLostValueCheck.addConflicts(epilogue, table);
    }
    MigratedLostValueCheck losses = new MigratedLostValueCheck(gamut, table, isSettled);
    if (table.spec().strategy().hasQuorums() && random.chance(SHARE)) {
      rebuildTwoReplicas(table);
    }
    boolean hasGlobalIndex = !catalog.indexTables(table).isEmpty();
    if (!isDrawn
        && !hasGlobalIndex
        && !(losses.exist() && table.spec().strategy().ordersWrites())) {
      return;
    }
    PausedReadScenario reads =
        new PausedReadScenario(gamut, random, isSettled.and(key -> !losses.includes(key)));
    reads.addScansAndQueries(catalog.withGlobalIndexes(table));
    try (Snapshot snapshot = gamut.snapshot(name)) {
      if (table.spec().strategy().hasQuorums()) {
        snapshot.splits(name).forEach(reads::addSplit);
      } else if (table.spec().changesMillis() > 0) {
        checkFeedAfter(snapshot, name);
      }
      for (long left = random.between(1, 2); left > 0; left--) {
        reads.advance();
        migrate(gamut.table(name).spec());
        losses.deleteSome(random);
      }
      reads.check();
      losses.check();
    }
  }

  /// Requests the second rebuild during the first, which the catalog must reject if it is unsafe.
  private void rebuildTwoReplicas(Table table) {
    PartitionDescriptor partition =
        table.partitions().get(epilogue.random.below(table.partitions().size()));
    List<NodeId> nodes = partition.participants();
    List<NodeId> rebuilt = new ArrayList<>();
    int first = epilogue.random.below(nodes.size());
    for (NodeId node : List.of(nodes.get(first), nodes.get((first + 1) % nodes.size()))) {
      ContractResult result =
          commands.change(
              new CatalogChange.RebuildReplica(
                  partition.id(), node, partition.originOf(node), false));
      Invariant.check(
          result.status() != ContractStatus.UNKNOWN, "a rebuild starts or is rejected: %s", result);
      if (result.isOk()) {
        rebuilt.add(node);
      }
    }
    for (int seconds = 0; isRebuilding(partition, rebuilt); seconds++) {
      Invariant.check(seconds < REBUILD_SECONDS_MAX, "a rebuild of %s completes", partition);
      SimulatedTarget.sleep(epilogue.process, Duration.ofSeconds(1).toNanos());
    }
  }

  /// Also returns true if the responding node has yet to learn of a rebuild.
  private boolean isRebuilding(PartitionDescriptor before, List<NodeId> nodes) {
    PartitionDescriptor now =
        Objects.requireNonNull(commands.gamut().catalog().partitions().get(before.id()));
    return TableCopy.isChangingReplicas(now)
        || nodes.stream().anyMatch(node -> now.originOf(node) == before.originOf(node));
  }

  /// Checks that the feed after a snapshot has exactly the later puts (guarantee 21).
  private void checkFeedAfter(Snapshot snapshot, String name) {
    var table = commands.gamut().table(name);
    String key = "after-snapshot";
    Invariant.check(
        table.putJson(key, "{}") instanceof WriteResult.Applied
            && table.delete(key) instanceof WriteResult.Applied,
        "a table accepts writes during a snapshot");
    String position = snapshot.position(name).toString();
    ContractResult feed =
        new JavaReads(commands.gamut(), commands.deadline())
            .read(
                new Request.Read(name, Request.Path.FEED, List.of(), position, "", 0, null), null);
    Invariant.check(
        feed.items().stream()
            .filter(change -> !change.values().isEmpty())
            .map(ContractResult.Item::key)
            .toList()
            .equals(List.of(key)),
        "a feed continues its snapshot: %s",
        feed);
  }

  private void migrate(TableSpec spec) {
    RandomSource random = epilogue.random;
    Map<String, String> options = new TreeMap<>();
    boolean changesStrategy =
        spec.strategy().hasQuorums() && (spec.quorums().sloppy() || random.chance(0.5));
    if (changesStrategy) {
      options.putAll(Map.of("strategy", "consensus", "replicas", "3"));
    }
    boolean changesOrder = random.chance(changesStrategy ? 0.5 : 0.85);
    if ((spec.partitionBy() == PartitionBy.HASH) == changesOrder) {
      options.put("partitionBy", "range");
      options.put("splitAt", spec.partitionCount() == 2 ? "c3,k3" : "k3");
    } else {
      options.put("partitionBy", "hash");
      options.put("partitions", spec.partitionCount() == 2 ? "1" : "2");
    }
    ContractResult result =
        commands.run(new Request.Command(spec.name(), Request.Verb.MIGRATE, options));
    Invariant.check(result.isOk(), "a migration to %s succeeds: %s", options, result);
  }
}

package dev.gamut.backup.restore;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Catalog;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.Limits;
import dev.gamut.model.Member;
import dev.gamut.model.PlacementRules;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableOption;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSettings;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.HomeSite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/// Adapts the options of a backed-up table to a cluster with fewer nodes, sites or room.
public final class TableFit {
  private TableFit() {}

  /// Returns the closest specification that the nodes can hold.
  ///
  /// @param nodes those that take replicas
  public static TableSpec fit(TableSpec saved, List<Member> nodes) {
    HomeSite home = HomeSite.of(saved, nodes);
    return fitReplicas(
        home.isSet() && home.nodes().isEmpty() ? saved.withHome("none") : saved, nodes);
  }

  private static TableSpec fitReplicas(TableSpec saved, List<Member> nodes) {
    Map<String, List<NodeId>> sites = Member.sites(nodes);
    boolean hasSites = sites.size() > 1 && !sites.containsKey("");
    StrategyKind strategy =
        saved.strategy().isOfSites() && !hasSites ? StrategyKind.LEADERLESS : saved.strategy();
    int most = nodes.size();
    if (strategy.isOfSites()) {
      int smallestSite = sites.values().stream().mapToInt(List::size).min().orElseThrow();
      most = Math.min(smallestSite, Limits.REPLICA_COUNT_OF_SITES_MAX / sites.size());
    }
    int replicas = Math.clamp(most, 1, saved.replicaCount());
    if (strategy == saved.strategy() && replicas == saved.replicaCount()) {
      return saved;
    }
    Quorums quorums = strategy.hasQuorums() ? quorums(saved, replicas) : saved.quorums();
    TableSettings settings = saved.settings();
    boolean isOffered =
        settings.defaultLevel().rungs().stream()
            .allMatch(rung -> LevelOffer.of(strategy, quorums, rung.kind()).isOffered());
    return new TableSpec(
        saved.name(),
        strategy,
        saved.partitionBy(),
        saved.partitionCount(),
        replicas,
        saved.splitAt(),
        quorums,
        saved.ttlMillis(),
        acknowledgement(saved, replicas),
        isOffered
            ? settings
            : new TableSettings(Level.OF_TABLE, settings.whenOverloaded(), settings.more()));
  }

  /// Returns the most partitions that each of some new tables may have. If the tables exceed the
  /// replica limit, they are given three quarters of the room, so that others can still be created.
  ///
  /// @param tables each table, and again for each of its global indexes
  /// @param replicasMax the limit for the average node
  static int partitionsMax(List<TableSpec> tables, Catalog catalog, long replicasMax) {
    long room = replicasMax * catalog.replicaNodes().size();
    for (Table existing : catalog.tables().values()) {
      room -= PlacementRules.replicas(catalog, existing.spec());
    }
    int most = Limits.PARTITION_COUNT_MAX;
    if (replicas(tables, catalog, most) > room) {
      while (most > 1 && replicas(tables, catalog, most) > room * 3 / 4) {
        most--;
      }
    }
    return most;
  }

  private static long replicas(List<TableSpec> tables, Catalog catalog, int partitionsMax) {
    long replicas = 0;
    for (TableSpec table : tables) {
      long ofPartition = PlacementRules.replicas(catalog, table) / table.partitionCount();
      replicas += ofPartition * Math.min(table.partitionCount(), partitionsMax);
    }
    return replicas;
  }

  /// Limits the number of partitions. Of a range table, adjacent partitions are merged.
  static TableSpec withPartitionsAtMost(TableSpec spec, int most) {
    if (spec.partitionCount() <= most) {
      return spec;
    }
    if (spec.splitAt().isEmpty()) {
      return spec.withPartitions(most);
    }
    return spec.cutAt(
        IntStream.range(1, most)
            .mapToObj(i -> spec.splitAt().get(i * spec.partitionCount() / most - 1))
            .toList());
  }

  /// A majority remains a majority, and read and write quorums that overlapped still do.
  private static Quorums quorums(TableSpec saved, int replicas) {
    Quorums quorums = saved.quorums();
    int majority = saved.replicaCount() / 2 + 1;
    return new Quorums(
        quorums.read() == majority ? replicas / 2 + 1 : Math.min(quorums.read(), replicas),
        quorums.write() == majority ? replicas / 2 + 1 : Math.min(quorums.write(), replicas),
        quorums.sloppy(),
        quorums.conflict(),
        quorums.conditionalOnly());
  }

  private static Acknowledgement acknowledgement(TableSpec saved, int replicas) {
    Acknowledgement resized = saved.acknowledgement().resized(saved.replicaCount());
    return new Acknowledgement(
        resized.mode(), Math.min(resized.syncReplicas(), replicas - 1), resized.goesOn());
  }

  /// Returns the options that differ, such as `replicas 1 instead of 3`.
  static List<String> differences(TableSpec saved, TableSpec fitted) {
    List<String> differences = new ArrayList<>();
    for (TableOption<?> option : TableOptions.ALL) {
      Object before = option.of(saved);
      Object after = option.of(fitted);
      if (before != null && !Objects.equals(before, after)) {
        differences.add(
            Text.format(
                "%s %s instead of %s", option.words(), after == null ? "unset" : after, before));
      }
    }
    return differences;
  }
}

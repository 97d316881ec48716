package dev.gamut.node.shard;

import dev.gamut.base.Bytes;
import dev.gamut.model.TableId;
import dev.gamut.node.metrics.ShardMetrics;
import dev.gamut.node.request.RequestChain;
import dev.gamut.node.request.RequestCounters;
import dev.gamut.node.statemachine.IndexAndExpiryEntries;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Collects the metrics of all shards. It starts and reports its result on the first loop. The
/// loops only increment plain counters, which are read here.
public final class MetricsCollector {
  private final Shards shards;
  private final Consumer<List<ShardMetrics>> answer;
  private final List<@Nullable ShardMetrics> parts = new ArrayList<>();
  private int missing;

  public MetricsCollector(Shards shards, Consumer<List<ShardMetrics>> answer) {
    this.shards = shards;
    this.answer = answer;
  }

  public void start() {
    missing = shards.all().size();
    for (int i = 0; i < missing; i++) {
      parts.add(null);
    }
    for (int i = 0; i < shards.all().size(); i++) {
      int index = i;
      Shard shard = shards.all().get(i);
      shard.run(() -> collect(index, shard));
    }
  }

  private void collect(int index, Shard shard) {
    ShardMetrics metrics = metricsOf(shard);
    shards.first().run(() -> addResult(index, metrics));
  }

  /// Reads the current metrics of one shard. Must run on that shard's loop.
  private static ShardMetrics metricsOf(Shard shard) {
    RequestChain chain = shard.chain();
    RequestCounters requests = shard.counters().requests();
    long now = shard.monotonicNanos();
    requests.times().expireSlow(now);
    return new ShardMetrics(
        chain.mode(),
        shard.appender().room(),
        requests.copy(),
        requests.recent().summary(now),
        chain.refusedCount(),
        chain.usedBytes(),
        chain.budgetBytes(),
        shard.clients().count(),
        shard.store().sizeBytes(),
        shard.pressure().count(),
        shard.counters().events(),
        shard.counters().tableEvents(),
        shard.replicas().values().stream().map(Replica::status).toList(),
        figures(shard),
        shard.load().metrics());
  }

  private static Map<String, Long> figures(Shard shard) {
    Map<String, Long> figures = new HashMap<>();
    shard.replicas().values().forEach(replica -> replica.addFigures(figures));
    shard.hosts().values().forEach(host -> host.transfer().addFigures(figures));
    figures.put(NodeStatus.TRANSFER_RECEIVED_BYTES, shard.counters().transferredBytes());
    if (shard.views().count() > 0) {
      figures.put(NodeStatus.OPEN_VIEWS, shard.views().count());
    }
    shard.counters().requests().uses().addFigures(figures, shard.monotonicNanos());
    shard.counters().requests().recent().origins().addFigures(figures, shard.monotonicNanos());
    for (Replica replica : shard.replicas().values()) {
      TableId table = replica.descriptor().table();
      figures.computeIfAbsent(
          NodeStatus.tableBytesFigure(table),
          _ ->
              shard
                  .store()
                  .sizeBytes(StoreKeys.item(table, Bytes.EMPTY), StoreKeys.itemsTo(table)));
    }
    shard
        .hosts()
        .forEach(
            (partition, host) -> {
              LocalIndexes indexes = host.indexes();
              for (IndexAndExpiryEntries index :
                  indexes == null ? List.<IndexAndExpiryEntries>of() : indexes.all()) {
                if (!index.isBuilt()) {
                  String name = NodeStatus.buildingFigure(index.spec().id(), partition);
                  figures.put(name, index.itemCount());
                }
              }
            });
    return figures;
  }

  private void addResult(int index, ShardMetrics metrics) {
    parts.set(index, metrics);
    missing--;
    if (missing == 0) {
      List<ShardMetrics> all = new ArrayList<>();
      for (ShardMetrics part : parts) {
        if (part != null) {
          all.add(part);
        }
      }
      answer.accept(all);
    }
  }
}

package dev.gamut.server;

import dev.gamut.iosystem.RealNodeIo;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.loop.ThreadWorker;
import dev.gamut.iosystem.loop.TrafficCounters;
import dev.gamut.iosystem.network.PeerNetwork;
import dev.gamut.iosystem.network.PeerNetwork.PeerMetrics;
import dev.gamut.node.Node;
import dev.gamut.node.metrics.NodeMetrics;
import dev.gamut.rocksdb.RocksStore;
import dev.gamut.rocksdb.StoreMetrics;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.segment.JournalConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// Collects the [ServerMetrics] of a node from all its loops; from any thread.
record MetricsGatherer(
    RealNodeIo world, Node node, PeerNetwork network, List<Store> stores, JournalConfig journal) {
  /// The metrics of one loop.
  private record Part(TrafficCounters clients, List<StoreMetrics> store) {}

  CompletableFuture<ServerMetrics> gather() {
    NettyLoop first = world.loops().getFirst();
    CompletableFuture<NodeMetrics> ofNode = new CompletableFuture<>();
    CompletableFuture<List<PeerMetrics>> ofPeers = new CompletableFuture<>();
    first.post(
        () -> {
          ofPeers.complete(network.metrics());
          node.metrics(ofNode::complete);
        });
    List<CompletableFuture<Part>> parts =
        IntStream.range(0, stores.size()).mapToObj(this::ask).toList();
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenCombine(ofPeers, (_, peers) -> peers)
        .thenCombine(ofNode, (peers, metrics) -> together(metrics, peers, parts));
  }

  private CompletableFuture<Part> ask(int loop) {
    CompletableFuture<Part> part = new CompletableFuture<>();
    world.clientTraffic(loop, traffic -> part.complete(new Part(traffic, metrics(loop))));
    return part;
  }

  /// Nothing of a store in memory, and of one that has ended.
  private List<StoreMetrics> metrics(int loop) {
    StoreMetrics metrics = stores.get(loop) instanceof RocksStore onDisk ? onDisk.metrics() : null;
    return metrics == null ? List.of() : List.of(metrics);
  }

  private ServerMetrics together(
      NodeMetrics metrics, List<PeerMetrics> peers, List<CompletableFuture<Part>> parts) {
    TrafficCounters clients = new TrafficCounters();
    List<StoreMetrics> all = new ArrayList<>();
    for (CompletableFuture<Part> part : parts) {
      clients.add(part.join().clients());
      all.addAll(part.join().store());
    }
    List<ServerMetrics.Queue> workers =
        world.workers().stream().map(MetricsGatherer::queue).toList();
    return new ServerMetrics(
        metrics,
        journal,
        all,
        clients,
        world.clientConnections(),
        peers,
        network.droppedFramesToStrangers(),
        workers);
  }

  private static ServerMetrics.Queue queue(ThreadWorker worker) {
    return new ServerMetrics.Queue(worker.name(), worker.queuedJobs(), worker.queuedJobsMax());
  }
}

package dev.gamut.server;

import dev.gamut.iosystem.loop.TrafficCounters;
import dev.gamut.iosystem.network.PeerNetwork.PeerMetrics;
import dev.gamut.node.metrics.NodeMetrics;
import dev.gamut.rocksdb.StoreMetrics;
import dev.gamut.storage.journal.segment.JournalConfig;
import java.util.List;

/// How a node over the real interfaces is, and what it has counted since the start.
///
/// @param stores one a loop; none when they are not on disk
/// @param clients what went over clients' sockets
/// @param droppedToStrangers frames to nodes without an address
public record ServerMetrics(
    NodeMetrics node,
    JournalConfig journal,
    List<StoreMetrics> stores,
    TrafficCounters clients,
    int clientConnections,
    List<PeerMetrics> peers,
    long droppedToStrangers,
    List<Queue> workers) {
  public ServerMetrics {
    stores = List.copyOf(stores);
    peers = List.copyOf(peers);
    workers = List.copyOf(workers);
  }

  /// Jobs that wait for a thread.
  public record Queue(String name, int jobs, int jobsMax) {}
}

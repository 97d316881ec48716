package dev.gamut.server;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.io.Connection;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.network.PeerNetwork;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.server.config.NodeConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Tells the network where the peers are: at their addresses in the catalog, or else where the
/// configuration or a seed says. A node announces a new address only once it is part of a quorum,
/// so nodes that have all moved need the second source. On the first loop.
final class PeerAddressBook {
  private static final long SEARCH_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final NodeId self;
  private final PeerNetwork network;
  private final NettyLoop loop;
  private final Connection.Dialer dialer;
  private final Map<NodeId, String> alternatives = new HashMap<>();
  private Catalog catalog;

  /// @param dialer connects only to nodes of this cluster
  PeerAddressBook(
      NodeConfig config,
      Catalog first,
      PeerNetwork network,
      NettyLoop loop,
      Connection.Dialer dialer) {
    self = config.nodeId();
    catalog = first;
    this.network = network;
    this.loop = loop;
    this.dialer = dialer;
    config.members().forEach(member -> alternatives.put(member.id(), member.frameAddress()));
  }

  void follow(Catalog next) {
    catalog = next;
    network.addressBook(addresses(catalog, alternatives), Map.copyOf(alternatives));
  }

  /// Asks the seeds for their ids from now on, whenever a member is unreachable.
  void search(List<String> seeds) {
    List<Member> members = catalog.members();
    if (members.stream()
        .anyMatch(each -> !each.id().equals(self) && !network.isReachable(each.id()))) {
      seeds.stream()
          .filter(seed -> members.stream().noneMatch(each -> each.address().equals(seed)))
          .filter(seed -> !alternatives.containsValue(seed))
          .forEach(seed -> dialer.dial(seed, new Probe(seed)));
    }
    loop.schedule(loop.clock().monotonicNanos() + SEARCH_NANOS, () -> search(seeds));
  }

  private final class Probe implements Connection.Handler {
    private final String seed;

    Probe(String seed) {
      this.seed = seed;
    }

    @Override
    public void opened(Connection connection) {
      NodeId node = connection.node();
      connection.close();
      if (node != null) {
        alternatives.put(node, seed);
        follow(catalog);
      }
    }

    @Override
    public void receive(Connection connection, Bytes frame) {}

    @Override
    public void closed(Connection connection, String reason) {}
  }

  /// Nodes of which the catalog does not know yet where they are stay where the configuration has
  /// them, and so do those that only that one names: they may have news of the cluster.
  private static Map<NodeId, String> addresses(Catalog catalog, Map<NodeId, String> configured) {
    Map<NodeId, String> addresses =
        catalog.hasOtherMembers() ? new HashMap<>() : new HashMap<>(configured);
    for (Member member : catalog.members()) {
      String known = configured.getOrDefault(member.id(), "");
      addresses.put(member.id(), member.address().isEmpty() ? known : member.address());
    }
    addresses.values().removeIf(String::isEmpty);
    return addresses;
  }
}

package dev.gamut.server.embedded;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.iosystem.RealClientWorld;
import dev.gamut.server.BootstrapFile;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.SiteLinksFile;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.NodeStatus.ReplicaStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;

/// The nodes of an embedded cluster. They speak over the loopback, as nodes of processes do: what
/// works here works there.
final class EmbeddedNodes implements EmbeddedCluster {
  private static final int MEMORY_MEBIBYTES = 480;
  private static final int ATTEMPTS = 5;
  private static final long CATALOG_SECONDS_MAX = 30;
  private static final long LIFETIME_MILLIS = 10_000;
  private static final long LOOK_NANOS = 2_000_000;

  private final List<EmbeddedNode> nodes;
  private final boolean http;
  private final Gamut client;
  private SiteLinksFile links = new SiteLinksFile(List.of());
  private boolean closed;

  private EmbeddedNodes(List<EmbeddedNode> nodes, boolean http, Gamut client) {
    this.nodes = List.copyOf(nodes);
    this.http = http;
    this.client = client;
  }

  static EmbeddedNodes start(EmbeddedConfig config) {
    Path directory = config.directory();
    try {
      EmbeddedClusterDirectory stored =
          directory == null ? null : EmbeddedClusterDirectory.read(directory, config.nodeCount());
      return stored == null
          ? create(config, EmbeddedClusterDirectory.fresh(config.nodeCount()))
          : startOnce(config, stored, false);
    } catch (IOException e) {
      throw new UncheckedIOException("the embedded cluster cannot start: " + e.getMessage(), e);
    }
  }

  /// Starts a new cluster, on other ports if one was taken after it was chosen. Every attempt uses
  /// the same cluster ID, because the first one writes it to the data directories.
  static EmbeddedNodes create(EmbeddedConfig config, EmbeddedClusterDirectory first)
      throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return startOnce(config, attempt == 1 ? first : first.withFreePorts(), true);
      } catch (BindException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private static EmbeddedNodes startOnce(
      EmbeddedConfig config, EmbeddedClusterDirectory found, boolean isNew) throws IOException {
    Path directory = config.directory();
    EmbeddedClusterDirectory folder = found.inSites(config.sites());
    List<EmbeddedNode> nodes = new ArrayList<>();
    for (MemberAddress member : folder.members()) {
      nodes.add(node(config, folder, member.id()));
      if (directory != null && isNew) {
        BootstrapFile.allow(directory.resolve(member.id().toString()));
      }
    }
    EmbeddedNodes cluster;
    try {
      for (EmbeddedNode node : nodes) {
        node.start();
      }
      for (EmbeddedNode node : nodes) {
        node.awaitServing();
      }
      if (directory != null && isNew) {
        folder.write(directory);
      }
      cluster = new EmbeddedNodes(nodes, config.http(), client(folder));
    } catch (IOException | RuntimeException e) {
      EmbeddedNode.stop(nodes);
      throw e;
    }
    try {
      awaitCatalog(cluster.client);
      awaitSites(cluster.client, folder.members());
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
    return cluster;
  }

  /// Waits until every node knows the catalog as it is. A node that comes back serves before it has
  /// heard how much of its log is committed, and until then knows only what its store had flushed:
  /// it might say that a table does not exist.
  private static void awaitCatalog(Gamut client) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CATALOG_SECONDS_MAX);
    // A change of the catalog is committed behind everything that was before it.
    Reply reply =
        client.call(
            new Call.GrantClient(LIFETIME_MILLIS, TimeUnit.SECONDS.toNanos(CATALOG_SECONDS_MAX)));
    if (!(reply instanceof Reply.Granted)) {
      throw new IllegalStateException("the embedded cluster has no catalog: " + reply);
    }
    long wanted = 0;
    while (true) {
      List<Reply.MemberStatus> statuses = client.status();
      for (Reply.MemberStatus member : statuses) {
        wanted = Math.max(wanted, catalog(member, ReplicaStatus::committed));
      }
      long everywhere = wanted;
      if (statuses.stream()
          .allMatch(m -> everywhere > 0 && catalog(m, ReplicaStatus::applied) >= everywhere)) {
        return;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("the embedded nodes do not agree: " + statuses);
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }

  /// Waits until the nodes have told the catalog in which sites they are.
  private static void awaitSites(Gamut client, List<MemberAddress> members) {
    List<String> wanted = members.stream().map(MemberAddress::site).toList();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CATALOG_SECONDS_MAX);
    while (!client.catalog().members().stream().map(each -> each.site()).toList().equals(wanted)) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("the embedded nodes do not say in which sites they are");
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }

  /// What a member says of its replica of the catalog; -1 when that is nothing.
  private static long catalog(Reply.MemberStatus member, ToLongFunction<ReplicaStatus> figure) {
    NodeStatus status = member.status();
    return status == null
        ? -1
        : status.replicas().stream()
            .filter(replica -> replica.partition().equals(PartitionId.CATALOG))
            .mapToLong(figure)
            .max()
            .orElse(-1);
  }

  private static Gamut client(EmbeddedClusterDirectory folder) {
    String[] addresses =
        folder.members().stream().map(member -> member.frameAddress()).toArray(String[]::new);
    return Gamut.connect(
        ClientOptions.of(addresses),
        RealClientWorld.open(NodeConfig.clusterUuid(folder.clusterId())));
  }

  private static EmbeddedNode node(
      EmbeddedConfig config, EmbeddedClusterDirectory folder, NodeId id) {
    Path directory = config.directory();
    Path data = directory == null ? Path.of("memory") : directory.resolve(id.toString());
    NodeConfig node =
        new NodeConfig(folder.clusterId(), id, folder.members(), data, 1, MEMORY_MEBIBYTES);
    return directory == null
        ? EmbeddedNode.inMemory(node, config.http())
        : EmbeddedNode.onDisk(node, config.http());
  }

  @Override
  public Gamut client() {
    return client;
  }

  @Override
  public List<String> addresses() {
    return nodes.stream().map(n -> n.member().frameAddress()).toList();
  }

  @Override
  public List<String> httpAddresses() {
    return http ? nodes.stream().map(n -> n.member().httpAddress()).toList() : List.of();
  }

  @Override
  public synchronized void stop(int node) {
    EmbeddedNode.stop(List.of(node(node)));
  }

  @Override
  public synchronized void start(int node) {
    if (closed) {
      throw new IllegalStateException("this cluster was closed");
    }
    try {
      node(node).start();
      node(node).awaitServing();
    } catch (IOException e) {
      throw new UncheckedIOException("node " + node + " cannot start: " + e.getMessage(), e);
    }
  }

  @Override
  public void cut(String site, String other) {
    become(site, other, true);
  }

  @Override
  public void heal(String site, String other) {
    become(site, other, false);
  }

  private synchronized void become(String site, String other, boolean isCut) {
    List<String> sites = nodes.stream().map(node -> node.member().site()).distinct().toList();
    for (String each : List.of(site, other)) {
      Invariant.require(sites.contains(each), "site '%s' is not one of %s", each, sites);
    }
    links = links.with(links.between(site, other).withCut(isCut));
    nodes.forEach(node -> node.links().become(links.from(node.member().site())));
  }

  private EmbeddedNode node(int node) {
    Invariant.require(
        node >= 1 && node <= nodes.size(),
        "node %d does not exist in a cluster of %d",
        node,
        nodes.size());
    return nodes.get(node - 1);
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    client.close();
    EmbeddedNode.stop(nodes);
  }
}

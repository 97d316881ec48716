package dev.gamut.cli.diagnosis;

import dev.gamut.admin.ConsumerLagReader;
import dev.gamut.admin.ObservedCluster;
import dev.gamut.admin.ObservedCluster.NodeReach;
import dev.gamut.base.NodeId;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.Replies;
import dev.gamut.cli.local.LocalCluster;
import dev.gamut.cli.local.LocalNode;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Asks the nodes of a cluster how it is, and looks at their processes where they run on this
/// machine.
public final class ClusterObserver {
  /// Nodes that answer do so at once.
  private static final long STATUS_NANOS = 1_500_000_000L;

  /// While nobody leads the catalog, nodes that are silent are asked before one that knows it.
  private static final long CATALOG_NANOS = 5_000_000_000L;

  /// A node whose process runs and that says nothing may be busy.
  private static final long BUSY_NANOS = 4_000_000_000L;

  private static final long CONSUMERS_NANOS = 3_000_000_000L;

  /// For how long a node that does not answer yet is said to start.
  private static final Duration STARTING_MAX = Duration.ofSeconds(40);

  private ClusterObserver() {}

  static ObservedCluster gather(TcpClient client, ConnectionOptions connection)
      throws IOException, InterruptedException {
    if (connection.isLocal()) {
      return of(client, LocalCluster.open(connection.data().directory()));
    }
    return of(client, connection.servers());
  }

  /// Of a cluster on other hosts.
  ///
  /// @param servers the addresses that the client was given
  public static ObservedCluster of(TcpClient client, List<String> servers)
      throws InterruptedException {
    Reply reply = client.ask(new Call.GetCatalog(client.withRoundTrips(CATALOG_NANOS, 4)));
    if (!(reply instanceof Reply.CatalogIs(Catalog catalog))) {
      throw AddressProbe.explain(servers, Replies.unexpected(reply));
    }
    // Connecting to a distant node takes several round trips.
    List<Reply.MemberStatus> members = ask(client, BUSY_NANOS);
    return ObservedCluster.of(catalog, NodeReach.of(members), members);
  }

  /// Of a cluster on this machine, whose processes can be looked at too. Nodes that joined it from
  /// elsewhere count as all others do.
  public static ObservedCluster of(TcpClient client, LocalCluster cluster)
      throws IOException, InterruptedException {
    Catalog catalog = null;
    List<Reply.MemberStatus> members = List.of();
    List<NodeReach> nodes = local(cluster, members);
    if (nodes.stream().anyMatch(NodeReach::mayAnswer)) {
      catalog = catalog(client, nodes);
      members = ask(client, STATUS_NANOS);
      nodes = local(cluster, members);
      if (nodes.stream().anyMatch(NodeReach::mayAnswer)) {
        members = ask(client, BUSY_NANOS);
        nodes = local(cluster, members);
      }
      if (catalog == null && nodes.stream().anyMatch(NodeReach::answers)) {
        // They answer since: what is said of tables and of nodes is to fit together.
        catalog = catalog(client, nodes);
      }
    }
    return ObservedCluster.of(catalog, nodes, members);
  }

  /// Returns the facts with the lag of the cluster's consumers.
  public static ObservedCluster withConsumers(TcpClient client, ObservedCluster facts) {
    return facts.withConsumers(
        ConsumerLagReader.read(
            client::submit,
            facts.catalog(),
            CONSUMERS_NANOS + client.distanceNanos(),
            System.currentTimeMillis()));
  }

  private static @Nullable Catalog catalog(TcpClient client, List<NodeReach> nodes)
      throws InterruptedException {
    Reply reply = client.ask(new Call.GetCatalog(CATALOG_NANOS));
    if (reply instanceof Reply.Failed(Failure failure)) {
      AddressProbe.requireAccepted(
          nodes.stream().map(NodeReach::address).toList(), failure.message());
    }
    return reply instanceof Reply.CatalogIs(Catalog known) ? known : null;
  }

  private static List<Reply.MemberStatus> ask(TcpClient client, long timeoutNanos)
      throws InterruptedException {
    return client.ask(new Call.GetStatus(timeoutNanos))
            instanceof Reply.Statuses(List<Reply.MemberStatus> members)
        ? members
        : List.of();
  }

  private static List<NodeReach> local(LocalCluster cluster, List<Reply.MemberStatus> members)
      throws IOException {
    Set<NodeId> told =
        members.stream()
            .filter(each -> each.status() != null)
            .map(each -> each.member().id())
            .collect(Collectors.toSet());
    List<NodeReach> nodes = new ArrayList<>();
    for (LocalNode node : cluster.nodes()) {
      NodeId id = node.member().id();
      NodeReach.State state =
          switch (node.state()) {
            case PAUSED -> NodeReach.State.PAUSED;
            case STOPPED -> NodeReach.State.STOPPED;
            case RUNNING ->
                told.contains(id)
                    ? NodeReach.State.ANSWERS
                    : isStarting(node) ? NodeReach.State.STARTING : NodeReach.State.SILENT;
          };
      String address = node.member().host() + ":" + node.member().framePort();
      nodes.add(new NodeReach(id, address, state, node.silentSince()));
    }
    nodes.addAll(NodeReach.of(elsewhere(cluster, members)));
    nodes.sort(Comparator.comparing(NodeReach::id));
    return nodes;
  }

  /// The members of a local cluster that run from another folder or on another host.
  public static List<Reply.MemberStatus> elsewhere(
      LocalCluster cluster, List<Reply.MemberStatus> members) {
    Set<NodeId> here =
        cluster.nodes().stream().map(node -> node.member().id()).collect(Collectors.toSet());
    return members.stream().filter(each -> !here.contains(each.member().id())).toList();
  }

  private static boolean isStarting(LocalNode node) throws IOException {
    Instant begun = node.since();
    return begun != null && begun.isAfter(Instant.now().minus(STARTING_MAX));
  }
}

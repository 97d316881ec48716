package dev.gamut.cli.backup;

import dev.gamut.base.NodeId;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.client.snapshot.ClusterSnapshot.ViewLostException;
import dev.gamut.client.snapshot.Omissions;
import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.server.diagnosis.PartitionView;
import dev.gamut.wire.NodeStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads a leaderless or multi-leader table with quorum scans, on nodes up to release 0.4.0, whose
/// replicas cannot be merged. What such a scan may miss is reported.
final class QuorumScan {
  private final TcpClient client;
  private final ConnectionOptions connection;
  private final Table table;
  private final Omissions omissions;

  QuorumScan(TcpClient client, ConnectionOptions connection, Table table, Omissions omissions) {
    this.client = client;
    this.connection = connection;
    this.table = table;
    this.omissions = omissions;
  }

  void read(Consumer<Reply.Row> each) throws IOException, InterruptedException {
    List<Reply.MemberStatus> members = client.members(connection.timeoutNanos());
    checkReplicas(members);
    SiteRows rows = new SiteRows(table);
    List<TcpClient> clients = new ArrayList<>();
    try {
      if (table.spec().strategy().isOfSites()) {
        for (String site : respondingSites(members)) {
          clients.add(connection.openIn(site));
          rows.add(clients.getLast(), connection.timeoutNanos());
        }
      } else {
        rows.add(client, connection.timeoutNanos());
      }
      rows.read(each);
      rows.omissions().forEach(reason -> omissions.add(table.name(), null, reason));
      checkReplicas(client.members(connection.timeoutNanos()));
    } catch (CommandException failure) {
      failed(failure);
    } finally {
      clients.forEach(TcpClient::close);
    }
  }

  private static List<String> respondingSites(List<Reply.MemberStatus> members) {
    return members.stream()
        .filter(each -> each.status() != null)
        .map(each -> each.member().site())
        .distinct()
        .sorted()
        .toList();
  }

  private void failed(CommandException failure) throws ViewLostException, InterruptedException {
    Catalog now = client.catalog(connection.timeoutNanos());
    Table current = now.table(table.name());
    if (current == null) {
      omissions.add(table.name(), null, ClusterSnapshot.DROPPED);
    } else if (!current.id().equals(table.id())) {
      throw new ViewLostException("table " + table.name() + " was converted or replaced");
    } else if (failure.exit() == ExitCode.UNAVAILABLE) {
      omissions.add(table.name(), null, failure.text());
    } else {
      throw failure;
    }
  }

  /// A scan falls back to another site without notice, and never reads a handoff node.
  private void checkReplicas(List<Reply.MemberStatus> members) {
    TableSpec spec = table.spec();
    for (PartitionDescriptor partition : table.partitions()) {
      Map<NodeId, NodeStatus.ReplicaStatus> running =
          PartitionView.known(members).replicas().getOrDefault(partition.id(), Map.of());
      for (List<NodeId> site :
          spec.strategy().isOfSites() ? partition.sites(spec) : List.<List<NodeId>>of()) {
        List<NodeId> unread = site.stream().filter(node -> !isServing(running.get(node))).toList();
        if (unread.size() >= spec.quorums().write()) {
          omit(partition, "acknowledged writes may be stored only on " + Omissions.names(unread));
        }
      }
      for (NodeId node : spec.quorums().sloppy() ? partition.hintHolders() : List.<NodeId>of()) {
        NodeStatus.ReplicaStatus handoff = running.get(node);
        if (handoff == null || handoff.peers().stream().anyMatch(peer -> peer.lacks() > 0)) {
          omit(partition, "handoff node " + node + " may have writes that it has not delivered");
        }
      }
    }
  }

  private static boolean isServing(NodeStatus.@Nullable ReplicaStatus replica) {
    return replica != null && replica.role().equals("home");
  }

  private void omit(PartitionDescriptor partition, String reason) {
    omissions.add(table.name(), partition.id(), reason);
  }
}

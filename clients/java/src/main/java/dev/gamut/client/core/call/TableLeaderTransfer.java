package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.rpc.TimedTask;
import dev.gamut.wire.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Transfers the leadership of every partition of a table to one node. It notifies all replicas of
/// the choice, and polls the chosen node until it leads. The current leader hands over once that
/// node has caught up. The call restarts if the table's partitions or replicas change.
final class TableLeaderTransfer extends TimedTask {
  private static final long PAUSE_NANOS = 20_000_000;

  private final ClientCore core;
  private final OperationDispatcher dispatcher;
  private final ClientCore.CallContext context;
  private final NodeId leader;
  private final Table table;

  /// The partitions that the chosen node does not lead yet, according to its latest responses.
  private List<PartitionDescriptor> waiting = new ArrayList<>();

  private final Set<Map.Entry<PartitionId, NodeId>> notifying = new HashSet<>();
  private int unanswered;
  private boolean isRefreshing;
  private String trouble = "the node is not responding";

  /// The error for a missing privilege, which ends the call because a retry cannot succeed; null if
  /// there was none.
  private Reply.@Nullable Failed forbidden;

  private TableLeaderTransfer(
      ClientCore core,
      OperationDispatcher dispatcher,
      ClientCore.CallContext context,
      NodeId leader,
      Table table) {
    this.core = core;
    this.dispatcher = dispatcher;
    this.context = context;
    this.leader = leader;
    this.table = table;
  }

  static void start(
      OperationDispatcher dispatcher,
      ClientCore.CallContext context,
      Call.ChooseLeader call,
      TableView table,
      ClientCore core) {
    String rejection = rejection(call, table);
    if (rejection != null) {
      context.reply(Reply.Failed.of(Failure.Reason.BAD_REQUEST, rejection));
      return;
    }
    new TableLeaderTransfer(core, dispatcher, context, call.node(), table.table())
        .askOn(table.table().partitions());
  }

  /// Returns why the node cannot lead the table, or null if it can.
  static @Nullable String rejection(Call.ChooseLeader call, TableView table) {
    if (!table.table().spec().strategy().ordersWrites()) {
      return "table '" + call.table() + "' is leaderless: every replica accepts writes";
    }
    for (PartitionDescriptor partition : table.table().partitions()) {
      if (!partition.replicas().contains(call.node())) {
        return Text.format(
            "%s has no replica of partition %s of '%s'; the replicas are on %s",
            call.node(), partition.id(), call.table(), partition.replicas());
      }
    }
    return null;
  }

  /// Tells every replica of the given partitions which node should lead, and asks that node whether
  /// it does. Each poll repeats this, because a request can be lost and the replicas' record of the
  /// choice expires.
  private void askOn(List<PartitionDescriptor> those) {
    for (PartitionDescriptor partition : those) {
      for (NodeId node : partition.replicas()) {
        Map.Entry<PartitionId, NodeId> replica = Map.entry(partition.id(), node);
        if (!node.equals(leader) && notifying.add(replica)) {
          ask(node, partition, unused -> notifying.remove(replica));
        }
      }
    }

    waiting = new ArrayList<>();
    unanswered = those.size();
    for (PartitionDescriptor partition : those) {
      ask(leader, partition, reply -> answered(partition, reply));
    }
  }

  private void ask(NodeId node, PartitionDescriptor partition, Consumer<Reply> done) {
    CatalogView view = dispatcher.catalog().view();
    RequestChannel channel = view == null ? null : view.nodeOrNull(node);
    if (channel == null) {
      done.accept(
          Reply.Failed.of(
              Failure.Reason.UNAVAILABLE, node + " is no longer a member of the cluster"));
      return;
    }
    dispatcher.sendToNode(
        channel,
        new Operation.ChooseLeader(partition.id(), leader),
        attemptDeadlineNanos(),
        reply -> dispatcher.steps().run(context.done(), () -> done.accept(reply)));
  }

  private void answered(PartitionDescriptor partition, Reply reply) {
    if (reply instanceof Reply.Failed failed) {
      waiting.add(partition);
      trouble = failed.failure().message();
      forbidden = failed.failure().reason() == Failure.Reason.FORBIDDEN ? failed : forbidden;
    }
    unanswered--;
    if (unanswered > 0) {
      return;
    }
    if (forbidden != null) {
      context.reply(forbidden);
    } else if (waiting.isEmpty()) {
      CatalogView view = dispatcher.catalog().view();
      context.reply(new Reply.Changed(view == null ? 0 : view.catalog().version()));
    } else if (dispatcher.now() + PAUSE_NANOS < context.deadlineNanos()) {
      refreshCatalog();
      dispatcher.queue().set(this, dispatcher.now() + PAUSE_NANOS);
    } else {
      abandon();
    }
  }

  /// Refreshes the catalog without waiting for the result, because a leadership transfer must also
  /// work while the catalog has no majority.
  private void refreshCatalog() {
    if (!isRefreshing) {
      isRefreshing = true;
      PendingOperation unused =
          CatalogRefresh.fetchFromLeader(
              dispatcher, attemptDeadlineNanos(), isNewest -> isRefreshing = false);
    }
  }

  private long attemptDeadlineNanos() {
    long nanos = dispatcher.channels().withRoundTrips(dispatcher.config().attemptTimeoutNanos(), 2);
    return Math.min(context.deadlineNanos(), dispatcher.now() + nanos);
  }

  @Override
  public void fire(long nowNanos) {
    CatalogView view = requireNonNull(dispatcher.catalog().view());
    TableView named = context.findTable(view);
    // If the table was renamed meanwhile, find it by its ID and continue the transfer.
    Table current = named == null ? view.catalog().table(table.id()) : named.table();
    if (current != null && placement(current).equals(placement(table))) {
      askOn(waiting);
    } else {
      core.restart(context);
    }
  }

  private static List<Map.Entry<PartitionId, List<NodeId>>> placement(Table table) {
    return table.partitions().stream().map(each -> Map.entry(each.id(), each.replicas())).toList();
  }

  @Override
  public void abandon() {
    context.reply(
        Reply.Failed.of(
            Failure.Reason.UNAVAILABLE,
            Text.format(
                "%s is not yet the leader of %d of %d partitions: %s",
                leader, waiting.size(), table.partitions().size(), trouble)));
  }
}

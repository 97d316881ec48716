package dev.gamut.client.core.call;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadQuorumCoverage;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.world.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads one page from every replica and handoff node of a leaderless partition, and merges the
/// pages by the rules that the replicas use among themselves. The result is what they will converge
/// to, even while sites are partitioned or hints are not yet delivered.
final class ReplicaMerge {
  private static final RarePath SHORT_PAGE = new RarePath("client.replica-short-page");

  private final OperationDispatcher dispatcher;
  private final Steps steps;
  private final BackupCall.ScanReplicas call;
  private final TableView table;
  private final TableSpec spec;
  private final PartitionDescriptor partition;
  private final EpochCheck epoch;
  private final Map<NodeId, Result.ReplicaPage> pages = new TreeMap<>();
  private final List<NodeId> unread = new ArrayList<>();
  private final Set<NodeId> settled = new TreeSet<>();
  private Reply failure = Reply.Failed.of(Failure.Reason.UNAVAILABLE, "no replica responded");

  private ReplicaMerge(
      OperationDispatcher dispatcher, BackupCall.ScanReplicas call, TableView table) {
    this.dispatcher = dispatcher;
    this.steps = dispatcher.steps().sequence();
    this.call = call;
    this.table = table;
    this.spec = table.table().spec();
    this.partition = table.table().locate(call.from());
    this.epoch = new EpochCheck(dispatcher, partition);
    settled.addAll(call.settled());
  }

  static void start(
      OperationDispatcher dispatcher,
      ClientCore.CallContext context,
      BackupCall.ScanReplicas call,
      CatalogView view) {
    TableView table = find(context, call.table(), view);
    if (table != null) {
      ReplicaMerge merge = new ReplicaMerge(dispatcher, call, table);
      long start = dispatcher.now();
      dispatcher
          .steps()
          .start(
              () -> merge.read(start, context.deadlineNanos()),
              reply -> merge.answer(context, reply));
    }
  }

  private void answer(ClientCore.CallContext context, Reply reply) {
    CatalogView view = dispatcher.catalog().view();
    if (view != null && epoch.hasChanged()) {
      // A node that was asked as a replica may have responded as an empty handoff node.
      start(dispatcher, context, call, view);
    } else if (reply instanceof Reply.MergedPage page && page.isComplete() && dependsOnEpoch()) {
      epoch.confirm(
          new ReadQuorumCoverage(spec, partition).needsRebuiltReplica(),
          context.deadlineNanos(),
          () -> context.reply(reply),
          () -> answer(context, reply),
          unused ->
              context.reply(new Reply.MergedPage(page.page(), unread, page.settled(), false)));
    } else {
      context.reply(reply);
    }
  }

  private boolean dependsOnEpoch() {
    ReadQuorumCoverage coverage = new ReadQuorumCoverage(spec, partition);
    NodeId replaced = epoch.replaced();
    List<NodeId> excluded = new ArrayList<>(unread);
    if (replaced != null) {
      excluded.add(replaced);
    }
    return coverage.needsRebuiltReplica() || !coverage.isComplete(excluded, settled);
  }

  static void listChangedKeys(
      OperationDispatcher dispatcher,
      ClientCore.CallContext context,
      BackupCall.ListChangedKeys call,
      CatalogView view) {
    TableView table = find(context, call.table(), view);
    if (table == null) {
      return;
    }
    EpochCheck epoch = new EpochCheck(dispatcher, table.table().locate(call.from()));
    boolean needsRebuilt =
        new ReadQuorumCoverage(table.table().spec(), epoch.partition()).needsRebuiltReplica();
    boolean dependsOnEpoch = needsRebuilt || call.node().equals(epoch.replaced());
    Reply moved =
        Reply.Failed.of(Failure.Reason.UNAVAILABLE, "the partition's replicas have changed");
    ReadTerms terms = new ReadTerms(Level.eventual(), false, call.timeoutNanos());
    Reply silent = Reply.Failed.of(Failure.Reason.UNAVAILABLE, call.node() + " did not respond");
    ReplicaReadFanOut round =
        new ReplicaReadFanOut(
            dispatcher,
            () -> isDispensable(call, table.table(), dispatcher),
            omitted -> omitted.forEach(node -> context.reply(silent)));
    round.start(
        List.of(call.node()),
        node -> table.spec(call.from(), call.read(), terms, context.deadlineNanos()).at(node),
        (node, reply) -> {
          Runnable answer = () -> context.reply(epoch.isAt(call.epoch()) ? reply : moved);
          if (reply instanceof Reply.Part && dependsOnEpoch) {
            epoch.confirm(needsRebuilt, context.deadlineNanos(), answer, answer, context::reply);
          } else {
            answer.run();
          }
        });
  }

  /// Returns whether the node that the call addresses can be omitted, because the partition's other
  /// reachable nodes have every acknowledged write.
  private static boolean isDispensable(
      BackupCall.ListChangedKeys call, Table table, OperationDispatcher dispatcher) {
    PartitionDescriptor partition = table.locate(call.from());
    List<NodeId> missing = new ArrayList<>(partition.peers().rebuilding());
    for (NodeId node : partition.participants()) {
      RequestChannel channel = ViewCalls.node(dispatcher, node);
      if (node.equals(call.node()) || channel == null || !channel.isReachable(dispatcher.now())) {
        missing.add(node);
      }
    }
    return new ReadQuorumCoverage(table.spec(), partition)
        .isComplete(missing, partition.replicas());
  }

  /// Returns a leaderless table, or null after rejecting the call.
  private static @Nullable TableView find(
      ClientCore.CallContext context, TableId id, CatalogView view) {
    Table current = view.catalog().table(id);
    TableView table = current == null ? null : view.table(current.name());
    if (table == null || !view.catalog().isInPlace(table.table())) {
      context.reply(
          Reply.Failed.of(Failure.Reason.NO_SUCH_TABLE, "the table was dropped or replaced"));
    } else if (!table.table().isCut() || !table.table().spec().strategy().hasQuorums()) {
      context.reply(
          Reply.Failed.of(Failure.Reason.BAD_REQUEST, "the table has no leaderless partitions"));
    } else {
      return table;
    }
    return null;
  }

  private Reply read(long startNanos, long deadlineNanos) {
    ReadQuorumCoverage coverage = new ReadQuorumCoverage(spec, partition);
    // A handoff node forgets a write once all replicas have it. Reading it first finds the write in
    // one place or the other.
    ask(coverage.handoffNodes(), startNanos + (deadlineNanos - startNanos) / 2);
    // The remaining time is for confirming the epoch, or for reading again in a later one.
    ask(partition.replicas(), deadlineNanos - (deadlineNanos - startNanos) / 4);
    if (pages.isEmpty()) {
      return failure;
    }
    try {
      return new Reply.MergedPage(
          merged(List.copyOf(pages.values())),
          unread,
          List.copyOf(settled),
          coverage.isComplete(unread, settled));
    } catch (MalformedException e) {
      return Reply.Failed.of(
          Failure.Reason.UNAVAILABLE, "a node sent an invalid key: " + e.getMessage());
    }
  }

  private void ask(List<NodeId> all, long deadlineNanos) {
    List<NodeId> nodes = new ArrayList<>();
    for (NodeId node : all) {
      (call.skipped().contains(node) || partition.isRebuilding(node) ? unread : nodes).add(node);
    }
    ReadTerms terms = new ReadTerms(Level.eventual(), false, call.timeoutNanos());
    List<NodeId> omitted =
        steps.await(
            done ->
                new ReplicaReadFanOut(dispatcher, this::hasEnoughPages, done)
                    .start(
                        nodes,
                        node -> table.spec(call.from(), scan(node), terms, deadlineNanos).at(node),
                        this::received));
    unread.addAll(omitted);
    unread.sort(null);
  }

  private void received(NodeId node, Reply reply) {
    if (reply instanceof Reply.Part(Result.ReplicaPage page)) {
      pages.put(node, page);
      if (page.isSettled()) {
        settled.add(node);
      }
    } else {
      unread.add(node);
      failure = reply instanceof Reply.Failed failed ? failed : failure;
    }
  }

  /// Returns whether the pages so far have every acknowledged write.
  private boolean hasEnoughPages() {
    List<NodeId> missing =
        partition.participants().stream().filter(node -> !pages.containsKey(node)).toList();
    return new ReadQuorumCoverage(spec, partition).isComplete(missing, settled);
  }

  private Operation scan(NodeId node) {
    CatalogView view = dispatcher.catalog().view();
    boolean withMarkers =
        view != null && view.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6);
    return new Operation.ScanReplica(
        call.from(),
        call.countMax(),
        SHORT_PAGE.isTaken() ? 1 : call.sizeMax(),
        !settled.contains(node),
        call.keys(),
        withMarkers);
  }

  private Reply.Page merged(List<Result.ReplicaPage> all) throws MalformedException {
    Bytes end = null;
    Set<Bytes> keys = new TreeSet<>();
    List<Map<Bytes, Item>> stored = new ArrayList<>();
    for (Result.ReplicaPage page : all) {
      end = ScanPlan.earlier(end, page.page().next());
      SortedMap<Bytes, Item> items = new TreeMap<>();
      page.page().items().forEach(each -> items.put(each.encodedKey(), each.item()));
      keys.addAll(items.keySet());
      stored.add(items);
    }
    List<Reply.Row> rows = new ArrayList<>();
    for (Bytes key : keys) {
      if (end != null && key.compareTo(end) >= 0) {
        break;
      }
      Item item = Item.NOTHING;
      for (int i = 0; i < all.size(); i++) {
        item = item.merge(filled(stored.get(i).get(key), all.get(i).known()));
      }
      Item shown = shown(item);
      if (!shown.siblings().isEmpty()) {
        rows.add(new Reply.Row(Key.fromEncodedKey(spec.partitionBy(), key), shown));
      }
    }
    return new Reply.Page(rows, end);
  }

  private Item shown(Item merged) {
    ConflictPolicy policy = spec.quorums().conflict();
    if (policy == ConflictPolicy.ADD_WINS && call.isForRestore()) {
      return futureWinners(merged);
    }
    return policy.shown(policy == ConflictPolicy.LAST_WRITER_WINS ? merged.latest() : merged);
  }

  /// Returns the values of an add-wins item that outlive all later ones, so that each is shown at
  /// some time.
  private static Item futureWinners(Item merged) {
    List<Item.Sibling> winners = new ArrayList<>();
    for (Item left = merged; ; ) {
      Item shown = ConflictPolicy.ADD_WINS.shown(left);
      winners.addAll(shown.siblings());
      if (shown.deadlineMillis() == Long.MAX_VALUE) {
        return new Item(winners.reversed(), Frontier.EMPTY);
      }
      left = left.at(shown.deadlineMillis());
    }
  }

  /// Returns a replica's item with its causal context extended by `known`, the writes that the
  /// replica has seen. A merge then discards the values that this replica has already overwritten.
  private Item filled(@Nullable Item stored, Frontier known) {
    Item item = (stored == null ? Item.NOTHING : stored).fill(known);
    if (spec.quorums().conflict() == ConflictPolicy.COUNTER) {
      // The item may be newer than `known`. A counter stores a running total for each origin, which
      // supersedes that origin's earlier totals.
      for (Item.Sibling total : item.live()) {
        Dot dot = total.dot();
        if (dot.sequence() > 1) {
          item = item.fill(Frontier.ofRange(dot.origin(), 1, dot.sequence() - 1));
        }
      }
    }
    return item;
  }
}

package dev.gamut.client.core.call;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.CausalPastCarrier;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.io.Loop;
import dev.gamut.model.FollowedTables;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.Table;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.wire.FeedEndRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Operation.ReadChanges;
import dev.gamut.wire.Result;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads a page of one partition's change feed.
///
/// If each replica has its own feed, the replica of the previous page is queried first, because
/// another would repeat some changes. Another replica may retain changes that this one has
/// discarded or never had, so all are queried before a position is reported as expired.
///
/// A reader that switched replicas with every page might never advance. A reader that has failed
/// over to another site therefore returns to its own only after it has read all changes there.
final class ChangeFeedPageRead {
  private final OperationDispatcher dispatcher;
  private final CatalogRefresh newerCatalog;
  private ClientCore.CallContext context;
  private final Call.ReadChanges call;
  private final CausalPastCarrier relay = new CausalPastCarrier(CausalPast.EMPTY);
  private final TableView table;
  private PartitionDescriptor partition;

  /// The timeout for the replica of the previous page, in addition to its wait for a change.
  private static final long LAST_READ_NANOS = 1_500_000_000L;

  private static final RarePath OTHER_REPLICA = new RarePath("client.feed-other-replica");

  /// Whether the request is restricted to the replica of the previous page.
  private boolean isAtLastRead;

  /// The replicas that remain to be queried for changes that another one lacks.
  private final ArrayDeque<NodeId> others = new ArrayDeque<>();

  /// Of the responses from replicas that no longer retain the requested position, the one whose
  /// feed starts earliest; null if there has been no such response.
  private Reply.@Nullable PartitionChanges gone;

  /// The error of a replica that failed to report whether it retains the requested position; empty
  /// if all replicas responded.
  private String doubt = "";

  /// The replicas whose feeds start after the requested position. They may still supply the missing
  /// changes as a *backfill*, which repeats the recent states of their items.
  private final ArrayDeque<NodeId> younger = new ArrayDeque<>();

  /// The number of replicas that have reported where their feed starts.
  private int starts;

  private ChangeFeedPageRead(
      OperationDispatcher dispatcher,
      ClientCore.CallContext context,
      Call.ReadChanges call,
      TableView table,
      PartitionDescriptor partition) {
    this.dispatcher = dispatcher;
    this.newerCatalog = new CatalogRefresh(dispatcher);
    this.context = context;
    this.call = call;
    this.table = table;
    this.partition = partition;
  }

  static void start(
      OperationDispatcher dispatcher,
      Loop loop,
      ClientCore.CallContext context,
      Call.ReadChanges call,
      TableView table) {
    PartitionDescriptor partition = partition(table.table(), call.partition());
    if (partition == null) {
      context.reply(noPartition(table.table(), call.partition()));
      return;
    }
    String fault = FollowedTables.fault(table.table().spec());
    if (fault != null) {
      context.reply(Reply.Failed.of(Failure.Reason.BAD_REQUEST, fault));
      return;
    }
    if (call.waitMillis() != ConfirmedRead.WAIT) {
      new ChangeFeedPageRead(dispatcher, context, call, table, partition).begin();
      return;
    }
    if (partition.isLeaderless() && ConfirmedRead.quorum(table.table().spec(), partition) == 0) {
      new ChangeFeedPageRead(dispatcher, context, call, table, partition).beginUnlessReplaced();
      return;
    }
    try {
      new ConfirmedRead(dispatcher, loop, context, call, table, partition).start();
    } catch (MalformedException e) {
      context.reply(
          Reply.Failed.of(Failure.Reason.BAD_REQUEST, "invalid position: " + e.getMessage()));
    }
  }

  /// Reads the page after any one replica has confirmed that no migration has replaced the table.
  /// One replica suffices, because a cutover locks all of them.
  private void beginUnlessReplaced() {
    ReadTerms terms = new ReadTerms(Level.eventual(), false, call.timeoutNanos());
    long deadlineNanos = context.deadlineNanos();
    dispatcher.submit(
        table.spec(partition.from(), FeedEndRequest.REQUEST, terms, deadlineNanos),
        reply -> {
          if (reply instanceof Reply.Part(Result.ChangesResult unused)) {
            begin();
          } else {
            answered(reply);
          }
        });
  }

  private void begin() {
    NodeId last = lastRead();
    isAtLastRead = last != null && !OTHER_REPLICA.isTaken();
    if (last == null || !isAtLastRead) {
      ask(spec(context.deadlineNanos()));
    } else {
      long until =
          dispatcher.now()
              + call.waitMillis() * 1_000_000L
              + dispatcher.channels().withRoundTrips(LAST_READ_NANOS, 2);
      ask(spec(Math.min(context.deadlineNanos(), until)).at(last));
    }
  }

  private PendingOperation.Spec spec(long deadlineNanos) {
    return spec(call.after(), Math.max(0, call.waitMillis()), deadlineNanos);
  }

  private PendingOperation.Spec spec(Bytes after, int waitMillis, long deadlineNanos) {
    // "From now" means after every acknowledged write. Without a single log, each replica reports
    // its own end, and delivers the writes that it lacks later.
    boolean isFromNow = after.equals(ReadChanges.FROM_NOW) && !partition.isLeaderless();
    Level level = isFromNow ? Level.linearizable() : Level.eventual();
    Operation operation = new ReadChanges(after, Limits.PAGE_COUNT_MAX, call.sizeMax(), waitMillis);
    boolean isIndexed =
        table.table().indexes().stream().anyMatch(each -> each.scope() == IndexSpec.Scope.GLOBAL);
    ReadTerms terms = new ReadTerms(level, false, 0, call.timeoutNanos(), isIndexed ? relay : null);
    return table.spec(partition.from(), operation, terms, deadlineNanos);
  }

  private void ask(PendingOperation.Spec spec) {
    dispatcher.submit(dispatcher.prepare(spec, this::answered));
  }

  private void answered(Reply reply) {
    switch (reply) {
      case Reply.Part(Result.ChangesResult page) -> {
        var changes =
            new Reply.PartitionChanges(
                page.records(), page.next(), page.isGone(), "", relay.causalPast());
        if (!page.isGone() && gone != null && isStartInSites()) {
          startUnlessIsolated(changes, gone);
          return;
        }
        if (!page.isGone() || !partition.isLeaderless()) {
          NodeId nearer = page.records().isEmpty() ? nearerReplica() : null;
          if (nearer == null) {
            context.reply(changes);
          } else if (table.table().spec().strategy().isOfSites()) {
            moveTo(nearer, changes);
          } else {
            moveUnlessBehind(nearer, changes);
          }
          return;
        }
        if (gone == null) {
          gone = changes;
          // The reader chose the timeout without knowing how distant the replicas are.
          int trips = partition.replicas().size() + 2;
          context =
              context.with(
                  dispatcher.channels().withRoundTrips(context.deadlineNanos(), trips),
                  context.done());
          // Refresh the catalog, because replicas that have left would never respond.
          newerCatalog.find(context, unused -> askAll(changes));
        } else {
          starts++;
          NodeId replica = replicaAt(page.next(), unused -> true);
          if (replica != null && !call.after().equals(ReadChanges.FROM_START)) {
            younger.add(replica);
          }
          gone = older(gone, changes);
          askOthers(gone);
        }
      }
      case Reply.Part unused -> context.reply(ChangeErrors.dropped(table.table().name()));
      default -> {
        if (isAtLastRead && gone == null) {
          isAtLastRead = false;
          ask(spec(context.deadlineNanos()));
        } else if (gone == null) {
          context.reply(reply);
        } else {
          doubt = reply instanceof Reply.Failed(Failure why) ? why.message() : doubt;
          askOthers(gone);
        }
      }
    }
  }

  private boolean isStartInSites() {
    return call.after().equals(ReadChanges.FROM_START)
        && table.table().spec().strategy().isOfSites();
  }

  /// Chooses where a reader "from the start" of a multi-leader table begins. It prefers the older
  /// feed of one replica to the backfill (the repeated item states) of a new replica, unless the
  /// new replica cannot continue from the end of that feed. The reader would then be unable to fail
  /// over if the first replica's site is isolated.
  private void startUnlessIsolated(Reply.PartitionChanges older, Reply.PartitionChanges newer) {
    NodeId source = replicaAt(older.next(), unused -> true);
    NodeId backfilled = replicaAt(newer.next(), start -> start.index() == 0);
    if (source == null || backfilled == null) {
      context.reply(older);
      return;
    }
    Consumer<Reply> decide =
        reply -> {
          if (reply instanceof Reply.Part(Result.ChangesResult page) && page.isGone()) {
            askOthers(newer);
          } else {
            context.reply(older);
          }
        };
    dispatcher.submit(
        probe(ReadChanges.FROM_NOW, source),
        reply -> {
          if (reply instanceof Reply.Part(Result.ChangesResult end)) {
            dispatcher.submit(probe(end.next(), backfilled), decide);
          } else {
            context.reply(older);
          }
        });
  }

  /// Returns the replica that issued a position, or null if it has left or the filter rejects it.
  private @Nullable NodeId replicaAt(Bytes encoded, Predicate<PartitionPosition> filter) {
    try {
      PartitionPosition position = PartitionPosition.read(encoded);
      return partition.replicas().stream()
          .filter(
              replica -> partition.originOf(replica) == position.origin() && filter.test(position))
          .findFirst()
          .orElse(null);
    } catch (MalformedException unused) {
      // The node that receives the position rejects it.
      return null;
    }
  }

  /// Describes a read of one replica's feed with a short timeout, for a check that the call can do
  /// without.
  private PendingOperation.Spec probe(Bytes after, NodeId replica) {
    long until = dispatcher.now() + dispatcher.channels().withRoundTrips(LAST_READ_NANOS, 2);
    return spec(after, 0, Math.min(context.deadlineNanos(), until)).at(replica);
  }

  /// Of two responses that report where a replica's feed starts, returns the one that starts
  /// earlier, that is, after fewer writes. A recently built replica had nearly all writes before it
  /// started to retain changes.
  private static Reply.PartitionChanges older(
      Reply.PartitionChanges one, Reply.PartitionChanges other) {
    try {
      long seenByOne = PartitionPosition.read(one.next()).seen().dotCount();
      boolean isOlder = PartitionPosition.read(other.next()).seen().dotCount() < seenByOne;
      return isOlder ? other : one;
    } catch (MalformedException unused) {
      // The node that receives the position rejects it.
      return one;
    }
  }

  private void askAll(Reply.PartitionChanges oldest) {
    CatalogView view = dispatcher.catalog().view();
    TableView now = view == null ? null : view.table(table.table().name());
    PartitionDescriptor found = now == null ? null : partition(now.table(), partition.id());
    if (found == null) {
      // After a migration, the reader repeats the search under the replaced table's new name.
      answered(OperationDispatcher.TABLE_DROPPED);
      return;
    }
    partition = found;
    others.addAll(found.replicas());
    others.removeAll(found.peers().rebuilding());
    askOthers(oldest);
  }

  private void askOthers(Reply.PartitionChanges oldest) {
    int left = others.size();
    NodeId next = others.poll();
    if (next != null) {
      long now = dispatcher.now();
      ask(spec(now + Math.max(0, context.deadlineNanos() - now) / (left + 1)).at(next));
    } else if (!younger.isEmpty() && !partition.peers().former().isEmpty()) {
      readBackfill(younger.remove(), oldest);
    } else if (mayMissOldestStart()) {
      context.reply(
          Reply.Failed.of(
              Failure.Reason.UNAVAILABLE,
              "an unreachable replica may retain older changes: " + doubt));
    } else {
      // "From the start" means from the oldest retained change.
      boolean isGone = !call.after().equals(ReadChanges.FROM_START);
      context.reply(new Reply.PartitionChanges(oldest.records(), oldest.next(), isGone, doubt));
    }
  }

  /// Reads a replica's *backfill*, which supplies the recent states of its items in place of the
  /// changes that its feed lacks. This repeats many states, so it is the last resort.
  private void readBackfill(NodeId replica, Reply.PartitionChanges oldest) {
    Frontier seen;
    try {
      seen =
          call.after().equals(ReadChanges.FROM_FIRST)
              ? Frontier.EMPTY
              : PartitionPosition.readFrontier(call.after());
    } catch (MalformedException e) {
      throw new IllegalStateException("a node has accepted an invalid position", e);
    }
    Bytes after = new PartitionPosition(0, 0, PartitionPosition.ANY_BACKFILL, seen).encode(seen);
    long deadlineNanos =
        dispatcher.now() + dispatcher.channels().withRoundTrips(LAST_READ_NANOS, 2);
    dispatcher.submit(
        spec(after, 0, deadlineNanos).at(replica),
        reply -> {
          if (reply instanceof Reply.Part(Result.ChangesResult page) && page.isGone()) {
            askOthers(oldest);
          } else {
            answered(reply);
          }
        });
  }

  /// Returns whether a read "from the start" must fail because an unreachable replica may retain
  /// older changes. The feed of a replica that has replaced another starts late. Failing costs
  /// little while too few replicas respond for the reader to confirm the end of the feed.
  private boolean mayMissOldestStart() {
    return call.after().equals(ReadChanges.FROM_START)
        && !doubt.isEmpty()
        && !partition.peers().former().isEmpty()
        && starts < ConfirmedRead.quorum(table.table().spec(), partition);
  }

  /// Returns the replica that served the previous page. Returns null if the partition has a single
  /// log, there was no previous page, or the replica has left or is in another site and
  /// unreachable.
  private @Nullable NodeId lastRead() {
    Bytes after = call.after();
    CatalogView view = dispatcher.catalog().view();
    if (!partition.isLeaderless()
        || view == null
        || after.equals(ReadChanges.FROM_START)
        || after.equals(ReadChanges.FROM_NOW)) {
      return null;
    }
    NodeId replica = replicaAt(after, unused -> true);
    return replica != null && (view.isNear(replica) || canServe(replica, view)) ? replica : null;
  }

  private boolean canServe(NodeId replica, CatalogView view) {
    RequestChannel channel = view.nodeOrNull(replica);
    return channel != null
        && !partition.isRebuilding(replica)
        && channel.isReachable(dispatcher.now());
  }

  /// Returns a replica in the client's site if the one that was read before is in another site.
  private @Nullable NodeId nearerReplica() {
    CatalogView view = dispatcher.catalog().view();
    NodeId last = isAtLastRead && gone == null ? lastRead() : null;
    if (view == null || last == null || view.isNear(last)) {
      return null;
    }
    for (NodeId replica : partition.replicas()) {
      RequestChannel channel = view.isNear(replica) ? view.nodeOrNull(replica) : null;
      if (channel != null && canServe(replica, view)) {
        return replica;
      }
      if (channel != null) {
        // A client that only reads the feed has no other reason to reconnect.
        dispatcher.probeIfDue(channel, dispatcher.now());
      }
    }
    return null;
  }

  /// Moves a reader that has no more changes to a nearer replica, if that replica has every write
  /// that the reader has seen. A [ConfirmedRead] would move the reader away from a lagging replica
  /// again, and each move repeats changes.
  private void moveUnlessBehind(NodeId replica, Reply.PartitionChanges end) {
    dispatcher.submit(
        probe(ReadChanges.FROM_NOW, replica),
        reply -> {
          if (reply instanceof Reply.Part(Result.ChangesResult page)
              && covers(page.next(), end.next())) {
            moveTo(replica, end);
          } else {
            context.reply(end);
          }
        });
  }

  private static boolean covers(Bytes position, Bytes other) {
    try {
      return PartitionPosition.read(position)
          .seen()
          .coversAll(PartitionPosition.read(other).seen());
    } catch (MalformedException unused) {
      return false;
    }
  }

  /// Moves a reader that has no more changes to read to another replica, if that can serve it.
  private void moveTo(NodeId replica, Reply.PartitionChanges end) {
    PendingOperation.Spec spec = probe(end.next(), replica);
    dispatcher.submit(
        dispatcher.prepare(
            spec,
            reply ->
                context.reply(
                    reply instanceof Reply.Part(Result.ChangesResult page) && !page.isGone()
                        ? new Reply.PartitionChanges(page.records(), page.next(), false, "")
                        : end)));
  }

  private static @Nullable PartitionDescriptor partition(Table table, PartitionId id) {
    for (PartitionDescriptor partition : table.partitions()) {
      if (partition.id().equals(id)) {
        return partition;
      }
    }
    return null;
  }

  static Reply noPartition(Table table, PartitionId partition) {
    return Reply.Failed.of(
        Failure.Reason.BAD_REQUEST,
        Text.format(
            "not sent: table %s has no partition %s: the position is from another"
                + " table, or from an earlier table with the same name",
            table.name(), partition));
  }
}

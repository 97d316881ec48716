package dev.gamut.client.core.call;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.io.Loop;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.model.internal.TableState;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.wire.FeedEndRequest;
import dev.gamut.wire.Operation.ReadChanges;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads a page of a partition's change feed at the default level of its strategy. An empty page
/// therefore confirms that the reader has every write that a default read would see.
///
/// If one log orders the writes, its leader reports the end of the feed. Otherwise each replica of
/// the reader's site reports the writes that it has, and the page is read from a replica that has
/// those of a read quorum. The replica of the reader's position gets time to catch up first,
/// because another one can repeat changes.
final class ConfirmedRead {
  /// The [Call.ReadChanges#waitMillis] that selects this kind of read.
  static final int WAIT = -1;

  private static final long POLL_NANOS = 50_000_000;
  private static final Limit CATCH_UP_NANOS =
      new Limit("client.feed-catch-up-nanos", 1_000_000_000, 0, 100_000_000);
  private static final String MOVED = "its replicas have changed";

  private final OperationDispatcher dispatcher;
  private final Loop loop;
  private final ClientCore.CallContext context;
  private final Call.ReadChanges call;
  private final TableView table;
  private final PartitionDescriptor partition;
  private final PartitionPosition position;
  private final EpochCheck epoch;
  private final long startNanos;
  private final long deadlineNanos;
  private final List<PendingOperation> pending = new ArrayList<>();

  /// The writes that each replica of the chosen site had when it first responded. The page must
  /// come from a replica that has these writes for a quorum of the replicas.
  private final Map<NodeId, Frontier> required = new TreeMap<>();

  private final Map<NodeId, Frontier> latest = new TreeMap<>();

  /// The replicas that are still being polled.
  private final Set<NodeId> polled = new TreeSet<>();

  private final List<NodeId> unpolled = new ArrayList<>();
  private List<NodeId> site = List.of();
  private boolean isReading;
  private boolean isDone;

  ConfirmedRead(
      OperationDispatcher dispatcher,
      Loop loop,
      ClientCore.CallContext context,
      Call.ReadChanges call,
      TableView table,
      PartitionDescriptor partition)
      throws MalformedException {
    this.dispatcher = dispatcher;
    this.loop = loop;
    this.context = context;
    this.call = call;
    this.table = table;
    this.partition = partition;
    this.position = PartitionPosition.read(call.after());
    this.epoch = new EpochCheck(dispatcher, partition);
    this.startNanos = dispatcher.now();
    // The reader chose the timeout without knowing how distant the replicas are.
    this.deadlineNanos = dispatcher.channels().withRoundTrips(context.deadlineNanos(), 4);
  }

  /// Returns the size of a quorum that has every acknowledged write, or 0 if a default read of the
  /// table can miss such a write.
  static int quorum(TableSpec table, PartitionDescriptor partition) {
    Quorums quorums = table.quorums();
    int count = partition.countInSite(table);
    if (quorums.conditionalOnly()) {
      return count / 2 + 1;
    }
    return quorums.isRegular(quorums.read(), count)
        ? count + 1 - GuaranteedCopies.in(table, partition.id())
        : 0;
  }

  void start() {
    if (!partition.isLeaderless()) {
      boolean isReplaced = TableState.of(table.table()).isReplaced();
      submit(
          spec(isReplaced ? page(ReadChanges.FROM_NOW) : FeedEndRequest.REQUEST), this::readUpTo);
      return;
    }
    unpolled.addAll(partition.replicas());
    unpolled.removeAll(partition.peers().rebuilding());
    site = site();
    startPolling(replica -> site.contains(replica) || isOwn(replica));
  }

  private void startPolling(Predicate<NodeId> isWanted) {
    List<NodeId> added = unpolled.stream().filter(isWanted).toList();
    unpolled.removeAll(added);
    polled.addAll(added);
    added.forEach(this::poll);
  }

  private void readUpTo(Reply reply) throws MalformedException {
    if (!(reply instanceof Reply.Part(Result.ChangesResult end))) {
      finish(reply);
    } else if (PartitionPosition.read(end.next()).isBehind(position)) {
      submit(spec(page(call.after())), this::finish);
    } else {
      finishEmpty();
    }
  }

  /// Returns the replicas of the client's site or, if none of them is reachable, of the site whose
  /// replica issued the reader's position. Omits replicas that are being rebuilt.
  private List<NodeId> site() {
    List<List<NodeId>> sites = QuorumPage.completeSites(table.table().spec(), partition);
    return Stream.concat(
            sites.stream().filter(each -> each.stream().anyMatch(this::isNear)),
            sites.stream().filter(each -> each.stream().anyMatch(this::isOwn)))
        .findFirst()
        .orElse(sites.getFirst());
  }

  private boolean isNear(NodeId replica) {
    CatalogView view = dispatcher.catalog().view();
    RequestChannel channel = view != null && view.isNear(replica) ? view.nodeOrNull(replica) : null;
    return channel != null && channel.isReachable(dispatcher.now());
  }

  private boolean isOwn(NodeId replica) {
    return partition.originOf(replica) == position.origin();
  }

  private void poll(NodeId replica) {
    if (polled.contains(replica)) {
      submit(spec(FeedEndRequest.REQUEST).at(replica), reply -> reported(replica, reply));
    }
  }

  private void reported(NodeId replica, Reply reply) throws MalformedException {
    if (reply instanceof Reply.Part(Result.ChangesResult end)) {
      Frontier frontier = PartitionPosition.readFrontier(end.next());
      latest.put(replica, frontier);
      if (site.contains(replica)) {
        required.putIfAbsent(replica, frontier);
      }
      long pause = Math.max(POLL_NANOS, (dispatcher.now() - startNanos) / 4);
      if (dispatcher.now() + pause < deadlineNanos) {
        Loop.Timer unused = loop.schedule(dispatcher.now() + pause, () -> poll(replica));
      } else {
        polled.remove(replica);
      }
      choose();
    } else {
      exclude(replica, reply);
    }
  }

  private void exclude(NodeId replica, Reply reply) {
    polled.remove(replica);
    latest.remove(replica);
    if (reply instanceof Reply.Part(Result.ChangesResult unused)
        || FeedSuccessorSearch.isTransient(reply)) {
      choose();
    } else {
      finish(reply);
    }
  }

  private void choose() {
    if (isReading) {
      return;
    }
    if (epoch.hasChanged()) {
      fail(MOVED);
      return;
    }
    if (covered(position.seen(), null) >= needed()) {
      inEpoch(position.seen(), this::finishEmpty);
      return;
    }
    boolean maySwitch = CATCH_UP_NANOS.isReachedBy(dispatcher.now() - startNanos);
    Optional<Map.Entry<NodeId, Frontier>> current =
        latest.entrySet().stream()
            .filter(
                each ->
                    (maySwitch || isOwn(each.getKey()))
                        && covered(each.getValue(), null) >= needed())
            .max(Comparator.comparing(each -> isOwn(each.getKey())));
    if (current.isPresent()) {
      NodeId replica = current.get().getKey();
      inEpoch(current.get().getValue(), () -> readAt(replica));
    } else if (polled.isEmpty()) {
      int quorum = needed();
      fail(
          required.size() < quorum
              ? Text.format(
                  "only %d of the %d required replicas responded", required.size(), quorum)
              : "its replicas have not caught up with each other");
    }
  }

  /// Returns the number of replicas that must respond: a read quorum, or all usable replicas of the
  /// site if fewer remain because others are being rebuilt. That suffices, because each write of a
  /// rebuilding replica is also on another one.
  private int needed() {
    return Math.min(quorum(table.table().spec(), partition), site.size());
  }

  /// Returns the number of replicas, other than `ignored`, whose initially reported writes are all
  /// included in `frontier`.
  private long covered(Frontier frontier, @Nullable NodeId ignored) {
    return required.entrySet().stream()
        .filter(each -> !each.getKey().equals(ignored) && frontier.coversAll(each.getValue()))
        .count();
  }

  /// Runs an action once it is certain that the replicas whose writes `frontier` includes are a
  /// quorum in the partition's current epoch. During a move or rebuild, other nodes may have to
  /// confirm the epoch first.
  private void inEpoch(Frontier frontier, Runnable action) {
    isReading = true;
    int quorum = quorum(table.table().spec(), partition);
    if (covered(frontier, epoch.replaced()) >= quorum) {
      action.run();
    } else {
      epoch.confirm(needed() < quorum, deadlineNanos, action, () -> fail(MOVED), this::finish);
    }
  }

  private void readAt(NodeId replica) {
    submit(
        spec(page(call.after())).at(replica),
        reply -> {
          if (reply instanceof Reply.Part(Result.ChangesResult page) && !page.isGone()) {
            finish(reply);
          } else {
            // The feed of another replica may reach further back, also in another site.
            startPolling(unused -> true);
            isReading = false;
            exclude(replica, reply);
          }
        });
  }

  private ReadChanges page(Bytes after) {
    return new ReadChanges(after, Limits.PAGE_COUNT_MAX, call.sizeMax(), 0);
  }

  private PendingOperation.Spec spec(ReadChanges read) {
    Level level = partition.isLeaderless() ? Level.eventual() : Level.linearizable();
    ReadTerms terms = new ReadTerms(level, false, call.timeoutNanos());
    return table.spec(partition.from(), read, terms, deadlineNanos);
  }

  private interface Handler {
    void accept(Reply reply) throws MalformedException;
  }

  private void submit(PendingOperation.Spec spec, Handler handler) {
    if (isDone) {
      return;
    }
    PendingOperation operation =
        dispatcher.prepare(
            spec,
            reply -> {
              try {
                handler.accept(reply);
              } catch (MalformedException e) {
                fail("a node sent an invalid position: " + e.getMessage());
              }
            });
    pending.add(operation);
    dispatcher.submit(operation);
  }

  private void finishEmpty() {
    finish(new Reply.PartitionChanges(List.of(), call.after(), false, ""));
  }

  private void fail(String cause) {
    finish(
        Reply.Failed.of(
            Failure.Reason.UNAVAILABLE,
            Text.format(
                "cannot confirm that partition %s has no more changes: %s",
                partition.id(), cause)));
  }

  private void finish(Reply reply) {
    if (isDone) {
      return;
    }
    isDone = true;
    pending.forEach(dispatcher::cancel);
    context.reply(
        switch (reply) {
          case Reply.Part(Result.ChangesResult page) ->
              new Reply.PartitionChanges(page.records(), page.next(), page.isGone(), "");
          case Reply.Part unused -> ChangeErrors.dropped(table.table().name());
          default -> reply;
        });
  }
}

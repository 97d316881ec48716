package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ViewAddress;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.Level;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.rpc.TimedTask;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.SnapshotStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Reads from the node that opened a view. If that node fails or is slow, the other replicas of the
/// partition are asked too, because they may have the same view. The first page is returned.
///
/// If the node that opened the view has just failed, the other replicas may open it only after an
/// election. The view is therefore lost only if it is still missing after a leader has applied all
/// committed entries.
final class ViewRead extends TimedTask {
  private static final long HEDGE_NANOS = 1_000_000_000;
  private static final RarePath EARLY_HEDGE = new RarePath("client.view-early-hedge");

  private final OperationDispatcher dispatcher;
  private final ViewAddress view;
  private final Operation.NodeRead read;
  private final long deadlineNanos;
  private final Consumer<Reply> done;
  private final List<PendingOperation> pending = new ArrayList<>();
  private final Set<NodeId> awaited = new TreeSet<>();
  private Reply failure =
      Reply.Failed.of(
          Failure.Reason.BAD_REQUEST, "the node that holds the snapshot has left the cluster");

  /// How often the other replicas have been asked, since the start or the leader's response.
  private int rounds;

  private boolean hasProbedLeader;
  private boolean awaitsLeader;
  private boolean isDone;

  ViewRead(
      OperationDispatcher dispatcher,
      ViewAddress view,
      Operation.NodeRead read,
      long deadlineNanos,
      Consumer<Reply> done) {
    this.dispatcher = dispatcher;
    this.view = view;
    this.read = read;
    this.deadlineNanos = deadlineNanos;
    this.done = done;
  }

  void start() {
    RequestChannel opener = ViewCalls.node(dispatcher, view.node());
    boolean isReachable = opener != null && opener.isReachable(dispatcher.now());
    hedgeAfter(isReachable && !EARLY_HEDGE.isTaken() ? hedgeNanos() : 0);
    ask(List.of(view.node()));
  }

  private long hedgeNanos() {
    return dispatcher.channels().withRoundTrips(HEDGE_NANOS, 2);
  }

  private void hedgeAfter(long nanos) {
    if (dispatcher.now() + nanos < deadlineNanos) {
      dispatcher.queue().set(this, dispatcher.now() + nanos);
    }
  }

  /// Sends the read to the other replicas that may have the view. This repeats, because a lagging
  /// replica opens the view late.
  @Override
  public void fire(long nowNanos) {
    rounds++;
    hedgeAfter(hedgeNanos());
    ask(otherHolders().stream().filter(node -> !awaited.contains(node)).toList());
  }

  /// Returns the nodes that may have the view, other than the one that opened it. If a migration
  /// has replaced the partition, the catalog no longer lists its replicas, so all members qualify.
  private List<NodeId> otherHolders() {
    CatalogView known = dispatcher.catalog().view();
    if (known == null) {
      return List.of();
    }
    PartitionDescriptor partition = known.catalog().partitions().get(view.partition());
    Stream<NodeId> nodes =
        partition == null
            ? known.catalog().members().stream().map(Member::id)
            : partition.participants().stream();
    return nodes.filter(node -> !node.equals(view.node())).toList();
  }

  private void ask(List<NodeId> nodes) {
    awaited.addAll(nodes);
    for (NodeId node : nodes) {
      RequestChannel channel = isDone ? null : ViewCalls.node(dispatcher, node);
      if (channel == null) {
        awaited.remove(node);
      } else {
        pending.add(
            dispatcher.sendToNode(channel, read, deadlineNanos, reply -> answered(node, reply)));
      }
    }
    proceed();
  }

  private void answered(NodeId node, Reply reply) {
    awaited.remove(node);
    boolean isOpener = node.equals(view.node());
    boolean isFinal =
        reply instanceof Reply.Failed(Failure why)
            ? switch (why.reason()) {
              case UNAVAILABLE, BAD_REQUEST -> false;
              case CLOSED -> true;
              default -> isOpener;
            }
            : !(reply instanceof Reply.Part(Result.Refused unused));
    if (isFinal) {
      finish(reply);
    } else {
      failure = isOpener ? reply : failure;
      proceed();
    }
  }

  private void proceed() {
    if (isDone || awaitsLeader || !awaited.isEmpty()) {
      return;
    }
    // Followers open the view with a delay, so ask them repeatedly. One round suffices if the node
    // that opened the view was unavailable, because callers retry that error.
    boolean isRetried =
        failure instanceof Reply.Failed(Failure why) && why.reason() == Failure.Reason.UNAVAILABLE;
    long pauseNanos = rounds == 0 ? 0 : hedgeNanos();
    if ((isRetried ? rounds >= 1 : hasProbedLeader && rounds >= 2)
        || dispatcher.now() + pauseNanos >= deadlineNanos
        || otherHolders().isEmpty()) {
      finish(failure);
      return;
    }
    hedgeAfter(pauseNanos);
    if (rounds > 0 && !hasProbedLeader) {
      probeLeader();
    }
  }

  /// Waits until the partition has a leader that has applied all committed entries, by sending a
  /// linearizable read without an effect. Does nothing if a migration has replaced the partition.
  private void probeLeader() {
    hasProbedLeader = true;
    CatalogView known = requireNonNull(dispatcher.catalog().view());
    PartitionDescriptor partition = known.catalog().partitions().get(view.partition());
    Table table = partition == null ? null : known.catalog().table(partition.table());
    CatalogView.TableView routes = table == null ? null : known.table(table.name());
    if (partition == null || routes == null) {
      return;
    }
    Operation step =
        new Operation.SnapshotOperation(0, SnapshotStep.RELEASE, List.of(partition.id()));
    ReadTerms terms = new ReadTerms(Level.linearizable(), false, deadlineNanos - dispatcher.now());
    PendingOperation probe =
        dispatcher.prepare(
            routes.spec(partition.from(), step, terms, deadlineNanos), this::leaderAnswered);
    awaitsLeader = true;
    pending.add(probe);
    dispatcher.submit(probe);
  }

  private void leaderAnswered(Reply reply) {
    awaitsLeader = false;
    if (reply instanceof Reply.Failed(Failure why) && why.reason() == Failure.Reason.CLOSED) {
      finish(reply);
    } else {
      rounds = 0;
      proceed();
    }
  }

  @Override
  public void abandon() {
    if (awaited.isEmpty() && !isDone) {
      isDone = true;
      done.accept(Reply.Failed.of(Failure.Reason.CLOSED, "the client is closed"));
    }
  }

  private void finish(Reply reply) {
    if (!isDone) {
      isDone = true;
      dispatcher.queue().remove(this);
      pending.forEach(dispatcher::cancel);
      done.accept(reply);
    }
  }
}

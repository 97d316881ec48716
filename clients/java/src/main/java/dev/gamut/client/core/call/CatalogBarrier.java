package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PendingReplicas;
import dev.gamut.model.Table;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.rpc.TimedTask;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Waits until every reachable node has applied a catalog version, and reports the other nodes.
/// Requests then need not check with the catalog leader.
///
/// A node counts as unreachable if it cannot be connected to, or makes no progress for a few
/// attempt timeouts. This includes a node that responds but is partitioned from the catalog leader.
/// A node that was declared lost receives no catalogs, so it is reported without being queried.
///
/// A node stops when it is removed from the cluster, so the catalog leader is queried whether a
/// node that refuses connections is still a member. An unresponsive node may still be serving other
/// clients.
final class CatalogBarrier {
  private static final long PAUSE_NANOS_MIN = 2_000_000;
  private static final long PAUSE_NANOS_MAX = 8_000_000;
  private static final int ATTEMPT_TIMEOUTS = 3;

  private final OperationDispatcher dispatcher;
  private final long version;
  private final long deadlineNanos;
  private final Consumer<List<NodeId>> done;
  private final Set<NodeId> asked = new TreeSet<>();
  private final Set<NodeId> confirmed = new TreeSet<>();
  private int waiting;
  private boolean wasRefused;
  private boolean mayRevokeCaller;
  private @Nullable String created;

  /// @param done receives the members that have not confirmed the version
  CatalogBarrier(
      OperationDispatcher dispatcher,
      long version,
      long deadlineNanos,
      Consumer<List<NodeId>> done) {
    this.dispatcher = dispatcher;
    this.version = version;
    this.deadlineNanos = deadlineNanos;
    this.done = done;
  }

  /// Counts a node that rejects this client's credentials as having applied the change. Used for
  /// changes that may revoke those credentials.
  CatalogBarrier revokingCaller() {
    mayRevokeCaller = true;
    return this;
  }

  /// Makes the barrier also wait until the nodes have started the replicas of a new table. Starting
  /// a replica can need a majority of the catalog's nodes, which later requests to the table must
  /// not depend on.
  CatalogBarrier starting(String table) {
    created = table;
    return this;
  }

  /// Returns the partitions of the new table whose replicas a node may have to accept through the
  /// catalog before it starts them. The node's status is polled until these have started.
  private List<PartitionId> pendingOn(NodeId node, Catalog catalog) {
    Table table = created == null || catalog.members().size() == 1 ? null : catalog.table(created);
    return table == null
        ? List.of()
        : table.partitions().stream()
            .filter(
                each ->
                    each.participants().contains(node)
                        && PendingReplicas.needsAcceptance(table, each))
            .map(PartitionDescriptor::id)
            .toList();
  }

  /// @param unreachable nodes that are reported without being asked again
  void await(List<NodeId> unreachable) {
    asked.addAll(unreachable);
    askNewMembers();
  }

  /// Polls the members that have not been polled yet, or finishes if there are none. This runs
  /// after each round, because a response can contain a catalog with additional members.
  private void askNewMembers() {
    CatalogView view = requireNonNull(dispatcher.catalog().view());
    List<Member> members = view.catalog().members();
    List<NodeId> added =
        members.stream()
            .filter(member -> member.state() != Member.State.LOST && !asked.contains(member.id()))
            .map(Member::id)
            .toList();
    if (added.isEmpty()) {
      done.accept(
          members.stream().map(Member::id).filter(node -> !confirmed.contains(node)).toList());
      return;
    }
    asked.addAll(added);
    waiting = added.size();
    added.forEach(
        node -> new Poll(node, requireNonNull(view.nodeOrNull(node))).fire(dispatcher.now()));
  }

  private void finishRound() {
    long now = dispatcher.now();
    if (!wasRefused || now >= deadlineNanos || dispatcher.isClosed()) {
      askNewMembers();
      return;
    }
    wasRefused = false;
    long nanos = dispatcher.channels().withRoundTrips(dispatcher.config().attemptTimeoutNanos(), 3);
    CatalogRefresh.fetchFromLeader(
        dispatcher, Math.min(deadlineNanos, now + nanos), unused -> askNewMembers());
  }

  /// Polls the catalog of one node.
  private final class Poll extends TimedTask {
    private final NodeId node;
    private final RequestChannel channel;
    private long knownVersion = version - 1;
    private long pauseNanos = PAUSE_NANOS_MIN;
    private long endNanos;
    private boolean hasConnected;
    private int failures;
    private List<PartitionId> pending = List.of();

    Poll(NodeId node, RequestChannel channel) {
      this.node = node;
      this.channel = channel;
      hasConnected = channel.isOpen();
      extend(channel.isReachable(dispatcher.now()) ? ATTEMPT_TIMEOUTS : 1);
    }

    private void extend(int timeouts) {
      long nanos =
          dispatcher
              .channels()
              .withRoundTrips(timeouts * dispatcher.config().attemptTimeoutNanos(), 2);
      endNanos = Math.min(deadlineNanos, dispatcher.now() + nanos);
    }

    @Override
    public void fire(long nowNanos) {
      dispatcher.sendToNode(
          channel,
          pending.isEmpty() ? new Operation.GetCatalog(knownVersion) : new Operation.GetStatus(),
          endNanos,
          this::answered);
    }

    private void answered(Reply reply) {
      if (pending.isEmpty() && hasVersion(reply)) {
        confirmed.add(node);
        pending = pendingOn(node, requireNonNull(dispatcher.catalog().view()).catalog());
        extend(ATTEMPT_TIMEOUTS);
      } else if (reply instanceof Reply.Part(Result.StatusResult(NodeStatus status))) {
        List<PartitionId> started =
            status.replicas().stream().map(NodeStatus.ReplicaStatus::partition).toList();
        pending = started.containsAll(pending) ? List.of() : pending;
      }
      if (confirmed.contains(node) && pending.isEmpty()) {
        finish();
        return;
      }
      if (!hasConnected && channel.isOpen()) {
        // Connecting to a distant node takes several round trips.
        hasConnected = true;
        extend(ATTEMPT_TIMEOUTS);
      }
      long now = dispatcher.now();
      // The first failure may be that of a connection from before the node's restart.
      failures += channel.isReachable(now) ? 0 : 1;
      if (failures > 1 || now + pauseNanos >= endNanos || dispatcher.isClosed()) {
        finish();
      } else {
        dispatcher.queue().set(this, now + pauseNanos);
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
      }
    }

    private boolean hasVersion(Reply reply) {
      if (reply instanceof Reply.Failed(Failure failure)) {
        return mayRevokeCaller && failure.reason() == Failure.Reason.FORBIDDEN;
      }
      if (!(reply instanceof Reply.Part(Result.CatalogResult(Bytes encoded)))
          || encoded.isEmpty()) {
        return false;
      }
      if (!dispatcher.catalog().isAsNewAsWanted()) {
        dispatcher.catalog().take(encoded);
      }
      try {
        knownVersion = Catalog.decode(encoded).version();
        return knownVersion >= version;
      } catch (MalformedException unused) {
        return false;
      }
    }

    private void finish() {
      wasRefused |= channel.isRefusing();
      if (--waiting == 0) {
        finishRound();
      }
    }

    @Override
    public void abandon() {
      finish();
    }
  }
}

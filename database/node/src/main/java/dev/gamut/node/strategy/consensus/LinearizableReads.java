package dev.gamut.node.strategy.consensus;

import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.request.VisibleCatalog;
import dev.gamut.node.strategy.replica.AppliedStateReader;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.node.strategy.transaction.TransactionLockWaiters;
import dev.gamut.replication.raft.FollowerStatus;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequestDetails.Wait;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tracks a leader's in-flight linearizable reads. The reads of one event loop turn share a read
/// index (Raft dissertation §6.4). They wait until a majority or the leader's lease confirms it,
/// and then until it is applied.
final class LinearizableReads {
  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final AppliedStateReader reader;
  private final AnsweredBy answeredBy;
  private final TransactionLockWaiters locks;
  private final ReadLease lease;
  private List<NodeCall> arrived = new ArrayList<>();

  /// The batches of reads that wait for a majority to confirm this leader, by Raft read ID. The map
  /// is iterated only to reject all reads, so its order does not matter.
  private final Map<Long, Round> unconfirmed = new HashMap<>();

  /// The batches of reads whose read index is confirmed but not yet applied, in index order.
  private final ArrayDeque<Confirmed> confirmed = new ArrayDeque<>();

  /// The tasks that wait for a majority to confirm this leader, and arrived in the current event
  /// loop iteration. When the confirmation is requested, they move to `unconfirmedTasks`.
  private final List<Runnable> arrivedTasks = new ArrayList<>();

  private final Map<Long, List<Runnable>> unconfirmedTasks = new HashMap<>();

  private long lastId;
  private long lastRoundNanos;

  /// A batch of reads that share one confirmation of leadership by a majority.
  private record Round(List<NodeCall> calls, long requestedNanos) {}

  private record Confirmed(long index, Round round) {}

  LinearizableReads(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      AppliedStateReader reader,
      AnsweredBy answeredBy,
      TransactionLockWaiters locks,
      ReadLease lease) {
    this.host = host;
    this.lease = lease;
    this.locks = locks;
    this.answeredBy = answeredBy;
    this.descriptor = descriptor;
    this.reader = reader;
    this.lastRoundNanos = host.monotonicNanos() - AppendCoalescer.SUSPENSION_NANOS.get();
  }

  void arrive(NodeCall call) {
    arrived.add(call);
  }

  /// Serves a read from the applied state.
  ///
  /// @param level the consistency level that the replica can guarantee without contacting others
  void serveNow(NodeCall call, Operation.Read read, Level.Kind level, long applied) {
    reader.serve(call, read, reader.guarantee(level, () -> List.of(host.self()), applied));
  }

  /// Runs a task once a majority has confirmed this leader, or never if it is deposed first.
  void confirmLeadership(Runnable task) {
    arrivedTasks.add(task);
    host.touch();
  }

  void requestConfirmation(Consumer<RaftEvent> step) {
    requestReadIndex(step);
    if (!arrivedTasks.isEmpty()) {
      unconfirmedTasks.put(++lastId, List.copyOf(arrivedTasks));
      arrivedTasks.clear();
      step.accept(new RaftEvent.ReadRequested(lastId, true));
    }
  }

  private void requestReadIndex(Consumer<RaftEvent> step) {
    if (arrived.isEmpty()) {
      return;
    }
    long now = host.now().monotonicNanos();
    arrived.forEach(call -> call.waitsFor(Wait.REPLICAS, now));
    Round round = new Round(arrived, now);
    arrived = new ArrayList<>();
    RaftEvent request = lease.readRequest(register(round));
    if (request instanceof RaftEvent.ReadRequested) {
      lastRoundNanos = now;
    }
    step.accept(request);
  }

  /// Sends an extra round of heartbeats, unless one was sent recently. It signals to the followers
  /// of an `async` table that clients are reading, so that they stop delaying their appends. See
  /// [AppendCoalescer].
  void announce(Consumer<RaftEvent> step) {
    if (host.monotonicNanos() - lastRoundNanos >= AppendCoalescer.SUSPENSION_NANOS.get() / 2) {
      // Writes may be acknowledged but not yet committed, so this confirmation does not prove that
      // the applied state is fresh. Long.MIN_VALUE marks it as such.
      lastRoundNanos = host.monotonicNanos();
      step.accept(new RaftEvent.ReadRequested(register(new Round(List.of(), Long.MIN_VALUE))));
    }
  }

  /// Returns whether no read is waiting for confirmation, for the log or for a lock.
  boolean isIdle() {
    return arrived.isEmpty() && unconfirmed.isEmpty() && confirmed.isEmpty() && locks.isEmpty();
  }

  /// Records a batch of reads as unconfirmed, and returns its Raft read ID.
  private long register(Round round) {
    unconfirmed.put(++lastId, round);
    ReplicaObserver probe = host.probe();
    if (probe != null) {
      probe.readRequested(descriptor.id(), lastId);
    }
    return lastId;
  }

  /// Handles Raft's confirmation of leadership for read ID `id`. Runs the tasks that waited for it,
  /// or serves the reads that did, once the log is applied up to `index`.
  ///
  /// @return a time such that the log up to `index` contains every write acknowledged before it;
  ///   [Long#MIN_VALUE] if the confirmation gives no such guarantee
  long ready(long id, long index, long appliedIndex) {
    List<Runnable> tasks = unconfirmedTasks.remove(id);
    if (tasks != null) {
      tasks.forEach(Runnable::run);
      return Long.MIN_VALUE; // As in announce.
    }
    Round round = unconfirmed.remove(id);
    if (round == null) {
      throw new IllegalStateException("read " + id + " is not asked for");
    }
    ReplicaObserver probe = host.probe();
    if (probe != null) {
      probe.readConfirmed(descriptor.id(), id, index);
    }
    if (appliedIndex >= index) {
      serve(round, appliedIndex);
    } else {
      DefensiveBranch.READ_AWAITS_APPLY.taken();
      confirmed.add(new Confirmed(index, round));
    }
    return round.requestedNanos();
  }

  void applied(long appliedIndex) {
    while (!confirmed.isEmpty() && confirmed.getFirst().index() <= appliedIndex) {
      serve(confirmed.removeFirst().round(), appliedIndex);
    }
  }

  private void serve(Round round, long position) {
    AppliedStateReader.Guarantee guarantee =
        reader.guarantee(
            Level.Kind.LINEARIZABLE, () -> answeredBy.since(round.requestedNanos()), position);
    long now = host.monotonicNanos();
    for (NodeCall call : round.calls()) {
      if (now >= call.deadlineNanos()) {
        call.refuse(Result.Reason.TOO_LATE, "the request timed out before the read could run");
        continue;
      }
      switch (call.request().operation()) {
        case Operation.Read read -> {
          call.waitsFor(Wait.STORE, now);
          if (!locks.waits(call, read, now, () -> reader.serve(call, read, guarantee))) {
            reader.serve(call, read, guarantee);
          }
        }
        case Operation.NewestCatalog(long known, boolean withUsers) ->
            call.answer(
                withUsers
                    ? Result.CatalogResult.withUsers(
                        host.catalog().readableIn(call.request().envelope().use()), known)
                    : VisibleCatalog.answer(host.catalog(), call.request(), known),
                null);
        default -> throw Invariant.unreachable("no read of a group: " + call.request());
      }
    }
  }

  void refused(long id, @Nullable NodeId leader) {
    unconfirmedTasks.remove(id);
    Round round = unconfirmed.remove(id);
    if (round != null) {
      round.calls().forEach(call -> call.answer(ReplicaErrorResponses.notLeader(leader), null));
    }
  }

  /// Rejects the confirmed reads, because a snapshot is replacing the entries that they wait for.
  void rejectConfirmed(Result.Refused error) {
    List<Confirmed> waiting = List.copyOf(confirmed);
    confirmed.clear();
    waiting.forEach(each -> each.round().calls().forEach(call -> call.answer(error, null)));
  }

  void close() {
    arrived.forEach(LinearizableReads::rejectAsStopping);
    unconfirmed
        .values()
        .forEach(round -> round.calls().forEach(LinearizableReads::rejectAsStopping));
    confirmed.forEach(
        waiting -> waiting.round().calls().forEach(LinearizableReads::rejectAsStopping));
    arrived.clear();
    unconfirmed.clear();
    confirmed.clear();
  }

  private static void rejectAsStopping(NodeCall call) {
    call.refuse(Result.Reason.DRAINING, "the replica is stopping");
  }

  /// Determines which replicas the receipt of a request lists as having taken part: this leader,
  /// and the followers that have responded to it or stored the entry.
  record AnsweredBy(NodeId self, Supplier<List<FollowerStatus>> followers) {
    /// Returns the replicas that have responded since the given time.
    List<NodeId> since(long nanos) {
      return matching(follower -> follower.lastContactNanos() >= nanos);
    }

    /// Returns the replicas that have stored an entry durably.
    List<NodeId> holding(long index) {
      return matching(follower -> follower.matchIndex() >= index);
    }

    private List<NodeId> matching(Predicate<FollowerStatus> answered) {
      List<NodeId> nodes = new ArrayList<>();
      nodes.add(self);
      for (FollowerStatus follower : followers.get()) {
        if (answered.test(follower)) {
          nodes.add(follower.node());
        }
      }
      return nodes;
    }
  }
}

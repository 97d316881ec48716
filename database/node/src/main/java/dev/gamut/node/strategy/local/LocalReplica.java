package dev.gamut.node.strategy.local;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.HybridTime;
import dev.gamut.base.LogClock;
import dev.gamut.base.NodeId;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.MigrationSteps;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.TransactionLocks;
import dev.gamut.node.statemachine.Transactions;
import dev.gamut.node.strategy.replica.AppliedStateReader;
import dev.gamut.node.strategy.replica.Applier;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.OrderedReplicaItems;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.transaction.LockQueue;
import dev.gamut.node.strategy.transaction.TransactionCoordinator;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequestDetails.Wait;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/// A replica of a `local` table, which is not replicated. A write is durable in this node's journal
/// before it is applied and acknowledged, so later reads see it, but it is lost if the node is
/// lost. Its cost is the lower bound for all other strategies.
public final class LocalReplica implements Replica {
  private final ReplicaHost host;
  private final BiConsumer<PartitionDescriptor, AppliedPosition> startRaft;
  private final StateMachine machine;
  private final Applier applier;
  private final AppliedStateReader reader;
  private final LockQueue locks;
  private final TransactionCoordinator transactions;
  private final OrderedReplicaItems items;
  private final ArrayDeque<NodeCall> arrived = new ArrayDeque<>();
  private final Map<Long, NodeCall> unanswered = new HashMap<>();
  private final List<NodeCall> earlyReads = new ArrayList<>();
  private final LogClock clock = new LogClock();
  private final long recoveredIndex;
  private PartitionDescriptor descriptor;
  private long lastIndex;
  private HybridTime lastTime;
  private long firstIndex;
  private boolean closed;

  /// Creates the replica of a `local` table from its recovered state.
  ///
  /// @param recovered the journal's entries after the applied position
  /// @param startRaft replaces this replica with a Raft replica, so that the partition can move to
  ///   another node
  public LocalReplica(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      StateMachine machine,
      AppliedPosition applied,
      List<LogEntry> recovered,
      BiConsumer<PartitionDescriptor, AppliedPosition> startRaft) {
    this.startRaft = startRaft;
    this.host = host;
    this.descriptor = descriptor;
    this.machine = machine;
    this.applier = Applier.ordered(host, machine, descriptor.id(), applied, this::answerApplied);
    this.items =
        new OrderedReplicaItems(host, descriptor, machine, () -> applier, this::handle, () -> true);
    this.reader = items.reader();
    Transactions state = Objects.requireNonNull(machine.transactions());
    this.locks = new LockQueue(state.locks(), host::monotonicNanos);
    items.setReservations(locks::hasReservation);
    this.transactions =
        new TransactionCoordinator(
            host, descriptor, state, locks, () -> closed ? 0 : 1, this::arrive);
    LogEntry last = recovered.isEmpty() ? null : recovered.getLast();
    lastIndex = last == null ? applied.index() : last.index();
    lastTime = last == null ? applied.time() : last.time();
    clock.reset(lastTime, host.monotonicNanos());
    recoveredIndex = lastIndex;
    firstIndex = applied.index() + 1;
    applier.add(recovered);
    items.syncRetention();
  }

  @Override
  public void alter(TableSpec changed) {
    items.alter(changed);
    if (TableState.of(changed).isReplaced()) {
      locks.tableReplaced();
    }
  }

  @Override
  public PartitionDescriptor descriptor() {
    return descriptor;
  }

  @Override
  public void reconfigure(PartitionDescriptor next) {
    descriptor = next;
  }

  @Override
  public void handle(NodeCall call) {
    switch (call.request().operation()) {
      case Operation.Read read -> {
        if (applier.position().index() < recoveredIndex) {
          earlyReads.add(call);
        } else {
          serve(call, read);
        }
      }
      case Operation.Write _, Operation.KeepChanges _, Operation.MigrationOperation _ ->
          arrive(call);
      case Operation.OfTransaction(TransactionRequest request) ->
          transactions.handle(call, request);
      case CatalogChange _, Operation.NodeRead _, Operation.NewestCatalog _, Operation.OfLocks _ ->
          call.refuse(Result.Reason.BAD_REQUEST, "not an operation on items");
    }
  }

  private void arrive(NodeCall call) {
    if (!locks.waits(call, () -> admit(call))) {
      admit(call);
    }
  }

  private void admit(NodeCall call) {
    if (closed) {
      call.refuse(Result.Reason.DRAINING, "the replica is stopping");
      return;
    }
    arrived.add(call);
    host.touch();
  }

  private void serve(NodeCall call, Operation.Read read) {
    if (!locks.reads().waits(call, read, host.monotonicNanos(), () -> serveNow(call, read))) {
      serveNow(call, read);
    }
  }

  private void serveNow(NodeCall call, Operation.Read read) {
    call.waitsFor(Wait.STORE, host.monotonicNanos());
    reader.serve(
        call,
        read,
        reader.guarantee(
            Level.Kind.LINEARIZABLE, () -> List.of(host.self()), applier.position().index()));
  }

  @Override
  public void endTurn() {
    long now = host.monotonicNanos();
    List<LogEntry> entries = new ArrayList<>(arrived.size());
    int inherited = (int) Math.max(0, recoveredIndex - applier.position().index());
    while (!arrived.isEmpty()) {
      NodeCall call = arrived.poll();
      Result refusal =
          ReplicaErrorResponses.beforeLog(
              machine, call, unanswered.size(), () -> unanswered.values().stream(), inherited);
      if (refusal != null) {
        call.answer(refusal, null);
        continue;
      }
      Command command =
          new Command(
              descriptor.epoch(),
              call.request().envelope().operation(),
              call.request().operation());
      if (host.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
        command = command.retainingFences();
      }
      lastTime = clock.next(lastTime, host.wallMillis(), now);
      LogEntry entry = new LogEntry(++lastIndex, 1, lastTime, command.encode());
      unanswered.put(entry.index(), call);
      call.waitsFor(Wait.LOG, now);
      host.logEntry(entry.index(), entry::write);
      entries.add(entry);
    }
    host.onceDurable(
        () -> {
          if (!closed) {
            applier.add(entries);
          }
        });
  }

  private void answerApplied(List<Applier.Applied> entries) {
    serveEarlyReads();
    items.applied();
    transactions.applied();
    for (Applier.Applied applied : entries) {
      NodeCall call = unanswered.remove(applied.entry().index());
      if (call != null && TransactionLocks.LOCKED.equals(applied.result())) {
        arrive(call);
      } else if (call != null) {
        call.answer(
            applied.result(),
            reader.receipt(
                call,
                reader.guarantee(
                    Level.Kind.LINEARIZABLE, () -> List.of(host.self()), applied.entry().index()),
                applied.result()));
      }
    }
  }

  /// Serves the reads that waited for the log replay, which restores writes acknowledged before the
  /// restart.
  private void serveEarlyReads() {
    if (!earlyReads.isEmpty() && applier.position().index() >= recoveredIndex) {
      List<NodeCall> now = List.copyOf(earlyReads);
      earlyReads.clear();
      for (NodeCall call : now) {
        if (call.request().operation() instanceof Operation.Read read) {
          serve(call, read);
        }
      }
    }
  }

  @Override
  public void receive(NodeId from, ByteReader message) {
    // The destination of a move repeats its messages until Raft has started here.
  }

  @Override
  public void runMaintenance() {
    long flushed = applier.flushed().index();
    if (flushed >= firstIndex) {
      firstIndex = flushed + 1;
      host.logStart(firstIndex);
    }
    locks.expire();
    transactions.runMaintenance();
    if (descriptor.peers().move() == null) {
      items.runMaintenance();
    } else if (flushed < lastIndex) {
      host.store().flush();
    } else {
      close();
      startRaft.accept(descriptor, applier.position());
    }
  }

  @Override
  public NodeStatus.ReplicaStatus status() {
    return new NodeStatus.ReplicaStatus(
        descriptor.id(),
        descriptor.table(),
        "alone",
        1,
        host.self(),
        applier.position().index(),
        lastIndex,
        lastIndex,
        0);
  }

  @Override
  public void addFigures(Map<String, Long> metrics) {
    transactions.addFigures(metrics);
    MigrationSteps migration = machine.migrationSteps();
    if (migration != null) {
      migration.addFigures(metrics);
    }
  }

  @Override
  public LevelOffer offer(Level.Kind level) {
    return LevelOffer.of(StrategyKind.LOCAL, Quorums.NONE, level);
  }

  @Override
  public void close() {
    closed = true;
    applier.close();
    items.close();
    transactions.close();
    locks.endAll(Result.Refused.forNow(Result.Reason.DRAINING, "the replica is stopping"));
    arrived.forEach(call -> call.refuse(Result.Reason.DRAINING, "the replica is stopping"));
    arrived.clear();
    earlyReads.forEach(call -> call.refuse(Result.Reason.DRAINING, "the replica is stopping"));
    // These writes are in the journal, and will be applied if the replica restarts.
    unanswered
        .values()
        .forEach(
            call ->
                call.answer(
                    new Result.Written(new Outcome.Unknown(Outcome.Cause.LEADER_CHANGED)), null));
    unanswered.clear();
  }

  @Override
  public boolean hasDroppedItems() {
    return items.hasDroppedItems();
  }
}

package dev.gamut.node.strategy.singleleader;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.TableSpec;
import dev.gamut.node.statemachine.SingleLeaderStateMachine;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaEvent;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.node.strategy.replica.WrappedReplica;
import dev.gamut.replication.raft.FollowerStatus;
import dev.gamut.storage.Store;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.OperationKind;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A replica of a single-leader partition. It wraps a consensus replica, which elects the leader
/// and orders and replicates the writes. On the leader, this class decides when to acknowledge:
///
///     async       once the write is durable on the leader, before it is committed
///     otherwise   once it is committed and on as many replicas as the table requires
///
/// A failover can lose an `async` write. The former leader reports such a write before discarding
/// it, and the new leader records it as lost ([SingleLeaderStateMachine]). Two rules limit the
/// harm:
///
/// - No client reads a write that is later lost: reads return only committed data. Except for an
///   eventual get, a read on the leader waits until all writes acknowledged before it are applied.
/// - A write is not acknowledged early if applying it might reject it ([UnappliedWrites]), or while
///   entries of earlier leaders remain unapplied.
public final class SingleLeaderReplica extends WrappedReplica implements PendingWrite.Listener {
  private final ReplicaHost host;
  private final LogView view;
  private final SingleLeaderStateMachine machine;
  private Acknowledgement acknowledgement;

  /// The number of replicas that must have a write before it is acknowledged.
  private int copies;

  /// The `async` writes that wait to become durable on this node, in log order. They are
  /// acknowledged as soon as they are.
  private final ArrayDeque<PendingWrite> undurable = new ArrayDeque<>();

  /// Committed writes whose response waits for more replicas, in log order.
  private final ArrayDeque<PendingWrite> heldBack = new ArrayDeque<>();

  /// Reads that wait until the writes acknowledged before them are applied.
  private final ArrayDeque<WaitingRead> reads = new ArrayDeque<>();

  /// The log index and term of the last write that was acknowledged before it was committed.
  private long acknowledgedIndex;

  private long acknowledgedTerm;

  /// The last write for which the journal was asked to report durability, so that the request is
  /// not repeated for the same write.
  private @Nullable PendingWrite lastSyncAwaited;

  private final UnappliedWrites unapplied;

  private ReachableReplicas reached;

  /// The number of transaction and migration requests in flight that lock keys. While there are
  /// any, no write is acknowledged before it is committed, because such a lock may reject the write
  /// when it is applied.
  private int locking;

  /// The number of writes that were recorded as lost since this replica last wrote a log message
  /// about them.
  private int unreportedLosses;

  private record WaitingRead(long index, NodeCall call, Runnable serve) {}

  /// The state of the wrapped consensus replica that this class needs.
  public interface LogView {
    /// Returns the current term if the replica is the leader, and otherwise 0.
    long leadingTerm();

    /// Returns the progress of the followers, if the replica is the leader.
    List<FollowerStatus> followers();

    /// Returns the index of the last entry that records a write lost in a failover.
    long lastNoteIndex();

    /// Asks the followers to stop batching their syncs, because a read is waiting for a commit.
    void announceRead();
  }

  public SingleLeaderReplica(
      ReplicaHost host, Replica log, LogView view, SingleLeaderStateMachine machine) {
    super(log);
    this.host = host;
    this.view = view;
    this.machine = machine;
    this.acknowledgement = machine.acknowledgement();
    this.copies = copies();
    this.unapplied = new UnappliedWrites(machine);
    this.reached =
        new ReachableReplicas(host, log.descriptor().id(), view, acknowledgement, copies);
    machine.onWritten(this::written);
    machine.onLost(this::lost);
  }

  /// Applies changed table settings. A change to the number of replicas that must acknowledge a
  /// write also applies to the writes that are already waiting. Whether a failover can lose writes
  /// does not change while a table is in use.
  @Override
  public void alter(TableSpec changed) {
    log.alter(changed);
    Acknowledgement next = acknowledgement(changed);
    if (!next.equals(acknowledgement)) {
      acknowledgement = next;
      updateRequiredCopies();
    }
  }

  /// Returns the rule for how many replicas must have a write before it is acknowledged, adjusted
  /// to the table's replica count. A rule that requires half of the replicas thus follows that
  /// count, even while it is changing.
  public static Acknowledgement acknowledgement(TableSpec table) {
    return table.acknowledgement().resized(table.replicaCount());
  }

  @Override
  public void reconfigure(PartitionDescriptor next) {
    super.reconfigure(next);
    if (copies() != copies) {
      updateRequiredCopies();
    }
  }

  /// Returns how many replicas must have a write before it is acknowledged. While replicas are
  /// being added, this is capped at the number that already exist.
  private int copies() {
    int replicas = descriptor().replicas().size();
    return Math.min(replicas, acknowledgement.copies(replicas));
  }

  private void updateRequiredCopies() {
    copies = copies();
    reached = new ReachableReplicas(host, descriptor().id(), view, acknowledgement, copies);
    releaseAcknowledged();
  }

  @Override
  public void handle(NodeCall call) {
    switch (call.request().operation()) {
      case Operation.GetConflicts lost ->
          machine.readLosses(lost, result -> call.answer(result, null));
      case Operation.Write _ when view.leadingTerm() != 0 -> write(call);
      case Operation.MigrationOperation(MigrationRequest.LockAll _) ->
          log.handle(countLocking(call));
      case Operation.OfTransaction(TransactionRequest request)
          when view.leadingTerm() != 0 && acknowledgement.canLose() && isTwoPhase(request) ->
          write(countLocking(call));
      case Operation.OfTransaction transaction
          when view.leadingTerm() != 0 && transaction.kind() == OperationKind.TRANSACT ->
          // Only requests that prepare or commit a transaction wait for more replicas. Those that
          // end one must not, because its locks block other requests.
          write(call);
      case Operation.Get _ when isEventual(call) -> log.handle(call);
      case Operation.Read _ when mustDeferReads() -> defer(call, () -> log.handle(call));
      default -> log.handle(call);
    }
  }

  /// Responds to a request about lost writes, once all acknowledged writes are applied, as for a
  /// read. Otherwise the response could omit an acknowledged delete, and restoring a lost write
  /// would undo that delete.
  @Override
  public void readLostWrites(NodeCall call, Store store) {
    if (mustDeferReads()) {
      defer(call, () -> super.readLostWrites(call, store));
    } else {
      super.readLostWrites(call, store);
    }
  }

  private boolean mustDeferReads() {
    return view.leadingTerm() == acknowledgedTerm && machine.writtenIndex() < acknowledgedIndex;
  }

  private void defer(NodeCall call, Runnable serve) {
    reads.add(new WaitingRead(acknowledgedIndex, call, serve));
    view.announceRead();
  }

  /// Returns whether this replica has acknowledged writes that a failover could still lose. The
  /// risk remains after it stops leading. It ends when the replica has applied those writes, or any
  /// entry of a later term, because each of them is then either committed or discarded.
  @Override
  public boolean hasWritesAtRisk() {
    return machine.isInTerm(acknowledgedTerm) && machine.writtenIndex() < acknowledgedIndex;
  }

  @Override
  public boolean needsFullDisk() {
    return log.needsFullDisk() || reached.needsFullDisk();
  }

  private static boolean isEventual(NodeCall call) {
    return call.request().envelope().level().rungs().getFirst().kind() == Level.Kind.EVENTUAL;
  }

  private static boolean isTwoPhase(TransactionRequest request) {
    return request instanceof TransactionRequest.Prepare
        || (request instanceof TransactionRequest.Batch batch && batch.spansTables());
  }

  private NodeCall countLocking(NodeCall call) {
    locking++;
    return InternalCall.of(
        call,
        (result, receipt) -> {
          locking--;
          call.answer(result, receipt);
        });
  }

  private boolean isLocking() {
    return locking > 0
        || machine.migrationSteps().isLocked()
        || !machine.transactions().prepared().isEmpty();
  }

  private void write(NodeCall call) {
    if (!acknowledgement.canLose() && !acknowledgement.goesOn() && reached.count() < copies) {
      call.refuse(Result.Reason.QUORUM_NOT_REACHED, reached.shortageMessage());
      return;
    }
    Outcome.Unknown refusal =
        acknowledgement.canLose()
            ? unapplied.refusal(call.request().envelope().operation(), view.leadingTerm())
            : null;
    if (refusal != null) {
      call.answer(new Result.Written(refusal), null);
    } else {
      log.handle(new PendingWrite(call, this));
    }
  }

  // Acknowledgment before the commit.

  @Override
  public void appended(PendingWrite write) {
    if (!acknowledgement.canLose()) {
      return;
    }
    boolean willTakeEffect = unapplied.add(write);
    if (Defect.ACKNOWLEDGE_WHAT_IS_REFUSED.isPlanted()
        || (willTakeEffect
            && !isLocking()
            && machine.isInTerm(write.term)
            && machine.writtenIndex() >= view.lastNoteIndex())) {
      undurable.add(write);
    }
  }

  @Override
  public void endTurn() {
    log.endTurn();
    if (view.leadingTerm() == 0) {
      leadershipLost();
    }
    PendingWrite last = undurable.peekLast();
    if (last != null && last != lastSyncAwaited) {
      lastSyncAwaited = last;
      host.onceDurable(() -> durable(last));
    }
  }

  /// Acknowledges the `async` writes up to `last`, which have become durable on this node. Does not
  /// acknowledge them if this replica knows that it is no longer their leader.
  private void durable(PendingWrite last) {
    while (!undurable.isEmpty() && undurable.getFirst().index <= last.index) {
      PendingWrite write = undurable.remove();
      if (write.term == view.leadingTerm() && !write.isAnswered()) {
        acknowledgedIndex = write.index;
        acknowledgedTerm = write.term;
        reportAcknowledgment(write);
        Version version = new Version(write.time, new Dot(descriptor().origin(), write.index));
        write.answerNow(new Result.Written(new Outcome.Applied(version)), receipt(write, version));
      }
    }
  }

  private @Nullable Receipt receipt(PendingWrite write, Version version) {
    if (!write.request().envelope().receiptWanted()) {
      return null;
    }
    boolean inSession = !write.request().envelope().session().isEmpty();
    return new Receipt(
            Level.Kind.EVENTUAL,
            0,
            host.self(),
            descriptor().id(),
            descriptor().replicas(),
            List.of(host.self()),
            List.of(),
            write.index,
            version)
        .seeing(inSession ? SessionMark.of(descriptor().origin(), write.index) : SessionMark.NONE);
  }

  private void written() {
    long index = machine.writtenIndex();
    while (!reads.isEmpty() && reads.getFirst().index() <= index) {
      reads.remove().serve().run();
    }
  }

  // Acknowledgment after the commit.

  @Override
  public boolean holdsBack(PendingWrite write) {
    if (acknowledgement.canLose() || hasEnough(write)) {
      reportAcknowledgment(write);
      return false;
    }
    heldBack.add(write);
    return true;
  }

  private void reportAcknowledgment(PendingWrite write) {
    ReplicaObserver probe = host.probe();
    if (probe != null && !acknowledgement.goesOn()) {
      probe.steps().acknowledging(descriptor().id(), write.index, write.term, copies);
    }
  }

  private boolean hasEnough(PendingWrite write) {
    int replicaCount = holding(write).size();
    return replicaCount >= copies
        || (acknowledgement.goesOn() && replicaCount >= Math.min(copies, reached.count()));
  }

  /// Returns the voters that have stored a write durably, and so count toward its acknowledgment.
  /// Learners do not count, because they may leave the group.
  private List<NodeId> holding(PendingWrite write) {
    List<NodeId> nodes = new ArrayList<>(List.of(host.self()));
    for (FollowerStatus follower : view.followers()) {
      if (follower.voter() && follower.matchIndex() >= write.index) {
        nodes.add(follower.node());
      }
    }
    return nodes;
  }

  private void releaseAcknowledged() {
    if (view.leadingTerm() == 0) {
      leadershipLost();
      return;
    }
    while (!heldBack.isEmpty() && hasEnough(heldBack.getFirst())) {
      PendingWrite write = heldBack.remove();
      reportAcknowledgment(write);
      write.release(holding(write));
    }
  }

  /// Stops waiting on behalf of clients after this replica has lost leadership, because it no
  /// longer learns the progress of the followers. Committed writes that waited for more replicas
  /// get an unknown outcome, and waiting reads are passed on to the consensus replica.
  private void leadershipLost() {
    lastSyncAwaited = null;
    undurable.clear();
    while (!heldBack.isEmpty()) {
      heldBack
          .remove()
          .answerNow(
              new Result.Written(new Outcome.Unknown(Outcome.Cause.QUORUM_NOT_REACHED)), null);
    }
    while (!reads.isEmpty()) {
      reads.remove().serve().run();
    }
  }

  @Override
  public void receive(NodeId from, ByteReader message) throws MalformedException {
    log.receive(from, message);
    releaseAcknowledged();
  }

  @Override
  public void runMaintenance() {
    log.runMaintenance();
    releaseAcknowledged();
    expireHeldBack();
    reached.reportChange();
    reportLosses();
  }

  /// Reports an unknown outcome for committed writes whose deadline passed while they waited for
  /// more replicas. They would otherwise count against the node's admission limits for as long as a
  /// replica is down.
  private void expireHeldBack() {
    while (!heldBack.isEmpty() && host.monotonicNanos() >= heldBack.getFirst().deadlineNanos()) {
      heldBack
          .remove()
          .answerNow(new Result.Written(new Outcome.Unknown(Outcome.Cause.TIMED_OUT)), null);
    }
  }

  @Override
  public void addFigures(Map<String, Long> metrics) {
    super.addFigures(metrics);
    reached.addFigures(metrics);
    machine
        .lossRanges(host.wallMillis())
        .forEach(range -> range.by(host::timeOfDay).putInto(metrics));
  }

  /// Counts a lost write on the leader that recorded it. Losses are logged in batches.
  private void lost(Version version, long term, boolean wasExpected) {
    ReplicaObserver probe = host.probe();
    if (probe != null) {
      probe.lost(descriptor().id(), version, wasExpected);
    }
    if (view.leadingTerm() == term) {
      host.count(ReplicaEvent.WRITE_LOST);
      unreportedLosses++;
    }
  }

  private void reportLosses() {
    if (unreportedLosses > 0) {
      host.event(
          LogLine.of("writes-lost", "partition", descriptor().id(), "count", unreportedLosses));
      unreportedLosses = 0;
    }
  }

  @Override
  public boolean keepsLostWrites() {
    return true;
  }

  @Override
  public void close() {
    while (!reads.isEmpty()) {
      reads.remove().call().refuseForNow(Result.Reason.RECOVERING, "the replica has stopped");
    }
    log.close();
    leadershipLost();
  }

  @Override
  public boolean hasDroppedItems() {
    return log.hasDroppedItems();
  }
}

package dev.gamut.node.strategy.consensus;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Defect;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.Transactions;
import dev.gamut.node.strategy.consensus.LinearizableReads.AnsweredBy;
import dev.gamut.node.strategy.replica.AppliedStateReader;
import dev.gamut.node.strategy.replica.Applier;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.OrderedReplicaItems;
import dev.gamut.node.strategy.replica.ProtocolEventProcessor;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.node.strategy.replica.ReplicaEvent;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.ReplicaTimers;
import dev.gamut.node.strategy.replica.StrategySettings;
import dev.gamut.node.strategy.transaction.LockQueue;
import dev.gamut.node.strategy.transaction.TransactionCoordinator;
import dev.gamut.replication.raft.FollowerStatus;
import dev.gamut.replication.raft.Raft;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.RaftCodec;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEffect.ChangeRefusal;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.replication.raft.message.RaftInitialState;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftRole;
import dev.gamut.replication.raft.message.RaftTimer;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequestDetails.Wait;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A replica of a partition that Raft replicates. It feeds events to the `Raft` state machine and
/// executes the resulting effects. Writes, reads, snapshots and compaction each have their own
/// class.
public final class ConsensusReplica extends ProtocolEventProcessor<RaftEvent> implements Replica {
  /// The delays after startup at which the preferred leader (the partition's first replica) starts
  /// an election if it knows no leader, so that a new or restarted group need not wait for an
  /// election timeout.
  private static final long[] CAMPAIGN_DELAYS_NANOS = {10_000_000L, 60_000_000L, 300_000_000L};

  private final ReplicaHost host;
  private PartitionDescriptor descriptor;

  /// The epoch that the partition had when this replica started. Every message is checked against
  /// it. It stays the same when replicas move.
  private final long epoch;

  private final StateMachine machine;
  private final Raft raft;
  private final PendingWrites writes;
  private final LinearizableReads reads;
  private final ReadLease lease;
  private final LockQueue locks;

  /// The coordinator of the partition's transactions; null if the partition does not store items.
  private final @Nullable TransactionCoordinator transactions;

  private final Snapshots snapshots;
  private final LogCompaction compaction;
  private final LogTrimmer trimmer;
  private final LeaderRebalancing rebalancing;
  private final RaftMembershipReconciler members;
  private final RaftEventReporter reporter;
  private final NonVotingMarker nonVotingMarker;
  private final OrderedReplicaItems items;
  private final ReplicaTimers<RaftTimer> timers;
  private final RaftReplicaReads replicaReads;
  private final RaftStatus status;
  private final RaftNonMemberFilter strangers;
  private final CatalogCommitRelay relay;
  private final RaftLogWriter logWriter;
  private final AppendCoalescer appends;
  private Applier applier;
  private @Nullable NodeId reportedLeader;
  private boolean closed;
  private int closeRequests;

  record Origin(
      RaftInitialState start,
      AppliedPosition applied,
      LogCompaction.GroupState groupState,
      StrategySettings settings) {}

  ConsensusReplica(
      ReplicaHost host, PartitionDescriptor descriptor, StateMachine machine, Origin origin) {
    this.host = host;
    this.descriptor = descriptor;
    this.epoch = descriptor.epoch();
    this.machine = machine;
    this.items =
        new OrderedReplicaItems(
            host, descriptor, machine, () -> applier, this::handle, () -> leadingTerm() != 0);
    AppliedStateReader reader = items.reader();
    AnsweredBy answeredBy = new AnsweredBy(host.self(), this::followers);
    Transactions state = machine.transactions();
    this.locks = new LockQueue(state == null ? null : state.locks(), host::monotonicNanos);
    items.setReservations(locks::hasReservation);
    this.writes =
        new PendingWrites(host, descriptor, machine, reader, answeredBy, locks, this::writeToLog);
    this.transactions =
        state == null
            ? null
            : new TransactionCoordinator(
                host, descriptor, state, locks, this::leadingTerm, this::writeToLog);
    this.lease =
        new ReadLease(
            host,
            origin.settings().raft().heartbeatNanos(),
            () -> state != null && state.locks().isAllLocked());
    this.reads = new LinearizableReads(host, descriptor, reader, answeredBy, locks.reads(), lease);
    if (transactions != null) {
      transactions.confirmLeadershipWith(reads::confirmLeadership);
      transactions.readRangesWith(items.ranges());
      reader.views().coordinateWith(transactions::serve, this::writeToLog, this::needsFullDisk);
    }
    this.replicaReads = new RaftReplicaReads(descriptor, new SuspensionDetector(host)::latestNanos);
    this.compaction = new LogCompaction(host, origin.groupState(), origin.settings().entriesKept());
    this.rebalancing = new LeaderRebalancing(host, descriptor);
    this.members =
        new RaftMembershipReconciler(
            host, descriptor, origin.settings(), this::step, () -> resignLeadership());
    this.reporter = RaftEventReporter.of(host.probe(), descriptor.id());
    this.logWriter = new RaftLogWriter(host, compaction, reporter);
    this.snapshots = new Snapshots(host, descriptor, machine, origin.settings(), this::step);
    int pageBytes = origin.settings().raft().appendBytesMax();
    this.trimmer = new LogTrimmer(host, descriptor, compaction, pageBytes, this::step);
    this.nonVotingMarker = new NonVotingMarker(host, descriptor.id());
    this.timers = new ReplicaTimers<>(host.loop(), RaftTimer.class, this::timerFired);
    this.applier = newApplier(origin.applied());
    reporter.started(origin.start());
    List<RaftEffect> effects = new ArrayList<>();
    this.raft = new Raft(origin.start(), host.now(), effects, host::clusterVersion);
    this.status = new RaftStatus(descriptor, raft);
    this.strangers = new RaftNonMemberFilter(host, descriptor.id(), origin.settings().raft());
    this.relay = new CatalogCommitRelay(host, raft, this::sendIfOpen);
    this.appends = new AppendCoalescer(host, origin.settings().raft(), this::deliver);
    feedAfter(() -> effects.forEach(this::execute));
  }

  /// Starts background work. The preferred leader campaigns early, so that a new or restarted group
  /// need not wait for an election timeout. If the group has a leader, the pre-vote fails.
  void start() {
    members.reconcile(raft);
    if (rebalancing.isFirstChoice()) {
      for (long delay : CAMPAIGN_DELAYS_NANOS) {
        host.loop().schedule(host.monotonicNanos() + delay, this::campaignIfNoLeader);
      }
    }
  }

  private void campaignIfNoLeader() {
    if (!closed && raft.leader() == null) {
      step(new RaftEvent.Campaign());
    }
  }

  private void timerFired(RaftTimer timer) {
    step(new RaftEvent.TimerFired(timer));
    if (timer == RaftTimer.HEARTBEAT && raft.role() == RaftRole.LEADER) {
      lease.renew(this::step);
    }
  }

  private Applier newApplier(AppliedPosition applied) {
    return Applier.ordered(host, machine, descriptor.id(), applied, this::applied);
  }

  @Override
  public PartitionDescriptor descriptor() {
    return descriptor;
  }

  @Override
  public long epoch() {
    return epoch;
  }

  @Override
  public void reconfigure(PartitionDescriptor next) {
    descriptor = next;
    items.reader().reconfigure(next);
    rebalancing.reconfigure(next);
    members.reconfigure(next, raft);
  }

  @Override
  public void alter(TableSpec changed) {
    items.alter(changed);
    if (TableState.of(changed).isReplaced()) {
      locks.tableReplaced();
    }
  }

  @Override
  public void handle(NodeCall call) {
    Operation operation = call.request().operation();
    if (operation instanceof Operation.Read read
        && RaftReplicaReads.allowsAnyReplica(call)
        && tryServeLocally(call, read)) {
      return;
    }
    if (operation instanceof Operation.OfTransaction(TransactionRequest.Close _)
        && raft.responsiveLeader(host.monotonicNanos()) == null
        && raft.role() != RaftRole.LEADER) {
      call.answer(closeWithoutLeader(), null);
      return;
    }
    if (raft.role() != RaftRole.LEADER) {
      call.answer(
          ReplicaErrorResponses.notLeader(raft.responsiveLeader(host.monotonicNanos())), null);
      return;
    }
    switch (operation) {
      case Operation.Scan scan when Defect.SCAN_WITHOUT_READ_INDEX.isPlanted() ->
          reads.serveNow(call, scan, Level.Kind.EVENTUAL, applier.position().index());
      case Operation.SnapshotOperation snapshot when transactions != null -> {
        transactions.arrived(call, snapshot);
        reads.arrive(call);
      }
      case Operation.Read _, Operation.NewestCatalog _ -> reads.arrive(call);
      case Operation.Write _ when transactions != null -> transactions.write(call);
      case Operation.Write _,
          CatalogChange _,
          Operation.OfLocks _,
          Operation.MigrationOperation _,
          Operation.KeepChanges _ ->
          writeToLog(call);
      case Operation.OfTransaction(TransactionRequest request) when transactions != null ->
          transactions.handle(call, request);
      case Operation.OfTransaction _ ->
          call.refuse(Result.Reason.BAD_REQUEST, "this partition does not store items");
      case Operation.NodeRead _ -> throw new IllegalStateException("answered by the node: " + call);
    }
    host.touch();
  }

  /// Confirms that a dropped table's transactions are closed if they are lost with the majority.
  /// Only an emptied replica can know that, so the others redirect the request to each replica in
  /// turn.
  private Result closeWithoutLeader() {
    if (raft.hasLostMajority()) {
      return new Result.Missing();
    }
    List<NodeId> replicas = descriptor.replicas();
    NodeId next = replicas.get(Math.floorMod(closeRequests++, replicas.size()));
    return ReplicaErrorResponses.notLeader(next.equals(host.self()) ? null : next);
  }

  @Override
  public boolean coordinatesWrites() {
    return raft.role() == RaftRole.LEADER;
  }

  @Override
  public boolean needsFullDisk() {
    return rebalancing.needsFullDisk(raft, host.monotonicNanos());
  }

  private void writeToLog(NodeCall call) {
    if (raft.role() == RaftRole.LEADER && !closed) {
      items.syncRetention();
      writes.arrive(call);
    } else {
      call.answer(
          ReplicaErrorResponses.notLeader(raft.responsiveLeader(host.monotonicNanos())), null);
    }
  }

  private boolean tryServeLocally(NodeCall call, Operation.Read read) {
    if (raft.isRecovering()) {
      // The store may contain a partial snapshot, or may have lost data.
      return false;
    }
    if (raft.isGathering()) {
      step(new RaftEvent.ApplyGathered());
    }
    if (!items.isCompleteFor(read)
        || (!RaftReplicaReads.isEventual(call) && locks.reads().isLocked(read))) {
      // A migration or a transaction has yet to determine the result, so leave the read to the
      // leader.
      return false;
    }
    long applied = applier.position().index();
    long now = host.monotonicNanos();
    Level.Kind level = replicaReads.satisfiedLevel(call, applied, now);
    if (level != null) {
      call.waitsFor(Wait.STORE, now);
      reads.serveNow(call, read, level, applied);
    }
    return level != null;
  }

  @Override
  public void confirmed(long position, long requestedNanos) {
    replicaReads.confirmed(position, requestedNanos, applier.position().index());
  }

  @Override
  public void receive(NodeId from, ByteReader message) throws MalformedException {
    RaftMessage received = RaftCodec.read(message);
    if (!strangers.isIgnored(from, received, descriptor, raft) && logWriter.hasRoomFor(received)) {
      appends.receive(from, received, raft.lastIndex());
    }
  }

  private void deliver(NodeId from, RaftMessage received) {
    switch (received) {
      case RaftMessage.InstallSnapshot chunk -> snapshots.receive(from, chunk, raft.term());
      case RaftMessage.RelayedSnapshot(var chunk) -> snapshots.deliver(from, chunk, received);
      case RaftMessage.CommitRequest request -> relay.serve(from, request, this::step);
      case RaftMessage.LeaseRequest _ -> {
        host.refreshTime();
        step(new RaftEvent.Received(from, received));
      }
      default -> step(new RaftEvent.Received(from, received));
    }
    status.received(received, host.monotonicNanos());
    if (items.isAwaited() && raft.isGathering()) {
      step(new RaftEvent.ApplyGathered());
    }
  }

  @Override
  public void peerExited(NodeId peer) {
    appends.flush();
    step(new RaftEvent.PeerEnded(peer));
    rebalancing.peerFailed(peer, raft, this::step);
  }

  @Override
  public void peerUnresponsive(NodeId peer) {
    step(new RaftEvent.PeerSilent(peer));
    rebalancing.peerFailed(peer, raft, this::step);
  }

  @Override
  public void endTurn() {
    if (!reads.isIdle() || !writes.deferFinishes()) {
      long unappliedEntries = raft.lastIndex() - applier.position().index();
      writes.propose(host.monotonicNanos(), unappliedEntries, this::step);
    }
    reads.requestConfirmation(this::step);
  }

  /// Passes an event to Raft. Events that its effects cause are queued and processed afterward.
  void step(RaftEvent event) {
    if (!closed) {
      feed(event);
    }
  }

  @Override
  public void process(RaftEvent event) {
    List<RaftEffect> effects = new ArrayList<>();
    raft.setRoundTrip(host.withRoundTrips(0, 1));
    raft.step(event, host.now(), effects);
    effects.forEach(this::execute);
  }

  private void execute(RaftEffect effect) {
    switch (effect) {
      case RaftEffect.Persist persist -> logWriter.persist(persist, this::step);
      case RaftEffect.Send(NodeId to, RaftMessage message) -> sendIfOpen(to, message);
      case RaftEffect.SendOncePersisted(NodeId to, RaftMessage message) ->
          host.onceDurable(() -> sendIfOpen(to, message));
      case RaftEffect.Apply(List<Entry> entries) ->
          applier.add(RaftEventReporter.logEntries(entries));
      case RaftEffect.LoadEntries load -> trimmer.load(load, raft);
      case RaftEffect.ProposalAppended appended -> writes.appended(appended);
      case RaftEffect.ProposalRefused refused -> writes.refused(refused);
      case RaftEffect.ChangeRefused(NodeId node, _, ChangeRefusal reason) ->
          members.refused(node, reason);
      case RaftEffect.ReadReady(long id, long index) ->
          confirmed(index, reads.ready(id, index, applier.position().index()));
      case RaftEffect.ReadRefused(long id, NodeId leader) -> reads.refused(id, leader);
      case RaftEffect.SetTimer(RaftTimer kind, long atNanos) -> timers.set(kind, atNanos);
      case RaftEffect.RoleChanged changed -> roleChanged(changed);
      case RaftEffect.ReadSnapshotChunk read -> snapshots.read(read, applier.position());
      case RaftEffect.CloseSnapshot(NodeId to, long snapshotId) -> snapshots.close(to, snapshotId);
      case RaftEffect.InstallChunk chunk -> install(chunk);
      case RaftEffect.CaughtUp _ -> {
        compaction.recovered(raft.isNewGroup());
        host.onceDurable(() -> nonVotingMarker.clear(() -> !closed));
      }
    }
  }

  private void sendIfOpen(NodeId to, RaftMessage message) {
    if (!closed) {
      host.send(to, out -> RaftCodec.write(out, message));
    }
  }

  private void applied(List<Applier.Applied> entries) {
    items.reader().views().applied(entries.getLast().entry(), descriptor);
    for (Applier.Applied applied : entries) {
      reporter.applied(applied);
      writes.applied(applied);
    }
    long index = entries.getLast().entry().index();
    reads.applied(index);
    items.applied();
    if (transactions != null) {
      transactions.applied();
    }
    step(new RaftEvent.Applied(index));
  }

  private void roleChanged(RaftEffect.RoleChanged changed) {
    reportLeaderChange(changed);
    rebalancing.leaderChanged(changed.leader(), host.monotonicNanos());
    if (changed.role() != RaftRole.LEADER) {
      writes.leadershipLost();
      if (transactions != null) {
        transactions.leadershipLost(ReplicaErrorResponses.notLeader(changed.leader()));
      }
      host.touch(); // A wrapping replica ends its waiting requests in endTurn.
    }
    reporter.roleChanged(changed, raft.members().latest().members());
  }

  /// Counts elections and leader changes in the node's metrics, and logs the leader changes.
  private void reportLeaderChange(RaftEffect.RoleChanged changed) {
    if (changed.role() == RaftRole.CANDIDATE) {
      host.count(ReplicaEvent.CANDIDACY);
    }
    if (Objects.equals(reportedLeader, changed.leader())) {
      return;
    }
    reportedLeader = changed.leader();
    host.count(
        changed.role() == RaftRole.LEADER ? ReplicaEvent.LEADERSHIP : ReplicaEvent.LEADER_CHANGE);
    host.event(
        LogLine.of(
            "leader-changed",
            "partition",
            descriptor.id(),
            "leader",
            reportedLeader == null ? "none" : reportedLeader,
            "term",
            changed.term()));
  }

  private void install(RaftEffect.InstallChunk chunk) {
    if (chunk.chunk() == 0) {
      snapshots.stop(applier);
      trimmer.discardArchive();
      writes.leadershipLost();
      locks.endAll(ReplicaErrorResponses.notLeader(null));
      reads.rejectConfirmed(ReplicaErrorResponses.notLeader(raft.leader()));
      replicaReads.reset();
    }
    snapshots.install(chunk, new LogRestart(chunk));
  }

  @Override
  public void runMaintenance() {
    trimmer.runMaintenance(raft, applier);
    snapshots.runMaintenance(raft);
    rebalancing.runMaintenance(raft, host.monotonicNanos(), this::step);
    members.reconcile(raft);
    strangers.runMaintenance(raft);
    relay.runMaintenance(descriptor.id());
    items.runMaintenance();
    locks.expire();
    if (transactions != null) {
      transactions.runMaintenance();
    }
  }

  /// Returns the current term if this replica is the leader, and otherwise 0.
  long leadingTerm() {
    return raft.role() == RaftRole.LEADER ? raft.term() : 0;
  }

  @Override
  public boolean resignLeadership() {
    return rebalancing.resign(raft, host.monotonicNanos(), this::step);
  }

  @Override
  public boolean chooseLeader(NodeId leader) {
    rebalancing.choose(leader, host.monotonicNanos());
    rebalancing.runMaintenance(raft, host.monotonicNanos(), this::step);
    return !leader.equals(host.self()) || raft.role() == RaftRole.LEADER;
  }

  @Override
  public boolean release(NodeId leaving) {
    return members.release(leaving, raft);
  }

  /// Returns whether this replica must catch up before it can vote. A replica that is still moving
  /// to this node does not count, because the partition does not depend on it yet.
  @Override
  public boolean isRecovering() {
    return raft.isRecovering() && descriptor.replicas().contains(host.self());
  }

  @Override
  public boolean hasUnrecordedLoss() {
    return raft.hasUnrecordedLoss();
  }

  @Override
  public NodeStatus.ReplicaStatus status() {
    return status.get(applier.position().index(), host.monotonicNanos());
  }

  @Override
  public void addFigures(Map<String, Long> figures) {
    status.addFigures(figures, descriptor.replicas().contains(host.self()), host.monotonicNanos());
    if (leadingTerm() != 0) {
      items.addFigures(figures);
      rebalancing.addFigures(figures);
    }
    if (transactions != null) {
      transactions.addFigures(figures);
    }
  }

  void announceRead() {
    reads.announce(this::step);
  }

  long lastNoteIndex() {
    return logWriter.lastNoteIndex();
  }

  List<FollowerStatus> followers() {
    return raft.followers();
  }

  @Override
  public LevelOffer offer(Level.Kind level) {
    return LevelOffer.of(StrategyKind.CONSENSUS, Quorums.NONE, level);
  }

  @Override
  public void close() {
    closed = true;
    members.close();
    reporter.close();
    timers.close();
    applier.close();
    items.close();
    if (transactions != null) {
      transactions.close();
    }
    locks.endAll(ReplicaErrorResponses.notLeader(null));
    writes.close();
    reads.close();
    snapshots.closeAll();
    trimmer.close();
  }

  @Override
  public boolean hasDroppedItems() {
    return items.hasDroppedItems();
  }

  /// Performs the steps of a snapshot installation that affect the log: discards the old log, and
  /// starts a new one after the snapshot.
  private final class LogRestart implements Snapshots.Steps {
    private final RaftEffect.InstallChunk chunk;

    LogRestart(RaftEffect.InstallChunk chunk) {
      this.chunk = chunk;
    }

    @Override
    public void wipeLog(Runnable done) {
      compaction.wipe();
      reporter.restarted(AppliedPosition.START);
      host.onceDurable(() -> reporter.restartedDurably(AppliedPosition.START));
      host.onceDurable(done);
    }

    @Override
    public void restartLog(AppliedPosition installed, Runnable done) {
      applier = newApplier(installed);
      reporter.restarted(installed);
      compaction.restart(chunk.point());
      host.onceDurable(() -> reporter.restartedDurably(installed));
      host.onceDurable(done);
    }

    @Override
    public void installed() {
      step(new RaftEvent.ChunkInstalled(chunk.snapshotId(), chunk.chunk()));
    }

    @Override
    public long nextLoss() {
      return compaction.nextLoss();
    }
  }
}

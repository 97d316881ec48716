package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.node.strategy.leaderless.state.LeaderlessRoles;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ProtocolEventProcessor;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.ReplicaTimers;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.leaderless.antientropy.AntiEntropy.ReplicaLag;
import dev.gamut.replication.leaderless.antientropy.ConsistencyCheck.ConsistencyCheckResult;
import dev.gamut.replication.leaderless.merkle.MerkleKeyQuery;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.leaderless.state.HybridClock;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessInitialState;
import dev.gamut.replication.leaderless.state.WritePermits;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A replica or handoff node of a leaderless partition. Connects the [Leaderless] protocol to the
/// node's journal, store, network and timers.
///
/// Every replica coordinates the requests that it receives. The records that it logs in one event
/// loop iteration become durable as one batch.
public final class LeaderlessReplica extends ProtocolEventProcessor<LeaderlessEvent>
    implements Replica {
  /// The first byte of a message between replicas, which identifies the component that receives it
  /// (its channel). `PLAIN` is the leaderless replication protocol itself.
  public static final int PLAIN = 0;

  public static final int PAXOS = 1;
  public static final int MOVING = 2;
  static final int SYNC = 3;
  public static final int HANDOVER = 4;
  public static final int NOTICES = 5;

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final ReplicaHost host;
  private PartitionDescriptor descriptor;
  final LeaderlessStateMachine machine;
  private final Leaderless core;
  private final Incarnation incarnation;
  private final RebuildHandover handover;
  private final LeaderlessLog log;
  final LeaderlessCalls calls;
  private final ItemTransferReader transferReader;
  private final TombstoneCollector collector;
  private final MerkleTreeBuilder treeBuilder;
  private final PaxosParticipant paxos;
  private final ReplicaMoveTask moveTask;
  private final ReplicaChangeFeed changes;
  private final CatchUpMonitor catchUpMonitor;
  private final CatchUpFlowControl pages;
  private final WriteBatcher batcher;
  private final CutoverGate gate;
  private final SuspectReplicaGate suspect;
  private final LeaderlessRequestGate preparation;
  private final MigrationParticipant copying;
  private final ReplicaTimers<LeaderlessTimer> timers;
  private List<LeaderlessInitialState.Left> recentWrites;
  private boolean closed;

  /// The latest descriptor from the catalog, which may not be in effect yet.
  private PartitionDescriptor next;

  LeaderlessReplica(
      ReplicaHost host, PartitionDescriptor descriptor, RecoveredLeaderlessState state) {
    this.host = host;
    this.descriptor = descriptor;
    this.next = descriptor;
    this.machine = state.machine();
    this.core = state.core();
    this.incarnation = state.incarnation();
    this.recentWrites = state.recentWrites();
    this.transferReader = new ItemTransferReader(host, descriptor, machine);
    this.calls =
        new LeaderlessCalls(host, descriptor, machine, transferReader, core, this::execute);
    LeaderlessConfig config = state.config();
    this.timers =
        new ReplicaTimers<>(
            host.loop(), LeaderlessTimer.class, kind -> step(new LeaderlessEvent.TimerFired(kind)));
    this.log = new LeaderlessLog(host, machine, descriptor.id(), state.log(), this::recovered);
    int page = config.fetchBytesMax();
    BooleanSupplier isRetained = () -> coordinatesWrites() && !incarnation.isReleased();
    FeedMarkers markers = new FeedMarkers(host, core, log, this::log, this::converge, isRetained);
    this.collector = new TombstoneCollector(host, descriptor, machine, page, markers);
    this.treeBuilder = new MerkleTreeBuilder(host, descriptor, machine, config.comparing());
    this.paxos =
        new PaxosParticipant(
            host,
            descriptor,
            new PaxosParticipant.Shared(
                machine, core, log, transferReader, calls, PAXOS, this::onFrontierAdvanced),
            state.collectionConfig());
    var moves =
        new ReplicaMoveTask.Shared(
            machine, core, log, paxos, MOVING, page, this::onFrontierAdvanced);
    this.preparation =
        new LeaderlessRequestGate(host, moves, transferReader, this::dispatch, this::resume);
    this.moveTask = new ReplicaMoveTask(host, descriptor, moves);
    this.handover = new RebuildHandover(host, moves, incarnation);
    this.changes = new ReplicaChangeFeed(host, descriptor, machine, markers);
    this.catchUpMonitor = new CatchUpMonitor(host, core.antiEntropy().catching());
    this.pages = new CatchUpFlowControl(host, descriptor.id(), core.antiEntropy().catching());
    this.batcher = new WriteBatcher(host, core);
    log.listen(changes::applied);
    this.gate = new CutoverGate(host, descriptor, machine, this::dispatch);
    this.suspect = new SuspectReplicaGate(state.isSuspect(), core.antiEntropy(), this::isServing);
    var migration =
        new MigrationParticipant.Shared(
            machine, core, log, paxos, this::onFrontierAdvanced, this::converge);
    this.copying = new MigrationParticipant(host, descriptor, migration, gate);
  }

  /// Replays the log, and then starts to serve requests and exchange messages.
  void start() {
    log.replay();
  }

  private void recovered() {
    List<LeaderlessEffect> effects = new ArrayList<>();
    recentWrites =
        recentWrites.stream().filter(each -> machine.isAppliedAsLogged(each.sibling())).toList();
    core.setPermits(new WritePermits(this::writesMarkers, this::mayWrite));
    core.antiEntropy().restore(machine.sync());
    core.antiEntropy().convergedWrites().logged(incarnation.recoverConverged(gate.table()));
    core.start(machine.seen(), recentWrites, host.now(), effects);
    recentWrites = List.of();
    changes.start();
    collector.start();
    effects.forEach(this::execute);
    treeBuilder.start();
    calls.open().forEach(this::dispatch);
    machine.proposedDots().all().forEach(paxos::resume);
    moveTask.reconfigure(descriptor);
    leaveEpoch();
  }

  private boolean writesMarkers() {
    return host.clusterVersion().isAtLeast(ClusterVersion.V0_6) || machine.hasStoredMarkers();
  }

  private boolean isServing() {
    return descriptor.replicas().contains(host.self()) && !gate.isBeingFilled();
  }

  private boolean mayWrite() {
    return gate.isOpen() && next.epoch() == descriptor.epoch() && host.hasDiskSpace();
  }

  @Override
  public void alter(TableSpec changed) {
    calls.alter(changed);
    changes.alter(changed);
    core.antiEntropy().convergedWrites().logged(incarnation.migratedWrites(changed));
    boolean wasTarget = gate.isBeingFilled();
    gate.alter(changed);
    if (wasTarget && !gate.isBeingFilled() && calls.isOpen()) {
      converge();
      moveTask.completeMigration();
    }
  }

  /// Enters a new epoch once the current log entries are applied. The frontier that a leaving
  /// replica reports in that epoch must include every write that it has started.
  @Override
  public void reconfigure(PartitionDescriptor changed) {
    next = changed;
    if (calls.isOpen()) {
      log.onceApplied(this::leaveEpoch);
    }
  }

  /// Durably records that the replica has left its epoch, and then enters the next one.
  private void leaveEpoch() {
    PartitionDescriptor entered = next;
    if (entered.epoch() > descriptor.epoch()) {
      incarnation.enter(entered);
      host.onceDurable(() -> enterEpoch(entered));
    }
  }

  private void enterEpoch(PartitionDescriptor entered) {
    if (closed || entered.epoch() <= descriptor.epoch()) {
      return;
    }
    descriptor = entered;
    calls.reconfigure(descriptor);
    List<LeaderlessEffect> effects = new ArrayList<>();
    core.reconfigure(LeaderlessRoles.members(machine.table(), descriptor), host.now(), effects);
    effects.forEach(this::execute);
    paxos.reconfigure(descriptor);
    moveTask.reconfigure(descriptor);
    changes.reconfigure(descriptor);
    copying.reconfigure(descriptor);
    preparation.restart();
  }

  private void converge() {
    step(new LeaderlessEvent.Converge());
  }

  private void onFrontierAdvanced() {
    applied(new LeaderlessContinuation.Housekeeping(), null);
  }

  private void applied(LeaderlessContinuation purpose, @Nullable Write write) {
    step(new LeaderlessEvent.Applied(purpose, write, machine.seen(), machine.sync().unlisted()));
  }

  @Override
  public PartitionDescriptor descriptor() {
    return descriptor;
  }

  @Override
  public void handle(NodeCall call) {
    NodeCall held = preparation.retainingMarkers(preparation.withCommitWait(call));
    batcher.handle(held, () -> dispatch(preparation.markIfOvertaken(held)));
  }

  private void dispatch(NodeCall call) {
    if (closed) {
      call.refuseForNow(Result.Reason.RECOVERING, "the replica has stopped");
      return;
    }
    if (calls.isOpen()
        && (suspect.rejects(call) || interceptForMigration(call) || preparation.defers(call))) {
      return;
    }
    if (calls.isOpen() && calls.terms().needsPaxos(call) && !machine.rules().replica()) {
      calls.scans().redirectToReplica(call);
      return;
    }
    if (calls.isOpen() && machine.rules().replica() && PaxosParticipant.requestsSettling(call)) {
      paxos.completeDecisions(descriptor, call, this::resume);
      return;
    }
    boolean isKnown = calls.terms().needsPaxos(call) && FirstAttemptCheck.mayBeApplied(call, core);
    LeaderlessEvent lookup = calls.retryLookup(call, isKnown, gate.isReplaced());
    if (lookup == null) {
      execute(call);
    } else {
      step(lookup);
    }
  }

  private void resume(NodeCall call) {
    if (closed) {
      call.refuseForNow(Result.Reason.RECOVERING, "the replica has stopped");
    } else {
      execute(call);
    }
  }

  /// Handles a call that an online migration affects: a migration request, a call to a target table
  /// that is still being filled, or the retry of a write to the table that this one replaced.
  /// Returns false for any other call.
  private boolean interceptForMigration(NodeCall call) {
    if (call.request().operation()
        instanceof Operation.MigrationOperation(MigrationRequest request)) {
      copying.handle(call, request);
      return true;
    }
    if (gate.isBeingFilled()) {
      return gate.intercept(call);
    }
    Outcome earlier = gate.earlierOutcome(call);
    if (earlier != null && gate.isIdReused(call)) {
      call.answer(Result.Refused.idReused(call.request().envelope().operation()), null);
    } else if (earlier != null) {
      Level.Kind level =
          calls.terms().needsPaxos(call) ? Level.Kind.LINEARIZABLE : Level.Kind.EVENTUAL;
      call.answer(new Result.Written(earlier), calls.receipts().ofInherited(call, level, earlier));
    }
    return earlier != null;
  }

  /// Executes a call. Its deadline may have passed while it waited for recovery or for a lookup.
  private void execute(NodeCall call) {
    if (host.monotonicNanos() >= call.deadlineNanos()) {
      call.answer(ReplicaErrorResponses.TOO_LATE, null);
      return;
    }
    SessionRequests sessions = new SessionRequests(host, descriptor(), machine, core);
    if (LeaderlessRoles.rejectIfNotServing(next, host.self(), call)
        || (calls.isOpen() && gate.intercept(call))
        || handover.rejectIfHandingOver(call, calls.terms())
        || sessions.intercept(call)
        || redirectIfClockAhead(call)) {
      return;
    }
    if (preparation.rejectIfForgotten(call)) {
      return;
    }
    if (calls.isOpen() && calls.terms().needsPaxos(call)) {
      paxos.start(call);
      return;
    }
    if (calls.isOpen() && (changes.serve(call, calls.scans()) || preparation.holdsWrite(call))) {
      return;
    }
    LeaderlessEvent event = calls.admit(sessions.observingDeletes(call));
    if (event != null) {
      step(event);
    }
  }

  /// Redirects a write to another reachable replica of the site if this replica's hybrid clock is
  /// too far ahead, because other replicas would reject its timestamp. Returns whether it
  /// redirected.
  private boolean redirectIfClockAhead(NodeCall call) {
    HybridClock clock = core.clock();
    if (!(call.request().operation() instanceof Operation.Write)
        || clock.excessMillis(clock.last(), host.now()) <= 0) {
      return false;
    }
    List<NodeId> peers =
        calls.rounds().writable().stream().filter(node -> !node.equals(host.self())).toList();
    if (peers.isEmpty()) {
      return false;
    }
    // The choice varies, so that two affected replicas do not keep redirecting to each other.
    LeaderlessScans.redirect(
        peers.get(RandomSource.seeded(host.monotonicNanos()).below(peers.size())),
        "this replica stores a timestamp that is too far in the future: a node's clock is or was"
            + " wrong; check NTP on the nodes",
        call);
    return true;
  }

  @Override
  public void receive(NodeId from, ByteReader message) throws MalformedException {
    int channel = message.u8();
    if (!calls.isOpen()
        || (gate.isBeingFilled() && (channel != MOVING || machine.rules().replica()))
        || !JournalRecordFragments.permitsMessage(host, message.remaining())
        || (channel == PAXOS && (calls.sync.isOutdated(from) || suspect.isClosed()))) {
      return;
    }
    switch (channel) {
      case SYNC -> calls.sync.receive(from, message);
      case PLAIN -> receivePlain(from, message.remaining(), LeaderlessCodec.read(message));
      case PAXOS -> {
        if (LeaderlessRoles.promises(descriptor, host.self())) {
          paxos.receive(from, message);
        }
      }
      case NOTICES -> moveTask.sequences.notices.receive(from, message, this);
      case HANDOVER -> handover.requested(descriptor);
      case MOVING -> moveTask.receive(from, message);
      default -> throw new MalformedException("a message of neither protocol");
    }
  }

  void receivePlain(NodeId from, int bytes, LeaderlessMessage message) {
    long epoch = epoch();
    Runnable deliver = () -> accept(from, epoch, message);
    if (message.isTransferPage()) {
      pages.receive(bytes, deliver);
    } else {
      batcher.receive(from, message, bytes, deliver);
    }
  }

  private void accept(NodeId from, long epoch, LeaderlessMessage message) {
    boolean isCurrent = epoch == epoch() && calls.isOpen() && !gate.isBeingFilled();
    if (isCurrent
        && (!message.isLogged() || host.hasDiskSpace())
        && !calls.sync.isOutdatedRead(from, message)
        && !suspect.drops(message)
        && !preparation.receive(from, message, () -> accept(from, epoch, message))
        && !calls.rounds().receive(from, message)) {
      step(new LeaderlessEvent.Received(from, message));
    }
  }

  private void step(LeaderlessEvent event) {
    if (!closed) {
      feed(event);
    }
  }

  @Override
  public void process(LeaderlessEvent event) {
    List<LeaderlessEffect> effects = new ArrayList<>();
    core.step(event, host.now(), effects);
    effects.forEach(this::execute);
  }

  private void execute(LeaderlessEffect effect) {
    switch (effect) {
      case LeaderlessEffect.Log(LeaderlessLogRecord record, LeaderlessContinuation purpose) ->
          log(record, purpose);
      case LeaderlessEffect.Send(NodeId to, LeaderlessMessage message) ->
          moveTask.sequences.sendAfterRetries(to, message);
      case LeaderlessEffect.ReadItem(Bytes encodedKey, LeaderlessContinuation purpose) ->
          transferReader.item(
              encodedKey, item -> step(new LeaderlessEvent.ItemRead(purpose, item)));
      case LeaderlessEffect.ReadMissed missed ->
          transferReader.read(
              missed, items -> step(new LeaderlessEvent.MissedRead(missed.purpose(), items)));
      case LeaderlessEffect.ReadAll request ->
          transferReader.readAll(
              request,
              (items, next) -> step(new LeaderlessEvent.WalkRead(request.purpose(), items, next)));
      case LeaderlessEffect.ReadKeys(MerkleKeyQuery query, var purpose) ->
          treeBuilder.read(query, page -> step(new LeaderlessEvent.KeysRead(purpose, page)));
      case LeaderlessEffect.Found found -> treeBuilder.report(found);
      case LeaderlessEffect.SetTimer(LeaderlessTimer kind, long atNanos) ->
          timers.set(kind, atNanos);
      case LeaderlessEffect.SeenByAll(Frontier common) -> machine.dotLog().forget(common);
      case LeaderlessEffect.TombstonesCollectable(var dots) ->
          collector.collectable(descriptor, dots);
      case LeaderlessEffect.StateLost(NodeId by) ->
          host.logLost(by + " has later writes from this replica");
      case LeaderlessEffect.Answer answer -> calls.answer(answer);
    }
  }

  private void log(LeaderlessLogRecord record, LeaderlessContinuation purpose) {
    log.append(
        record,
        index -> {
          LeaderlessStateMachine.Coordinated coordinated = machine.takeCoordinatedWrite(index);
          if (coordinated != null && purpose instanceof LeaderlessContinuation.Write write) {
            calls.applied(write.call(), coordinated.item());
          }
          collector.applied(record);
          applied(purpose, coordinated == null ? null : coordinated.write());
        });
  }

  @Override
  public void peerExited(NodeId peer) {
    batcher.flush();
    step(new LeaderlessEvent.PeerEnded(peer));
  }

  @Override
  public void endTurn() {
    log.endTurn();
  }

  @Override
  public void runMaintenance() {
    if (!calls.isOpen()) {
      return; // Log retention is unknown until recovery ends.
    }
    // Expirations in a migration target or a replaced table would reach no change feed reader.
    collector.runMaintenance(!gate.isBeingFilled() && !gate.isReplaced());
    incarnation.recordConverged(
        core.antiEntropy().converged(), all -> step(new LeaderlessEvent.ConvergenceLogged(all)));
    copying.runMaintenance();
    paxos.runMaintenance();
    moveTask.runMaintenance();
    handover.proposeIfReleased(descriptor);
    log.runMaintenance(machine.dotLog().firstIndex());
    changes.runMaintenance();
    catchUpMonitor.runMaintenance(changes.isBuilding());
    pages.runMaintenance();
  }

  @Override
  public long dotLogBytes() {
    return machine.dotLog().sizeBytes();
  }

  @Override
  public boolean coordinatesWrites() {
    return !handover.isPaused();
  }

  @Override
  public boolean isReplaying() {
    return !calls.isOpen();
  }

  @Override
  public boolean isRecovering() {
    return descriptor().isRebuilding(host.self()) || suspect.isClosed();
  }

  @Override
  public boolean hasUnrecordedLoss() {
    return suspect.isClosed();
  }

  /// Returns the replica's status. Its log positions are the number of writes that it has seen,
  /// because log indexes are local to a replica and cannot be compared.
  @Override
  public NodeStatus.ReplicaStatus status() {
    long seen = machine.seen().dotCount();
    return new NodeStatus.ReplicaStatus(
        descriptor.id(),
        descriptor.table(),
        suspect.isClosed() ? "suspect" : LeaderlessRoles.label(descriptor, host.self()),
        0,
        null,
        seen,
        seen,
        seen,
        0,
        core.standings(host.now()).stream().map(LeaderlessReplica::peerStatus).toList(),
        machine.dotLog().sizeBytes(),
        machine.acceptor().count());
  }

  private static NodeStatus.PeerStatus peerStatus(ReplicaLag lag) {
    ConsistencyCheckResult compared = lag.compared();
    return new NodeStatus.PeerStatus(
        lag.node(),
        lag.lacks(),
        lag.holds(),
        lag.behindNanos() / NANOS_PER_MILLI,
        millis(lag.silentNanos()),
        new NodeStatus.Compared(
            millis(compared.agoNanos()),
            compared.keys(),
            compared.differing(),
            compared.found(),
            compared.count()));
  }

  private static long millis(long nanos) {
    return nanos < 0 ? -1 : nanos / NANOS_PER_MILLI;
  }

  @Override
  public void addFigures(Map<String, Long> figures) {
    if (gate.isBeingFilled()) {
      machine.migrationRecords().marks().addFigures(figures);
    }
  }

  @Override
  public LevelOffer offer(Level.Kind level) {
    return calls.terms().offer(level);
  }

  @Override
  public void shutDown() {
    close();
    incarnation.shutDown();
  }

  @Override
  public void close() {
    closed = true;
    batcher.flush();
    timers.close();
    treeBuilder.close();
    collector.close();
    log.close();
    calls.close();
    preparation.restart();
    changes.close();
    paxos.close();
    moveTask.close();
    copying.close();
    catchUpMonitor.close();
    pages.close();
  }
}

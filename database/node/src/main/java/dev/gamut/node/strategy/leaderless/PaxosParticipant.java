package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.node.strategy.leaderless.state.LeaderlessRoles;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.leaderless.state.PaxosRecord;
import dev.gamut.node.strategy.leaderless.state.ProposedDots;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.IrreversibleStepObserver.AcceptorKey;
import dev.gamut.node.strategy.replica.IrreversibleStepObserver.BallotNumber;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.leaderless.antientropy.CollectedDeleteGuard;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.paxos.AcceptorState;
import dev.gamut.replication.paxos.Ballot;
import dev.gamut.replication.paxos.GarbageCollectionConfig;
import dev.gamut.replication.paxos.PaxosCodec;
import dev.gamut.replication.paxos.PaxosMessage;
import dev.gamut.wire.Operation;
import dev.gamut.wire.ReadChangedKeys;
import dev.gamut.wire.Result;
import dev.gamut.wire.TrackedChanges;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs Paxos for a leaderless replica. Passes requests to the acceptor through the log, and hosts
/// the proposer ([PaxosCoordinator]).
final class PaxosParticipant implements PaxosHost {
  private static final Limit PAGE_COUNT = new Limit("paxos.pending-page-count", 512, 1, 4);

  private final ReplicaHost host;
  private final Shared replica;
  private final PartitionId partition;
  private final long origin;
  private final PaxosCoordinator coordinator;
  private final AcceptorGarbageCollector collector;

  /// The sequence number of the last dot that this process has assigned to a Paxos proposal and
  /// logged.
  private long loggedSequence;

  private boolean isIncomplete;

  /// The components shared with the replica.
  record Shared(
      LeaderlessStateMachine machine,
      Leaderless core,
      LeaderlessLog log,
      ItemTransferReader transferReader,
      LeaderlessCalls calls,
      int channel,
      Runnable onFrontierAdvanced) {}

  PaxosParticipant(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      Shared replica,
      GarbageCollectionConfig config) {
    this.host = host;
    this.replica = replica;
    this.partition = descriptor.id();
    this.origin = descriptor.originOf(host.self());
    this.isIncomplete = LeaderlessRoles.isIncomplete(descriptor, host.self());
    this.coordinator =
        new PaxosCoordinator(
            host,
            LeaderlessRoles.acceptors(
                descriptor, host.self(), replica.machine().identity().cutover()),
            origin,
            replica.machine().rules(),
            this);
    this.collector =
        new AcceptorGarbageCollector(
            host,
            descriptor,
            new AcceptorGarbageCollector.Shared(
                replica.machine(), replica.log(), coordinator, replica.channel()),
            config);
  }

  /// Restarts all Paxos rounds with the current set of acceptors. The set changes in a new epoch,
  /// and when a joining node starts to count toward this replica's quorums (see `CutoverLock`).
  void reconfigure(PartitionDescriptor next) {
    isIncomplete = LeaderlessRoles.isIncomplete(next, host.self());
    coordinator.reconfigure(
        LeaderlessRoles.acceptors(next, host.self(), replica.machine().identity().cutover()));
    collector.reconfigure(next);
  }

  /// Garbage-collects acceptor states, and rejects waiting calls if no majority is reachable.
  void runMaintenance() {
    collector.runMaintenance();
    coordinator.rejectIfIsolated();
  }

  /// Returns whether this replica's proposer has no operation in flight. Its decisions may not be
  /// applied locally yet.
  boolean isSettled() {
    return coordinator.isIdle();
  }

  void start(NodeCall call) {
    switch (call.request().operation()) {
      case Operation.Write write -> coordinator.start(call, write.encodedKey());
      case Operation.Get(Bytes encodedKey) -> coordinator.start(call, encodedKey);
      default -> throw new IllegalStateException("not for one key: " + call);
    }
  }

  /// Determines the outcome of a dot that the previous process assigned to a proposal.
  void resume(ProposedDots.ProposedDot dot) {
    coordinator.resume(dot.encodedKey(), dot.version());
  }

  /// Runs a Paxos round on a key so that any undecided proposal for it is completed or superseded.
  void decide(Bytes encodedKey) {
    coordinator.decide(encodedKey, () -> {});
  }

  static boolean requestsSettling(NodeCall call) {
    Operation operation = call.request().operation();
    return (operation instanceof Operation.ScanReplica scan && scan.settles())
        || (operation instanceof ReadChangedKeys keys && keys.settles());
  }

  /// Runs a backup's scan of this replica once its items contain every write that its Paxos
  /// acceptor has helped to decide, and marks the resulting page as settled. If that takes more
  /// than half of the call's remaining time, the scan runs anyway, without the mark.
  void completeDecisions(PartitionDescriptor descriptor, NodeCall call, Consumer<NodeCall> scan) {
    Consumer<Boolean> then = isSettled -> scan.accept(isSettled ? settled(call) : call);
    if (replica.machine().acceptor().count() == 0) {
      then.accept(true);
      return;
    }
    long now = host.monotonicNanos();
    var reader = new AcceptorStateReader(host, descriptor, replica.machine(), PAGE_COUNT.getInt());
    long untilNanos = now + (call.deadlineNanos() - now) / 2;
    new UndecidedPaxosProposals(host, reader, coordinator, untilNanos, then).start();
  }

  private static NodeCall settled(NodeCall call) {
    return InternalCall.of(
        call,
        (result, receipt) ->
            call.answer(
                switch (result) {
                  case Result.ReplicaPage page ->
                      new Result.ReplicaPage(page.page(), page.known(), true);
                  case TrackedChanges changes ->
                      new TrackedChanges(changes.state(), changes.page(), changes.position(), true);
                  default -> result;
                },
                receipt));
  }

  void receive(NodeId from, ByteReader in) throws MalformedException {
    if (!replica.machine().rules().replica()) {
      throw new MalformedException("a fallback neither promises nor accepts");
    }
    PaxosMessage message = PaxosCodec.read(in);
    check(message);
    switch (message) {
      case PaxosMessage.Prepare _, PaxosMessage.Accept _, PaxosMessage.Commit _ ->
          handleRequest(from, message);
      case PaxosMessage.Answer answer -> coordinator.received(from, answer);
      case PaxosMessage.OfFloor ofFloor -> collector.received(from, ofFloor);
      case PaxosMessage.Adopt _, PaxosMessage.Raise _, PaxosMessage.Drop _ ->
          throw new MalformedException("only a log has that");
    }
  }

  /// Validates the payloads that are opaque to Paxos, before they are logged or used.
  private static void check(PaxosMessage message) throws MalformedException {
    switch (message) {
      case PaxosMessage.Accept accept -> checkProposal(accept.key(), accept.proposal());
      case PaxosMessage.Commit commit -> checkProposal(commit.key(), commit.proposal());
      case PaxosMessage.Promise promise -> Item.decode(promise.view());
      case PaxosMessage.Prepare _,
          PaxosMessage.Accepted _,
          PaxosMessage.Refused _,
          PaxosMessage.Committed _,
          PaxosMessage.Adopt _,
          PaxosMessage.OfFloor _,
          PaxosMessage.Raise _,
          PaxosMessage.Drop _ -> {}
    }
  }

  private static void checkProposal(Bytes key, Bytes proposal) throws MalformedException {
    if (!LeaderlessLogRecord.decode(proposal).encodedKeys().equals(List.of(key))) {
      throw new MalformedException("a proposal for another key");
    }
  }

  /// Logs a request for the acceptor, or drops it; the proposer retransmits.
  ///
  /// A request is dropped if the disk is full, because the remaining space is reserved for records
  /// that free space. It is also dropped if its timestamp is too far ahead. Adopting that timestamp
  /// would let one wrong clock block writes on all replicas until that time.
  private void handleRequest(NodeId from, PaxosMessage request) {
    long ahead = aheadMillis(timestamp(request));
    if (ahead > 0) {
      reportClockSkew(from, ahead);
    } else if (host.hasDiskSpace() && !mayUndoDelete(from, request)) {
      log(from, request);
    }
  }

  /// Returns whether a request commits a value that may since have been deleted without this new
  /// replica's knowledge. It obtains the key's current state by anti-entropy instead.
  private boolean mayUndoDelete(NodeId from, PaxosMessage request) {
    if (!isIncomplete
        || from.equals(host.self())
        || !(request instanceof PaxosMessage.Commit commit)) {
      return false;
    }
    CollectedDeleteGuard guard = replica.core().antiEntropy().deleteGuard();
    return switch (PaxosRecord.proposal(commit.proposal())) {
      case LeaderlessLogRecord.ReplicatedWrite(Write write) -> guard.mayBeDeleted(write.item());
      case LeaderlessLogRecord.Merge(List<TransferredItem> items) ->
          items.stream().map(TransferredItem::item).anyMatch(guard::mayBeDeleted);
      default -> false;
    };
  }

  private void reportClockSkew(NodeId from, long aheadMillis) {
    if (!from.equals(host.self())) {
      LeaderlessMessage rejection = new LeaderlessMessage.ClockSkewRejected(0, aheadMillis);
      host.send(from, out -> LeaderlessCodec.write(out.u8(LeaderlessReplica.PLAIN), rejection));
    }
  }

  private static HybridTime timestamp(PaxosMessage request) {
    return switch (request) {
      case PaxosMessage.Commit commit -> PaxosRecord.proposal(commit.proposal()).time();
      case PaxosMessage.Accept accept -> PaxosRecord.proposal(accept.proposal()).time();
      default -> HybridTime.ZERO;
    };
  }

  /// Logs a Paxos request for this replica's acceptor, which responds once the entry is durable and
  /// applied.
  private void log(NodeId from, PaxosMessage request) {
    HybridTime timestamp = timestamp(request);
    if (request instanceof PaxosMessage.Commit commit
        && PaxosRecord.proposal(commit.proposal())
            instanceof LeaderlessLogRecord.ReplicatedWrite(Write write)) {
      replica.core().decided(write, now());
    }
    replica.core().clock().observe(timestamp, now());
    replica
        .log()
        .append(
            PaxosRecord.encode(request),
            timestamp,
            index -> {
              PaxosMessage answer = replica.machine().acceptor().take(index);
              replica.onFrontierAdvanced().run();
              if (request instanceof PaxosMessage.Commit commit) {
                coordinator.committed(commit.key(), commit.ballot());
              }
              if (answer != null) {
                observe(request, answer);
                send(from, isIncomplete ? withoutHistory(answer) : answer);
              }
            });
  }

  /// Removes the accepted and committed ballots from the Paxos promise of a replica that is joining
  /// or being rebuilt. Such a replica may have copied the record of a decision before the decided
  /// value has reached its item. If it reported that decision, the proposer would consider the
  /// proposal complete, and yet not see its value.
  private static PaxosMessage withoutHistory(PaxosMessage answer) {
    return answer instanceof PaxosMessage.Promise(long id, Ballot ballot, _, _, Bytes view)
        ? new PaxosMessage.Promise(id, ballot, AcceptorState.NOTHING.prepare(ballot), 0, view)
        : answer;
  }

  private void observe(PaxosMessage request, PaxosMessage answer) {
    ReplicaObserver probe = host.probe();
    if (probe == null || !(request instanceof PaxosMessage.OfKey keyed)) {
      return;
    }
    AcceptorKey key = new AcceptorKey(partition, origin, keyed.key());
    if (answer instanceof PaxosMessage.Promise(_, Ballot ballot, var state, long settledBelow, _)) {
      Ballot reported = state.isInDoubt() ? state.accepted() : state.committed();
      probe.steps().promising(key, number(ballot), number(reported), settledBelow);
    } else if (answer instanceof PaxosMessage.Accepted(_, Ballot ballot)) {
      probe.steps().accepting(key, number(ballot));
    }
  }

  private static BallotNumber number(Ballot ballot) {
    return new BallotNumber(ballot.round(), ballot.proposer());
  }

  @Override
  public LeaderlessCapabilities terms() {
    return replica.calls().terms();
  }

  @Override
  public QuorumRounds rounds() {
    return replica.calls().rounds();
  }

  @Override
  public boolean isOnAllReplicas(Item item) {
    Frontier common = replica.core().antiEntropy().common();
    return item.siblings().stream().allMatch(sibling -> common.covers(sibling.dot()));
  }

  @Override
  public List<Marker> markersReplacing(Item item) {
    // Only unconditional puts can be executed twice.
    return terms().table().quorums().conditionalOnly()
        ? List.of()
        : replica.core().markersReplacing(item);
  }

  @Override
  public void store(Bytes encodedKey, Item item, Runnable done) {
    if (aheadMillis(item.time()) <= 0 && host.hasDiskSpace()) {
      merge(TransferredItem.of(encodedKey, item), done);
    }
  }

  /// Passes a request of this replica's Paxos proposer to its own acceptor.
  ///
  /// Requests are normally dropped if the disk is full, but the first proposal of a new write is
  /// logged anyway, like any admitted write. Otherwise the log would skip that write's dot, and
  /// after a crash no replica would know that the write had failed.
  @Override
  public void sendToLocalAcceptor(PaxosMessage request) {
    if (introducesDot(request)) {
      log(host.self(), request);
    } else {
      handleRequest(host.self(), request);
    }
  }

  private boolean introducesDot(PaxosMessage request) {
    if (request instanceof PaxosMessage.Accept accept
        && PaxosRecord.proposal(accept.proposal())
            instanceof LeaderlessLogRecord.ReplicatedWrite(Write write)
        && replica.core().clock().dots().isCurrent(write.dot())
        && write.dot().sequence() > loggedSequence) {
      loggedSequence = write.dot().sequence();
      return true;
    }
    return false;
  }

  @Override
  public void send(NodeId to, PaxosMessage message) {
    if (to.equals(host.self()) && message instanceof PaxosMessage.Answer answer) {
      coordinator.received(to, answer);
    } else {
      host.send(to, out -> PaxosCodec.write(out.u8(replica.channel()), message));
    }
  }

  @Override
  public void item(Bytes encodedKey, Consumer<Item> answer) {
    replica.transferReader().item(encodedKey, answer);
  }

  private Now now() {
    return host.now();
  }

  @Override
  public @Nullable Version assignVersion(HybridTime after) {
    Version version = replica.core().assignVersion(after, now());
    return version == null ? null : ofProposal(version);
  }

  @Override
  public Version renew(Dot dot, HybridTime after) {
    return ofProposal(new Version(replica.core().clock().again(after, now()), dot));
  }

  private Version ofProposal(Version version) {
    return terms().table().quorums().sloppy()
        ? replica.core().clock().asConditional(version, now())
        : version;
  }

  @Override
  public long aheadMillis(HybridTime timestamp) {
    return replica.core().clock().aheadMillis(timestamp, now());
  }

  @Override
  public @Nullable Version appliedVersion(PaxosOperation attempt) {
    NodeCall call = attempt.call;
    return call == null
        ? null
        : replica
            .core()
            .known(attempt.encodedKey, WriteName.of(call.request().envelope().operation()));
  }

  @Override
  public boolean isIdReused(NodeCall call) {
    return call.request().operation() instanceof Operation.Write write
        && replica
            .core()
            .isOfAnother(
                write.encodedKey(),
                WriteName.of(call.request().envelope().operation()),
                ConditionEvaluator.writtenValue(write));
  }

  @Override
  public void settle(Bytes encodedKey, Dot dot, Item known) {
    if (!replica.machine().seen().covers(dot)) {
      merge(new TransferredItem(encodedKey, known, Frontier.of(dot)), () -> {});
    }
  }

  @Override
  public void recordConflicts(Bytes encodedKey, Item known) {
    if (replica.machine().rules().lost(encodedKey, Item.NOTHING, known).isEmpty()) {
      return;
    }
    merge(TransferredItem.of(encodedKey, known), () -> {});
  }

  private void merge(TransferredItem item, Runnable done) {
    LeaderlessLogRecord.Merge record = new LeaderlessLogRecord.Merge(List.of(item));
    replica.core().clock().observe(record.time(), now());
    replica
        .log()
        .append(
            record,
            _ -> {
              replica.onFrontierAdvanced().run();
              done.run();
            });
  }

  @Override
  public void answer(
      NodeCall call, Result result, List<NodeId> answered, PaxosOperation operation) {
    Result named =
        result instanceof Result.Found(Item item)
            ? new Result.Found(
                replica
                    .calls()
                    .scans()
                    .withReservedDots(operation.encodedKey, item, operation.view))
            : result;
    call.answer(named, replica.calls().receipts().ofDecision(call, result, answered, operation));
  }

  void close() {
    collector.close();
    coordinator.close();
  }
}

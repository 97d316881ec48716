package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.HybridTime;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.io.Loop;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.node.strategy.leaderless.state.LeaderlessRoles;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.leaderless.state.PaxosRecord;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.paxos.AcceptorGarbageCollection.GarbageCollectionEvent;
import dev.gamut.replication.paxos.PaxosMessage;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Drives a leaderless replica that is joining, rebuilding or leaving. Detects when it has copied
/// or handed over all required state, and then asks the catalog to advance to the next epoch.
///
/// Items are transferred by anti-entropy; this class copies the acceptor states. [DotGapRepair]
/// closes the gaps that former replicas leave.
///
/// A joining replica queries replicas first, and runs a full sync from a handoff node only for
/// writes that no replica has. In a multi-leader table, it copies from other sites only if no local
/// replica remains. Until it is a replica, its promises report no earlier ballots, because its
/// items may lack those decisions. On a last-writer-wins table, it also copies the latest accepted
/// timestamp, because its frontier covers collected tombstones but not their timestamps.
///
/// A leaving replica completes its writes in flight and accepts no new ones. It leaves when the
/// others have seen all its writes, its proposals are decided, its clients have their responses,
/// and its successor has its conflict log.
///
/// A handoff node that becomes a replica first hands off its writes (*retiring*), and starts empty.
/// One that leaves the cluster does so too (*withdrawing*); only `--lost` discards those writes. A
/// damaged replica that is leaving has nothing to hand off, a damaged joining replica starts again,
/// and a damaged handoff node restarts empty with a new origin.
final class ReplicaMoveTask {
  private static final long POLL_NANOS = 100_000_000;

  /// The interval at which a catalog change is suggested again, because a suggestion can be lost.
  private static final Limit SUGGEST_NANOS =
      new Limit(
          "leaderless.move-suggestion",
          Duration.ofMillis(500),
          Duration.ofMillis(1),
          Duration.ofMillis(200));

  /// How long a replica move may block a quorum before it is canceled. In the move's last phase,
  /// quorums must include the joining node, so they are blocked if that node is unreachable.
  private static final long BLOCKED_NANOS_MAX = Duration.ofSeconds(3).toNanos();

  private static final RarePath EARLY_CANCEL = new RarePath("leaderless.blocked-move");

  private static final Limit STATES_MAX = new Limit("paxos.move-page-count", 512, 1, 4);

  private static final int REQUEST = 0;

  /// The message type of a page of Paxos acceptor states that is sent to a joining or rebuilding
  /// replica. Type 1 must not be reused: it denotes such a page without the acceptor's floor, its
  /// promise for all keys at once.
  private static final int PAGE = 4;

  private final ReplicaHost host;
  private final Shared replica;
  private PartitionDescriptor descriptor;
  private final AcceptorStateReader stateReader;
  private final ReplicaStatePager scan;
  private final DotGapRepair gapRepair;
  final WriteNumberExchange sequences;
  private final ConflictHandover conflicts;
  private final RemovalTransfer removals;
  private final FeedTransfer changes;
  private Loop.@Nullable Timer timer;
  private long suggestedNanos = Long.MIN_VALUE;
  private int adopting;
  private long lockedEpoch;
  private long unblockedNanos;

  /// The conflict log entries below this number must be handed over before this node leaves; 0
  /// until its items have been handed over.
  private long owedConflicts;

  private boolean closed;

  /// The components shared with the replica.
  ///
  /// @param pageBytesMax the size limit of a page in one message or log record
  /// @param onFrontierAdvanced notifies the protocol that the frontier has advanced
  record Shared(
      LeaderlessStateMachine machine,
      Leaderless core,
      LeaderlessLog log,
      PaxosParticipant paxos,
      int channel,
      int pageBytesMax,
      Runnable onFrontierAdvanced) {}

  ReplicaMoveTask(ReplicaHost host, PartitionDescriptor descriptor, Shared replica) {
    this.host = host;
    this.descriptor = descriptor;
    this.replica = replica;
    this.stateReader =
        new AcceptorStateReader(host, descriptor, replica.machine(), STATES_MAX.getInt());
    this.scan = new ReplicaStatePager(host, this::requestPage);
    this.sequences = new WriteNumberExchange(host, replica);
    this.conflicts = new ConflictHandover(host, replica, descriptor.id());
    this.removals = new RemovalTransfer(host, replica);
    this.changes = new FeedTransfer(host, replica);
    this.gapRepair =
        new DotGapRepair(host, descriptor, replica, new ReplicaStatePager(host, this::requestPage));
    replica.core().antiEntropy().limitFloor(this::reportableFloor);
  }

  /// Returns the lower bound on its future timestamps that a handoff node may report to the
  /// replicas, given the actual bound `floor`. Replicas use that report to decide which tombstones
  /// to discard. The result therefore lags behind `floor` until the node's log of conflicts has
  /// reached a replica, which needs those tombstones to interpret it. This call also advances that
  /// transfer.
  private HybridTime reportableFloor(HybridTime floor) {
    boolean isExempt = ownMove() != null || !host.clusterVersion().isAtLeast(ClusterVersion.V0_6);
    return isExempt
        ? floor
        : conflicts.limit(
            floor,
            descriptor.replicas().stream().filter(node -> !descriptor.isRebuilding(node)).toList());
  }

  /// Restarts from the beginning the transfers with which a replica joins, is rebuilt or leaves.
  /// Called after recovery and in each new epoch.
  void reconfigure(PartitionDescriptor next) {
    descriptor = next;
    replica.machine().identity().cutover().enter(next.epoch());
    unblockedNanos = host.monotonicNanos();
    gapRepair.reconfigure(next);
    sequences.reconfigure(next);
    conflicts.reset();
    owedConflicts = 0;
    suggestedNanos = Long.MIN_VALUE;
    List<NodeId> sourceReplicas = LeaderlessRoles.sourceReplicas(table(), next, host.self());
    removals.start(sourceReplicas);
    changes.start(sourceReplicas);
    scan.start(sourceReplicas);
    if (!sourceReplicas.isEmpty() || ownMove() != null) {
      host.event(
          LogLine.of(
              "replica-moves",
              "partition",
              next.id(),
              "stage",
              LeaderlessRoles.label(next, host.self())));
      schedulePoll();
    }
  }

  /// After a migration's cutover, sends the client write numbers from the replaced table to the
  /// handoff nodes, because the migration copies them only to the replicas.
  void completeMigration() {
    if (!descriptor.peers().fallbacks().isEmpty()) {
      sequences.reconfigure(descriptor);
      sequences.runMaintenance();
    }
  }

  /// Performs periodic work: closes the gaps that former replicas have left in the frontier, sends
  /// the clients' write numbers to peers, and cancels a replica move that blocks a quorum.
  void runMaintenance() {
    if (host.hasDiskSpace()) {
      gapRepair.runMaintenance();
      sequences.runMaintenance();
    }
    if (!isQuorumBlocked()) {
      unblockedNanos = host.monotonicNanos();
    }
    if ((isDue(unblockedNanos, BLOCKED_NANOS_MAX)
            || (suppliesJoiningNode() && EARLY_CANCEL.isTaken()))
        && isDue(suggestedNanos, SUGGEST_NANOS.get())) {
      suggestedNanos = host.monotonicNanos();
      host.suggest(new CatalogChange.AdvanceMove(descriptor.id(), descriptor.epoch(), true));
    }
  }

  /// Returns whether a replica move is all that blocks a quorum: the reachable replicas would form
  /// one of the table's quorums, but the move also requires the joining node, which is unreachable.
  private boolean isQuorumBlocked() {
    NodeId joining = LeaderlessRoles.joiningNode(descriptor);
    if (joining == null || !suppliesJoiningNode() || !host.isUnreachable(joining)) {
      return false;
    }
    QuorumRounds rounds = replica.paxos().rounds();
    LeaderlessCapabilities terms = replica.paxos().terms();
    Quorums quorums = terms.table().quorums();
    int count =
        (int) rounds.reachable().stream().filter(node -> !descriptor.isRebuilding(node)).count();
    return !rounds.reaches(count)
        && List.of(
                quorums.read(),
                quorums.write(),
                terms.majority(),
                terms.replicaCount() + 1 - quorums.write())
            .contains(count);
  }

  private boolean suppliesJoiningNode() {
    return LeaderlessRoles.suppliesJoiningNode(table(), descriptor, host.self());
  }

  /// Returns the move in which this node is joining or leaving the partition, and so is listed
  /// neither as a replica nor as a handoff node; null if there is none.
  private @Nullable Move ownMove() {
    Move move = descriptor.peers().move();
    return move != null && move.guest().equals(host.self()) ? move : null;
  }

  private TableSpec table() {
    return replica.machine().table();
  }

  private void schedulePoll() {
    if (timer != null) {
      timer.cancel();
    }
    timer = host.loop().schedule(host.monotonicNanos() + POLL_NANOS, this::poll);
  }

  private void poll() {
    boolean isCopying = !LeaderlessRoles.sourceReplicas(table(), descriptor, host.self()).isEmpty();
    if (closed || (ownMove() == null && !isCopying)) {
      return;
    }
    boolean done = isCopying ? hasJoined() : hasLeft();
    if (done && isDue(suggestedNanos, SUGGEST_NANOS.get())) {
      suggestedNanos = host.monotonicNanos();
      ReplicaObserver probe = host.probe();
      if (probe != null && isCopying) {
        probe.steps().joining(descriptor, replica.core().seen());
      } else if (probe != null) {
        probe.steps().leaving(descriptor, replica.core().seen());
      }
      long epoch = descriptor.epoch();
      host.suggest(
          ownMove() == null
              ? new CatalogChange.Rebuilt(descriptor.id(), epoch, host.self())
              : new CatalogChange.AdvanceMove(descriptor.id(), epoch, false));
    }
    schedulePoll();
  }

  private boolean isDue(long sinceNanos, long everyNanos) {
    return sinceNanos == Long.MIN_VALUE || host.monotonicNanos() - sinceNanos >= everyNanos;
  }

  private boolean hasLeft() {
    // A withdrawing node ignores Paxos messages, so a round that a scan started there never ends.
    // It has proposed no write of its own.
    return replica.log().isIdle()
        && (replica.paxos().isSettled() || !LeaderlessRoles.promises(descriptor, host.self()))
        && !replica.core().isBusy()
        && replica.core().antiEntropy().isHandedOver()
        && hasHandedOverConflicts()
        && sequences.isHandedOverTo(
            LeaderlessRoles.targetReplica(table(), descriptor, host.self()));
  }

  /// Hands over the conflict ledger, which may have the only record of the values that this replica
  /// discarded, and returns whether that is complete.
  private boolean hasHandedOverConflicts() {
    owedConflicts = owedConflicts == 0 ? replica.machine().ledger().nextNumber() : owedConflicts;
    return conflicts.isHandedOver(
        owedConflicts, List.of(LeaderlessRoles.targetReplica(table(), descriptor, host.self())));
  }

  private boolean hasJoined() {
    if (!removals.proceed() || !changes.proceed() || !replica.core().antiEntropy().isCaughtUp()) {
      DefensiveBranch.JOIN_AWAITS_CATCH_UP.taken();
      return false;
    }
    proceedOnceAdopted();
    return scan.isDone()
        && adopting == 0
        && replica.core().seen().coversAll(scan.reportedFrontier());
  }

  private void requestPage(NodeId acceptor, long id, Bytes from) {
    if (acceptor.equals(host.self())) {
      readPage(id, from, page -> handlePage(acceptor, page));
    } else {
      host.send(acceptor, out -> out.u8(replica.channel()).u8(REQUEST).varint(id).bytes(from));
    }
  }

  /// Reads a page of Paxos acceptor states for another replica, after applying all current log
  /// entries.
  ///
  /// The page includes this replica's frontier, which the requester takes as the list of all writes
  /// that this replica has. While this replica is catching up, it can have writes that its frontier
  /// does not list yet. `answer` is then not called, and the requester retries.
  private void readPage(long id, Bytes from, Consumer<AcceptorStateReader.Page> answer) {
    replica
        .log()
        .onceApplied(
            () ->
                stateReader.read(
                    id,
                    from,
                    replica.pageBytesMax(),
                    page -> {
                      if (!closed && !replica.machine().hasUnlistedDots()) {
                        answer.accept(page);
                      }
                    }));
  }

  /// Handles a peer's message that requests, carries or acknowledges replica state other than
  /// items: Paxos acceptor states, client write numbers, the conflict log, removed writes or the
  /// change feed. Drops the message if the disk is full, because the sender retransmits it.
  void receive(NodeId sender, ByteReader in) throws MalformedException {
    if (!host.hasDiskSpace()) {
      return;
    }
    switch (in.u8()) {
      case WriteNumberExchange.PAGE -> sequences.receivePage(sender, in);
      case WriteNumberExchange.ACKNOWLEDGMENT -> sequences.acknowledged(sender, in.varint());
      case REQUEST -> lockAndSendPage(sender, in.varint(), in.bytes());
      case PAGE -> handlePage(sender, AcceptorStateReader.Page.read(in));
      case ConflictHandover.PAGE -> conflicts.receivePage(sender, in.varint(), in.bytes());
      case ConflictHandover.ACKNOWLEDGMENT -> conflicts.acknowledged(in.varint());
      case RemovalTransfer.REQUEST -> removals.sendPage(sender, in.varint(), in.bytes());
      case RemovalTransfer.PAGE -> removals.receivePage(sender, in);
      case FeedTransfer.REQUEST -> changes.sendPage(sender, in.varint(), in.varint(), in.bytes());
      case FeedTransfer.PAGE -> changes.receivePage(sender, in);
      default -> throw new MalformedException("not a message of a replica move");
    }
  }

  private void lockAndSendPage(NodeId to, long id, Bytes from) {
    if (!to.equals(LeaderlessRoles.joiningNode(descriptor))) {
      sendPage(to, id, from);
      return;
    }
    replica.machine().identity().cutover().lock();
    if (lockedEpoch != descriptor.epoch()) {
      lockedEpoch = descriptor.epoch();
      replica.paxos().reconfigure(descriptor);
    }
    host.onceDurable(() -> sendPage(to, id, from));
  }

  private void sendPage(NodeId to, long id, Bytes from) {
    if (!closed) {
      // Send the clients' write numbers first, so that a joining replica logs them before it counts
      // as complete.
      sequences.send(to);
      readPage(
          id, from, page -> host.send(to, out -> page.write(out.u8(replica.channel()).u8(PAGE))));
    }
  }

  private void handlePage(NodeId sender, AcceptorStateReader.Page page) {
    if (!scan.handlePage(sender, page)) {
      gapRepair.handlePage(sender, page);
      return;
    }
    for (GarbageCollectionEvent.Held entry : page.entries()) {
      adopt(new PaxosMessage.Adopt(0, entry.key(), entry.state()));
    }
    adopt(new PaxosMessage.Raise(page.floor()));
  }

  /// Requests the next page of acceptor states, unless an earlier page has yet to be applied, so
  /// that pages do not pile up in memory.
  private void proceedOnceAdopted() {
    if (adopting == 0) {
      scan.proceed();
    }
  }

  private void adopt(PaxosMessage record) {
    adopting++;
    replica
        .log()
        .append(
            PaxosRecord.encode(record),
            HybridTime.ZERO,
            _ -> {
              adopting--;
              proceedOnceAdopted();
            });
  }

  void close() {
    closed = true;
    removals.close();
    changes.close();
    conflicts.reset();
    if (timer != null) {
      timer.cancel();
    }
  }
}

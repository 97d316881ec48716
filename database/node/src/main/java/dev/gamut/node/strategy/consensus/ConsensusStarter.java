package dev.gamut.node.strategy.consensus;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.consensus.Snapshots.SnapshotInstallMarker;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.StrategySettings;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.HardState;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.RaftInitialState;
import dev.gamut.replication.raft.message.RaftMemberLists;
import dev.gamut.storage.journal.RecoveredGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Starts a Raft replica from its recovered state. It determines whether that state is complete,
/// has lost something that the replica acknowledged, or is a partly installed snapshot.
public final class ConsensusStarter {
  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final StateMachine machine;
  private final @Nullable RecoveredGroup group;
  private final StrategySettings settings;
  private final NonVotingMarker nonVotingMarker;

  /// Whether the replica has lost data that it acknowledged, and must catch up before it votes, as
  /// recorded by the [NonVotingMarker].
  private boolean behind;

  public ConsensusStarter(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      StateMachine machine,
      @Nullable RecoveredGroup group,
      StrategySettings settings) {
    this.host = host;
    this.descriptor = descriptor;
    this.machine = machine;
    this.group = group;
    this.settings = settings;
    this.nonVotingMarker = new NonVotingMarker(host, descriptor.id());
  }

  /// Returns the state record to leave in the journal when a replica leaves its Raft group. If the
  /// replica starts on this node again, the record keeps it from voting until it has recovered,
  /// because it has lost its votes and the entries that it acknowledged.
  public static Bytes markOfLeft() {
    return new LogCompaction.GroupState(HardState.INITIAL, SnapshotPoint.ZERO, LogCompaction.LEFT)
        .encode();
  }

  /// Returns whether a replica's journal state is [#markOfLeft].
  public static boolean hasLeft(Bytes state) {
    return state.equals(markOfLeft());
  }

  /// Starts the replica and passes it to `done`. The replica does not vote if its `NonVotingMarker`
  /// records a data loss from which it has not recovered.
  ///
  /// @param installing the marker of a snapshot whose installation was interrupted; null for none
  /// @param applied the position that the state machine has loaded
  public void start(
      @Nullable Bytes installing, AppliedPosition applied, Consumer<@Nullable Replica> done) {
    findMarker(() -> startMarked(installing, applied, done));
  }

  /// Starts a replica that is returning to this node, if the store has recorded its removal but a
  /// crash prevented the journal from doing so. It waits for a snapshot.
  void startPartlyRemoved(Consumer<@Nullable Replica> done) {
    findMarker(() -> rebuild("was being removed", groupState(), done));
  }

  private void findMarker(Runnable next) {
    nonVotingMarker.find(
        loss -> {
          behind = loss > groupState().recovered();
          next.run();
        });
  }

  /// Converts the replica of a `local` table into a Raft group with one member. Its whole log must
  /// be applied and flushed. The log is truncated before the Raft state is written, so a crash
  /// leaves either a local replica, or a Raft replica whose log has no entries in the local format.
  public void startFromLocal(AppliedPosition applied) {
    SnapshotPoint point = new SnapshotPoint(applied.index(), applied.term(), applied.time());
    var groupState =
        new LogCompaction.GroupState(new HardState(applied.term(), null, applied.index()), point);
    restartLog(
        groupState,
        new RaftTermReader(host::readLog),
        applied,
        replica -> host.replaceWith(requireNonNull(replica)));
  }

  private void startMarked(
      @Nullable Bytes installing, AppliedPosition applied, Consumer<@Nullable Replica> done) {
    if (installing == null && applied.index() == 0 && isBlank()) {
      startBlank(done);
      return;
    }
    LogCompaction.GroupState groupState = groupState();
    if (group != null && group.damaged()) {
      // A replica that started without state has no journal records until its first snapshot is
      // installed.
      rebuild(
          group.isLost() && behind ? "was being rebuilt" : "has damaged records", groupState, done);
      return;
    }
    if (installing != null) {
      resumeInstalling(SnapshotInstallMarker.decode(installing), groupState, done);
      return;
    }
    RaftTermReader reader = new RaftTermReader(host::readLog);
    long last = group == null ? 0 : group.lastIndex();
    if (last < applied.index()) {
      host.store()
          .get(
              StoreKeys.installed(descriptor.id()),
              installed -> {
                Runnable restart = () -> restartLog(groupState, reader, applied, done);
                if (isWiped(groupState) && applied.encode().equals(installed)) {
                  markBehindIfSuspect(restart);
                } else {
                  markBehind("has applied more than its log holds", restart);
                }
              });
      return;
    }
    reader.read(
        group,
        () ->
            repairMembership(
                groupState,
                reader,
                repaired ->
                    markBehindIfSuspect(() -> finishCheckingTerm(repaired, reader, applied, done))),
        () -> rebuild("has records that cannot be read", groupState, done));
  }

  /// Corrects the stored Raft membership after a crash. An uncommitted (pending) membership is
  /// persisted before its log entry. If the crash lost that entry, the last membership entry that
  /// is actually in the log applies instead.
  private static void repairMembership(
      LogCompaction.GroupState groupState,
      RaftTermReader reader,
      Consumer<LogCompaction.GroupState> next) {
    RaftMemberLists lists = groupState.state().members();
    RaftMemberLists.Listed pending = lists == null ? null : lists.pending();
    if (lists == null || pending == null || reader.has(pending.index(), pending.term())) {
      next.accept(groupState);
      return;
    }
    RaftMemberLists.Listed committed = lists.committed();
    reader.findMembers(
        Math.max(committed.index(), groupState.point().index()) + 1,
        null,
        found ->
            next.accept(
                groupState.with(
                    groupState.state().withMembers(new RaftMemberLists(committed, found)))));
  }

  /// Returns whether the log was discarded to install a Raft snapshot, and the node stopped before
  /// it started a new log. The replica has then acknowledged nothing since the snapshot, so it has
  /// lost nothing. In contrast, a damaged log may have had acknowledged entries beyond the applied
  /// position.
  private boolean isWiped(LogCompaction.GroupState groupState) {
    return groupState.point().index() == 0 && (group == null || group.lastIndex() == 0);
  }

  /// Returns whether the replica has no stored state, and must ask the other replicas whether it
  /// has lost data. It cannot assume that its group is new if it belongs to the catalog, because an
  /// empty disk looks the same in a new and an old cluster. Nor can it if it has moved to this
  /// node, because it may have been here before.
  private boolean isBlank() {
    if (group == null) {
      boolean isCatalog = descriptor.id().equals(PartitionId.CATALOG);
      return behind
          || (isCatalog && membership().voters().size() > 1)
          || descriptor.hasJoined(host.self());
    }
    return group.isLost() || (behind && !group.damaged() && group.lastIndex() == 0);
  }

  /// Returns whether the replica is moving to this node, in which case an empty state is expected.
  boolean isMovingHere() {
    Move move = descriptor.peers().move();
    return move != null && move.brings(host.self());
  }

  /// Starts a replica that has no stored state. Only the other replicas know whether it is new or
  /// has lost its data. Until they respond, the `NonVotingMarker` prevents it from voting, even
  /// across restarts.
  ///
  /// A replica that had left its group waits for a snapshot. It must not assume that the group is
  /// new: an outdated catalog may list only this replica, or others that have also left.
  private void startBlank(Consumer<@Nullable Replica> done) {
    LogCompaction.GroupState groupState = groupState();
    boolean hadLeft = groupState.recovered() == LogCompaction.LEFT;
    if (group != null && !hadLeft && !isMovingHere()) {
      host.event(
          LogLine.of(
              "replica-lost",
              "partition",
              descriptor.id(),
              "reason",
              "the replica is missing from this node's disk and is being recovered from the"
                  + " other nodes"));
    }
    RaftInitialState.Standing standing =
        hadLeft ? RaftInitialState.Standing.INSTALLING : RaftInitialState.Standing.BLANK;
    Runnable startReplica =
        () -> finish(start(groupState, standing, null), AppliedPosition.START, groupState, done);
    if (behind) {
      startReplica.run();
    } else {
      behind = true;
      nonVotingMarker.set(descriptor.id(), groupState.recovered() + 1, startReplica);
    }
  }

  /// Starts a replica whose snapshot installation was interrupted. It waits for another snapshot.
  /// If its term and vote are intact, it still votes in elections, and compares candidates with the
  /// end of the log that it discarded for the snapshot.
  private void resumeInstalling(
      @Nullable SnapshotPoint discardedLogEnd,
      LogCompaction.GroupState groupState,
      Consumer<@Nullable Replica> done) {
    if (discardedLogEnd == null
        || behind
        || isSuspect()
        || discardedLogEnd.term() > groupState.state().term()) {
      rebuild("was being rebuilt", groupState, done);
    } else {
      finish(rebuilding(groupState, discardedLogEnd), AppliedPosition.START, groupState, done);
    }
  }

  private void markBehindIfSuspect(Runnable next) {
    if (isSuspect() && !behind) {
      markBehind("is in a journal that lost records, possibly including its latest", next);
    } else {
      next.run();
    }
  }

  /// Returns whether this replica may have lost its latest journal records without a trace, because
  /// the journal is known to have lost records of other partitions. Such a replica must catch up
  /// before it votes. Always false if its Raft group has at most two voters, because that group
  /// could elect no leader without it.
  private boolean isSuspect() {
    return group != null && group.suspect() && membership().voters().size() > 2;
  }

  /// Restarts the log, empty, after the applied position, and then finishes starting the replica.
  /// The journal must know where the log starts before it accepts the next entry.
  private void restartLog(
      LogCompaction.GroupState groupState,
      RaftTermReader reader,
      AppliedPosition applied,
      Consumer<@Nullable Replica> done) {
    SnapshotPoint point = new SnapshotPoint(applied.index(), applied.term(), applied.time());
    new LogCompaction(host, groupState, settings.entriesKept()).restart(point);
    finishCheckingTerm(groupState.with(point), reader, applied, done);
  }

  /// Finishes starting the replica, as a non-voter if its record of term and vote was lost. That
  /// record is always durable before the entries of its term, so a log entry with a later term
  /// proves the loss. The replica must not vote again in the terms that it has forgotten.
  private void finishCheckingTerm(
      LogCompaction.GroupState groupState,
      RaftTermReader reader,
      AppliedPosition applied,
      Consumer<@Nullable Replica> done) {
    long term = Math.max(applied.term(), reader.lastTerm());
    if (term > groupState.state().term()) {
      LogCompaction.GroupState raised = groupState.with(groupState.state().inTerm(term));
      markBehind("has lost its term and vote", () -> finishWithLog(raised, reader, applied, done));
    } else {
      finishWithLog(groupState, reader, applied, done);
    }
  }

  private void finishWithLog(
      LogCompaction.GroupState groupState,
      RaftTermReader reader,
      AppliedPosition applied,
      Consumer<@Nullable Replica> done) {
    finish(
        stateWithLog(groupState, groupState.point(), reader, applied), applied, groupState, done);
  }

  /// Starts a replica that neither votes nor counts toward a quorum until a leader has rebuilt it.
  private void rebuild(
      String reason, LogCompaction.GroupState groupState, Consumer<@Nullable Replica> done) {
    markBehind(
        reason + ": waits for a snapshot",
        () -> finish(rebuilding(groupState, null), AppliedPosition.START, groupState, done));
  }

  private void markBehind(String reason, Runnable next) {
    host.event(LogLine.of("replica-behind", "partition", descriptor.id(), "reason", reason));
    behind = true;
    nonVotingMarker.set(descriptor.id(), groupState().recovered() + 1, next);
  }

  private LogCompaction.GroupState groupState() {
    return groupState(descriptor, group);
  }

  private static LogCompaction.GroupState groupState(
      PartitionDescriptor descriptor, @Nullable RecoveredGroup group) {
    Bytes state = group == null ? Bytes.EMPTY : group.state();
    if (state.isEmpty()) {
      return new LogCompaction.GroupState(HardState.INITIAL, SnapshotPoint.ZERO);
    }
    try {
      return LogCompaction.GroupState.decode(state);
    } catch (MalformedException e) {
      throw new IllegalStateException("the state of " + descriptor.id() + " is unreadable", e);
    }
  }

  private RaftInitialState stateWithLog(
      LogCompaction.GroupState groupState,
      SnapshotPoint point,
      RaftTermReader reader,
      AppliedPosition applied) {
    boolean empty = reader.runs().isEmpty();
    return new RaftInitialState(
        host.self(),
        membership(),
        groupState.state(),
        point,
        reader.runs(),
        empty ? point.index() : reader.lastIndex(),
        empty ? point.time() : reader.lastTime(),
        Math.max(applied.index(), point.index()),
        standingWithLog(),
        null,
        settings.raft(),
        host.seed());
  }

  private RaftInitialState.Standing standingWithLog() {
    if (behind) {
      return RaftInitialState.Standing.BEHIND;
    }
    return group != null && group.suspect()
        ? RaftInitialState.Standing.SUSPECT
        : RaftInitialState.Standing.WHOLE;
  }

  private RaftInitialState rebuilding(
      LogCompaction.GroupState groupState, @Nullable SnapshotPoint discardedLogEnd) {
    return start(groupState, RaftInitialState.Standing.INSTALLING, discardedLogEnd);
  }

  /// Returns the state with which Raft starts when the replica has no usable log. The stored term,
  /// vote and membership are retained.
  private RaftInitialState start(
      LogCompaction.GroupState groupState,
      RaftInitialState.Standing standing,
      @Nullable SnapshotPoint discardedLogEnd) {
    return new RaftInitialState(
        host.self(),
        membership(),
        groupState.state().withCommit(0),
        SnapshotPoint.ZERO,
        List.of(),
        0,
        HybridTime.ZERO,
        0,
        standing,
        discardedLogEnd,
        settings.raft(),
        host.seed());
  }

  /// Returns the voters with which a replica would start.
  public static List<NodeId> voters(
      PartitionDescriptor descriptor, @Nullable RecoveredGroup group) {
    boolean isCatalog = descriptor.id().equals(PartitionId.CATALOG);
    return membership(
            descriptor, group, isCatalog ? NodeSettings.CATALOG_VOTERS_MAX : Integer.MAX_VALUE)
        .voters();
  }

  private Membership membership() {
    return membership(descriptor, group, settings.votersMax());
  }

  /// Returns the membership with which a Raft replica starts: the persisted one, if the membership
  /// has ever changed. Otherwise the members are the replicas in the catalog, plus the source of a
  /// replica move that the group has yet to remove.
  private static Membership membership(
      PartitionDescriptor descriptor, @Nullable RecoveredGroup group, int votersMax) {
    RaftMemberLists known = groupState(descriptor, group).state().members();
    if (known != null) {
      return known.latest().members();
    }
    List<NodeId> first = new ArrayList<>(descriptor.replicas());
    Move move = descriptor.peers().move();
    if (move != null && move.stage() == Move.Stage.REMOVING) {
      first.add(move.from());
    }
    return RaftMembershipReconciler.of(first, votersMax);
  }

  private void finish(
      RaftInitialState start,
      AppliedPosition applied,
      LogCompaction.GroupState groupState,
      Consumer<@Nullable Replica> done) {
    ConsensusReplica replica =
        new ConsensusReplica(
            host,
            descriptor,
            machine,
            new ConsensusReplica.Origin(start, applied, groupState, settings));
    done.accept(replica);
    replica.start();
  }
}

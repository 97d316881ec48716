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
import dev.gamut.replication.raft.message.InitialState;
import dev.gamut.replication.raft.message.MemberLists;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.storage.journal.RecoveredGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Brings a replica under Raft to life, and finds out what it is worth: all that it ever said it
/// had, less than that, or a snapshot that was being installed when the node stopped.
public final class ConsensusStarter {
  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final StateMachine machine;
  private final @Nullable RecoveredGroup group;
  private final StrategySettings tuning;
  private final NonVotingMarker behindMark;

  /// Whether the replica does not vote until it has caught up; the mark in the store says so.
  private boolean behind;

  public ConsensusStarter(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      StateMachine machine,
      @Nullable RecoveredGroup group,
      StrategySettings tuning) {
    this.host = host;
    this.descriptor = descriptor;
    this.machine = machine;
    this.group = group;
    this.tuning = tuning;
    this.behindMark = new NonVotingMarker(host, descriptor.id());
  }

  /// The record that the journal keeps of a replica that has left its group. Should it begin again,
  /// it does not vote before it has recovered: it knows neither its votes any more nor what it had
  /// acknowledged.
  public static Bytes markOfLeft() {
    return new LogCompaction.Kept(HardState.INITIAL, SnapshotPoint.ZERO, LogCompaction.LEFT)
        .encode();
  }

  /// @param state that the journal keeps of a replica
  public static boolean hasLeft(Bytes state) {
    return state.equals(markOfLeft());
  }

  /// @param installing the mark of a snapshot that was being installed when the node stopped
  /// @param applied what the machine has loaded
  public void start(
      @Nullable Bytes installing, AppliedPosition applied, Consumer<@Nullable Replica> done) {
    behindMark.find(
        loss -> {
          behind = loss > kept().recovered();
          startMarked(installing, applied, done);
        });
  }

  /// Starts a group of one from the state of a local replica, whose whole log is applied and
  /// flushed. The log is truncated before the Raft state is written, so a crash leaves either a
  /// local replica or a Raft replica without local entries.
  public void startFromLocal(AppliedPosition applied) {
    SnapshotPoint point = new SnapshotPoint(applied.index(), applied.term(), applied.time());
    var kept =
        new LogCompaction.Kept(new HardState(applied.term(), null, applied.index(), null), point);
    restartLog(
        kept,
        new TermReader(host::readLog),
        applied,
        replica -> host.replaceWith(requireNonNull(replica)));
  }

  private void startMarked(
      @Nullable Bytes installing, AppliedPosition applied, Consumer<@Nullable Replica> done) {
    if (installing == null && applied.index() == 0 && isBlank()) {
      startBlank(done);
      return;
    }
    LogCompaction.Kept kept = kept();
    if (group != null && group.damaged()) {
      // A blank replica has no records until its first snapshot is installed.
      rebuild(group.isLost() && behind ? "was being rebuilt" : "has damaged records", kept, done);
      return;
    }
    if (installing != null) {
      resumeInstalling(SnapshotInstallMarker.decode(installing), kept, done);
      return;
    }
    TermReader reader = new TermReader(host::readLog);
    long last = group == null ? 0 : group.lastIndex();
    if (last < applied.index()) {
      host.store()
          .get(
              StoreKeys.installed(descriptor.id()),
              installed -> {
                Runnable restart = () -> restartLog(kept, reader, applied, done);
                if (isWiped(kept) && applied.encode().equals(installed)) {
                  doubt(restart);
                } else {
                  fallBehind("has applied more than its log holds", restart);
                }
              });
      return;
    }
    reader.read(
        group,
        () ->
            mendMembers(
                kept,
                reader,
                mended -> doubt(() -> finishUnlessForgetful(mended, reader, applied, done))),
        () -> rebuild("has records that cannot be read", kept, done));
  }

  /// A list of members is durable before its entry. Was it to take the place of an earlier one, and
  /// the entry was lost in a crash, then the log still has the earlier one, which is in force.
  private static void mendMembers(
      LogCompaction.Kept kept, TermReader reader, Consumer<LogCompaction.Kept> next) {
    MemberLists lists = kept.state().members();
    MemberLists.Listed pending = lists == null ? null : lists.pending();
    if (lists == null || pending == null || reader.has(pending.index(), pending.term())) {
      next.accept(kept);
      return;
    }
    MemberLists.Listed committed = lists.committed();
    reader.findMembers(
        Math.max(committed.index(), kept.point().index()) + 1,
        null,
        found ->
            next.accept(kept.with(kept.state().withMembers(new MemberLists(committed, found)))));
  }

  /// Whether the journal has forgotten the log for a snapshot, and knows of no other: the node
  /// stopped when that was installed, and has acknowledged nothing since. A log that lost its end
  /// may have reached further than what is applied.
  private boolean isWiped(LogCompaction.Kept kept) {
    return kept.point().index() == 0 && (group == null || group.lastIndex() == 0);
  }

  /// Whether nothing is here, and nothing says that the group is new. The catalog's group may be
  /// new, or as old as the cluster: an empty disk looks the same. And a replica that has moved here
  /// may have been here before.
  private boolean isBlank() {
    if (group == null) {
      boolean isCatalog = descriptor.id().equals(PartitionId.CATALOG);
      return behind
          || (isCatalog && membership().voters().size() > 1)
          || descriptor.hasJoined(host.self());
    }
    return group.isLost() || (behind && !group.damaged() && group.lastIndex() == 0);
  }

  /// Whether the replica is being moved here, and so was not here when the disk was last empty.
  private boolean isOnItsWay() {
    Move move = descriptor.peers().move();
    return move != null && move.brings(host.self());
  }

  /// The others know whether this replica ever had something. Until they have told, the mark keeps
  /// it from voting, however often it restarts.
  ///
  /// One that had left its group waits for a snapshot. It must not take the group for a new one: a
  /// catalog of before it left may name it alone, or others that have left as well.
  private void startBlank(Consumer<@Nullable Replica> done) {
    LogCompaction.Kept kept = kept();
    boolean hadLeft = kept.recovered() == LogCompaction.LEFT;
    if (group != null && !hadLeft && !isOnItsWay()) {
      host.event(
          LogLine.of(
              "replica-lost",
              "partition",
              descriptor.id(),
              "reason",
              "the replica is missing from this node's disk and is being recovered from the"
                  + " other nodes"));
    }
    InitialState.Standing standing =
        hadLeft ? InitialState.Standing.INSTALLING : InitialState.Standing.BLANK;
    Runnable begin = () -> finish(start(kept, standing, null), AppliedPosition.START, kept, done);
    if (behind) {
      begin.run();
    } else {
      behind = true;
      behindMark.set(descriptor.id(), kept.recovered() + 1, begin);
    }
  }

  /// It waits for a snapshot; by the log that it gave up for one it votes, if its votes are all
  /// known.
  private void resumeInstalling(
      @Nullable SnapshotPoint givenUp, LogCompaction.Kept kept, Consumer<@Nullable Replica> done) {
    if (givenUp == null || behind || isSuspect() || givenUp.term() > kept.state().term()) {
      rebuild("was being rebuilt", kept, done);
    } else {
      finish(rebuilding(kept, givenUp), AppliedPosition.START, kept, done);
    }
  }

  private void doubt(Runnable next) {
    if (isSuspect() && !behind) {
      fallBehind("is in a journal that lost records, possibly including its latest", next);
    } else {
      next.run();
    }
  }

  /// A disk that lost records of others may have lost the last ones of this group, and nothing
  /// shows it. Where the others are enough to elect a leader this one waits until it has all that
  /// is committed.
  private boolean isSuspect() {
    return group != null && group.suspect() && membership().voters().size() > 2;
  }

  /// The journal must know where the log goes on before the next entry comes.
  private void restartLog(
      LogCompaction.Kept kept,
      TermReader reader,
      AppliedPosition applied,
      Consumer<@Nullable Replica> done) {
    SnapshotPoint point = new SnapshotPoint(applied.index(), applied.term(), applied.time());
    new LogCompaction(host, kept, tuning.entriesKept()).restart(point);
    finishUnlessForgetful(kept.with(point), reader, applied, done);
  }

  /// A log is never durable before the term that it belongs to: when it is of a later term than the
  /// state beside it, the record of term and vote was lost, and the replica may not vote again in
  /// terms that it has forgotten.
  private void finishUnlessForgetful(
      LogCompaction.Kept kept,
      TermReader reader,
      AppliedPosition applied,
      Consumer<@Nullable Replica> done) {
    long term = Math.max(applied.term(), reader.lastTerm());
    if (term > kept.state().term()) {
      HardState state = new HardState(term, null, kept.state().commit(), kept.state().members());
      LogCompaction.Kept raised = kept.with(state);
      fallBehind("has lost its term and vote", () -> finishWhole(raised, reader, applied, done));
    } else {
      finishWhole(kept, reader, applied, done);
    }
  }

  private void finishWhole(
      LogCompaction.Kept kept,
      TermReader reader,
      AppliedPosition applied,
      Consumer<@Nullable Replica> done) {
    finish(whole(kept, kept.point(), reader, applied), applied, kept, done);
  }

  /// It neither votes nor counts until a leader has sent it everything.
  private void rebuild(String why, LogCompaction.Kept kept, Consumer<@Nullable Replica> done) {
    fallBehind(
        why + ": waits for a snapshot",
        () -> finish(rebuilding(kept, null), AppliedPosition.START, kept, done));
  }

  private void fallBehind(String why, Runnable next) {
    host.event(LogLine.of("replica-behind", "partition", descriptor.id(), "reason", why));
    behind = true;
    behindMark.set(descriptor.id(), kept().recovered() + 1, next);
  }

  private LogCompaction.Kept kept() {
    return kept(descriptor, group);
  }

  private static LogCompaction.Kept kept(
      PartitionDescriptor descriptor, @Nullable RecoveredGroup group) {
    Bytes state = group == null ? Bytes.EMPTY : group.state();
    if (state.isEmpty()) {
      return new LogCompaction.Kept(HardState.INITIAL, SnapshotPoint.ZERO);
    }
    try {
      return LogCompaction.Kept.decode(state);
    } catch (MalformedException e) {
      throw new IllegalStateException("the state of " + descriptor.id() + " is unreadable", e);
    }
  }

  private InitialState whole(
      LogCompaction.Kept kept, SnapshotPoint point, TermReader reader, AppliedPosition applied) {
    boolean empty = reader.runs().isEmpty();
    return new InitialState(
        host.self(),
        membership(),
        kept.state(),
        point,
        reader.runs(),
        empty ? point.index() : reader.lastIndex(),
        empty ? point.time() : reader.lastTime(),
        Math.max(applied.index(), point.index()),
        behind ? InitialState.Standing.BEHIND : InitialState.Standing.WHOLE,
        null,
        tuning.raft(),
        host.seed());
  }

  private InitialState rebuilding(LogCompaction.Kept kept, @Nullable SnapshotPoint givenUp) {
    return start(kept, InitialState.Standing.INSTALLING, givenUp);
  }

  /// Begins without a log.
  private InitialState start(
      LogCompaction.Kept kept, InitialState.Standing standing, @Nullable SnapshotPoint givenUp) {
    return new InitialState(
        host.self(),
        membership(),
        new HardState(kept.state().term(), kept.state().vote(), 0, kept.state().members()),
        SnapshotPoint.ZERO,
        List.of(),
        0,
        HybridTime.ZERO,
        0,
        standing,
        givenUp,
        tuning.raft(),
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
    return membership(descriptor, group, tuning.votersMax());
  }

  /// The log says who the members are once they have changed. Until then they are the replicas of
  /// the catalog, and the one that the group is to remove.
  private static Membership membership(
      PartitionDescriptor descriptor, @Nullable RecoveredGroup group, int votersMax) {
    MemberLists known = kept(descriptor, group).state().members();
    if (known != null) {
      return known.latest().members();
    }
    List<NodeId> first = new ArrayList<>(descriptor.replicas());
    Move move = descriptor.peers().move();
    if (move != null && move.stage() == Move.Stage.REMOVING) {
      first.add(move.from());
    }
    return GroupMembers.of(first, votersMax);
  }

  private void finish(
      InitialState start,
      AppliedPosition applied,
      LogCompaction.Kept kept,
      Consumer<@Nullable Replica> done) {
    ConsensusReplica replica =
        new ConsensusReplica(
            host, descriptor, machine, new ConsensusReplica.Origin(start, applied, kept, tuning));
    done.accept(replica);
    replica.begin();
  }
}

package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Value;
import dev.gamut.model.internal.ReplicaOrigins;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.ConflictWriteAhead;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.strategy.leaderless.state.ClientSequences;
import dev.gamut.node.strategy.leaderless.state.LeaderlessRoles;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.leaderless.state.MigrationRecords;
import dev.gamut.node.strategy.leaderless.state.PaxosRecord;
import dev.gamut.node.strategy.leaderless.state.RejectedDots;
import dev.gamut.node.strategy.leaderless.state.ReplicaIdentity;
import dev.gamut.node.strategy.replica.PlainLogEntryReader;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaDataRemoval;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.StrategySettings;
import dev.gamut.node.strategy.replica.UnresponsiveReplicaStub;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.leaderless.state.DotSequence;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessInitialState;
import dev.gamut.replication.paxos.GarbageCollectionConfig;
import dev.gamut.replication.paxos.PaxosMessage;
import dev.gamut.storage.journal.RecoveredGroup;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Starts a leaderless replica. Checks that the journal and the store belong to it, rebuilds the
/// dot log from the journal, and passes the unapplied entries to the new [LeaderlessReplica].
public final class LeaderlessStarter {
  private static final Limit RECENT_WRITES_MAX = new Limit("leaderless.recovered-ids", 1_024, 0, 4);

  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final LeaderlessStateMachine machine;
  private @Nullable RecoveredGroup group;
  private AppliedPosition applied;
  private final int chunkBytes;
  private final ConsistencyCheckConfig checkConfig;
  private final GarbageCollectionConfig collectionConfig;
  private final List<LogEntry> unapplied = new ArrayList<>();
  private final ArrayDeque<LeaderlessInitialState.Left> recentWrites = new ArrayDeque<>();
  private Frontier assigned;
  private HybridTime lastTime;

  /// Prepares to start one leaderless replica.
  ///
  /// @param applied the position that the state machine has loaded
  /// @param tuning the transfer page size, and the settings of consistency checks and acceptor
  ///   garbage collection
  public LeaderlessStarter(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      LeaderlessStateMachine machine,
      @Nullable RecoveredGroup group,
      AppliedPosition applied,
      StrategySettings tuning) {
    this.host = host;
    this.descriptor = descriptor;
    this.machine = machine;
    this.group = group;
    this.applied = applied;
    this.chunkBytes = tuning.snapshotChunkBytes();
    this.checkConfig = tuning.comparing();
    this.collectionConfig = tuning.collecting();
    this.lastTime = applied.time();
    boolean forgetsSequence = Defect.FORGET_SEQUENCE_AT_RESTART.isPlanted();
    this.assigned =
        forgetsSequence ? machine.seen() : machine.seen().join(machine.proposedDots().dots());
  }

  /// Starts the replica from its state in the journal and the store.
  ///
  /// @param done receives the replica, or null if it must wait for a newer catalog
  public void start(Consumer<@Nullable Replica> done) {
    ReplicaIdentity identity = machine.identity();
    ReplicaIdentity.Standing logged =
        group == null ? ReplicaIdentity.Standing.OWN : identity.logged(group.state());
    if (logged == ReplicaIdentity.Standing.NEWER
        || identity.stored() == ReplicaIdentity.Standing.NEWER) {
      host.event(LogLine.of("replica-waits", "partition", descriptor.id(), "for", "catalog"));
      done.accept(null);
      return;
    }
    if (group != null && group.damaged()) {
      // It is also unknown which replica the lost records belonged to.
      startDamaged(
          group.isLost() ? UnresponsiveReplicaStub.LOST : UnresponsiveReplicaStub.UNREADABLE, done);
      return;
    }
    if (logged == ReplicaIdentity.Standing.OLDER) {
      host.event(LogLine.of("replica-forgotten", "partition", descriptor.id(), "from", "journal"));
      host.logReset();
      group = null;
    }
    if (identity.stored() == ReplicaIdentity.Standing.OLDER) {
      host.event(LogLine.of("replica-forgotten", "partition", descriptor.id(), "from", "store"));
      applied = AppliedPosition.START;
      lastTime = applied.time();
      assigned = Frontier.EMPTY;
      Runnable restart = () -> machine.load(() -> startOwn(done));
      host.store()
          .get(
              ConflictWriteAhead.flushedKey(descriptor),
              flushed ->
                  ReplicaDataRemoval.remove(
                      host.store(), descriptor, flushed != null, () -> true, restart));
    } else {
      startOwn(done);
    }
  }

  private void startOwn(Consumer<@Nullable Replica> done) {
    if (group != null) {
      machine.resumeRole(group.state());
    }
    Incarnation incarnation =
        new Incarnation(host, descriptor, machine, group == null ? null : group.state());
    incarnation.enter(descriptor);
    long last = group == null ? 0 : group.lastIndex();
    long first = group == null ? 1 : group.firstIndex();
    if (first > applied.index() + 1) {
      startDamaged("the store is missing writes that the journal no longer retains", done);
    } else if (last < applied.index()) {
      startDamaged("the store has applied writes that are missing from the journal", done);
    } else if (last < first) {
      finish(first, incarnation, done);
    } else {
      new PlainLogEntryReader(host, last, new JournalRecordFragments(last, this::recoverEntry))
          .read(
              first,
              () -> finish(first, incarnation, done),
              () -> startDamaged(UnresponsiveReplicaStub.UNREADABLE, done));
    }
  }

  private void recoverEntry(LogEntry entry) {
    lastTime = entry.time();
    try {
      recordAssignedDot(entry.payload());
    } catch (MalformedException e) {
      throw new IllegalStateException("entry " + entry.index() + " of " + descriptor.id(), e);
    }
    if (entry.index() <= applied.index()) {
      machine.restoreDotLog(entry);
    } else {
      unapplied.add(entry);
    }
  }

  /// Records a dot that this replica assigned, so that it is never assigned again.
  private void recordAssignedDot(Bytes payload) throws MalformedException {
    if (MigrationRecords.isRecord(payload)
        || ClientSequences.isRecord(payload)
        || Defect.FORGET_SEQUENCE_AT_RESTART.isPlanted()) {
      return;
    }
    PaxosMessage request = PaxosRecord.decode(payload);
    if (request == null) {
      if (LeaderlessLogRecord.decode(payload)
          instanceof LeaderlessLogRecord.CoordinatedWrite coordinated) {
        assigned = assigned.with(coordinated.dot());
        addRecentWrite(coordinated);
      }
    } else if (request instanceof PaxosMessage.Accept accept
        && PaxosRecord.proposal(accept.proposal())
            instanceof LeaderlessLogRecord.ReplicatedWrite(Write write)
        && ReplicaOrigins.owner(write.dot().origin()) == descriptor.originOf(host.self())) {
      assigned = assigned.with(write.dot());
    }
  }

  /// While the log is read at startup, remembers the operation ID of a write that this replica
  /// coordinated, because its client may have retried it on another replica. Only the latest ones
  /// are retained.
  private void addRecentWrite(LeaderlessLogRecord.CoordinatedWrite coordinated) {
    if (coordinated.sibling().name().isNone()) {
      return;
    }
    Item.Sibling named =
        new Item.Sibling(
            coordinated.sibling().version(), Value.TOMBSTONE, coordinated.sibling().name());
    recentWrites.add(new LeaderlessInitialState.Left(coordinated.encodedKey(), named));
    if (RECENT_WRITES_MAX.isExceededBy(recentWrites.size())) {
      recentWrites.remove();
    }
  }

  private void finish(long firstIndex, Incarnation incarnation, Consumer<@Nullable Replica> done) {
    // Only recent rejections are remembered, so older writes cannot be assumed to be applied.
    recentWrites.removeIf(
        each ->
            each.sibling().dot().sequence()
                <= assigned.last(each.sibling().dot().origin()) - RejectedDots.RETAINED.get());
    LeaderlessConfig config =
        LeaderlessConfig.defaults().with(chunkBytes, host.limits().namesKeptNanos(), checkConfig);
    Leaderless core =
        new Leaderless(
            new LeaderlessInitialState(
                LeaderlessRoles.replicaSet(machine, descriptor, host.self()),
                config,
                machine.rules(),
                new DotSequence(
                    descriptor.originOf(host.self()), assigned, incarnation::chooseOrigin),
                lastTime,
                descriptor.epoch() == PartitionDescriptor.FIRST_EPOCH,
                lookupsKnownSinceNanos(),
                host.seed() >>> 8,
                machine.tree()));
    LeaderlessReplica replica =
        new LeaderlessReplica(
            host,
            descriptor,
            new RecoveredLeaderlessState(
                core,
                config,
                collectionConfig,
                machine,
                new LeaderlessLog.Start(applied, unapplied, firstIndex),
                List.copyOf(recentWrites),
                incarnation,
                group != null && group.suspect()));
    done.accept(replica);
    replica.start();
  }

  /// Returns the time since which this replica remembers every query for a write's earlier attempts
  /// (lookup) that it has answered. Each answer is a promise not to execute that write, which a
  /// replica cannot keep if it has forgotten it. Earlier queries went to a previous process or, on
  /// a counter table, to the replica that this one replaces.
  private long lookupsKnownSinceNanos() {
    if (group != null) {
      return host.startedNanos();
    }
    boolean isNew = descriptor.epoch() == PartitionDescriptor.FIRST_EPOCH;
    return isNew || !machine.rules().counts() ? Long.MIN_VALUE : host.monotonicNanos();
  }

  private void startDamaged(String reason, Consumer<@Nullable Replica> done) {
    boolean lost = group != null && group.isLost();
    done.accept(new DamagedReplica(host, descriptor, machine.table(), lost, reason));
  }
}

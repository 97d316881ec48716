package dev.gamut.node.strategy.consensus;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.strategy.replica.Applier;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.LogAdoptionPayload;
import dev.gamut.replication.raft.message.HardState;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftInitialState;
import dev.gamut.replication.raft.message.RaftMemberLists;
import dev.gamut.replication.raft.message.RaftRole;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reports the actions of a Raft replica to the [ReplicaObserver], if there is one, until the
/// replica is closed.
final class RaftEventReporter {
  /// The reporter that does nothing, shared by all replicas that have no observer.
  private static final RaftEventReporter NONE = new RaftEventReporter(null, PartitionId.CATALOG);

  private @Nullable ReplicaObserver probe;
  private final PartitionId partition;

  private RaftEventReporter(@Nullable ReplicaObserver probe, PartitionId partition) {
    this.probe = probe;
    this.partition = partition;
  }

  static RaftEventReporter of(@Nullable ReplicaObserver probe, PartitionId partition) {
    return probe == null ? NONE : new RaftEventReporter(probe, partition);
  }

  void started(RaftInitialState start) {
    if (probe != null) {
      List<ReplicaObserver.Run> runs = new ArrayList<>();
      runs.add(new ReplicaObserver.Run(start.snapshot().index(), start.snapshot().term()));
      start.terms().forEach(run -> runs.add(new ReplicaObserver.Run(run.firstIndex(), run.term())));
      probe.started(
          partition,
          new ReplicaObserver.RecoveredState(
              ballot(start.hardState()),
              runs,
              start.lastIndex(),
              start.appliedIndex(),
              start.standing() == RaftInitialState.Standing.INSTALLING,
              start.mustRecover()));
    }
  }

  void appended(Entry entry) {
    if (probe != null) {
      probe.appended(partition, logEntry(entry));
      if (entry.kind() == Entry.Kind.MEMBERS) {
        probe.members(partition, entry.index(), voters(RaftMemberLists.Listed.of(entry).members()));
      }
    }
  }

  void durable(RaftEffect.Persist write) {
    if (probe != null) {
      HardState state = write.state();
      probe.durable(partition, logEntries(write.entries()), state == null ? null : ballot(state));
    }
  }

  void restarted(AppliedPosition position) {
    if (probe != null) {
      probe.restarted(partition, position.index(), position.term());
    }
  }

  void restartedDurably(AppliedPosition position) {
    if (probe != null) {
      probe.restartedDurably(partition, position.index(), position.term());
    }
  }

  void applied(Applier.Applied applied) {
    if (probe != null) {
      probe.applied(partition, applied.entry(), applied.result());
    }
  }

  /// Reports to the observer that the replica has become a candidate or the leader.
  ///
  /// @param members the latest membership in the replica's log
  void roleChanged(RaftEffect.RoleChanged changed, Membership members) {
    if (probe != null && changed.role() == RaftRole.CANDIDATE) {
      probe.campaigns(partition, changed.term(), voters(members));
    } else if (probe != null && changed.role() == RaftRole.LEADER) {
      probe.leads(partition, changed.term(), voters(members));
    }
  }

  void close() {
    probe = null;
  }

  private static ReplicaObserver.Voters voters(Membership members) {
    return new ReplicaObserver.Voters(members.voters(), members.outgoing());
  }

  private static ReplicaObserver.Ballot ballot(HardState state) {
    return new ReplicaObserver.Ballot(state.term(), state.vote());
  }

  static List<LogEntry> logEntries(List<Entry> entries) {
    List<LogEntry> logEntries = new ArrayList<>(entries.size());
    for (Entry entry : entries) {
      logEntries.add(logEntry(entry));
    }
    return logEntries;
  }

  private static LogEntry logEntry(Entry entry) {
    return new LogEntry(entry.index(), entry.term(), entry.time(), payload(entry));
  }

  private static Bytes payload(Entry entry) {
    try {
      return switch (entry.kind()) {
        case NOOP, COMMAND -> entry.payload();
        case MEMBERS -> Bytes.EMPTY;
        case LOST -> logEntry(Entry.read(new ByteReader(entry.payload()))).asLost();
        case JOINED -> {
          LogAdoptionPayload joined = LogAdoptionPayload.decode(entry.payload());
          yield new LogEntry.Joined(
                  joined.node(),
                  joined.hasLostLog(),
                  joined.known(),
                  joined.voters(),
                  joined.isUpgraded())
              .encode();
        }
      };
    } catch (MalformedException e) {
      throw new IllegalStateException("entry " + entry.index() + " cannot be read", e);
    }
  }
}

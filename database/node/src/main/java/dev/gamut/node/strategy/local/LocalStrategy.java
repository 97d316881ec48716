package dev.gamut.node.strategy.local;

import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.strategy.consensus.ConsensusStarter;
import dev.gamut.node.strategy.consensus.ConsensusStrategy;
import dev.gamut.node.strategy.replica.PlainLogEntryReader;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaStrategy;
import dev.gamut.node.strategy.replica.UnresponsiveReplicaStub;
import dev.gamut.storage.journal.RecoveredGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Starts the unreplicated replicas of `local` tables. Once an online migration has replaced such a
/// table, its partitions can move to other nodes, and use Raft from then on.
public final class LocalStrategy implements ReplicaStrategy {
  private final ReplicaStrategy raft = new ConsensusStrategy();

  @Override
  public void start(Recovered replica, Consumer<@Nullable Replica> done) {
    RecoveredGroup group = replica.group();
    if (usesRaft(replica)) {
      raft.start(replica, done);
      return;
    }
    if (replica.isBehindLog()) {
      startDamaged(replica, UnresponsiveReplicaStub.BEHIND, done);
      return;
    }
    if (group == null || group.lastIndex() <= replica.applied().index()) {
      done.accept(replica(replica, List.of()));
      return;
    }
    List<LogEntry> entries = new ArrayList<>();
    new PlainLogEntryReader(replica.host(), group.lastIndex(), entries::add)
        .read(
            replica.applied().index() + 1,
            () -> done.accept(replica(replica, entries)),
            () -> startDamaged(replica, UnresponsiveReplicaStub.UNREADABLE, done));
  }

  /// Returns whether this partition of a `local` table has switched to Raft in order to move. The
  /// journal takes precedence over the catalog, because a node can restart with a catalog from
  /// before the move.
  private static boolean usesRaft(Recovered replica) {
    RecoveredGroup group = replica.group();
    boolean hasLog = group != null && !group.damaged() && group.lastIndex() > 0;
    return (group != null && !group.state().isEmpty())
        || (!hasLog && replica.descriptor().hasJoined(replica.host().self()));
  }

  private static Replica replica(Recovered recovered, List<LogEntry> unapplied) {
    return new LocalReplica(
        recovered.host(),
        recovered.descriptor(),
        recovered.machine(),
        recovered.applied(),
        unapplied,
        (moving, applied) ->
            new ConsensusStarter(
                    recovered.host(), moving, recovered.machine(), null, recovered.settings())
                .startFromLocal(applied));
  }

  /// Starts a replica that has lost data. If it is the partition's only replica, it rejects all
  /// requests (quarantine). If it is the destination of a move, a Raft snapshot rebuilds it.
  @Override
  public void startDamaged(Recovered replica, String reason, Consumer<@Nullable Replica> done) {
    raft.startDamaged(replica, reason, done);
  }
}

package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.MalformedException;
import dev.gamut.model.WriteName;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.strategy.leaderless.state.PaxosRecord;
import dev.gamut.node.strategy.replica.Applier;
import dev.gamut.node.strategy.replica.PendingDependencies;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.paxos.PaxosMessage;
import java.util.ArrayList;
import java.util.List;

/// Delays storing a batch of writes until readers are certain to inherit their causal dependencies
/// ([PendingDependencies]). It covers only the writes that this leaderless replica coordinates, or
/// commits through Paxos. Any other write comes from a node that has already done the same.
final class DependencyGate implements Applier.Gate {
  private final PendingDependencies pending;
  private final List<WriteName> writes = new ArrayList<>();

  DependencyGate(PendingDependencies pending) {
    this.pending = pending;
  }

  /// Records a write of the batch that is being applied, so that its causal dependencies are
  /// activated for readers before the batch is stored.
  void applied(Write write) {
    writes.add(write.sibling().name());
  }

  @Override
  public boolean holds(List<Applier.Applied> batch, Runnable resume) {
    boolean isHeld = false;
    if (pending.exist()) {
      batch.forEach(each -> addIfCommit(each.entry()));
      isHeld = pending.activate(List.copyOf(writes), resume);
    }
    writes.clear();
    return isHeld;
  }

  private void addIfCommit(LogEntry entry) {
    try {
      if (PaxosRecord.decode(entry.payload()) instanceof PaxosMessage.Commit commit
          && PaxosRecord.proposal(commit.proposal())
              instanceof LeaderlessLogRecord.ReplicatedWrite(Write write)) {
        applied(write);
      }
    } catch (MalformedException e) {
      throw new IllegalStateException("entry " + entry.index() + " cannot be read", e);
    }
  }
}

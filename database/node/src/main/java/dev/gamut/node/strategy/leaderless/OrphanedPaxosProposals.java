package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableCopy;
import dev.gamut.model.internal.ReplicaOrigins;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.paxos.AcceptorState;

/// Completes the Paxos proposals that this replica has accepted from replicas that have since left
/// the partition. Such a write may have been acknowledged without being in any item. It is normally
/// completed by the next Paxos operation on its key, but a migration would miss it.
///
/// One pass over the acceptor's states per epoch is enough, because former replicas make no more
/// proposals.
final class OrphanedPaxosProposals {
  private static final Limit PAGE_COUNT = new Limit("paxos.orphan-page-count", 512, 1, 3);
  private static final int PAGE_BYTES = 256 << 10;

  private final LeaderlessStateMachine machine;
  private final PaxosParticipant paxos;
  private final AcceptorStateReader reader;
  private PartitionDescriptor descriptor;

  /// The epochs in which the last search for undecided proposals of former replicas started, and in
  /// which it completed.
  private long startedEpoch;

  private long completedEpoch;
  private boolean isClosed;

  OrphanedPaxosProposals(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      LeaderlessStateMachine machine,
      PaxosParticipant paxos) {
    this.machine = machine;
    this.paxos = paxos;
    this.descriptor = descriptor;
    this.reader = new AcceptorStateReader(host, descriptor, machine, PAGE_COUNT.getInt());
  }

  void reconfigure(PartitionDescriptor next) {
    descriptor = next;
  }

  /// Returns whether every undecided proposal of a former replica that this acceptor holds has been
  /// passed to this replica's proposer for completion.
  boolean areFinished() {
    return descriptor.peers().former().isEmpty() || completedEpoch == descriptor.epoch();
  }

  /// Starts to scan the acceptor's states and complete the orphaned proposals, unless that has been
  /// done in this epoch or the partition's replicas are changing.
  void finish() {
    boolean isSettled = !TableCopy.isChangingReplicas(descriptor);
    if (isSettled && !areFinished() && startedEpoch != descriptor.epoch()) {
      startedEpoch = descriptor.epoch();
      read(Bytes.EMPTY, startedEpoch);
    }
  }

  private void read(Bytes from, long epoch) {
    reader.read(
        epoch,
        from,
        PAGE_BYTES,
        page -> {
          if (isClosed || epoch != descriptor.epoch()) {
            return;
          }
          page.entries().stream()
              .filter(entry -> isOrphan(entry.state()))
              .forEach(entry -> paxos.decide(entry.key()));
          Bytes next = page.next();
          if (next == null) {
            completedEpoch = epoch;
          } else {
            read(next, epoch);
          }
        });
  }

  private boolean isOrphan(AcceptorState state) {
    if (!state.isInDoubt()) {
      return false;
    }
    Frontier unseen = DotGapRepair.dots(state).minus(machine.seen());
    return !ReplicaOrigins.ownedBy(descriptor.peers().former(), unseen).isEmpty();
  }

  void close() {
    isClosed = true;
  }
}

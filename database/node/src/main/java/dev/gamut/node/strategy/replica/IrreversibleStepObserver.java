package dev.gamut.node.strategy.replica;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.lock.ClaimId;
import java.util.Map;

/// Observes the irreversible actions of a node's replicas that appear in no replicated log, such as
/// acknowledging a write or discarding tombstones, so that a simulation can check their
/// preconditions. A server has no observer.
public interface IrreversibleStepObserver {
  /// What a leaderless replica or handoff node has durably applied, as reported to the simulator.
  ///
  /// @param seen the writes that it has applied
  /// @param unlisted the highest dot of each origin that is applied but may be missing from `seen`
  /// @param lockedFor if its table is the source of a migration, the last cutover attempt that has
  ///   locked it; 0 for none
  /// @param openedFor if its table is the target of a migration, the last cutover attempt that has
  ///   marked it as complete; 0 for none
  record LeaderlessProgress(Frontier seen, Frontier unlisted, long lockedFor, long openedFor) {}

  /// One key of one Paxos acceptor.
  ///
  /// @param origin identifies the replica within its partition
  record AcceptorKey(PartitionId partition, long origin, Bytes key) {}

  /// A Paxos ballot. Both parts are unsigned, and the round is the more significant.
  record BallotNumber(long round, long proposer) {}

  /// The journal is about to discard the entries of a partition before `firstIndex`.
  void compacting(PartitionId partition, long firstIndex);

  /// A replica of an ordered partition has applied its log up to `index`, and its state machine has
  /// `state` in memory.
  void reached(PartitionId partition, long index, Map<String, Bytes> state);

  /// A single-leader replica is about to acknowledge the write in this log entry.
  ///
  /// @param copies the number of replicas that the table requires to have it
  void acknowledging(PartitionId partition, long index, long term, int copies);

  /// A leaderless replica is about to respond to an atomic read that has found this write.
  ///
  /// @param copies the number of replicas that the read requires to have it
  void returning(PartitionId partition, Dot write, int copies);

  /// Reports the state of a leaderless replica after it has applied more of its log.
  void progressed(PartitionId partition, LeaderlessProgress progress);

  /// A leaderless replica is about to discard the tombstones of these writes, or a handoff node is
  /// about to discard the copies of them that it stores for unreachable replicas.
  void discarding(PartitionDescriptor partition, Frontier writes);

  /// A leaderless replica that is moving to this node reports to the catalog that it has copied the
  /// data of the other replicas.
  void joining(PartitionDescriptor partition, Frontier seen);

  /// Called when a leaderless replica that is moving off this node reports to the catalog that the
  /// other replicas have all of its data. `seen` has the writes that it has applied.
  void leaving(PartitionDescriptor partition, Frontier seen);

  /// A Paxos acceptor is about to send a promise.
  ///
  /// @param reported the highest ballot that it reports as accepted or decided
  /// @param settledBelow the round below which it may have discarded its state
  void promising(AcceptorKey key, BallotNumber ballot, BallotNumber reported, long settledBelow);

  /// A Paxos acceptor is about to confirm that it has accepted a proposal.
  void accepting(AcceptorKey key, BallotNumber ballot);

  /// A replica has found this version of an item expired, and is about to request its deletion.
  void expiring(PartitionId partition, Bytes key, Version version);

  /// A linearizable read is about to omit this item, because it has expired.
  ///
  /// @param logMillis the time of the last entry that the replica has applied
  void omitting(PartitionId partition, Bytes key, Item expired, long logMillis);

  /// The leader of the lock table confirms the renewal of a lock's lease.
  ///
  /// @param ageNanos the time since the request arrived, by the clock of the leader
  void renewed(ClaimId claim, long ageNanos);
}

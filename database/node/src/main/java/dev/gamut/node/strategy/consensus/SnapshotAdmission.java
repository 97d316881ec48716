package dev.gamut.node.strategy.consensus;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.StrategySettings;
import dev.gamut.replication.raft.message.RaftCodec;
import dev.gamut.replication.raft.message.RaftMessage.InstallSnapshot;
import dev.gamut.replication.raft.message.RaftMessage.SnapshotDeferred;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Limits how many Raft snapshots a node receives concurrently: a replica starts to install one
/// only when it holds one of its node's snapshot slots.
///
/// If no slot is free, the first chunk is discarded and the leader is asked to wait. The replica
/// keeps its old state until then. Three kinds of snapshots need no slot: those of the catalog,
/// those of one chunk, and those from a release before 0.5.0, which cannot be deferred.
final class SnapshotAdmission {
  /// The number of chunks up to which an incoming snapshot counts as small. A node limits the
  /// concurrent small and large snapshots separately, so that a small one never waits for a large
  /// one.
  private static final Limit SMALL_CHUNKS_MAX =
      new Limit("consensus.small-snapshot-chunks", 64, 0, 4);

  /// The number of maintenance rounds without a chunk after which an incoming snapshot stops
  /// counting against the node's limit on concurrent snapshots. Rounds are counted instead of time,
  /// so that a pause of this node does not count.
  private static final Limit IDLE_ROUNDS_MAX = new Limit("consensus.snapshot-idle-rounds", 5, 1, 2);

  /// For how many election timeouts a replica asks the leader to postpone a snapshot, because its
  /// node is already receiving as many as it may. The request is repeated in every maintenance
  /// round.
  private static final int DEFERRAL_TIMEOUTS = 3;

  private enum State {
    NONE,
    REQUESTED,
    QUEUED,
    HELD,
    /// The replica released its snapshot slot because no chunks arrived, but the transfer may
    /// resume.
    LAPSED
  }

  /// Identifies the latest snapshot for which this replica requested permission (a slot) from its
  /// node.
  private record Offer(NodeId from, long term, long snapshotId) {}

  private final ReplicaHost host;
  private final boolean isCatalog;
  private final StrategySettings settings;
  private final BiConsumer<NodeId, InstallSnapshot> admitted;
  private State state = State.NONE;
  private @Nullable Offer offer;

  /// The snapshot's first chunk, retained until the node answers the request for a snapshot slot.
  private @Nullable InstallSnapshot firstChunk;

  private boolean isLarge;
  private int idleRounds;

  /// Identifies the current request for a snapshot slot; responses to earlier ones are ignored.
  private long requestId;

  SnapshotAdmission(
      ReplicaHost host,
      PartitionId partition,
      StrategySettings settings,
      BiConsumer<NodeId, InstallSnapshot> admitted) {
    this.host = host;
    this.isCatalog = partition.equals(PartitionId.CATALOG);
    this.settings = settings;
    this.admitted = admitted;
  }

  /// Passes a snapshot chunk to Raft if the replica holds a snapshot slot or needs none. Otherwise
  /// requests a slot and, if none is free, asks the leader to postpone the snapshot.
  void receive(NodeId from, InstallSnapshot chunk, long currentTerm) {
    boolean needsSlot = chunk.estimatedBytes() > 0 && !isCatalog && chunk.term() >= currentTerm;
    if (!needsSlot || state == State.HELD) {
      admitted.accept(from, chunk);
      return;
    }
    offer = new Offer(from, chunk.term(), chunk.snapshotId());
    if (state == State.QUEUED) {
      defer();
      return;
    }
    firstChunk = chunk;
    if (state != State.REQUESTED) {
      state = State.REQUESTED;
      isLarge = chunk.estimatedBytes() > SMALL_CHUNKS_MAX.get() * settings.snapshotChunkBytes();
      long id = ++requestId;
      host.requestSnapshotSlot(isLarge, isGranted -> answered(id, isGranted));
    }
  }

  private void answered(long id, boolean isGranted) {
    if (id != requestId) {
      return;
    }
    InstallSnapshot chunk = firstChunk;
    firstChunk = null;
    state = isGranted ? State.HELD : State.QUEUED;
    idleRounds = 0;
    host.transfer().setWaiting(!isGranted);
    if (!isGranted) {
      defer();
    } else if (chunk == null) {
      send(0);
    } else {
      admitted.accept(requireNonNull(offer).from(), chunk);
    }
  }

  /// Records that a chunk is being installed, so that the replica keeps its snapshot slot, or takes
  /// it back if it was released as idle.
  void progressed() {
    idleRounds = 0;
    if (state == State.LAPSED) {
      state = State.HELD;
      host.occupySnapshotSlot(isLarge);
    }
  }

  /// Releases a snapshot slot that has been idle for too long. While the replica waits for a slot,
  /// asks the leader again to postpone the snapshot, or stops waiting if that leader is gone.
  ///
  /// @param hasLeader whether the replica knows a leader of `currentTerm`
  void runMaintenance(long currentTerm, boolean hasLeader) {
    if (state == State.HELD && IDLE_ROUNDS_MAX.isExceededBy(++idleRounds)) {
      release();
      state = State.LAPSED;
    } else if (state == State.QUEUED) {
      if (hasLeader && currentTerm <= requireNonNull(offer).term()) {
        defer();
      } else {
        release();
      }
    }
  }

  /// Releases this replica's slot for an incoming snapshot, so that another replica can receive
  /// one, or withdraws its request for a slot.
  void release() {
    if (state != State.NONE) {
      state = State.NONE;
      requestId++;
      firstChunk = null;
      host.transfer().setWaiting(false);
      host.releaseSnapshotSlot();
    }
  }

  private void defer() {
    send(DEFERRAL_TIMEOUTS * settings.raft().electionTimeoutMinNanos());
  }

  private void send(long waitNanos) {
    Offer latest = requireNonNull(offer);
    SnapshotDeferred message = new SnapshotDeferred(latest.term(), latest.snapshotId(), waitNanos);
    host.send(latest.from(), out -> RaftCodec.write(out, message));
  }
}

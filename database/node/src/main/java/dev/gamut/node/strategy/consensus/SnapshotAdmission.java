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

/// Starts an incoming snapshot only when the replica holds one of its node's snapshot slots.
///
/// If no slot is free, the first chunk is discarded and the leader is asked to wait. The replica
/// keeps its old state until then. Three kinds of snapshots need no slot: those of the catalog,
/// those of one chunk, and those from a release before 0.5.0, which cannot be deferred.
final class SnapshotAdmission {
  /// A snapshot of at most this many chunks is small.
  private static final Limit SMALL_CHUNKS_MAX =
      new Limit("consensus.small-snapshot-chunks", 64, 0, 4);

  /// Maintenance rounds without progress after which the slot is released. Rounds are counted
  /// instead of time, so that a pause of this node does not count.
  private static final Limit IDLE_ROUNDS_MAX = new Limit("consensus.snapshot-idle-rounds", 5, 1, 2);

  /// A deferral lasts this many election timeouts, and is renewed in every maintenance round.
  private static final int DEFERRAL_TIMEOUTS = 3;

  private enum State {
    NONE,
    REQUESTED,
    QUEUED,
    HELD,
    /// The slot was released for lack of progress, but the transfer may resume.
    LAPSED
  }

  /// The identity of the latest snapshot that needed a slot.
  private record Offer(NodeId from, long term, long snapshotId) {}

  private final ReplicaHost host;
  private final boolean isCatalog;
  private final StrategySettings settings;
  private final BiConsumer<NodeId, InstallSnapshot> admitted;
  private State state = State.NONE;
  private @Nullable Offer offer;

  /// The first chunk, until the request for a slot is answered.
  private @Nullable InstallSnapshot firstChunk;

  private boolean isLarge;
  private int idleRounds;

  /// Identifies the current request; responses to earlier ones are ignored.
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

  /// Passes a chunk on, now or when a free slot has been granted, or defers its snapshot.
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

  /// Records that a chunk is being installed.
  void progressed() {
    idleRounds = 0;
    if (state == State.LAPSED) {
      state = State.HELD;
      host.occupySnapshotSlot(isLarge);
    }
  }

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

  /// Releases the slot, or withdraws the request for one.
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

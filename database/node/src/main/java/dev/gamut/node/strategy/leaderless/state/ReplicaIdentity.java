package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;

/// Records which replica the local state of a leaderless partition belongs to, and its last epoch.
///
/// A node that rejoins a partition or changes its role is a new replica with a later origin. It
/// must not use its earlier state, even if it stopped before that state was deleted. A node that
/// restarts with an older catalog must not return to an epoch that it has left, because other
/// replicas rely on that.
///
/// The journal has a [ReplicaMarker], and the store has the state record `origin`: `origin varint`.
///
/// The marker is the state of the partition's journal group. Older markers end after two or three
/// fields.
///
///     origin varint · epoch varint · handoff node u8 · dot origin varint · shut down u8
///     · unlocked for a move u8 · handed over u8 · converged frontier, if any
///
/// The dot origin is the origin or, from cluster version 1, 2^41 + origin × 2^16 + a random u16.
public final class ReplicaIdentity {
  private static final String ORIGIN = "origin";

  private final Store store;
  private final Bytes key;
  private final long origin;
  private final PartitionDescriptor partition;
  private final CutoverLock cutover = new CutoverLock();
  private boolean isHandoffNode;
  private boolean saved;
  private Standing stored = Standing.OWN;

  /// How recovered state relates to the catalog's descriptor of the partition.
  public enum Standing {
    /// The recovered state belongs to the replica that the catalog assigns to this node.
    OWN,
    /// The recovered state belongs to an earlier replica of the partition on this node, and must be
    /// discarded.
    OLDER,
    /// The recovered state is from a later catalog than the one that this node has now.
    NEWER
  }

  ReplicaIdentity(Store store, PartitionDescriptor partition, NodeId self) {
    this.store = store;
    this.key = StoreKeys.state(partition, ORIGIN);
    this.origin = partition.originOf(self);
    this.partition = partition;
    this.isHandoffNode = !LeaderlessRoles.isReplica(partition, self);
  }

  void save(Store.Batch batch) {
    if (!saved) {
      saved = true;
      batch.put(key, new ByteWriter(9).varint(origin).take());
    }
  }

  void load(Runnable done) {
    store.get(
        key,
        found -> {
          stored = found == null ? Standing.OWN : standing(originIn(found));
          saved = found != null && stored == Standing.OWN;
          done.run();
        });
  }

  /// Returns whether the state in the store belongs to this replica, an earlier one or a later one.
  public Standing stored() {
    return stored;
  }

  /// Returns the [ReplicaMarker] that this replica stores with its log when it enters the epoch of
  /// the given descriptor.
  public ReplicaMarker mark(PartitionDescriptor in) {
    return new ReplicaMarker(
        origin, in.epoch(), isHandoffNode, origin, false, false, false, Frontier.EMPTY);
  }

  public CutoverLock cutover() {
    return cutover;
  }

  public boolean isHandoffNode() {
    return isHandoffNode;
  }

  /// Restores from the log's `ReplicaMarker` whether this node was a handoff node in the previous
  /// process. The catalog cannot tell for a node that is withdrawing from the partition: it may be
  /// a handoff node, or a replica whose move was canceled.
  void resumeRole(Bytes mark) {
    if (!mark.isEmpty()) {
      ReplicaMarker marker = ReplicaMarker.decode(mark);
      isHandoffNode |= marker.origin() == origin && marker.isHandoffNode();
    }
  }

  /// Returns whether the log that was recovered from the journal belongs to the replica that the
  /// catalog assigns to this node, to an earlier replica, or to a later catalog than this node has.
  /// `mark` is the log's encoded [ReplicaMarker]. A log without one is from the partition's first
  /// epoch.
  public Standing logged(Bytes mark) {
    boolean first = partition.epoch() == PartitionDescriptor.FIRST_EPOCH;
    if (mark.isEmpty()) {
      return first ? Standing.OWN : Standing.OLDER;
    }
    Standing standing = standing(ReplicaMarker.decode(mark).origin());
    return standing == Standing.OWN && ReplicaMarker.isLater(mark, partition.epoch())
        ? Standing.NEWER
        : standing;
  }

  private Standing standing(long recordedOrigin) {
    if (recordedOrigin == origin || Defect.REJOIN_WITH_OLD_STATE.isPlanted()) {
      return Standing.OWN;
    }
    return recordedOrigin < origin ? Standing.OLDER : Standing.NEWER;
  }

  private static long originIn(Bytes record) {
    try {
      return new ByteReader(record).varint();
    } catch (MalformedException e) {
      throw new IllegalStateException("whose items these are cannot be read", e);
    }
  }

  /// The state record that a leaderless replica stores with its log in the journal, and reads after
  /// a restart. It outlives a removed replica: the node may restart with an older catalog that
  /// still assigns it the replica, and nothing else shows that it has left.
  ///
  /// It is encoded as `origin varint · epoch varint · handoff node u8 · dot origin varint · stopped
  /// u8 · unlocked u8 · released u8 · converged frontier, unless empty`. Release 0.5.0 writes two
  /// or three of these fields, and ignores the others.
  ///
  /// @param origin the ID that the catalog assigned to the replica
  /// @param epoch the latest version of the partition's replica set that the replica has used
  /// @param isHandoffNode whether the node only stores writes for unreachable replicas
  /// @param dotOrigin the ID under which the replica last numbered its writes. It can differ from
  ///   `origin`, because a replica switches to another ID if it might otherwise reuse a number, as
  ///   after a crash
  /// @param isStopped whether the process that numbered those writes shut down normally
  /// @param isUnlocked whether, in `epoch`, the replica may still form quorums without a node that
  ///   is joining the partition ([CutoverLock])
  /// @param isReleased whether the replica has passed its writes to the others, so that it can be
  ///   discarded and rebuilt
  /// @param converged on add-wins tables, the writes that every replica is known to have received
  public record ReplicaMarker(
      long origin,
      long epoch,
      boolean isHandoffNode,
      long dotOrigin,
      boolean isStopped,
      boolean isUnlocked,
      boolean isReleased,
      Frontier converged) {
    public ReplicaMarker(long origin, long epoch) {
      this(origin, epoch, false, origin, false, false, false, Frontier.EMPTY);
    }

    public static ReplicaMarker decode(Bytes mark) {
      try {
        ByteReader in = new ByteReader(mark);
        long origin = in.varint();
        return new ReplicaMarker(
            origin,
            in.varint(),
            in.remaining() > 0 && in.bool(),
            in.remaining() > 0 ? in.varint() : origin,
            in.remaining() > 0 && in.bool(),
            in.remaining() > 0 && in.bool(),
            in.remaining() > 0 && in.bool(),
            in.remaining() > 0 ? Frontier.read(in) : Frontier.EMPTY);
      } catch (MalformedException e) {
        throw new IllegalStateException("the mark of a replica cannot be read", e);
      }
    }

    public Bytes encode() {
      ByteWriter out = new ByteWriter(32).varint(origin).varint(epoch);
      out.u8(isHandoffNode ? 1 : 0).varint(dotOrigin);
      out.u8(isStopped ? 1 : 0).bool(isUnlocked).bool(isReleased);
      if (!converged.isEmpty()) {
        converged.write(out);
      }
      return out.take();
    }

    /// Returns whether an encoded marker has a later epoch than `epoch`.
    public static boolean isLater(Bytes mark, long epoch) {
      return !mark.isEmpty() && decode(mark).epoch > epoch;
    }
  }
}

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

/// Whose the state of a leaderless replica is, and in which epoch it was last. A node that takes
/// part in a partition again, or in another role, is another replica, with a later origin: it must
/// not go on with what it had before, even when it stopped before that was gone. And it must not
/// fall back into an older epoch, which others have counted on its having left, because the catalog
/// that it finds when it is restarted is an older one.
///
/// Beside the log: a [ReplicaMarker]; in the store, under `origin`: `origin varint`.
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

  /// The standing of the records that were found, seen from the catalog's description.
  public enum Standing {
    /// It is this replica's.
    OWN,
    /// It is an earlier replica's, and is to be forgotten.
    OLDER,
    /// The catalog is older than that.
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

  /// Of what the store holds.
  public Standing stored() {
    return stored;
  }

  /// The marker beside the log of this replica while it is in an epoch.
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

  /// Keeps the role that this origin had in the last process. The catalog does not tell a handoff
  /// node that withdraws from a replica whose move was canceled.
  void resumeRole(Bytes mark) {
    if (!mark.isEmpty()) {
      ReplicaMarker marker = ReplicaMarker.decode(mark);
      isHandoffNode |= marker.origin() == origin && marker.isHandoffNode();
    }
  }

  /// Of what lies beside a log. Before replicas moved nothing did.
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

  private Standing standing(long of) {
    if (of == origin || Defect.REJOIN_WITH_OLD_STATE.isPlanted()) {
      return Standing.OWN;
    }
    return of < origin ? Standing.OLDER : Standing.NEWER;
  }

  private static long originIn(Bytes record) {
    try {
      return new ByteReader(record).varint();
    } catch (MalformedException e) {
      throw new IllegalStateException("whose items these are cannot be read", e);
    }
  }

  /// The marker beside the log of a leaderless replica: whose log it is, and the epoch in which it
  /// was last, or which it has left. A replica that was dropped leaves it too: its node may be
  /// restarted with an older catalog that still gives the partition a replica there, and with
  /// nothing else to tell that others have counted on its having left.
  ///
  /// `origin varint · epoch varint · handoff node u8 · dot origin varint · stopped u8 · unlocked u8
  /// · released u8 · converged frontier, unless empty`. Release 0.5.0 writes two or three of these
  /// fields, and ignores the others.
  ///
  /// @param dotOrigin the origin of the latest dots that the replica assigned
  /// @param isStopped whether the process that assigned them shut down normally
  /// @param isUnlocked whether its [CutoverLock] is open in that epoch
  /// @param isReleased whether the replica has handed over its writes for a rebuild
  /// @param converged on add-wins tables, writes that every replica has had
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

    /// Whether what lies beside a log is of a later epoch than one.
    public static boolean isLater(Bytes mark, long epoch) {
      return !mark.isEmpty() && decode(mark).epoch > epoch;
    }
  }
}

package dev.gamut.protocol.leaderless.state;

import dev.gamut.base.Defect;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.Version;
import dev.gamut.protocol.leaderless.message.TransferredItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Gives the dots and stamps of a replica's own writes, and judges those of others. Every write is
/// stamped later than all that this replica holds when it is applied, so whatever it supersedes is
/// earlier: nothing gets into the log that was not adopted before, and nothing is adopted that is
/// not believed.
public final class HybridClock {
  /// How long a coordinator does not trust its clock after too many others refused it.
  private static final long DISTRUST_NANOS = 1_000_000_000L;

  /// The bits that are all set in the timestamp of a conditional write to a sloppy table. Other
  /// writes skip those timestamps, so a read can tell them apart for as long as they are stored.
  private static final long CONDITIONAL_BITS = 0xff;

  private final long aheadMillisMax;
  private final DotSequence dots;

  private HybridTime lastTime;
  private BooleanSupplier isVerified = () -> true;
  private long distrustUntilNanos = Long.MIN_VALUE;
  private final ClockRejections rejections;

  /// Whether deletes that are gone may have been stamped later than all that this replica knows,
  /// where that matters: siblings are superseded whatever their stamps.
  private boolean behind;

  public HybridClock(LeaderlessInitialState start, UnresponsiveReplicas unresponsive) {
    this.rejections = new ClockRejections(start.replicaSet(), unresponsive);
    this.aheadMillisMax = start.config().aheadMillisMax();
    this.dots = start.dots();
    this.lastTime = start.time();
    boolean began = start.fresh() || !start.time().equals(HybridTime.ZERO);
    boolean late = start.replicaSet().isReplica() ? start.replicaSet().isTakingOver() : !began;
    this.behind = late && !start.rules().keepsSiblings();
  }

  /// Whether this replica takes part where others did before, and does not know yet how late they
  /// stamped. What it stamped now could lose against a delete that one replica still holds, and win
  /// where that is gone.
  public boolean isBehind() {
    return behind && !Defect.STAMP_BEFORE_TOLD.isPlanted();
  }

  /// It knows, durably.
  public void knows() {
    behind = false;
  }

  public DotSequence dots() {
    return dots;
  }

  /// The version of a new write; null while this node's clock is not believed.
  ///
  /// @param after what its writer has seen
  @Nullable
  public Version next(HybridTime after, Now now) {
    HybridTime stamp = later(after).next(now.wallMillis());
    stamp = isConditional(stamp) ? stamp.next(0) : stamp;
    if (now.monotonicNanos() < distrustUntilNanos || aheadMillis(stamp, now) > 0) {
      return null;
    }
    lastTime = stamp;
    return new Version(stamp, dots.next());
  }

  /// A new stamp of a write that has its dot.
  public HybridTime again(HybridTime after, Now now) {
    lastTime = later(after).next(now.wallMillis());
    return lastTime;
  }

  /// Advances the timestamp of a proposal to the next one that identifies a conditional write.
  public Version asConditional(Version version) {
    HybridTime stamp = new HybridTime(version.time().value() | CONDITIONAL_BITS);
    adopt(stamp);
    return new Version(stamp, version.dot());
  }

  /// Returns whether a timestamp is a result of [#asConditional].
  public static boolean isConditional(HybridTime stamp) {
    return (stamp.value() & CONDITIONAL_BITS) == CONDITIONAL_BITS;
  }

  private HybridTime later(HybridTime time) {
    return time.compareTo(lastTime) > 0 ? time : lastTime;
  }

  /// Another replica did not believe this node's clock.
  public void refused(NodeId by, Now now) {
    if (rejections.areTooFew(by, now)) {
      distrustUntilNanos = now.monotonicNanos() + DISTRUST_NANOS;
    }
  }

  /// How far a stamp is further ahead than is believed; nothing or less for one that is believed.
  public long aheadMillis(HybridTime stamp, Now now) {
    long limit = now.wallMillis() + aheadMillisMax;
    // An unverified clock that precedes the stored timestamps is no basis for a rejection.
    boolean isSlow = lastTime.millis() > limit && !isVerified.getAsBoolean();
    return isSlow ? 0 : stamp.millis() - limit;
  }

  /// Returns whether a write may follow the timestamp of a context or session. Tokens are not
  /// authenticated, so they cannot advance even an unverified clock beyond the permitted skew.
  public boolean acceptsFromClient(HybridTime stamp, Now now) {
    return stamp.millis() <= now.wallMillis() + aheadMillisMax
        || (stamp.compareTo(lastTime) <= 0 && aheadMillis(stamp, now) <= 0);
  }

  /// Sets the test for whether the wall clock has been compared with those of most nodes.
  public void setVerification(BooleanSupplier test) {
    isVerified = test;
  }

  /// No earlier than any stamp given or taken.
  public HybridTime last() {
    return lastTime;
  }

  public void adopt(HybridTime stamp) {
    lastTime = later(stamp);
  }

  /// Adopts the stamps of what is believed. What is stamped too far ahead is not taken from a
  /// replica that took it either; its time comes.
  public List<TransferredItem> believed(List<TransferredItem> items, Now now) {
    List<TransferredItem> believed = new ArrayList<>(items.size());
    for (TransferredItem transferred : items) {
      if (aheadMillis(transferred.item().time(), now) <= 0) {
        adopt(transferred.item().time());
        believed.add(transferred);
      }
    }
    return believed;
  }

  /// The replicas that reject this node's clock. A single one may have a slow clock itself. Only
  /// when no majority is left that may accept this clock, it is wrong, or nobody can tell. Replicas
  /// of other sites are not asked: clocks that are wrong there must not stop this site.
  static final class ClockRejections {
    private static final long KEPT_NANOS = 1_000_000_000L;

    private final ReplicaSet replicaSet;
    private final UnresponsiveReplicas unresponsive;
    private final Map<NodeId, Long> refusedNanos = new TreeMap<>();

    ClockRejections(ReplicaSet replicaSet, UnresponsiveReplicas unresponsive) {
      this.replicaSet = replicaSet;
      this.unresponsive = unresponsive;
    }

    /// Whether no majority is left now that another replica does not believe it.
    boolean areTooFew(NodeId refusing, Now now) {
      refusedNanos.put(refusing, now.monotonicNanos());
      boolean all = Defect.COUNT_CLOCKS_OF_ALL_SITES.isPlanted();
      if (!all && replicaSet.isFar(refusing)) {
        return false;
      }
      List<NodeId> others = all ? replicaSet.others() : replicaSet.nearOthers();
      int believing = replicaSet.isReplica() ? 1 : 0;
      for (NodeId replica : others) {
        Long refused = refusedNanos.get(replica);
        boolean refuses = refused != null && now.monotonicNanos() - refused < KEPT_NANOS;
        believing += refuses || unresponsive.isAway(replica) ? 0 : 1;
      }
      return believing <= (all ? others.size() + 1 : replicaSet.count()) / 2;
    }
  }
}

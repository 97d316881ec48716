package dev.gamut.replication.leaderless.state;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.Version;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.WriteTimestampRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Assigns the dots and timestamps of a replica's writes.
///
/// The clock follows every timestamp within the permitted skew. A later one comes from a wrong
/// clock: it is stored, but orders only the writes of its own key. Until the upgrade from release
/// 0.5.0 has finished, it is rejected instead.
///
/// A coordinator whose timestamps no majority accepts then rejects writes for one second.
public final class HybridClock {
  /// How long a coordinator does not trust its clock after too many others refused it.
  private static final long DISTRUST_NANOS = 1_000_000_000L;

  /// A clock that exceeds the permitted skew by no more than this waits instead of being reset.
  private static final long RESET_MILLIS = 2_000;

  /// The latest timestamp that a client's context or session token can impose on a key. It leaves
  /// room for later writes.
  private static final HybridTime TOKEN_MAX = new HybridTime(1L << 62);

  private final BooleanSupplier isUpgraded;
  private Supplier<HybridTime> stored = () -> HybridTime.ZERO;
  private final long aheadMillisMax;
  private final DotSequence dots;
  private final boolean keepsSiblings;

  private HybridTime lastTime;
  private BooleanSupplier isVerified = () -> true;
  private BooleanSupplier isPartitioned = () -> false;
  private long distrustUntilNanos = Long.MIN_VALUE;
  private final ClockRejections rejections;

  /// Whether collected tombstones may have later timestamps than any that this replica knows. Only
  /// set under last-writer-wins, because siblings are superseded regardless of timestamps.
  private boolean behind;

  HybridClock(
      LeaderlessInitialState start, UnresponsiveReplicas unresponsive, BooleanSupplier isUpgraded) {
    this.isUpgraded = isUpgraded;
    this.rejections = new ClockRejections(start.replicaSet(), unresponsive);
    this.aheadMillisMax = start.config().aheadMillisMax();
    this.dots = start.dots();
    this.lastTime = start.time();
    boolean began = start.fresh() || !start.time().equals(HybridTime.ZERO);
    boolean late = start.replicaSet().isReplica() ? start.replicaSet().isTakingOver() : !began;
    this.keepsSiblings = start.rules().keepsSiblings();
    this.behind = late && !keepsSiblings;
  }

  /// Returns whether this node has joined an existing partition, and has yet to learn its latest
  /// timestamp. A write stamped now could lose to a tombstone that one replica still stores, but
  /// survive on replicas that have collected it.
  public boolean isBehind() {
    return behind;
  }

  /// Records that this node has durably learned the partition's latest timestamp.
  public void knows() {
    behind = false;
  }

  public DotSequence dots() {
    return dots;
  }

  /// Assigns the version of a new write; returns null while this node's clock is not trusted.
  ///
  /// @param after the latest timestamp that the writer has seen, which the new one must follow
  @Nullable
  public Version next(HybridTime after, Now now) {
    return next(after, now, 0);
  }

  /// Assigns a version that is backdated by up to `agoMillis`. Under last-writer-wins, it follows
  /// every timestamp that this clock has observed, such as that of a collected tombstone.
  /// Otherwise, it follows only `after` and the stored timestamps that would remove its value.
  public @Nullable Version next(HybridTime after, Now now, long agoMillis) {
    long wallMillis = Math.max(0, now.wallMillis() - (keepsSiblings ? 0 : agoMillis));
    boolean isOfKey = isFuture(after, now) && isUpgraded.getAsBoolean();
    HybridTime stamp = WriteTimestampRules.next(isOfKey ? lastTime : later(after), wallMillis);
    if (now.monotonicNanos() < distrustUntilNanos || excessMillis(stamp, now) > 0) {
      return null;
    }
    lastTime = stamp;
    HybridTime time = isOfKey ? WriteTimestampRules.next(after, 0) : stamp;
    if (keepsSiblings && agoMillis > 0) {
      HybridTime floor = after.compareTo(stored.get()) > 0 ? after : stored.get();
      HybridTime earlier = WriteTimestampRules.next(floor, Math.max(0, time.millis() - agoMillis));
      time = earlier.millis() < time.millis() ? earlier : time;
    }
    return new Version(time, dots.next());
  }

  /// Returns a new timestamp, later than `after`, for a write that already has a dot.
  public HybridTime again(HybridTime after, Now now) {
    HybridTime stamp = later(after).next(now.wallMillis());
    observe(stamp, now);
    return stamp;
  }

  /// Advances the timestamp of a proposal to the next one that identifies a conditional write.
  public Version asConditional(Version version, Now now) {
    HybridTime stamp = WriteTimestampRules.asConditional(version.time());
    observe(stamp, now);
    return new Version(stamp, version.dot());
  }

  private HybridTime later(HybridTime time) {
    return time.compareTo(lastTime) > 0 ? time : lastTime;
  }

  /// Records that a replica rejected a timestamp of this node as too far ahead. If no majority may
  /// accept this clock, the node assigns no timestamps for a while.
  public void refused(NodeId by, Now now) {
    if (rejections.areTooFew(by, now)) {
      distrustUntilNanos = now.monotonicNanos() + DISTRUST_NANOS;
    }
  }

  /// Returns for how long a peer's timestamp is rejected; zero or less if it can be stored.
  public long aheadMillis(HybridTime stamp, Now now) {
    return isUpgraded.getAsBoolean() ? 0 : excessMillis(stamp, now);
  }

  /// Returns by how much a timestamp exceeds those that this clock may assign.
  public long excessMillis(HybridTime stamp, Now now) {
    long limit = now.wallMillis() + aheadMillisMax;
    // An unverified clock that precedes the stored timestamps is no basis for a rejection.
    boolean isSlow = lastTime.millis() > limit && !isVerified.getAsBoolean();
    return isSlow ? 0 : stamp.millis() - limit;
  }

  /// Returns whether a timestamp is ahead of this clock, and beyond the permitted skew.
  public boolean isFuture(HybridTime stamp, Now now) {
    return stamp.millis() > now.wallMillis() + aheadMillisMax && stamp.compareTo(lastTime) > 0;
  }

  /// Returns whether a write may follow the timestamp of a token. Tokens are not authenticated, so
  /// a future timestamp is accepted only if this clock may be the wrong one, and if the write that
  /// has the timestamp may be unreachable.
  public boolean acceptsFromClient(HybridTime stamp, Now now) {
    return !isFuture(stamp, now)
        || (isUpgraded.getAsBoolean()
            && !isVerified.getAsBoolean()
            && isPartitioned.getAsBoolean()
            && stamp.compareTo(TOKEN_MAX) < 0);
  }

  /// Sets the test for whether most nodes agree on the wall-clock time.
  public void setVerification(BooleanSupplier test) {
    isVerified = test;
  }

  /// Sets the test for whether a node of the partition is unreachable.
  public void setPartitioned(BooleanSupplier test) {
    isPartitioned = test;
  }

  /// Sets the source of the latest stored timestamp to which other values can lose.
  public void setStored(Supplier<HybridTime> latest) {
    stored = latest;
  }

  /// Returns a timestamp after which a write loses to nothing that this replica has stored.
  public HybridTime latest() {
    return later(stored.get());
  }

  /// Adopts a stored timestamp whose time has come, and resets a clock that has proved to be fast.
  /// It then still follows every correct timestamp that it has seen.
  ///
  /// @return whether the clock was reset
  public boolean correct(Now now) {
    HybridTime latest = stored.get();
    if (!isFuture(latest, now)) {
      adopt(latest);
    }
    boolean isFast = excessMillis(lastTime, now) > RESET_MILLIS && isUpgraded.getAsBoolean();
    if (isFast) {
      lastTime = HybridTime.ofMillis(now.wallMillis() + aheadMillisMax);
    }
    return isFast;
  }

  /// Advances the clock for a timestamp that is about to be stored, but not into the future.
  public void observe(HybridTime stamp, Now now) {
    boolean isOfKey = isFuture(stamp, now) && isUpgraded.getAsBoolean();
    lastTime = isOfKey ? lastTime.next(now.wallMillis()) : later(stamp);
  }

  /// Returns the latest timestamp assigned or observed, except for those in the future.
  public HybridTime last() {
    return lastTime;
  }

  public void adopt(HybridTime stamp) {
    lastTime = later(stamp);
  }

  /// Returns the items that can be stored, and observes their timestamps.
  public List<TransferredItem> believed(List<TransferredItem> items, Now now) {
    List<TransferredItem> believed = new ArrayList<>(items.size());
    for (TransferredItem transferred : items) {
      if (aheadMillis(transferred.item().time(), now) <= 0) {
        observe(transferred.item().time(), now);
        believed.add(transferred);
      }
    }
    return believed;
  }

  /// Tracks the replicas that recently rejected this node's timestamps. A single one may have a
  /// slow clock itself, so this clock is distrusted only when no majority remains that may accept
  /// it. Replicas in other sites are ignored, because wrong clocks there must not stop this site.
  static final class ClockRejections {
    private static final long KEPT_NANOS = 1_000_000_000L;

    private final ReplicaSet replicaSet;
    private final UnresponsiveReplicas unresponsive;
    private final Map<NodeId, Long> refusedNanos = new TreeMap<>();

    ClockRejections(ReplicaSet replicaSet, UnresponsiveReplicas unresponsive) {
      this.replicaSet = replicaSet;
      this.unresponsive = unresponsive;
    }

    /// Records a rejection, and returns whether the replicas that may still accept this node's
    /// timestamps are fewer than a majority.
    boolean areTooFew(NodeId refusing, Now now) {
      refusedNanos.put(refusing, now.monotonicNanos());
      if (replicaSet.isFar(refusing)) {
        return false;
      }
      List<NodeId> others = replicaSet.nearOthers();
      int believing = replicaSet.isReplica() ? 1 : 0;
      for (NodeId replica : others) {
        Long refused = refusedNanos.get(replica);
        boolean refuses = refused != null && now.monotonicNanos() - refused < KEPT_NANOS;
        believing += refuses || unresponsive.isAway(replica) ? 0 : 1;
      }
      return believing <= replicaSet.count() / 2;
    }
  }
}

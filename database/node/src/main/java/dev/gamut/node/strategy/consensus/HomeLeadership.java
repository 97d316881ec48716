package dev.gamut.node.strategy.consensus;

import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.internal.HomeSite;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Ranks the replicas of a partition by its table's [HomeSite], and selects those to which a leader
/// should transfer its leadership.
///
/// Each failure of a leader is an outage, so leadership must not follow an unstable node or link.
/// After a better replica has lost leadership, a target must be fit for a hold-down time without
/// interruption. That time doubles whenever such a leader lasts less than a minute. All replicas
/// see the same leader changes, so it does not matter which of them takes over.
final class HomeLeadership {
  private static final long HOLD_DOWN_NANOS_MIN = 2_000_000_000L;
  private static final long HOLD_DOWN_NANOS_MAX = 32 * HOLD_DOWN_NANOS_MIN;
  private static final long STABLE_NANOS = 60_000_000_000L;

  private final NodeId self;
  private final Map<NodeId, Long> fitSinceNanos = new TreeMap<>();
  private HomeSite site = HomeSite.NONE;
  private List<NodeId> order = List.of();
  private long holdDownNanos;
  private long electedNanos;

  HomeLeadership(NodeId self) {
    this.self = self;
  }

  /// Follows the catalog, and returns whether the home site was set, changed or removed.
  boolean update(HomeSite next, PartitionDescriptor descriptor) {
    boolean isChanged = !next.name().equals(site.name());
    site = next;
    order = next.preferredLeaders(descriptor);
    if (isChanged) {
      holdDownNanos = 0;
    }
    return isChanged;
  }

  /// Returns whether the home site determines the leader, because it has a replica.
  boolean applies() {
    return !order.isEmpty() || site.contains(self);
  }

  /// Returns whether the table has a home site, and this node is in another.
  boolean isAway() {
    return site.isSet() && !site.contains(self);
  }

  /// Returns a node's position in the order of preference. All nodes in other sites rank last.
  int rank(NodeId node) {
    int index = order.indexOf(node);
    return index >= 0 ? index : order.size() + (site.contains(node) ? 0 : 1);
  }

  /// Returns whether this replica is the best in the home site apart from `failed`.
  boolean isNextAfter(NodeId failed) {
    return order.stream().filter(node -> !node.equals(failed)).limit(1).anyMatch(self::equals);
  }

  /// Records that another replica has become the leader.
  void leaderChanged(@Nullable NodeId previous, NodeId leader, long nowNanos) {
    if (previous != null && rank(previous) < rank(leader)) {
      holdDownNanos =
          nowNanos - electedNanos >= STABLE_NANOS
              ? HOLD_DOWN_NANOS_MIN
              : Math.clamp(2 * holdDownNanos, HOLD_DOWN_NANOS_MIN, HOLD_DOWN_NANOS_MAX);
    }
    electedNanos = nowNanos;
    fitSinceNanos.clear();
  }

  /// Returns the replicas that should lead instead of this one, best first. The leader must call
  /// this periodically, because it also records since when each has been fit.
  List<NodeId> targets(Predicate<NodeId> isFit, long nowNanos) {
    List<NodeId> fit = order.stream().takeWhile(node -> !node.equals(self)).filter(isFit).toList();
    fitSinceNanos.keySet().retainAll(fit);
    fit.forEach(node -> fitSinceNanos.putIfAbsent(node, nowNanos));
    return fit.stream()
        .filter(node -> nowNanos - fitSinceNanos.getOrDefault(node, nowNanos) >= holdDownNanos)
        .toList();
  }
}

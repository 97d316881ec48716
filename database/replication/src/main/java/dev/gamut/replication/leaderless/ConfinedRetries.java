package dev.gamut.replication.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.NodeId;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent.LookUpRetry;
import dev.gamut.replication.leaderless.message.WriteAttemptScope;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Executes a retry like a first attempt if every node that may have coordinated an earlier attempt
/// rules it out. No other site needs to respond.
///
/// A counter write runs only on the site's first replica, to which the others promise not to
/// execute it. Like a first attempt, it remains subject to that replica's own [RetryPromises].
final class ConfinedRetries {
  private static final Limit LOOKUPS_MAX = new Limit("leaderless.confined-lookups", 256, 0, 2);

  private final LeaderlessState state;
  private final RecentWrites recentWrites;
  private final @Nullable RetryPromises promises;

  /// For each application-supplied operation ID, the nodes that have recently looked it up here.
  private final LinkedHashMap<WriteName, Set<NodeId>> lookups = new LinkedHashMap<>();

  /// The size of [#lookups] after the last eviction. The next one considers only those entries.
  private int retainedCount;

  /// The coordinators of a lookup that started before this time may be outdated.
  private long reconfiguredNanos = Long.MIN_VALUE;

  ConfinedRetries(
      LeaderlessState state, RecentWrites recentWrites, @Nullable RetryPromises promises) {
    this.state = state;
    this.recentWrites = recentWrites;
    this.promises = promises;
  }

  void reconfigure() {
    reconfiguredNanos = state.nowNanos();
  }

  /// Records another node's lookup of a write.
  ///
  /// @param pending the writes that this node is looking up. They are not evicted, because their
  ///   [WriteAttemptScope] reflects only the lookups that preceded them
  void requested(NodeId from, WriteName name, Supplier<Set<WriteName>> pending) {
    if (name.isOfCaller()) {
      lookups.computeIfAbsent(name, _ -> new TreeSet<>()).add(from);
      if (LOOKUPS_MAX.isExceededBy(lookups.size() - retainedCount)) {
        Set<WriteName> needed = pending.get();
        lookups.keySet().stream()
            .limit(retainedCount)
            .filter(it -> !needed.contains(it))
            .toList()
            .forEach(lookups::remove);
        retainedCount = lookups.size();
      }
    }
  }

  /// Returns the confinement that still holds. A lookup from outside shows that a later attempt has
  /// overtaken this one, whose delay over HTTP is otherwise invisible.
  WriteAttemptScope of(LookUpRetry retry) {
    Set<NodeId> nodes = lookups.get(retry.name());
    return nodes == null || retry.confinement().coordinators().containsAll(nodes)
        ? retry.confinement()
        : WriteAttemptScope.NONE;
  }

  /// Ends a lookup that has not found its write, or returns false if that needs other nodes.
  ///
  /// @param neverCame the nodes that have certainly not received the write
  boolean finish(LookUpRetry retry, List<NodeId> neverCame, long begunNanos) {
    WriteAttemptScope site = of(retry);
    NodeId self = state.start().replicaSet().self();
    if (site.coordinators().isEmpty()
        || begunNanos <= reconfiguredNanos
        || !site.coordinators().stream()
            .allMatch(it -> it.equals(self) || neverCame.contains(it))) {
      return false;
    }
    NodeId first = site.coordinators().getFirst();
    if (promises != null && !first.equals(self)) {
      state.add(new LeaderlessEffect.NotFoundHere(retry.call(), first));
      return true;
    }
    boolean isUnused =
        site.isUnused()
            && recentWrites.isCompleteSince(begunNanos)
            && !recentWrites.isUsed(retry.name(), retry.encodedKey());
    long sentNanos = begunNanos - retry.ageNanos() - RetryLookup.MARGIN_NANOS;
    if (!(isUnused || neverCame.contains(self))
        || (promises != null && promises.mayLack(isUnused ? begunNanos : sentNanos))) {
      return false;
    }
    recentWrites.isNew(retry.name());
    state.add(new LeaderlessEffect.NotFound(retry.call()));
    return true;
  }
}

package dev.gamut.replication.leaderless;

import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.RetryLookupResponse;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.RetryLookupResponse.Kind;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// The leases that a last-writer-wins replica grants by responding that it never received a write.
///
/// The holder may execute the write until its lease expires. If another attempt were acknowledged
/// meanwhile, the holder's could replace the client's next write. A replica that has the write
/// grants no more leases, so an acknowledgment waits for at most one lease duration.
///
/// A lease lasts 2 seconds or two round trips, during which the lookups of other nodes wait too. A
/// restarted replica assumes that leases exist.
final class RetryLookupLeases {
  private final LeaderlessState state;
  private final LongSupplier durationNanos;
  private final LinkedHashMap<WriteName, Grants> writes = new LinkedHashMap<>();

  /// For each first attempt of a delete, until when its coordinators rely on their checks.
  private final LinkedHashMap<WriteName, Map<NodeId, Long>> checks = new LinkedHashMap<>();

  private record Lease(NodeId holder, long requestId, long untilNanos) {}

  /// @param first the earliest lookup's lease, which makes other nodes' lookups return `CONTESTED`
  ///   until it expires, even if it is released
  private record Grants(Lease first, Map<NodeId, Lease> held) {}

  RetryLookupLeases(LeaderlessState state, LongSupplier durationNanos) {
    this.state = state;
    this.durationNanos = durationNanos;
  }

  /// Returns whether a response counts only for the duration of a lease.
  boolean expires(RetryLookupResponse response) {
    return !state.start().rules().keepsSiblings()
        && (response.kind() == Kind.NEVER_CAME || response.kind() == Kind.CONTESTED);
  }

  /// Returns the response to a node's lookup, given what this replica knows of the write.
  RetryLookupResponse respond(NodeId to, WriteName name, RetryLookupResponse known) {
    if (known.kind() != Kind.NEVER_CAME) {
      return mayBeHeld(name, List.of(to))
          ? new RetryLookupResponse(known.id(), Kind.UNDER_WAY, known.version(), known.valueHash())
          : known;
    }
    Lease lease = new Lease(to, known.id(), state.nowNanos() + durationNanos.getAsLong());
    Grants grants = recordLookup(name, lease);
    if (state.isUpgraded() && isContested(name, List.of(to))) {
      return new RetryLookupResponse(known.id(), Kind.CONTESTED, Version.NONE);
    }
    // The holder measures its lease from the first request with an ID.
    grants.held().merge(to, lease, (old, next) -> old.requestId() == known.id() ? old : next);
    return known;
  }

  /// Contests other nodes' lookups while a coordinator may execute a first attempt. They then need
  /// its response, which makes it reject that attempt.
  void recordCheck(WriteName name, NodeId coordinator, long untilNanos) {
    while (!checks.isEmpty()
        && Collections.max(checks.firstEntry().getValue().values()) <= state.nowNanos()) {
      checks.pollFirstEntry();
    }
    checks.computeIfAbsent(name, _ -> new TreeMap<>()).merge(coordinator, untilNanos, Math::max);
  }

  private Grants recordLookup(WriteName name, Lease requested) {
    removeExpired();
    Grants grants = writes.get(name);
    if (grants == null || !isValid(grants.first())) {
      grants = new Grants(requested, grants == null ? new TreeMap<>() : grants.held());
      writes.putLast(name, grants);
    }
    return grants;
  }

  /// Removes expired leases. There is no limit on their number, because holders rely on valid ones.
  private void removeExpired() {
    while (!writes.isEmpty() && hasExpired(writes.firstEntry().getValue())) {
      writes.pollFirstEntry();
    }
  }

  private boolean hasExpired(Grants grants) {
    return !isValid(grants.first()) && grants.held().values().stream().noneMatch(this::isValid);
  }

  private boolean isValid(Lease lease) {
    return state.nowNanos() < lease.untilNanos();
  }

  /// Ends the lease of a node that has executed the write. A node that has only yielded (see
  /// [ConcurrentRetryLookups]) retains its lease, because it can resume with the same responses.
  void release(WriteName name, NodeId holder) {
    removeExpired();
    Grants grants = writes.get(name);
    if (grants != null) {
      grants.held().remove(holder);
    }
  }

  /// Returns whether a valid check or first lookup came from none of the given nodes. Unlike
  /// [ConcurrentRetryLookups], this orders the lookups of nodes that cannot reach each other.
  boolean isContested(WriteName name, Collection<NodeId> known) {
    Grants grants = writes.get(name);
    Map<NodeId, Long> checkers = checks.get(name);
    return (grants != null && isValid(grants.first()) && !known.contains(grants.first().holder()))
        || (checkers != null
            && checkers.entrySet().stream()
                .anyMatch(it -> state.nowNanos() < it.getValue() && !known.contains(it.getKey())));
  }

  /// Returns whether any but the given nodes holds a lease from this process.
  boolean isHeld(WriteName name, Collection<NodeId> except) {
    Grants grants = writes.get(name);
    return grants != null
        && grants.held().values().stream()
            .anyMatch(lease -> isValid(lease) && !except.contains(lease.holder()));
  }

  /// Like [#isHeld], but includes the leases that the previous process may have granted.
  boolean mayBeHeld(WriteName name, Collection<NodeId> except) {
    if (state.start().rules().keepsSiblings() || name.isNone()) {
      return false;
    }
    return isHeld(name, except)
        || (state.nowNanos() < state.start().askedSinceNanos() + durationNanos.getAsLong()
            && !except.containsAll(state.start().replicaSet().lookupPeers()));
  }
}

package dev.gamut.protocol.leaderless;

import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.WriteName;
import dev.gamut.protocol.leaderless.message.LeaderlessMessage.RetryLookupResponse;
import dev.gamut.protocol.leaderless.message.LeaderlessMessage.RetryLookupResponse.Kind;
import dev.gamut.protocol.leaderless.state.LeaderlessState;
import java.util.Collection;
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
final class LookupLeases {
  private static final int COUNT_MAX = 8_192;

  private final LeaderlessState state;
  private final LongSupplier durationNanos;
  private final FirstLookups firstLookups = new FirstLookups();
  private final LinkedHashMap<WriteName, Map<NodeId, Lease>> leases = new LinkedHashMap<>();

  private record Lease(long requestId, long untilNanos) {}

  LookupLeases(LeaderlessState state, LongSupplier durationNanos) {
    this.state = state;
    this.durationNanos = durationNanos;
  }

  /// Returns whether a response counts only for the duration of a lease.
  static boolean expires(RetryLookupResponse response) {
    return response.kind() == Kind.NEVER_CAME || response.kind() == Kind.CONTESTED;
  }

  /// Returns the response to a node's lookup, given what this replica knows of the write.
  RetryLookupResponse respond(NodeId to, WriteName name, RetryLookupResponse known) {
    if (known.kind() != Kind.NEVER_CAME) {
      return mayBeHeld(name, List.of(to))
          ? new RetryLookupResponse(known.id(), Kind.UNDER_WAY, known.version(), known.valueHash())
          : known;
    }
    firstLookups.record(name, to, state.nowNanos(), durationNanos.getAsLong());
    if (state.isUpgraded() && isContested(name, List.of(to))) {
      return new RetryLookupResponse(known.id(), Kind.CONTESTED, Version.NONE);
    }
    grant(name, to, known.id());
    return known;
  }

  private void grant(WriteName name, NodeId to, long requestId) {
    while (!leases.isEmpty()
        && (leases.size() >= COUNT_MAX || !isHeld(leases.firstEntry().getKey(), List.of()))) {
      leases.pollFirstEntry();
    }
    // The holder measures its lease from the first request with an ID.
    Lease lease = new Lease(requestId, state.nowNanos() + durationNanos.getAsLong());
    leases
        .computeIfAbsent(name, _ -> new TreeMap<>())
        .merge(to, lease, (old, next) -> old.requestId() == requestId ? old : next);
  }

  /// Ends the lease of a node that has executed the write, or has yielded (see [RivalLookups]).
  void release(WriteName name, NodeId holder) {
    Map<NodeId, Lease> holders = leases.get(name);
    if (holders != null) {
      holders.remove(holder);
    }
  }

  /// See [FirstLookups#isContested].
  boolean isContested(WriteName name, Collection<NodeId> known) {
    return firstLookups.isContested(name, known, state.nowNanos());
  }

  /// Returns whether any but the given nodes holds a lease from this process.
  boolean isHeld(WriteName name, Collection<NodeId> except) {
    Map<NodeId, Lease> holders = leases.get(name);
    return holders != null
        && holders.entrySet().stream()
            .filter(it -> state.nowNanos() < it.getValue().untilNanos())
            .anyMatch(it -> !except.contains(it.getKey()));
  }

  /// Like [#isHeld], but includes the leases that the previous process may have granted.
  boolean mayBeHeld(WriteName name, Collection<NodeId> except) {
    if (state.start().rules().keepsSiblings() || name.isNone()) {
      return false;
    }
    return isHeld(name, except)
        || (state.nowNanos() < state.start().askedSinceNanos() + durationNanos.getAsLong()
            && !except.containsAll(state.start().replicaSet().askedOfNames()));
  }
}

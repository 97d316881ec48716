package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.state.HybridClock;
import dev.gamut.wire.Operation;
import java.util.List;

/// Redirects the writes of a replica whose hybrid clock is in the future, until it is reset.
final class ClockRedirect {
  private ClockRedirect() {}

  /// Redirects a write to a reachable replica of the same site, or returns false.
  static boolean turnAway(NodeCall call, HybridClock clock, ReplicaHost host, QuorumRounds rounds) {
    if (!(call.request().operation() instanceof Operation.Write)
        || clock.excessMillis(clock.last(), host.now()) <= 0) {
      return false;
    }
    List<NodeId> peers =
        rounds.writable().stream().filter(node -> !node.equals(host.self())).toList();
    if (peers.isEmpty()) {
      return false;
    }
    // The choice varies, so that two affected replicas do not keep redirecting to each other.
    LeaderlessScans.sendTo(
        peers.get(RandomSource.seeded(host.monotonicNanos()).below(peers.size())),
        "this replica stores a timestamp that is too far in the future: a node's clock is or was"
            + " wrong; check NTP on the nodes",
        call);
    return true;
  }
}

package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.model.TableSpec;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.protocol.leaderless.message.LeaderlessMessage.RetryLookupRequest;

/// Durably records that another site has looked up an application's write, and may execute it. A
/// delayed attempt that still claims to be confined to this site then needs the other sites too.
record RemoteLookups(ReplicaHost host, ReplicaMoveTask.Shared replica) {
  /// Returns whether a lookup must be logged first, and if so, runs `redeliver` afterwards.
  boolean defers(NodeId from, RetryLookupRequest request, Runnable redeliver) {
    if (!request.name().isOfCaller()
        || !endsConfinement(from)
        || !host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        || !host.hasDiskSpace()
        || replica.core().known(request.encodedKey(), request.name()) != null) {
      return false;
    }
    Bytes record = replica.machine().sequences().recordOfLookup(request.name(), host.wallMillis());
    if (record != null) {
      replica.log().append(record, HybridTime.ZERO, _ -> redeliver.run());
    }
    return record != null;
  }

  /// Counters have [CounterPromises] instead.
  private boolean endsConfinement(NodeId from) {
    LeaderlessCapabilities terms = replica.paxos().terms();
    TableSpec table = terms.table();
    if (replica.machine().rules().counts() || table.quorums().sloppy()) {
      return false;
    }
    return table.strategy().isOfSites()
        ? !terms.descriptor().siteOf(host.self(), table).contains(from)
        : table.quorums().write() == 1;
  }
}

package dev.gamut.node;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.node.recovery.PeerAdmission;
import dev.gamut.node.shard.NodeContext;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Raises the [ClusterVersion] on the catalog leader, once every member that is not lost has
/// announced that it supports the new version. Runs on the first loop.
///
/// A new cluster, to which no client has written, waits only for the members that are running. Its
/// first table thus gets the current formats even if one of the initial nodes has not started.
final class ClusterUpgrade {
  private final NodeContext node;
  private final CatalogProposals proposals;
  private final MemberLiveness liveness;
  private final PeerAdmission peers;
  private final ClusterVersion target;

  ClusterUpgrade(NodeContext node, CatalogProposals proposals, MemberLiveness liveness) {
    this.node = node;
    this.proposals = proposals;
    this.liveness = liveness;
    this.peers = liveness.admission();
    this.target = node.settings().supported();
  }

  void raiseIfSupported() {
    // Wait until the leader has applied its whole log: an unapplied entry could add a member, or be
    // an earlier proposal to raise the version.
    if (isRaised() || !proposals.isIdleLeader() || !isSupported()) {
      return;
    }
    long instance = node.world().entropy().nextLong() | 1;

    proposals.propose(new CatalogChange.RaiseClusterVersion(instance, target));
  }

  /// Returns a retryable error for catalog changes while a new cluster has yet to raise its cluster
  /// version, and otherwise null. The delay ensures that the cluster's first table is created with
  /// the current formats.
  Result.@Nullable Refused check() {
    if (isRaised() || !isUnused() || others().stream().anyMatch(this::isOlder)) {
      return null;
    }
    raiseIfSupported();
    return Result.Refused.forNow(
        Result.Reason.RECOVERING, "the new cluster is determining its version");
  }

  private boolean isRaised() {
    return node.catalog().get().clusterVersion().isAtLeast(target);
  }

  private boolean isSupported() {
    return others().stream()
        .allMatch(
            other ->
                liveness.isAlive(other)
                    ? peers.supports(other, target)
                    : isUnused() && !isOlder(other));
  }

  private boolean isOlder(NodeId other) {
    return peers.hasAnnounced(other) && !peers.supports(other, target);
  }

  private boolean isUnused() {
    Catalog catalog = node.catalog().get();
    return catalog.counters().equals(Catalog.Counters.FIRST);
  }

  private List<NodeId> others() {
    return node.catalog().get().members().stream()
        .filter(member -> member.state() != Member.State.LOST)
        .map(Member::id)
        .filter(id -> !id.equals(node.settings().self()))
        .toList();
  }
}

package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.strategy.leaderless.state.ClientSequences;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.message.WriteAttemptScope;
import dev.gamut.wire.Envelope;
import java.util.List;

/// Determines which nodes must respond to a lookup before it can rule out an earlier attempt of a
/// retried write.
record RetryLookupQuorums(
    ReplicaHost host, LeaderlessCapabilities terms, MergeRules rules, QuorumRounds rounds) {
  /// Returns how many replicas must have a conditional write before its retry is acknowledged, if
  /// an earlier attempt has applied it. That is at least a majority, and more if the table's
  /// quorums require it and that many replicas are reachable.
  ///
  /// @param isReplaced whether a migration has replaced the table, in which case one replica
  ///   suffices
  int decidedCopies(boolean isReplaced) {
    int copies = Math.max(terms.majority(), terms.decisionCopies(true).wanted());
    return isReplaced ? 1 : rounds.reaches(copies) ? copies : terms.majority();
  }

  /// Returns what to do with a retried write that this replica has no record of, if the other nodes
  /// can neither find nor rule out an earlier attempt. The write is always rejected while a node is
  /// unreachable. Otherwise it is rejected if the search times out.
  ///
  /// Any search can turn out to need an unreachable node, if another replica does not remember as
  /// far back as the first attempt, as after a restart or move. It can also time out although all
  /// nodes seem reachable, because a replica is damaged or a network partition has just begun.
  RetryLookupTimeLimit.Rejection rejection() {
    return CausalContexts.hasUnreachableNode(terms.descriptor(), host)
        ? RetryLookupTimeLimit.Rejection.ALWAYS
        : RetryLookupTimeLimit.Rejection.ON_TIMEOUT;
  }

  /// Returns where the earlier attempts of a write may have been executed.
  WriteAttemptScope confinement(NodeCall call, ClientSequences sequences) {
    Envelope envelope = call.request().envelope();
    WriteName name = WriteName.of(envelope.operation());
    if (!envelope.attempts().isOfSite() || sequences.wasLookedUp(name)) {
      return name.isOfCaller()
              && FirstAttemptCheck.deletesLatest(call, rules)
              && !terms.needsPaxos(call)
          ? new WriteAttemptScope(false, List.of(), false, reachable())
          : WriteAttemptScope.NONE;
    }
    boolean isPartitioned = CausalContexts.hasUnreachableNode(terms.descriptor(), host);
    return new WriteAttemptScope(
        isPartitioned || !name.isOfCaller(),
        coordinators(envelope),
        name.isOfCaller()
            && !sequences.mayBeUsed(name)
            && !sequences.hasExpired(envelope.operation()),
        name.isOfCaller() ? reachable() : List.of());
  }

  private List<NodeId> reachable() {
    return terms.descriptor().replicas().stream()
        .filter(it -> !it.equals(host.self()) && !host.isUnreachable(it))
        .toList();
  }

  private List<NodeId> coordinators(Envelope envelope) {
    PartitionDescriptor partition = terms.descriptor();
    if (envelope.attempts().ageNanos() == 0
        || !host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        || TableState.of(terms.table()).isReplaced()
        || !partition.participants().equals(partition.replicas())
        || NameGeneration.partitionEpoch(envelope.epoch())
            != NameGeneration.partitionEpoch(partition.epoch())) {
      return List.of();
    }
    List<NodeId> site =
        terms.table().strategy().isOfSites()
            ? partition.siteOf(host.self(), terms.table())
            : List.of(host.self());
    return site.stream().anyMatch(partition::isRebuilding) ? List.of() : site;
  }

  /// Returns the other nodes of the partition that are unreachable.
  List<NodeId> unreachable() {
    return terms.descriptor().participants().stream()
        .filter(node -> !node.equals(host.self()) && host.isUnreachable(node))
        .toList();
  }

  /// Returns whether a lookup may need an unreachable node to rule out an earlier attempt that was
  /// stored on `copies` replicas.
  boolean isBlocked(Envelope envelope, int copies) {
    boolean needsAll =
        rules.counts()
            || terms.table().quorums().sloppy()
            || (terms.table().strategy().isOfSites() && !envelope.attempts().isOfSite());
    return needsAll
        ? CausalContexts.hasUnreachableNode(terms.descriptor(), host)
        : !rounds.reaches(terms.replicaCount() + 1 - Math.min(copies, terms.majority()));
  }
}

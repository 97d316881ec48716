package dev.gamut.node.environment;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.SiteTolerance;
import dev.gamut.node.admission.AdmissionConfig;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.paxos.GarbageCollectionConfig;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.storage.BufferingStore;
import dev.gamut.storage.Store;
import java.util.List;
import java.util.UUID;

/// The settings of a node, which it gets when it starts.
///
/// @param members every node of the cluster as it was set up, at its configured address
/// @param firstMembers the same nodes at the addresses that they had then
/// @param requestBudgetBytes requests under way in the node, over which it refuses new ones
/// @param housekeepingNanos how often logs are compacted and leaders balanced; smaller costs work,
///   larger keeps more of the journal
/// @param entriesKept of a group's log behind what is flushed, for followers that were away briefly
/// @param snapshotChunkBytes how much of a snapshot, or of what a replica of a leaderless partition
///   hands to another, travels in one message
/// @param gatherBytes of changes that wait in memory to reach the store together
/// @param recentBytes of keys and values that are read often, kept in memory by each loop; 0 for
///   none
/// @param flushBytes of journal after which the store is flushed, so that segments can be recycled
/// @param dotLogBytes of keys that all replicas of leaderless tables together note for others that
///   lack them: whoever lacks more walks through everything, and handoff nodes take no more
/// @param replicasMax that a node holds on average before new tables are refused
/// @param limits of what replicas keep: the same on all nodes, and the defaults in every server
/// @param comparing how replicas of leaderless partitions are compared
/// @param collecting when they let go of what they promised and accepted in Paxos
/// @param admission when requests are refused because the node is busy
/// @param isOpen whether callers who prove nothing may do everything
/// @param bootstrap whether an empty disk may mean that the cluster is new
/// @param supported the cluster version that the node announces; the latest in every server
public record NodeSettings(
    NodeId self,
    UUID cluster,
    List<Member> members,
    List<Member> firstMembers,
    RaftConfig raft,
    long requestBudgetBytes,
    long housekeepingNanos,
    long entriesKept,
    int snapshotChunkBytes,
    long gatherBytes,
    long recentBytes,
    long flushBytes,
    long dotLogBytes,
    int replicasMax,
    ReplicaLimits limits,
    ConsistencyCheckConfig comparing,
    GarbageCollectionConfig collecting,
    AdmissionConfig admission,
    boolean isOpen,
    Bootstrap bootstrap,
    ClusterVersion supported) {
  /// The catalog's log is kept by this many nodes; the others follow it without a vote.
  public static final int CATALOG_VOTERS_MAX = SiteTolerance.CATALOG_VOTERS_MAX;

  /// Three nodes of the default memory on two cores stay responsive with more than this, and lose
  /// their leaders with twice as many.
  public static final int REPLICAS_MAX = 5_000;

  public NodeSettings {
    members = List.copyOf(members);
    firstMembers = List.copyOf(firstMembers);
    Invariant.require(
        members.stream().anyMatch(member -> member.id().equals(self)),
        "%s is not among the members %s",
        self,
        members);
    Invariant.require(
        members.stream().map(Member::id).distinct().count() == members.size(),
        "a node is named twice among %s",
        members);
    Invariant.require(requestBudgetBytes > 0, "no budget: %d", requestBudgetBytes);
    Invariant.require(housekeepingNanos > 0, "housekeeping every %d ns", housekeepingNanos);
    Invariant.require(entriesKept >= 0, "%d entries kept", entriesKept);
    Invariant.require(
        snapshotChunkBytes > 0 && snapshotChunkBytes <= 1 << 20,
        "chunks of %d bytes",
        snapshotChunkBytes);
    Invariant.require(gatherBytes > 0, "gather %d bytes", gatherBytes);
    Invariant.require(recentBytes >= 0, "recent values of %d bytes", recentBytes);
    Invariant.require(flushBytes > 0, "flush after %d bytes", flushBytes);
    Invariant.require(dotLogBytes > 0, "%d bytes of dots", dotLogBytes);
    Invariant.require(replicasMax > 0, "at most %d replicas", replicasMax);
  }

  /// The catalog before any entry. All nodes must come to the same, but each has a configuration of
  /// its own: so it has neither sites nor later addresses, and each node announces its own.
  public Catalog firstCatalog() {
    return Catalog.first(
        cluster,
        firstMembers.stream()
            .map(member -> new Member(member.id(), member.address(), member.httpAddress()))
            .toList());
  }

  /// A loop's store as its replicas see it.
  public BufferingStore gathering(Store store) {
    return new BufferingStore(store, gatherBytes, recentBytes);
  }

  /// The same with another admission control, or with none.
  public NodeSettings withAdmission(AdmissionConfig other) {
    return with(other, supported);
  }

  /// Returns the settings of a node that keeps its cluster from exceeding the given version.
  public NodeSettings supporting(ClusterVersion version) {
    return with(admission, version);
  }

  private NodeSettings with(AdmissionConfig other, ClusterVersion version) {
    return new NodeSettings(
        self,
        cluster,
        members,
        firstMembers,
        raft,
        requestBudgetBytes,
        housekeepingNanos,
        entriesKept,
        snapshotChunkBytes,
        gatherBytes,
        recentBytes,
        flushBytes,
        dotLogBytes,
        replicasMax,
        limits,
        comparing,
        collecting,
        other,
        isOpen,
        bootstrap,
        version);
  }

  /// For a node of its own process.
  public static NodeSettings defaults(NodeId self, UUID cluster, List<Member> members) {
    return new NodeSettings(
        self,
        cluster,
        members,
        members,
        RaftConfig.defaults(),
        64L << 20,
        1_000_000_000L,
        4_096,
        256 << 10,
        2L << 20,
        16L << 20,
        128L << 20,
        32L << 20,
        REPLICAS_MAX,
        ReplicaLimits.DEFAULT,
        ConsistencyCheckConfig.defaults(),
        GarbageCollectionConfig.defaults(),
        AdmissionConfig.defaults(),
        true,
        Bootstrap.NEW_CLUSTER,
        ClusterVersion.LATEST);
  }
}

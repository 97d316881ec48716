package dev.gamut.node.environment;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.internal.SiteFailureTolerance;
import dev.gamut.node.admission.AdmissionConfig;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.paxos.GarbageCollectionConfig;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.storage.BufferingStore;
import dev.gamut.storage.Store;
import java.util.List;
import java.util.UUID;

/// The settings with which a node starts.
///
/// @param members the cluster's founding nodes, at their configured addresses
/// @param firstMembers the same nodes, at the addresses that they had when the cluster was created
/// @param requestBudgetBytes the memory for requests in flight, beyond which new ones are rejected
/// @param housekeepingNanos how often logs are compacted and leaders balanced; a shorter interval
///   costs work, and a longer one retains more of the journal
/// @param entriesKept how many flushed entries a log retains for briefly unreachable followers
/// @param snapshotChunkBytes the message size for snapshots and for transfers of leaderless
///   replicas
/// @param gatherBytes how many bytes of changes are buffered before they are written to the store
/// @param recentBytes the size of each loop's cache of frequently read items; 0 disables it
/// @param flushBytes how much is written to the journal before the store is flushed, so that
///   segments can be recycled
/// @param dotLogBytes the memory in which all leaderless replicas together log the keys that their
///   peers are missing; beyond it, a peer needs a full scan and handoff nodes accept no more writes
/// @param replicasMax the average number of replicas per node beyond which new tables are rejected
/// @param limits the limits on what replicas retain; equal on all nodes, and the defaults in a
///   server
/// @param comparing configures the consistency check of leaderless replicas
/// @param collecting configures when leaderless replicas discard their Paxos state
/// @param admission configures when an overloaded node rejects requests
/// @param isOpen whether unauthenticated callers have all privileges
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
    ClusterBootstrapPolicy bootstrap,
    ClusterVersion supported) {
  /// The maximum number of nodes that vote in the catalog's Raft group. The others only receive its
  /// log.
  public static final int CATALOG_VOTERS_MAX = SiteFailureTolerance.CATALOG_VOTERS_MAX;

  /// The default for `replicasMax`, the average number of replicas per node. Three nodes with two
  /// cores and the default memory stay responsive with more replicas than this, but lose their
  /// leaders with twice as many.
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

  /// Returns the catalog as it is before any log entry. It must be equal on all nodes, although
  /// each has its own configuration. It therefore contains no sites, and only the members' original
  /// addresses; each node announces its current ones later.
  public Catalog firstCatalog() {
    return Catalog.first(
        cluster,
        firstMembers.stream()
            .map(member -> new Member(member.id(), member.address(), member.httpAddress()))
            .toList());
  }

  /// Wraps a loop's store in the write buffer and cache that its replicas use.
  public BufferingStore buffered(Store store) {
    return new BufferingStore(store, gatherBytes, recentBytes);
  }

  /// Returns a copy with another admission control configuration.
  public NodeSettings withAdmission(AdmissionConfig other) {
    return with(other, supported);
  }

  /// Returns a copy of these settings in which the node announces `version` as the latest that it
  /// supports, which keeps the cluster from upgrading beyond it.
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

  /// Returns the default settings for a node that has a process of its own.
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
        ClusterBootstrapPolicy.NEW_CLUSTER,
        ClusterVersion.LATEST);
  }
}

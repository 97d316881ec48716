package dev.gamut.client.core.operation;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.resilience.LatencyEstimate;
import dev.gamut.rpc.RequestChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Selects the node for each operation on one partition. It tracks the partition's replicas and its
/// presumed leader. All operations share this state, so one response corrects it for all.
public final class PartitionRoute {
  private static final Limit SEARCHING_MAX = new Limit("client.searching-operations", 1_024, 1, 4);
  private static final Limit SCOUTS = new Limit("client.scouts", 4, 1, 2);

  /// How long after a failure the client returns to the first replica of a leaderless partition.
  /// Without this, a node that was unreachable once would receive no more requests.
  private static final Limit RETURN_NANOS =
      new Limit("client.route-return-nanos", 10_000_000_000L, 2_000_000_000, 5_000_000_000L);

  /// How often a client in the home site asks a local replica whether leadership has returned.
  private static final long HOME_PROBE_NANOS = 1_000_000_000L;

  /// Replicas whose latencies differ by less than this count as equally near.
  private static final long EQUAL_NANOS = 500_000;

  private static final Limit ANY_ONE_IN = new Limit("client.any-replica-period", 101, 2, 7);
  private static final Limit FIRST_TURN =
      new Limit("client.first-read-number", 0, Integer.MAX_VALUE - 10, Integer.MAX_VALUE);

  private final @Nullable PartitionDescriptor descriptor;
  private final List<RequestChannel> replicas;

  /// The replicas that store the whole partition, which excludes handoff nodes and replicas that
  /// are being rebuilt.
  private final List<RequestChannel> completeReplicas;

  /// The partition's replicas in the client's site, or all of its replicas if none is in that site.
  /// `far` has the others.
  private final List<RequestChannel> near;

  private final List<RequestChannel> far;

  /// The candidates for the preferred replica, which are tried in turn after failures: the nearby
  /// replicas of a leaderless partition, or all replicas of any other.
  private final List<RequestChannel> rotation;

  private final boolean isOfSites;

  /// The nodes in the client's site.
  private final Set<RequestChannel> site;

  /// The replicas that store the whole partition and are also in `near`, the client's site.
  private final List<RequestChannel> completeNear;

  /// All members of the cluster. Any of them can forward a request to a replica.
  private final List<RequestChannel> members;

  private RequestChannel preferred;

  /// The replicas in the table's home site, if that is the client's site too; otherwise empty.
  private List<RequestChannel> localHome = List.of();

  private long homeProbeNanos = Long.MIN_VALUE;

  /// The node that a response most recently reported as the leader; null if none has.
  private @Nullable RequestChannel leader;

  /// When a replica last failed an operation.
  private long failedAtNanos;

  private final LatencyEstimate latency = new LatencyEstimate(0.98);

  /// The index of the member that forwards requests while no replica is reachable.
  private int relay;

  /// Counts the reads that any replica can serve, to distribute them round-robin. It can overflow
  /// to a negative value in a long-lived client.
  private int turn = FIRST_TURN.getInt();

  private List<PendingOperation> searching = new ArrayList<>();
  private int searchingMax = SEARCHING_MAX.getInt();

  /// Which nodes count as near the client when it chooses a replica.
  ///
  /// @param nodes the nodes in the client's site
  /// @param isOfSites whether the table has a separate set of replicas in each site (multi-leader).
  ///   The client then uses another site only while no local replica is reachable
  record Nearness(Set<RequestChannel> nodes, boolean isOfSites) {}

  /// Creates the route to one partition.
  ///
  /// @param descriptor null for the catalog's Raft group, which has no descriptor
  PartitionRoute(
      @Nullable PartitionDescriptor descriptor,
      List<RequestChannel> replicas,
      List<RequestChannel> members,
      Nearness nearness) {
    this.descriptor = descriptor;
    this.replicas = List.copyOf(replicas);
    this.completeReplicas =
        descriptor == null ? this.replicas : completeReplicas(descriptor, this.replicas);
    this.members = List.copyOf(members);
    List<RequestChannel> inSite =
        coordinators(descriptor, this.replicas).stream()
            .filter(nearness.nodes()::contains)
            .toList();
    this.near = inSite.isEmpty() ? this.replicas : inSite;
    this.far = this.replicas.stream().filter(peer -> !near.contains(peer)).toList();
    this.rotation = isLeaderless() ? near : this.replicas;
    this.isOfSites = nearness.isOfSites();
    this.site = nearness.nodes();
    this.completeNear = completeReplicas.stream().filter(near::contains).toList();
    this.preferred = rotation.getFirst();
    this.relay = (int) (partition().value() % members.size());
  }

  /// Returns the channels of the replicas that store the whole partition, which excludes handoff
  /// nodes and replicas that are being rebuilt.
  ///
  /// @param participants the channels in the order of the descriptor, replicas first
  private static List<RequestChannel> completeReplicas(
      PartitionDescriptor descriptor, List<RequestChannel> participants) {
    List<RequestChannel> complete = new ArrayList<>();
    for (int i = 0; i < Math.min(descriptor.replicas().size(), participants.size()); i++) {
      if (!descriptor.isRebuilding(descriptor.replicas().get(i))) {
        complete.add(participants.get(i));
      }
    }
    return complete;
  }

  /// Returns the nodes of a partition to which requests can be sent. For a leaderless partition,
  /// this excludes nodes that are joining or being rebuilt.
  private static List<RequestChannel> coordinators(
      @Nullable PartitionDescriptor descriptor, List<RequestChannel> participants) {
    if (descriptor == null || !descriptor.isLeaderless()) {
      return participants;
    }
    List<NodeId> nodes = descriptor.participants();
    List<RequestChannel> accepting = new ArrayList<>();
    for (int i = 0; i < Math.min(nodes.size(), participants.size()); i++) {
      if (!descriptor.isRebuilding(nodes.get(i)) && !descriptor.isGuest(nodes.get(i))) {
        accepting.add(participants.get(i));
      }
    }
    return accepting;
  }

  PartitionId partition() {
    return descriptor == null ? PartitionId.CATALOG : descriptor.id();
  }

  long epoch() {
    return descriptor == null ? 0 : descriptor.epoch();
  }

  @Nullable
  public PartitionDescriptor descriptor() {
    return descriptor;
  }

  boolean isLeaderless() {
    return descriptor != null && descriptor.isLeaderless();
  }

  boolean isOfSites() {
    return isOfSites;
  }

  boolean isSameAs(@Nullable PartitionRoute other) {
    return other != null && partition().equals(other.partition()) && epoch() == other.epoch();
  }

  /// Presumes that the leader is in the table's home site.
  ///
  /// @param home the replicas in that site, in the order in which they should lead
  /// @param isLocal whether the client is in that site
  void expectLeaderAmong(List<RequestChannel> home, boolean isLocal) {
    preferred = home.isEmpty() ? preferred : home.getFirst();
    localHome = isLocal ? home : List.of();
  }

  /// Redirects requests to a replica in the client's own home site from time to time, while the
  /// presumed leader is elsewhere. That replica either leads again or names the leader, whereas the
  /// same information from a former leader would cost a round trip between sites. Unreachable nodes
  /// of the site are probed in the background, so that no request waits for them.
  private void probeHome(OperationDispatcher dispatcher, long nowNanos) {
    if (nowNanos < homeProbeNanos || localHome.contains(preferred)) {
      return;
    }
    for (RequestChannel node : members) {
      if (site.contains(node) && !node.isReachable(nowNanos)) {
        dispatcher.probeIfDue(node, nowNanos);
      }
    }
    for (RequestChannel replica : localHome) {
      if (replica.isReachable(nowNanos) && replica.isHealthy(nowNanos)) {
        homeProbeNanos = nowNanos + HOME_PROBE_NANOS;
        preferred = replica;
        return;
      }
    }
  }

  /// Copies the preferred replica from the same partition's route in an older catalog, so that a
  /// catalog update does not lose track of the leader.
  void learnFrom(PartitionRoute older) {
    if (rotation.contains(older.preferred)) {
      preferred = older.preferred;
      failedAtNanos = older.failedAtNanos;
    }
  }

  public String preferredAddress() {
    return preferred.address();
  }

  /// Records the node that a rejection has named as the leader. In a leaderless partition, this
  /// applies only to the rejected operation, so that other operations stay in the client's site.
  void recordLeaderHint(PendingOperation pending, RequestChannel peer) {
    if (isLeaderless()) {
      pending.leader = peer;
    } else {
      leader = peer;
    }
  }

  void prefer(RequestChannel peer) {
    if (!isLeaderless() || rotation.contains(peer)) {
      preferred = peer;
    }
  }

  /// Records that a node has executed or successfully forwarded an operation. If it is a replica of
  /// a partition that has a leader, later operations go to it first.
  void served(RequestChannel peer) {
    if (!isLeaderless() && replicas.contains(peer)) {
      preferred = peer;
    }
  }

  /// Returns whether a node must forward the operation, because it has no usable replica or the
  /// client cannot reach the leader.
  boolean mustForward(PendingOperation pending, RequestChannel peer, long nowNanos) {
    RequestChannel knownLeader = isLeaderless() ? pending.leader : leader;
    return !replicas.contains(peer)
        || (knownLeader != null && knownLeader != peer && !knownLeader.isReachable(nowNanos))
        || isOnlyEntry(pending, peer, nowNanos);
  }

  /// Returns whether a node must forward the operation because its own replica is joining or being
  /// rebuilt, and the client can reach no complete replica of the leaderless partition.
  private boolean isOnlyEntry(PendingOperation pending, RequestChannel peer, long nowNanos) {
    if (descriptor == null
        || !isLeaderless()
        || pending.replica != null
        || completeReplicas.contains(peer)) {
      return false;
    }
    NodeId node = descriptor.participants().get(replicas.indexOf(peer));
    return (descriptor.isRebuilding(node) || descriptor.isGuest(node))
        && completeReplicas.stream().noneMatch(other -> other.isReachable(nowNanos));
  }

  /// Returns the unreachable nodes on whose behalf the given node forwards requests.
  List<RequestChannel> forwardingTargets(RequestChannel forwarder) {
    return replicas.contains(forwarder) && leader != null ? List.of(leader) : replicas;
  }

  List<RequestChannel> unreachable(long nowNanos) {
    return replicas.stream().filter(peer -> !peer.isReachable(nowNanos)).toList();
  }

  /// Prefers the next replica, unless another operation has already moved on from this one.
  void avoidNode(RequestChannel peer, long nowNanos) {
    failedAtNanos = nowNanos;
    if (members.get(relay) == peer) {
      relay = (relay + 1) % members.size();
    }
    // An unreachable preferred replica is skipped, so the request went to another one.
    if (preferred == peer || (!preferred.isReachable(nowNanos) && rotation.contains(peer))) {
      preferred = rotation.get((rotation.indexOf(peer) + 1) % rotation.size());
    }
  }

  /// Returns the latency of reads that any replica can serve.
  LatencyEstimate latency() {
    return latency;
  }

  /// Returns whether every replica can execute the operation.
  boolean isForAnyReplica(PendingOperation pending) {
    return pending.replica == null && (isLeaderless() || !pending.isForLeader());
  }

  /// Returns the node for an operation's next attempt, or null if no node is usable.
  @Nullable RequestChannel choose(PendingOperation pending, long nowNanos) {
    RequestChannel only = pending.leader;
    if (only != null && only.isReachable(nowNanos) && only.isUsable(nowNanos)) {
      return only;
    }
    if (descriptor == null && pending.latest == null) {
      // Start a catalog request at a node that is already connected or near. Any node can name the
      // catalog leader, and dialing across a network partition takes seconds.
      RequestChannel open = next(nowNanos, peer -> peer.isOpen() && peer.isReachable(nowNanos));
      open =
          open != null
              ? open
              : next(
                  nowNanos,
                  peer ->
                      near.contains(peer) && peer.isReachable(nowNanos) && peer.isUsable(nowNanos));
      if (open != null) {
        return open;
      }
    }
    if (!localHome.isEmpty() && pending.latest == null) {
      probeHome(pending.dispatcher, nowNanos);
    }
    RequestChannel nearest = pending.isForNearest() ? nearest(nowNanos) : null;
    if (nearest != null) {
      return nearest;
    }
    if (isForAnyReplica(pending)) {
      RequestChannel first = rotation.getFirst();
      if (isLeaderless()
          && preferred != first
          && RETURN_NANOS.isReachedBy(nowNanos - failedAtNanos)
          && first.isHealthy(nowNanos)) {
        preferred = first;
        return first;
      }
      RequestChannel fit = preferred.isHealthy(nowNanos) ? preferred : another(preferred, nowNanos);
      if (fit != null) {
        return fit;
      }
    }
    return choose(nowNanos);
  }

  /// Returns a healthy replica with low latency, preferably in the client's site, or null.
  private @Nullable RequestChannel nearest(long nowNanos) {
    RequestChannel inSite = nearest(completeNear, nowNanos);
    return inSite != null || staysInSite(nowNanos) ? inSite : nearest(completeReplicas, nowNanos);
  }

  /// Rotates among the healthy replicas whose latency is close to the lowest. Occasionally it
  /// selects any healthy replica, in case that one has become faster.
  private @Nullable RequestChannel nearest(List<RequestChannel> among, long nowNanos) {
    turn++;
    long lowestNanos = Long.MAX_VALUE;
    for (RequestChannel replica : among) {
      if (replica.isReachable(nowNanos) && replica.isUsable(nowNanos)) {
        lowestNanos = Math.min(lowestNanos, replica.latencyNanos());
      }
    }
    long limitNanos =
        turn % ANY_ONE_IN.getInt() == 0
            ? Long.MAX_VALUE
            : lowestNanos + lowestNanos / 2 + EQUAL_NANOS;
    for (int i = 0; i < among.size(); i++) {
      RequestChannel replica = among.get(Math.floorMod(turn + i, among.size()));
      if (replica.latencyNanos() <= limitNanos && replica.isHealthy(nowNanos)) {
        return replica;
      }
    }
    return null;
  }

  /// Returns whether a node is in the client's site, for a partition whose replicas serve only
  /// their own site.
  boolean isInSite(RequestChannel peer) {
    return isOfSites && !far.isEmpty() && near.contains(peer);
  }

  /// Returns whether requests must stay in the client's site. They must if the table has a separate
  /// set of replicas in each site, and one of the local ones is reachable.
  private boolean staysInSite(long nowNanos) {
    return isOfSites
        && near.stream().anyMatch(peer -> peer.isReachable(nowNanos))
        && !Defect.LEAVE_REACHABLE_SITE.isPlanted();
  }

  /// Returns a healthy replica other than `peer`, or null if there is none.
  @Nullable RequestChannel another(RequestChannel peer, long nowNanos) {
    return after(peer, nowNanos, next -> next.isHealthy(nowNanos));
  }

  /// Returns the first replica after `peer` that satisfies the condition, or null. Replicas in the
  /// client's site come first.
  private @Nullable RequestChannel after(
      RequestChannel peer, long nowNanos, Predicate<RequestChannel> condition) {
    RequestChannel found = after(peer, near, condition);
    return found != null || staysInSite(nowNanos) ? found : after(peer, far, condition);
  }

  private static @Nullable RequestChannel after(
      RequestChannel peer, List<RequestChannel> among, Predicate<RequestChannel> condition) {
    int start = among.indexOf(peer);
    for (int i = 1; i <= among.size(); i++) {
      RequestChannel next = among.get((start + i) % among.size());
      if (next != peer && condition.test(next)) {
        return next;
      }
    }
    return null;
  }

  /// Returns the preferred replica or the next reachable one. If no replica is reachable, returns a
  /// node that can forward the request, or a replica that can be dialed, or null.
  @Nullable RequestChannel choose(long nowNanos) {
    if (preferred.isReachable(nowNanos) && preferred.isUsable(nowNanos)) {
      return preferred;
    }
    if (!preferred.isReachable(nowNanos)
        && replicas.stream().noneMatch(peer -> peer.isReachable(nowNanos))) {
      RequestChannel forwarder = forwarding(nowNanos);
      if (forwarder != null) {
        return forwarder;
      }
    }
    RequestChannel reachable =
        next(nowNanos, peer -> peer.isReachable(nowNanos) && peer.isUsable(nowNanos));
    return reachable != null ? reachable : next(nowNanos, peer -> peer.isUsable(nowNanos));
  }

  /// Returns the first replica that satisfies the condition, starting at the preferred one.
  private @Nullable RequestChannel next(long nowNanos, Predicate<RequestChannel> condition) {
    if (condition.test(preferred)) {
      return preferred;
    }
    return isLeaderless()
        ? after(preferred, nowNanos, condition)
        : after(preferred, replicas, condition);
  }

  private @Nullable RequestChannel forwarding(long nowNanos) {
    for (int i = 0; i < members.size(); i++) {
      int next = (relay + i) % members.size();
      RequestChannel peer = members.get(next);
      if (peer.isReachable(nowNanos) && !replicas.contains(peer)) {
        relay = next;
        return peer;
      }
    }
    return null;
  }

  /// Appends an operation to those that are backing off because the leader is unknown.
  void addSearching(PendingOperation pending) {
    if (pending.searching == this) {
      return;
    }
    if (searching.size() >= searchingMax) {
      searching.removeIf(PendingOperation::isDone);
      searchingMax = Math.max(SEARCHING_MAX.getInt(), 2 * searching.size());
    }
    pending.searching = this;
    searching.add(pending);
  }

  /// Returns whether an operation is one of the oldest few that wait for a leader. These *scouts*
  /// retry frequently on behalf of the others.
  boolean isScout(PendingOperation pending) {
    while (!searching.isEmpty() && searching.getFirst().isDone()) {
      searching.removeFirst();
    }
    return searching.subList(0, SCOUTS.cap(searching.size())).contains(pending);
  }

  /// Removes and returns the operations that were waiting for a leader.
  List<PendingOperation> takeSearching() {
    if (searching.isEmpty()) {
      return List.of();
    }
    List<PendingOperation> found = searching;
    searching = new ArrayList<>();
    for (PendingOperation pending : found) {
      pending.searching = null;
    }
    return found;
  }

  /// Returns the earliest time at which any replica may be dialed again.
  long usableAtNanos() {
    long earliest = Long.MAX_VALUE;
    for (RequestChannel peer : replicas) {
      earliest = Math.min(earliest, peer.usableAtNanos());
    }
    return earliest;
  }
}

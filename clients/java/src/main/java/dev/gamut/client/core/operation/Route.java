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

/// The way to one partition: its replicas, and which of them is thought to lead it. All operations
/// for the partition share the guess, so that one answer corrects it for all.
public final class Route {
  private static final Limit SEARCHING_MAX = new Limit("client.searching-operations", 1_024, 1, 4);
  private static final Limit SCOUTS = new Limit("client.scouts", 4, 1, 2);

  /// So long after it was turned from, the first replica of a leaderless partition gets its work
  /// back: otherwise a node that was away once would be idle for ever.
  private static final Limit RETURN_NANOS =
      new Limit("client.route-return-nanos", 10_000_000_000L, 2_000_000_000, 5_000_000_000L);

  /// Replicas whose answers differ by less are equally near.
  private static final long EQUAL_NANOS = 500_000;

  private static final Limit ANY_ONE_IN = new Limit("client.any-replica-period", 101, 2, 7);
  private static final Limit FIRST_TURN =
      new Limit("client.first-read-number", 0, Integer.MAX_VALUE - 10, Integer.MAX_VALUE);

  private final @Nullable PartitionDescriptor descriptor;
  private final List<RequestChannel> replicas;

  /// Those that have all of the partition, and not only what others lack.
  private final List<RequestChannel> whole;

  /// Those of the replicas that are in the client's site, and the others. All are in the first
  /// where none of them is.
  private final List<RequestChannel> near;

  private final List<RequestChannel> far;

  /// Those to which work goes in turn that any replica can do.
  private final List<RequestChannel> home;

  private final boolean isOfSites;

  /// Those of the whole ones that are near.
  private final List<RequestChannel> wholeNear;

  /// Every node: any may pass on what is for a replica.
  private final List<RequestChannel> members;

  private RequestChannel preferred;

  /// Who was named last as the one that leads; null where nobody was.
  private @Nullable RequestChannel leader;

  /// When it turned from the first replica, or last had reason to.
  private long turnedAtNanos;

  private final LatencyEstimate latency = new LatencyEstimate(0.98);

  /// Of the members, the one that passes on while no replica can be reached.
  private int relay;

  /// Counts the reads that any replica can answer. It overflows in a long-lived client.
  private int turn = FIRST_TURN.getInt();

  private List<PendingOperation> searching = new ArrayList<>();
  private int searchingMax = SEARCHING_MAX.getInt();

  /// The distance between the client's site and the replicas of a partition.
  ///
  /// @param nodes in that site
  /// @param isOfSites whether its replicas answer for their own site only: another one is asked
  ///   while none of them can be reached
  record Nearness(Set<RequestChannel> nodes, boolean isOfSites) {}

  /// @param descriptor null for the catalog's own group, which no descriptor describes
  Route(
      @Nullable PartitionDescriptor descriptor,
      List<RequestChannel> replicas,
      List<RequestChannel> members,
      Nearness nearness) {
    this.descriptor = descriptor;
    this.replicas = List.copyOf(replicas);
    this.whole = descriptor == null ? this.replicas : whole(descriptor, this.replicas);
    this.members = List.copyOf(members);
    List<RequestChannel> inSite =
        coordinators(descriptor, this.replicas).stream()
            .filter(nearness.nodes()::contains)
            .toList();
    this.near = inSite.isEmpty() ? this.replicas : inSite;
    this.far = this.replicas.stream().filter(peer -> !near.contains(peer)).toList();
    this.home = isLeaderless() ? near : this.replicas;
    this.isOfSites = nearness.isOfSites();
    this.wholeNear = whole.stream().filter(near::contains).toList();
    this.preferred = home.getFirst();
    this.relay = (int) (partition().value() % members.size());
  }

  /// @param participants the channels in the order of the descriptor, replicas first
  private static List<RequestChannel> whole(
      PartitionDescriptor descriptor, List<RequestChannel> participants) {
    List<RequestChannel> whole = new ArrayList<>();
    for (int i = 0; i < Math.min(descriptor.replicas().size(), participants.size()); i++) {
      if (!descriptor.isRebuilding(descriptor.replicas().get(i))) {
        whole.add(participants.get(i));
      }
    }
    return whole;
  }

  /// Returns the participants that accept requests.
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

  boolean isSameAs(@Nullable Route other) {
    return other != null && partition().equals(other.partition()) && epoch() == other.epoch();
  }

  /// Keeps what an older description of the same partition had learned.
  void learnFrom(Route older) {
    if (home.contains(older.preferred)) {
      preferred = older.preferred;
      turnedAtNanos = older.turnedAtNanos;
    }
  }

  public String preferredAddress() {
    return preferred.address();
  }

  /// A node names this one as the one that carries an operation out: all of them if it leads the
  /// partition. Where nobody does, the others stay in their site.
  void leads(PendingOperation pending, RequestChannel peer) {
    if (isLeaderless()) {
      pending.leader = peer;
    } else {
      leader = peer;
    }
  }

  void prefer(RequestChannel peer) {
    if (!isLeaderless() || home.contains(peer)) {
      preferred = peer;
    }
  }

  /// A node has carried an operation out, or passed it on to one that did.
  void served(RequestChannel peer) {
    if (!isLeaderless() && replicas.contains(peer)) {
      preferred = peer;
    }
  }

  /// Whether this node has to pass on what it gets: it has no replica, or another one leads that
  /// cannot be reached from here.
  boolean passesOn(PendingOperation pending, RequestChannel peer, long nowNanos) {
    RequestChannel leads = isLeaderless() ? pending.leader : leader;
    return !replicas.contains(peer)
        || (leads != null && leads != peer && !leads.isInReach(nowNanos))
        || isOnlyEntry(pending, peer, nowNanos);
  }

  /// Returns whether a node whose replica is joining or being rebuilt is the only one in reach.
  private boolean isOnlyEntry(PendingOperation pending, RequestChannel peer, long nowNanos) {
    if (descriptor == null || !isLeaderless() || pending.replica != null || whole.contains(peer)) {
      return false;
    }
    NodeId node = descriptor.participants().get(replicas.indexOf(peer));
    return (descriptor.isRebuilding(node) || descriptor.isGuest(node))
        && whole.stream().noneMatch(other -> other.isInReach(nowNanos));
  }

  /// Whom this node passes on to, because they cannot be reached from here.
  List<RequestChannel> missing(RequestChannel passingOn) {
    return replicas.contains(passingOn) && leader != null ? List.of(leader) : replicas;
  }

  List<RequestChannel> unreachable(long nowNanos) {
    return replicas.stream().filter(peer -> !peer.isInReach(nowNanos)).toList();
  }

  /// Turns to the next replica, unless another operation has already turned away from this one.
  void turnFrom(RequestChannel peer, long nowNanos) {
    turnedAtNanos = nowNanos;
    if (members.get(relay) == peer) {
      relay = (relay + 1) % members.size();
    }
    // An unreachable preferred replica is skipped, so the request went to another one.
    if (preferred == peer || (!preferred.isInReach(nowNanos) && home.contains(peer))) {
      preferred = home.get((home.indexOf(peer) + 1) % home.size());
    }
  }

  /// How long reads take that any replica can answer.
  LatencyEstimate latency() {
    return latency;
  }

  /// Whether every replica can carry it out.
  boolean isForAnyReplica(PendingOperation pending) {
    return pending.replica == null && (isLeaderless() || !pending.isForLeader());
  }

  /// Whom to send an operation to; null while there is nobody.
  @Nullable RequestChannel choose(PendingOperation pending, long nowNanos) {
    RequestChannel only = pending.leader;
    if (only != null && only.isInReach(nowNanos) && only.isUsable(nowNanos)) {
      return only;
    }
    if (descriptor == null && pending.latest == null) {
      // Any node names the catalog leader, and dialing across a network partition takes seconds.
      RequestChannel open = next(nowNanos, peer -> peer.isOpen() && peer.isInReach(nowNanos));
      open =
          open != null
              ? open
              : next(
                  nowNanos,
                  peer ->
                      near.contains(peer) && peer.isInReach(nowNanos) && peer.isUsable(nowNanos));
      if (open != null) {
        return open;
      }
    }
    RequestChannel nearest = pending.isForNearest() ? nearest(nowNanos) : null;
    if (nearest != null) {
      return nearest;
    }
    if (isForAnyReplica(pending)) {
      RequestChannel first = home.getFirst();
      if (isLeaderless()
          && preferred != first
          && RETURN_NANOS.isReachedBy(nowNanos - turnedAtNanos)
          && first.isFit(nowNanos)) {
        preferred = first;
        return first;
      }
      RequestChannel fit = preferred.isFit(nowNanos) ? preferred : another(preferred, nowNanos);
      if (fit != null) {
        return fit;
      }
    }
    return choose(nowNanos);
  }

  /// One in the client's site, if one there is fit.
  private @Nullable RequestChannel nearest(long nowNanos) {
    RequestChannel inSite = nearest(wholeNear, nowNanos);
    return inSite != null || staysInSite(nowNanos) ? inSite : nearest(whole, nowNanos);
  }

  /// Of the replicas that are fit, one that answers about as soon as the soonest: they take turns.
  /// Now and then any, which may have become faster.
  private @Nullable RequestChannel nearest(List<RequestChannel> among, long nowNanos) {
    turn++;
    long soonest = Long.MAX_VALUE;
    for (RequestChannel replica : among) {
      if (replica.isInReach(nowNanos) && replica.isUsable(nowNanos)) {
        soonest = Math.min(soonest, replica.latencyNanos());
      }
    }
    long most =
        turn % ANY_ONE_IN.getInt() == 0 ? Long.MAX_VALUE : soonest + soonest / 2 + EQUAL_NANOS;
    for (int i = 0; i < among.size(); i++) {
      RequestChannel replica = among.get(Math.floorMod(turn + i, among.size()));
      if (replica.latencyNanos() <= most && replica.isFit(nowNanos)) {
        return replica;
      }
    }
    return null;
  }

  /// Whether a node is in the client's site, of a partition whose sites answer for themselves.
  boolean isInSite(RequestChannel peer) {
    return isOfSites && !far.isEmpty() && near.contains(peer);
  }

  /// Whether other sites must not be asked instead.
  private boolean staysInSite(long nowNanos) {
    return isOfSites
        && near.stream().anyMatch(peer -> peer.isInReach(nowNanos))
        && !Defect.LEAVE_REACHABLE_SITE.isPlanted();
  }

  /// A replica that is fit, beside this one; null for none.
  @Nullable RequestChannel another(RequestChannel peer, long nowNanos) {
    return after(peer, nowNanos, next -> next.isFit(nowNanos));
  }

  /// The first replica behind this one for which this holds, those in the client's site first; null
  /// for none.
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

  /// The preferred replica, or the next one that can be reached; while none can, a node that passes
  /// on; null when there is none either.
  @Nullable RequestChannel choose(long nowNanos) {
    if (preferred.isInReach(nowNanos) && preferred.isUsable(nowNanos)) {
      return preferred;
    }
    if (!preferred.isInReach(nowNanos)
        && replicas.stream().noneMatch(peer -> peer.isInReach(nowNanos))) {
      RequestChannel passingOn = forwarding(nowNanos);
      if (passingOn != null) {
        return passingOn;
      }
    }
    RequestChannel heard =
        next(nowNanos, peer -> peer.isInReach(nowNanos) && peer.isUsable(nowNanos));
    return heard != null ? heard : next(nowNanos, peer -> peer.isUsable(nowNanos));
  }

  /// The preferred replica, or the first after it, for which this holds.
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
      if (peer.isInReach(nowNanos) && !replicas.contains(peer)) {
        relay = next;
        return peer;
      }
    }
    return null;
  }

  /// Operations that rest because nobody could be found to lead the partition; the oldest first.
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

  /// Whether it is among the few that ask often, for all that rest behind them.
  boolean isScout(PendingOperation pending) {
    while (!searching.isEmpty() && searching.getFirst().isDone()) {
      searching.removeFirst();
    }
    return searching.subList(0, SCOUTS.cap(searching.size())).contains(pending);
  }

  /// Who was searching, now that somebody has been found.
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

  /// When the first replica may be dialled again.
  long usableAtNanos() {
    long earliest = Long.MAX_VALUE;
    for (RequestChannel peer : replicas) {
      earliest = Math.min(earliest, peer.usableAtNanos());
    }
    return earliest;
  }
}

package dev.gamut.node.forwarding;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.channel.ChannelStatus;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.HomeSite;
import dev.gamut.node.request.RequestChain;
import dev.gamut.node.request.RequestCounters;
import dev.gamut.resilience.CircuitBreaker;
import dev.gamut.rpc.ChannelConfig;
import dev.gamut.rpc.DeadlineQueue;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.rpc.RequestChannels;
import dev.gamut.wire.Request;
import dev.gamut.wire.Response;
import dev.gamut.wire.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Forwards the requests of clients that cannot reach a replica themselves, to a replica or to the
/// leader that a replica redirects to. This node acts as a client of that node, over a
/// [RequestChannel]. A forwarded request is never forwarded again.
///
/// The response accounts for every node that the request was sent to: a request is rejected only if
/// no node can still execute it, and its outcome is unknown if that is in doubt. A request in doubt
/// is never resent, because only its caller knows whether that is safe.
///
/// Runs on the first loop, and accepts requests from all loops.
///
/// A client permits forwarding when no replica has responded since a connection failed or for the
/// duration of one attempt, or when a replica redirects it to a leader that it cannot reach. It
/// periodically requests the catalog from the replicas, and returns to the first that responds.
///
/// Forwarding may use a quarter of the request memory; further requests are rejected as overloaded.
/// A node that accepts no connection or sends no response is skipped briefly.
public final class RequestForwarder {
  public static final Result.Refused NO_REPLICA_REACHED =
      refused(Result.Reason.NOT_REACHED, "this node cannot reach a replica of the partition");
  static final Result.Refused RESPONSE_LOST =
      refused(Result.Reason.NOT_REACHED, "the replica did not respond to the forwarded request");
  private static final Result.Refused UNKNOWN_PARTITION =
      refused(Result.Reason.STALE_EPOCH, "the partition is not in this node's catalog");
  private static final Result.Refused FULL =
      refused(Result.Reason.OVERLOADED, "this node is forwarding too many requests: retry later");
  private static final Result.Refused TOO_LATE =
      Result.Refused.of(Result.Reason.TOO_LATE, "the request timed out before it was forwarded");

  /// Forwarded requests may use this fraction (1/n) of the memory budget for requests in flight.
  public static final int BUDGET_PARTS = 4;

  private static final long MILLI = 1_000_000;

  /// How often a call is checked for a timeout or an unresponsive destination.
  private static final Limit CHECK_NANOS =
      new Limit(
          "forwarding.check-interval",
          Duration.ofMillis(250),
          Duration.ofMillis(20),
          Duration.ofMillis(200));

  private static final Limit FALLBACK_NANOS =
      new Limit("forwarding.fallback-nanos", 5_000 * MILLI, 2_000 * MILLI, 4_000 * MILLI);

  private static final ChannelConfig CHANNELS =
      new ChannelConfig(
          8 << 20, 600 * MILLI, 10 * MILLI, 1_000 * MILLI, CircuitBreaker.Config.defaults());

  private static final RarePath REPLICA_ROTATED = new RarePath("forwarding.replica-rotated");
  private static final RarePath BUDGET_FULL = new RarePath("forwarding.budget-full");

  private final Dependencies dependencies;
  private final long bytesMax;
  private final RequestCounters counts;
  private final RequestChannels channels;
  private final DeadlineQueue queue;

  /// The replica to try first for each partition, usually the last to respond. Never iterated.
  private final Map<PartitionId, NodeId> preferred = new HashMap<>();

  /// For each partition, the time until which requests may also be forwarded to replicas that are
  /// normally avoided as slow. It is set when another replica could not serve a request.
  private final Map<PartitionId, Long> fallbackUntilNanos = new HashMap<>();

  private final Map<NodeId, KeepAlive> keepAlives = new HashMap<>();

  private @Nullable Catalog known;
  private Map<PartitionId, PartitionDescriptor> partitions = Map.of();
  private Set<TableId> tablesOfSites = Set.of();
  private List<NodeId> site = List.of();
  private final Map<TableId, HomeSite> homes = new HashMap<>();
  private Predicate<NodeId> isUnreachable = _ -> false;
  private Predicate<Request> isPermitted = _ -> false;
  private long usedBytes;
  private boolean isClosed;

  /// The services of the node that forwarding needs.
  ///
  /// @param channels the I/O interfaces of the forwarder's loop
  /// @param changes receives the state changes of the channels' circuit breakers
  public record Dependencies(
      NodeId self,
      RequestChannels.Dependencies channels,
      Supplier<Catalog> catalog,
      Consumer<ChannelStatus> changes) {}

  /// Creates the component that forwards a node's requests to other nodes.
  ///
  /// @param bytesMax the memory budget for forwarded requests in flight
  public RequestForwarder(Dependencies dependencies, long bytesMax, RequestCounters counts) {
    this.dependencies = dependencies;
    this.bytesMax = bytesMax;
    this.counts = counts;
    channels = new RequestChannels(dependencies.channels(), CHANNELS, dependencies.changes());
    queue = new DeadlineQueue(dependencies.channels().loop(), dependencies.channels().clock());
  }

  private static Result.Refused refused(Result.Reason reason, String message) {
    return Result.Refused.forNow(reason, message);
  }

  public NodeId self() {
    return dependencies.self();
  }

  /// Sets the source of the round-trip time that the channels allow for; see
  /// [RequestChannels#expectRoundTrip].
  public void expectRoundTrip(LongSupplier nanos) {
    channels.expectRoundTrip(nanos);
  }

  /// Sets the predicate for the nodes that the failure detector considers unreachable. Requests are
  /// forwarded to other replicas if possible.
  public void avoid(Predicate<NodeId> unreachable) {
    isUnreachable = unreachable;
  }

  /// Sets the predicate that tells whether this node's current catalog permits a request's user to
  /// make it.
  public void authorizeWith(Predicate<Request> permitted) {
    isPermitted = permitted;
  }

  /// Returns the status of the channel to each node that requests were forwarded to.
  public List<ChannelStatus> statuses() {
    return channels.statuses();
  }

  /// Closes the connection to a node whose link has failed, so that no request waits on it.
  public void reconnect(NodeId peer) {
    RequestChannel channel = channel(peer);
    if (channel != null) {
      channel.close("the link is down");
    }
  }

  /// Closes an unused connection to an unreachable or restarted node. The next write on it would be
  /// lost, and have an unknown outcome.
  public void closeIdle(NodeId peer) {
    RequestChannel channel = channel(peer);
    if (channel != null && channel.isIdle()) {
      channel.close("the node is unreachable or has restarted");
    }
  }

  /// Sends a `KeepAlive` to a node that has not responded, unless one is in flight. A response
  /// shows that the node is only delaying requests, so that its connection stays open.
  void keepAlive(NodeId peer) {
    RequestChannel channel = channel(peer);
    KeepAlive last = keepAlives.get(peer);
    if (channel != null && (last == null || last.isEnded())) {
      KeepAlive next = new KeepAlive(dependencies.catalog().get().version());
      keepAlives.put(peer, next);
      channel.enqueue(next);
    }
  }

  /// Forwards a request. Can be called on any loop.
  ///
  /// @param to the only node that may execute the request, or null for any replica
  public void submit(ForwardedCall call, @Nullable NodeId to) {
    Loop loop = dependencies.channels().loop();
    if (loop.isCurrent()) {
      forward(call, to);
    } else {
      loop.post(() -> forward(call, to));
    }
  }

  private void forward(ForwardedCall call, @Nullable NodeId to) {
    forward(call, to, ForwardedCall.Step.FIRST);
  }

  private void forward(ForwardedCall call, @Nullable NodeId to, ForwardedCall.Step step) {
    long now = channels.now();
    long size = RequestChain.weigh(call.request());
    if (now >= call.deadlineNanos()) {
      call.complete(call.isForLeader() ? call.refusal() : TOO_LATE, null);
      return;
    }
    if (!call.isHeld() && (usedBytes + size > bytesMax || BUDGET_FULL.isTaken())) {
      call.complete(FULL, null);
      return;
    }
    followCatalog();
    if (to == null && !partitions.containsKey(partition(call))) {
      call.complete(UNKNOWN_PARTITION, null);
      return;
    }
    NodeId receiver = to == null ? choose(partition(call), now) : to;
    RequestChannel channel = receiver == null || isClosed ? null : channel(receiver);
    if (receiver == null || channel == null || !channel.isUsable(now)) {
      call.complete(call.refusal(), null);
      return;
    }
    if (!call.isHeld()) {
      call.hold();
      usedBytes += size;
    }
    PartitionDescriptor partition = partitions.get(partition(call));
    channel.enqueue(
        call.sendTo(receiver, partition == null ? TableId.CATALOG : partition.table(), step));
    scheduleCheck(call, now);
  }

  private static PartitionId partition(ForwardedCall call) {
    return call.request().envelope().partition();
  }

  /// Chooses the preferred replica if it is healthy, or else the first healthy one, or else any
  /// that can be tried. Returns null if there is none.
  private @Nullable NodeId choose(PartitionId partition, long nowNanos) {
    List<NodeId> replicas = candidates(partition);
    NodeId first = firstChoice(partition, replicas, nowNanos);
    if (first != null && replicas.remove(first)) {
      replicas.addFirst(first);
    }
    NodeId usable = null;
    for (NodeId replica : replicas) {
      RequestChannel channel = channel(replica);
      if (channel != null
          && (channel.isHealthy(nowNanos)
              || (channel.isSlow(nowNanos)
                  && nowNanos < fallbackUntilNanos.getOrDefault(partition, nowNanos)))) {
        return replica;
      }
      if (usable == null && channel != null && channel.isUsable(nowNanos)) {
        usable = replica;
      }
    }
    return usable;
  }

  /// Returns the replica that last responded, or one in the table's home site. A node in that site
  /// always starts there, because leadership may have returned and a local redirect is cheap,
  /// unless a replica has recently been unable to serve a request.
  private @Nullable NodeId firstChoice(PartitionId id, List<NodeId> replicas, long nowNanos) {
    NodeId last = preferred.get(id);
    PartitionDescriptor partition = homes.isEmpty() ? null : partitions.get(id);
    HomeSite home = partition == null ? null : homes.get(partition.table());
    if (partition == null
        || home == null
        || (last != null && (home.contains(last) || !home.contains(self())))
        || nowNanos < fallbackUntilNanos.getOrDefault(id, nowNanos)) {
      return last;
    }
    return home.preferredLeaders(partition).stream()
        .filter(replicas::contains)
        .findFirst()
        .orElse(last);
  }

  /// Returns the channel to a node, or null for this node and for a node that is not a member.
  private @Nullable RequestChannel channel(NodeId to) {
    if (to.equals(dependencies.self())) {
      return null;
    }
    for (Member member : dependencies.catalog().get().members()) {
      if (member.id().equals(to)) {
        return channels.at(member.address());
      }
    }
    return null;
  }

  private void followCatalog() {
    Catalog catalog = dependencies.catalog().get();
    if (catalog != known) {
      known = catalog;
      partitions = catalog.partitionsWithReplicas();
      updateSites(catalog);
      preferred.keySet().retainAll(partitions.keySet());
      fallbackUntilNanos.keySet().retainAll(partitions.keySet());
      channels.follow(catalog, List.of());
      channels.retain(catalog.members().stream().map(Member::address).collect(Collectors.toSet()));
    }
  }

  /// Returns the other nodes to which a partition's requests may be forwarded. Omits unreachable
  /// ones, unless all are: a connection to a frozen node can stay open, and a write that is sent on
  /// it has an unknown outcome.
  private List<NodeId> candidates(PartitionId partition) {
    List<NodeId> others = new ArrayList<>(replicas(partition));
    others.remove(self());
    if (hasReachableReplica(partition)) {
      others.removeIf(isUnreachable);
    }
    return others;
  }

  /// Includes the other sites of a multi-leader table, to which a rejected client can fail over.
  private boolean hasReachableReplica(PartitionId partition) {
    PartitionDescriptor descriptor = partitions.get(partition);
    return descriptor != null
        && descriptor.participants().stream()
            .anyMatch(node -> !node.equals(self()) && !isUnreachable.test(node));
  }

  private List<NodeId> replicas(PartitionId partition) {
    followCatalog();
    PartitionDescriptor descriptor = partitions.get(partition);
    if (descriptor == null) {
      return List.of();
    }
    return tablesOfSites.contains(descriptor.table())
            && descriptor.replicas().stream()
                .anyMatch(node -> site.contains(node) && !descriptor.isRebuilding(node))
        ? descriptor.participants().stream().filter(site::contains).toList()
        : descriptor.participants();
  }

  /// Records the home sites, this node's site and the multi-leader tables, whose requests are
  /// forwarded within the site.
  private void updateSites(Catalog catalog) {
    homes.clear();
    for (Table table : catalog.tables().values()) {
      HomeSite home = HomeSite.of(table.spec(), catalog.members());
      if (home.isSet()) {
        homes.put(table.id(), home);
      }
    }
    for (List<NodeId> nodes : Member.sites(catalog.members()).values()) {
      site = nodes.contains(dependencies.self()) ? nodes : site;
    }
    tablesOfSites =
        catalog.tables().values().stream()
            .filter(table -> table.spec().strategy().isOfSites())
            .map(Table::id)
            .collect(Collectors.toSet());
  }

  /// Handles a response. After a retryable rejection, later requests prefer another replica.
  void handleResponse(ForwardedCall call, Response response) {
    PartitionId partition = partition(call);
    if (response.result() instanceof Result.Refused refused && refused.reason().isRetryable()) {
      preferNextReplica(partition, call.hop().to);
      if (refused.leader() == null && refused.reason() != Result.Reason.OVERLOADED) {
        fallbackUntilNanos.put(partition, channels.now() + FALLBACK_NANOS.get());
      }
    } else if (REPLICA_ROTATED.isTaken()) {
      preferNextReplica(partition, call.hop().to);
    } else if (partitions.containsKey(partition)) {
      preferred.put(partition, call.hop().to);
    }
    call.answer(response.result(), response.receipt());
  }

  long catalogVersion() {
    return dependencies.catalog().get().version();
  }

  /// Returns whether this node overrides another node's denial of access: it permits the request,
  /// and its catalog is at least as new as that node's.
  ///
  /// @param other that node's response to a request for its catalog
  boolean overrules(Result other, Request request) {
    try {
      return other instanceof Result.CatalogResult(Bytes encoded)
          && (encoded.isEmpty() || Catalog.decode(encoded).version() <= catalogVersion())
          && isPermitted.test(request);
    } catch (MalformedException _) {
      return false;
    }
  }

  /// Continues a call that a replica has denied access to, by sending `step` to the same node.
  void proceed(ForwardedCall call, ForwardedCall.Step step) {
    forward(call, call.hop().to, step);
  }

  private void preferNextReplica(PartitionId partition, NodeId by) {
    List<NodeId> replicas = candidates(partition);
    int index = replicas.indexOf(by);
    if (index >= 0) {
      preferred.put(partition, replicas.get((index + 1) % replicas.size()));
    }
  }

  /// Handles a forwarded call that certainly did not reach its destination: sends it to another
  /// replica, or rejects it if there is none.
  void unsent(ForwardedCall call) {
    preferNextReplica(partition(call), call.hop().to);
    if (call.isForLeader()) {
      call.complete(call.refusal(), null);
    } else {
      forward(call, null);
    }
  }

  void completed(ForwardedCall call, Result result) {
    if (call.isHeld()) {
      queue.remove(call.alarm);
      usedBytes -= RequestChain.weigh(call.request());
      counts.forwarded(result);
    }
  }

  private void scheduleCheck(ForwardedCall call, long nowNanos) {
    queue.set(call.alarm, Math.min(call.deadlineNanos(), nowNanos + CHECK_NANOS.get()));
  }

  /// Ends a call that has timed out, reroutes one that is still queued for an unreachable node, and
  /// lets the channel close an unresponsive connection.
  void checkProgress(ForwardedCall call, long nowNanos) {
    RequestChannel channel = channel(call.hop().to);
    boolean isLate = nowNanos >= call.deadlineNanos();
    if (channel == null || isLate) {
      boolean wasSent = call.hop().isSent();
      if (channel != null) {
        channel.abandon(call.hop());
        channel.suspect(nowNanos);
      }
      if (wasSent) {
        call.lost(Outcome.Cause.TIMED_OUT);
      } else {
        call.complete(call.refusal(), null);
      }
      return;
    }
    if (call.hop().isWaiting() && !channel.isReachable(nowNanos)) {
      channel.abandon(call.hop());
      unsent(call);
      return;
    }
    scheduleCheck(call, nowNanos);
    channel.suspect(nowNanos);
  }

  public void close() {
    isClosed = true;
    channels.close();
  }
}

package dev.gamut.node.causal;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Loop;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.node.causal.CausalDependency.Scope;
import dev.gamut.node.shard.NodeContext;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.strategy.leaderless.StoredDots;
import dev.gamut.node.strategy.replica.DelegatingCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Provides causal consistency by passing the writes that a session has seen ([CausalPast]) on to
/// the readers of that session's writes. It handles requests before the router:
///
/// - A write waits briefly for its session's past to be *confirmed*, that is, stored on a write
///   quorum. The unconfirmed rest is recorded in the [DependencyRegistry] as its dependencies.
/// - A response returns that rest, and the dependencies of the keys that the request observed,
///   which the session thereby *inherits*.
/// - A `causal` get is served as if the session had seen the inherited writes itself.
///
/// See `docs/internals/protocols/causality.md`. Except for [#route], it runs on the first loop.
public final class CausalRequests {
  /// How long a write waits for the writes that it depends on to reach a write quorum. If they have
  /// not by then, they are recorded as its dependencies. The time suffices within a site, and
  /// recording is faster than waiting for a distant replica.
  private static final Limit WAIT_NANOS_MAX =
      new Limit(
          "causal.confirmation-wait", Duration.ofMillis(20), Duration.ZERO, Duration.ofMillis(5));

  private static final long POLL_NANOS = 5_000_000;
  private static final int RELAYED_ATTEMPTS_MAX = 8;

  private final Shard first;
  private final BiConsumer<NodeCall, Shard> router;
  private final Confirmations confirmations;
  private final DependencyRegistry registry;
  private List<Waiting> waiting = new ArrayList<>();
  private Loop.@Nullable Timer timer;

  private record Waiting(NodeCall call, CausalPast sent, long sinceNanos) {}

  /// Creates the component that tracks the causal dependencies of a node's requests.
  ///
  /// @param checkCatalog finds out whether this node has the latest catalog
  public CausalRequests(
      NodeContext node,
      DependencyNetwork network,
      Consumer<Consumer<Boolean>> checkCatalog,
      BiConsumer<NodeCall, Shard> router) {
    this.first = node.shards().first();
    this.router = router;
    this.confirmations = new Confirmations(node, checkCatalog, this::release);
    this.registry = new DependencyRegistry(node, network, confirmations);
    node.shards().setPendingDependencies(registry::pendingOn);
  }

  public void start() {
    registry.recover();
  }

  public void runMaintenance() {
    confirmations.runMaintenance();
    registry.runMaintenance();
  }

  /// Handles a message of [DependencyNetwork#CHANNEL]. Returns false if the rest of its frame must
  /// not be delivered yet.
  ///
  /// @param redeliver receives the whole frame again
  public boolean receive(NodeId from, ByteReader in, int frameBytes, Runnable redeliver)
      throws MalformedException {
    int kind = in.u8();
    boolean isAdmitted = first.reachability().isAdmitted(from);
    if (kind == DependencyNetwork.TAIL) {
      return registry.receiverOf(from).admit(in.rest(), frameBytes, redeliver);
    } else if (kind == DependencyNetwork.RANGE) {
      registry.receiverOf(from).receive(DependencyRange.read(in));
    } else if (kind == DependencyNetwork.FETCH) {
      registry.sender().fetched(from, in.varint(), in.varint());
    } else if (kind == DependencyNetwork.POSITION_REQUEST) {
      registry.receiverOf(from).acknowledge();
    } else if (kind == DependencyNetwork.POSITION_RESPONSE) {
      registry.sender().acknowledged(from, in.varint(), in.varint());
    } else if (kind == DependencyNetwork.DOTS_REQUEST && isAdmitted) {
      confirmations.requested(from, in.varint(), new PartitionId(Math.max(0, in.varint())));
    } else if (kind == DependencyNetwork.DOTS_RESPONSE && isAdmitted) {
      confirmations.responded(from, in.varint(), StoredDots.read(in));
    }
    return true;
  }

  /// Passes a call to the router, after handling its causal dependencies if it has any. Must be
  /// called on the event loop of `from`.
  public void route(NodeCall call, Shard from) {
    Request request = call.request();
    Bytes session = request.envelope().session();
    CausalPast sent = session.isEmpty() ? null : SessionNeed.causalPast(session);
    if (sent == null) {
      if (isPrepare(request) && hasDependencies()) {
        first.run(() -> prepare(call));
      } else if (readsForTransaction(request)) {
        router.accept(new Tracked(call, withReceipt(request), CausalPast.EMPTY), from);
      } else if (request.operation()
          instanceof Operation.MigrationOperation(MigrationRequest.LockAll _)) {
        router.accept(new Locking(call), from);
      } else {
        router.accept(call, from);
      }
    } else if (sent.isEmpty()) {
      router.accept(new Tracked(call, request, sent), from);
    } else if (isPrepare(request)) {
      first.run(() -> participate(call, sent));
    } else if (request.operation().changes()) {
      first.run(() -> write(call, sent));
    } else {
      first.run(() -> router.accept(new Tracked(call, seeingInherited(call, sent), sent), first));
    }
  }

  private static boolean isPrepare(Request request) {
    return request.operation() instanceof Operation.OfTransaction(TransactionRequest.Prepare _);
  }

  /// Returns whether a coordinator reads keys of a participant with this request, so that the
  /// transaction's session inherits their causal dependencies.
  private static boolean readsForTransaction(Request request) {
    return isPrepare(request)
        || (request.operation() instanceof Operation.Get
            && request.envelope().priority() == Priority.CONTROL);
  }

  private static Request withReceipt(Request request) {
    return new Request(
        request.envelope().at(request.envelope().level(), true), request.operation());
  }

  private boolean hasDependencies() {
    return !registry.isEmpty();
  }

  /// Attaches a transaction's causal dependencies to the prepare request for one of its
  /// participants, and routes the request. Dependencies normally travel at the start of the frames
  /// between nodes, but a transaction's requests and responses can overtake those frames.
  ///
  /// The request also carries the IDs of the transaction's attempts, so that the participant can
  /// cancel the dependencies if the transaction aborts. [CausalPast] has no field for these IDs, so
  /// each is encoded as the origin of a dot in its `own` field.
  private void prepare(NodeCall call) {
    SessionMark attempts = SessionMark.NONE;
    // A dot of the transaction that is not pending is active for every key that it writes.
    SessionMark dots =
        confirmations.index().writtenBy(call.request()).stream()
            .map(scope -> dependenciesOf(List.of(scope)))
            .reduce(CausalRequests::intersect)
            .orElse(SessionMark.NONE);
    for (CausalDependency each : registry.current().pendingFor(nameOf(call))) {
      attempts = attempts.and(new Dot(each.attempt(), 1));
      dots = dots.and(each.dot());
    }
    CausalPast past = new CausalPast(attempts, dots);
    Bytes need = past.appendTo(new SessionNeed(HybridTime.ZERO, SessionMark.NONE).encode());
    Request request = past.isEmpty() ? call.request() : withSession(call.request(), need);
    router.accept(new Tracked(call, withReceipt(request), CausalPast.EMPTY), first);
  }

  private static SessionMark intersect(SessionMark a, SessionMark b) {
    return a.filter(dot -> dot.sequence() <= b.sequenceOf(dot.origin()))
        .and(b.filter(dot -> dot.sequence() <= a.sequenceOf(dot.origin())));
  }

  /// Records the causal dependencies that arrived with a transaction's prepare request
  /// ([#prepare]), and routes the request. They are recorded under the coordinator's attempt IDs,
  /// so that they are canceled if the transaction aborts.
  private void participate(NodeCall call, CausalPast relayed) {
    List<Long> attempts = relayed.own().dots().stream().map(Dot::origin).toList();
    if (attempts.isEmpty() || attempts.size() > RELAYED_ATTEMPTS_MAX) {
      attempts = List.of(registry.newAttempt());
    }
    for (long attempt : attempts) {
      record(call, confirmations.remainder(relayed.inherited()), attempt);
    }
    router.accept(new Tracked(call, call.request(), CausalPast.EMPTY), first);
  }

  private void record(NodeCall write, SessionMark dots, long attempt) {
    registry.add(confirmations.index().writtenBy(write.request()), dots, attempt, nameOf(write));
  }

  private static WriteName nameOf(NodeCall call) {
    return WriteName.of(call.request().envelope().operation());
  }

  /// Records the causal dependencies of some keys that arrived with a request or response from
  /// another node, so that readers of those keys inherit them. Skips those that this node has
  /// already received in that node's frames.
  private void adopt(List<Scope> scopes, CausalPast relayed) {
    SessionMark known = dependenciesOf(scopes);
    SessionMark missing =
        confirmations
            .remainder(relayed.inherited())
            .filter(dot -> known.sequenceOf(dot.origin()) < dot.sequence());
    if (!missing.isEmpty()) {
      registry.add(scopes, missing, 0, WriteName.NONE);
    }
  }

  private void write(NodeCall call, CausalPast sent) {
    if (confirmations.index().isForIndex(call.request())) {
      adopt(confirmations.index().writtenBy(call.request()), sent);
      router.accept(call, first);
      return;
    }
    Waiting write = new Waiting(call, sent, first.monotonicNanos());
    List<Dot> awaited = awaited(write);
    if (awaited.isEmpty()) {
      // An earlier write of the session may be waiting for the same dots.
      release();
      proceed(write);
    } else {
      waiting.add(write);
      confirmations.poll(awaited);
      schedulePoll();
    }
  }

  /// Returns the writes that a session has seen and that its next write briefly waits for, because
  /// they are not known to have reached a write quorum. It omits those that are unlikely to do so
  /// soon: wildcards, which stand for all writes up to a time, and dots that are already recorded
  /// as dependencies.
  private List<Dot> awaited(Waiting write) {
    return remainder(write).dots().stream()
        .filter(dot -> dot.origin() != CausalPast.WILDCARD && !registry.current().contains(dot))
        .toList();
  }

  private SessionMark remainder(Waiting write) {
    CausalPast rest = remainder(write.call(), write.sent());
    return rest.own().and(rest.inherited());
  }

  private CausalPast remainder(NodeCall call, CausalPast sent) {
    Frontier gaps =
        sent.own().isEmpty()
            ? Frontier.EMPTY
            : SessionNeed.gaps(call.request().envelope().session());
    return new CausalPast(
        confirmations.remainder(sent.own().filter(dot -> !confirmations.lacksOnly(gaps, dot))),
        confirmations.remainder(sent.inherited()));
  }

  private void schedulePoll() {
    if (timer == null && !waiting.isEmpty()) {
      timer = first.loop().schedule(first.monotonicNanos() + POLL_NANOS, this::poll);
    }
  }

  private void poll() {
    timer = null;
    release();
    confirmations.poll(
        waiting.stream().flatMap(each -> awaited(each).stream()).distinct().toList());
    schedulePoll();
  }

  private void release() {
    List<Waiting> writes = waiting;
    waiting = new ArrayList<>();
    for (Waiting write : writes) {
      if (WAIT_NANOS_MAX.isReachedBy(first.monotonicNanos() - write.sinceNanos())
          || awaited(write).isEmpty()) {
        proceed(write);
      } else {
        waiting.add(write);
      }
    }
  }

  private void proceed(Waiting write) {
    Request request = write.call().request();

    if (request.operation().isUnconditionalWrite()) {
      // Another attempt may have been executed during the wait.
      request = request.late(first.monotonicNanos() - write.call().arrivedNanos());
    }
    Tracked tracked = new Tracked(write.call(), request, write.sent());
    SessionMark remainder = remainder(write);
    if (!remainder.isEmpty()) {
      tracked.attempt = registry.newAttempt();
      record(tracked, remainder, tracked.attempt);
    }
    router.accept(tracked, first);
  }

  /// Returns a `causal` read whose session mark also lists the writes that the session depends on
  /// indirectly, and that may not have reached a write quorum. The replica that serves the read
  /// must then have them. If a mark cannot list them all, the read queries all replicas instead.
  private Request seeingInherited(NodeCall call, CausalPast sent) {
    Request request = call.request();
    PartitionDescriptor partition =
        confirmations.index().partitions.get(request.envelope().partition());
    if (partition == null
        || request.envelope().level().rungs().getFirst().kind() != Level.Kind.CAUSAL) {
      return request;
    }
    SessionMark inherited =
        confirmations
            .remainder(sent.inherited())
            .filter(dot -> dot.origin() == CausalPast.WILDCARD || partition.isOrigin(dot.origin()));
    if (inherited.isEmpty()) {
      return request;
    }
    confirmations.poll(inherited.dots());
    SessionNeed need = requireNonNull(call.sessionNeed());
    SessionMark mark = need.mark();
    List<NodeId> all = new ArrayList<>(partition.participants());
    all.removeIf(partition::isRebuilding);
    Bytes raised =
        mark == null || inherited.sequenceOf(CausalPast.WILDCARD) > 0
            ? SessionNeed.encodeUntracked(need.stamp(), all)
            : new SessionNeed(need.stamp(), mark.and(inherited)).encode();
    return withSession(request, sent.appendTo(raised));
  }

  private static Request withSession(Request request, Bytes need) {
    return new Request(request.envelope().withSession(need), request.operation());
  }

  private SessionMark dependenciesOf(List<Scope> scopes) {
    return scopes.stream()
        .map(registry.current()::of)
        .reduce(SessionMark.NONE, SessionMark::and)
        .filter(dot -> !confirmations.isConfirmed(dot));
  }

  public void close() {
    if (timer != null) {
      timer.cancel();
    }
    waiting.forEach(
        each -> each.call().refuse(Result.Reason.DRAINING, "the node is shutting down"));
    waiting.clear();
  }

  /// A request to lock a table for a migration's cutover, whose completion is delayed until the
  /// catalog's voters have the table's causal dependencies. Every node then receives them before it
  /// learns of the cutover.
  private final class Locking implements DelegatingCall {
    private final NodeCall call;

    Locking(NodeCall call) {
      this.call = call;
    }

    @Override
    public NodeCall call() {
      return call;
    }

    @Override
    public void answer(Result result, @Nullable Receipt receipt) {
      if (result instanceof Result.MigrationState && hasDependencies()) {
        first.run(
            () -> {
              confirmations.poll(registry.current().sampleDots());
              answerOnceShared(registry.current().end(), result, receipt);
            });
      } else {
        call.answer(result, receipt);
      }
    }

    private void answerOnceShared(long position, Result result, @Nullable Receipt receipt) {
      long nowNanos = first.monotonicNanos();
      Scope table = confirmations.index().observedBy(request()).getFirst();
      if (!registry.current().affects(table) || registry.sender().shareWithCatalog(position)) {
        call.answer(result, receipt);
      } else if (nowNanos < deadlineNanos()) {
        var _ =
            first
                .loop()
                .schedule(nowNanos + POLL_NANOS, () -> answerOnceShared(position, result, receipt));
      } else {
        call.answer(new Result.Written(new Outcome.Unknown(Outcome.Cause.TIMED_OUT)), null);
      }
    }
  }

  /// Wraps a call so that its receipt also lists the writes that the client's session depends on,
  /// and that may not have reached a write quorum yet. These include the causal dependencies of the
  /// keys that the call has read.
  private final class Tracked implements DelegatingCall {
    private final NodeCall call;
    private final Request request;
    private final CausalPast sent;

    /// The random ID under which this call has recorded the causal dependencies of its write, so
    /// that a rejection can cancel them; 0 if it has recorded none.
    private long attempt;

    Tracked(NodeCall call, Request request, CausalPast sent) {
      this.call = call;
      this.request = request;
      this.sent = sent;
    }

    @Override
    public NodeCall call() {
      return call;
    }

    @Override
    public Request request() {
      return request;
    }

    @Override
    public void answer(Result result, @Nullable Receipt receipt) {
      if (attempt != 0 && isRejection(result)) {
        first.run(() -> registry.withdraw(nameOf(this), attempt));
      }
      if (receipt != null && readsForTransaction(request) && !CausalPast.of(receipt).isEmpty()) {
        first.run(
            () -> {
              adopt(confirmations.index().observedBy(request), CausalPast.of(receipt));
              call.answer(result, past(result).addTo(receipt));
            });
      } else if (receipt == null || (sent.isEmpty() && !hasDependencies())) {
        call.answer(result, receipt);
      } else {
        first.run(() -> call.answer(result, past(result).addTo(receipt)));
      }
    }

    private static boolean isRejection(Result result) {
      return result instanceof Result.Refused
          || (result instanceof Result.Written(Outcome outcome)
              && outcome.written() == null
              && !(outcome instanceof Outcome.Unknown));
    }

    private CausalPast past(Result result) {
      ScannedRange page = confirmations.index().scannedBy(request, result);
      SessionMark inherited =
          page == null
              ? dependenciesOf(confirmations.index().observedBy(request))
              : registry.current().of(page).filter(dot -> !confirmations.isConfirmed(dot));
      return remainder(call, sent).and(new CausalPast(SessionMark.NONE, inherited));
    }
  }
}

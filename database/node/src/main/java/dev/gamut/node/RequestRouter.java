package dev.gamut.node;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Degradation;
import dev.gamut.model.Level;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.admission.Backpressure;
import dev.gamut.node.admission.RejectionCounters;
import dev.gamut.node.forwarding.FollowerRead;
import dev.gamut.node.forwarding.ForwardedCall;
import dev.gamut.node.forwarding.RequestForwarder;
import dev.gamut.node.metrics.NodeMetrics;
import dev.gamut.node.metrics.StatusBuilder;
import dev.gamut.node.recovery.CatalogRecovery;
import dev.gamut.node.request.DegradedCall;
import dev.gamut.node.request.GenerationCheck;
import dev.gamut.node.request.RestoredTableRequestCheck;
import dev.gamut.node.request.VisibleCatalog;
import dev.gamut.node.request.WriteRequestValidator;
import dev.gamut.node.shard.AppliedCatalog;
import dev.gamut.node.shard.NodeContext;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.shard.Shards;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.ExtendedWrite;
import dev.gamut.wire.FeedEndRequest;
import dev.gamut.wire.FindFormerWrite;
import dev.gamut.wire.FindLatestWrite;
import dev.gamut.wire.LongTtlCompatibility;
import dev.gamut.wire.Operation;
import dev.gamut.wire.OperationKind;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.ReadChangedKeys;
import dev.gamut.wire.ReadViewChanges;
import dev.gamut.wire.Request;
import dev.gamut.wire.RequestRules;
import dev.gamut.wire.RequestShape;
import dev.gamut.wire.Result;
import dev.gamut.wire.RoundTripReport;
import dev.gamut.wire.TransactionRequest;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Routes an admitted request to the replica of its partition, forwards it, or rejects it.
final class RequestRouter {
  /// The error for a write that could reach a quorum only with a replica whose disk is full. Such a
  /// replica reserves its last space for deletes. A follower cannot choose which log entries it
  /// accepts, so the leader must reject other writes on its behalf.
  private static final Result.Refused NO_QUORUM_WITH_SPACE =
      Result.Refused.forNow(
          Result.Reason.READ_ONLY,
          "too few replicas have disk space to form a quorum: the partition accepts only reads and"
              + " deletes until space is freed");

  private final Shards shards;
  private final AppliedCatalog catalog;
  private final ReplicaRegistry registry;
  private final RequestForwarder forwarder;
  private final Consumer<Consumer<NodeMetrics>> metrics;
  private final ReplicaLimit replicaLimit;
  private final NameChangeProbe probe;
  private final RebuildGate rebuilds;
  private final CatalogResponder catalogReads;

  /// Creates the router of a node's requests.
  ///
  /// @param metrics collects the node's metrics and passes them to a callback
  RequestRouter(
      NodeContext node,
      ReplicaRegistry registry,
      RequestForwarder forwarder,
      Consumer<Consumer<NodeMetrics>> metrics) {
    this.shards = node.shards();
    this.catalog = node.catalog();
    this.registry = registry;
    this.forwarder = forwarder;
    forwarder.authorizeWith(catalog::permits);
    this.metrics = metrics;
    this.catalogReads = new CatalogResponder(node, registry.catalogRecovery());
    this.probe =
        new NameChangeProbe(
            shards.first(), catalog, registry.liveness(), call -> dispatch(call, shards.first()));
    this.rebuilds = new RebuildGate(node, registry.liveness());
    this.replicaLimit = new ReplicaLimit(node.settings().replicasMax(), catalog);
  }

  void route(NodeCall original, Shard from) {
    NodeCall call =
        original.request().envelope().passOn() ? new ForwardedCall(original, forwarder) : original;
    if (call.request().operation() instanceof Operation.NodeRead read) {
      Shard shard =
          switch (read) {
            case Operation.GetConflicts query -> shards.of(query.partition());
            case FindLatestWrite query -> shards.of(query.partition());
            case Operation.ChooseLeader query -> shards.of(query.partition());
            case Operation.ReadView query -> shards.of(query.partition());
            case ReadViewChanges query -> shards.of(query.partition());
            case Operation.CloseView query -> shards.of(query.partition());
            case Operation.GetCatalog _, Operation.GetStatus _, FindFormerWrite _ -> shards.first();
          };
      shard.run(() -> serveLocally(call, read));
      return;
    }
    PartitionId partition = call.request().envelope().partition();
    Shard shard = shards.of(partition);
    if (shard == from) {
      pace(call, shard);
    } else {
      shard.loop().post(() -> pace(call, shard));
    }
  }

  /// Dispatches a request, but first delays or rejects it if it is a write and the replicas' stores
  /// cannot keep up. Only the replica that executes a write delays it, not one that redirects it.
  /// The checks of [#dispatch] follow the delay, because the catalog can change while the write
  /// waits.
  private void pace(NodeCall call, Shard shard) {
    Request request = call.request();
    Backpressure backpressure = shard.load().backpressure();
    backpressure.countRequest();
    if (probe.start(call) || rebuilds.start(call)) {
      return;
    }
    Replica replica =
        backpressure.appliesTo(request)
            ? shard.replicas().get(request.envelope().partition())
            : null;
    TableSpec table = replica == null ? null : shard.specOf(replica.descriptor().table());
    if (replica == null || table == null || !replica.coordinatesWrites()) {
      dispatch(call, shard);
      return;
    }
    backpressure.pace(
        request,
        call.deadlineNanos(),
        replica.descriptor(),
        table,
        refused -> {
          if (refused == null) {
            dispatch(call, shard);
            return;
          }
          RejectionCounters counters = shard.load().admission().refused();
          counters.add(request.envelope().priority(), RejectionCounters.Cause.STORE, 1);
          call.answer(refused, null);
        });
  }

  private void serveLocally(NodeCall call, Operation.NodeRead read) {
    switch (read) {
      case Operation.GetCatalog(long knownVersion) -> catalogReads.answer(call, knownVersion);
      case Operation.GetStatus() ->
          metrics.accept(
              now ->
                  call.answer(
                      new Result.StatusResult(StatusBuilder.of(now, replicaLimit.replicasMax())),
                      null));
      case Operation.GetConflicts conflicts -> readLostWrites(call, conflicts.partition());
      case FindLatestWrite query -> readLostWrites(call, query.partition());
      case Operation.ChooseLeader(var partition, var leader) ->
          chooseLeader(call, partition, leader);
      case Operation.ReadView query -> view(call, query.partition());
      case FindFormerWrite question -> registry.sequences.answer(call, question);
      case ReadViewChanges query -> view(call, query.partition());
      case Operation.CloseView query -> view(call, query.partition());
    }
  }

  private void chooseLeader(NodeCall call, PartitionId partition, NodeId leader) {
    Replica replica = shards.of(partition).replicas().get(partition);
    if (replica == null) {
      shards.first().run(() -> call.answer(noReplica(partition), null));
    } else if (replica.chooseLeader(leader)) {
      call.answer(new Result.Missing(), null);
    } else {
      call.refuseForNow(Result.Reason.RECOVERING, "the replica is not the leader yet");
    }
  }

  private void view(NodeCall call, PartitionId partition) {
    shards.of(partition).views().handle(call, partition);
  }

  private void readLostWrites(NodeCall call, PartitionId partition) {
    Replica replica = shards.of(partition).replicas().get(partition);
    if (replica == null) {
      shards.first().run(() -> call.answer(noReplica(partition), null));
    } else {
      replica.readLostWrites(call, shards.of(partition).store());
    }
  }

  private void dispatch(NodeCall call, Shard shard) {
    Envelope envelope = call.request().envelope();
    Replica replica = shard.replicas().get(envelope.partition());
    if (replica == null) {
      shards.first().run(() -> forwardOrReject(call));
      return;
    }
    if (call instanceof ForwardedCall forwarded
        && (mayHaveLeftGroup(replica, shard) || isIncomplete(replica))) {
      forwarder.submit(forwarded, null);
      return;
    }
    Result.Refused refused = check(call, replica, shard);
    Degradation degradation = shard.load().degradations().of(replica.descriptor().table());
    if (refused == null) {
      refused = DegradedCall.rejection(call, degradation);
    }
    if (refused != null) {
      call.answer(refused, null);
    } else {
      NodeCall counted =
          DegradedCall.of(
              replicaLimit.counted(withSizeLimits(call, replica, shard)), degradation, replica);
      NodeCall routed =
          isForFollowers(counted, replica) ? followerRead(counted, replica, shard) : counted;
      replica.handle(registry.sequences.record(routed, replica, shard));
    }
  }

  /// Returns whether this node's leaderless replica is moving or being rebuilt, and cannot serve.
  private boolean isIncomplete(Replica replica) {
    PartitionDescriptor partition = replica.descriptor();
    NodeId self = forwarder.self();
    return partition.isLeaderless()
        && (partition.isRebuilding(self)
            || partition.isGuest(self)
            || !replica.coordinatesWrites());
  }

  /// Returns whether a replica of a dropped table may have been moved out of its Raft group. The
  /// catalog never completes the replica moves of a dropped table, so such a replica keeps running.
  /// It cannot redirect clients, because it never learns who leads the group.
  private static boolean mayHaveLeftGroup(Replica replica, Shard shard) {
    PartitionDescriptor descriptor = replica.descriptor();
    return descriptor.peers().move() != null
        && shard.specOf(descriptor.table()) == null
        && !replica.status().role().equals("leader");
  }

  /// Applies the tables' current document size limits to the updates in a request.
  private static NodeCall withSizeLimits(NodeCall call, Replica replica, Shard shard) {
    Operation original = call.request().operation();
    TableId table = replica.descriptor().table();
    Operation limited =
        replica.descriptor().isLeaderless()
            ? original
            : WriteRequestValidator.withSizeLimits(original, shard::specOf, table);
    return limited.equals(original) ? call : InternalCall.instead(call, limited, call::answer);
  }

  private static boolean isForFollowers(NodeCall call, Replica replica) {
    Level.Kind kind = call.request().envelope().level().rungs().getFirst().kind();
    return (kind == Level.Kind.SESSION || kind == Level.Kind.BOUNDED)
        && !replica.descriptor().isLeaderless();
  }

  private NodeCall followerRead(NodeCall call, Replica replica, Shard shard) {
    return new FollowerRead(
        call,
        forwarder,
        shard.monotonicNanos(),
        (position, requestNanos) -> shard.run(() -> replica.confirmed(position, requestNanos)));
  }

  /// Forwards or rejects a request for a partition that has no running replica on this node. Runs
  /// on the first loop, which alone knows whether one is starting.
  private void forwardOrReject(NodeCall call) {
    PartitionId partition = call.request().envelope().partition();
    if (call instanceof ForwardedCall forwarded && !registry.mayHost(partition)) {
      PartitionDescriptor known = catalog.partition(partition);
      if (known != null && known.participants().stream().allMatch(registry.liveness()::isDown)) {
        call.answer(RequestForwarder.NO_REPLICA_REACHED, null);
      } else {
        forwarder.submit(forwarded, null);
      }
    } else {
      call.answer(noReplica(partition), null);
    }
  }

  private Result noReplica(PartitionId partition) {
    return registry.mayHost(partition)
        ? Result.Refused.forNow(Result.Reason.RECOVERING, partition + " is recovering on this node")
        : Result.Refused.forNow(
            Result.Reason.STALE_EPOCH, partition + " has no replica on this node");
  }

  private Result.@Nullable Refused check(NodeCall call, Replica replica, Shard shard) {
    Envelope envelope = call.request().envelope();
    PartitionDescriptor descriptor = replica.descriptor();
    // A snapshot request with a scope is exempt from the epoch check: it has no keys to misroute,
    // and a caller that may not read a range table does not know its epochs.
    boolean needsEpoch =
        !(call.request().operation() instanceof Operation.SnapshotOperation query
            && query.isScoped());
    if (needsEpoch
        && NameGeneration.partitionEpoch(envelope.epoch()) != descriptor.epoch()
        && !LaterEpochPolicy.admits(call.request(), descriptor, shard)) {
      return Result.Refused.of(
          Result.Reason.STALE_EPOCH, descriptor.id() + " is at epoch " + descriptor.epoch());
    }
    Result.Refused outdated =
        RestoredTableRequestCheck.check(call.request(), descriptor, shard::specOf);
    if (outdated == null) {
      outdated = GenerationCheck.check(call.request(), descriptor.table(), shard.history());
    }
    if (outdated != null) {
      return outdated;
    }
    if (shard.monotonicNanos() >= call.deadlineNanos()) {
      return ReplicaErrorResponses.TOO_LATE;
    }
    Result.Refused refused = checkOperation(call, replica, shard);
    return refused == null
            && replica.needsFullDisk()
            && OperationKind.needsDiskSpace(call.request().operation())
        ? NO_QUORUM_WITH_SPACE
        : refused;
  }

  private Result.@Nullable Refused checkOperation(NodeCall call, Replica replica, Shard shard) {
    PartitionDescriptor descriptor = replica.descriptor();
    boolean forCatalog = descriptor.table().equals(TableId.CATALOG);
    boolean endsTransaction = call.request().operation().kind() == OperationKind.END_TRANSACTION;
    if (!forCatalog && !endsTransaction && shard.specOf(descriptor.table()) == null) {
      return Result.Refused.of(
          Result.Reason.STALE_EPOCH, "the table of " + descriptor.id() + " was dropped");
    }
    TableSpec table = shard.specOf(descriptor.table());
    boolean isReplaced =
        (table != null && TableState.of(table).isReplaced()) || replica.hasDroppedItems();
    if (isReplaced && !isForReplaced(call, descriptor)) {
      return ReplicaErrorResponses.REPLACED;
    }
    Result.Refused premature = checkUpgraded(call.request().operation(), shard.clusterVersion());
    if (premature != null) {
      return premature;
    }
    boolean spansTables =
        call.request().operation()
                instanceof Operation.OfTransaction(TransactionRequest.Batch batch)
            && batch.spansTables();
    RequestRules.Rejection rejection =
        table == null || spansTables
            ? null
            : RequestRules.admit(RequestShape.of(call.request()), table);
    if (rejection != null) {
      return rejection.response();
    }
    return switch (call.request().operation()) {
      case CatalogChange change ->
          forCatalog ? checkChange(change, call, replica) : wrongPartition();
      case Operation.NewestCatalog _ ->
          forCatalog || descriptor.isLeaderless() ? null : wrongPartition();
      case Operation.ScanReplica _, ReadChangedKeys _ ->
          descriptor.isLeaderless() ? null : wrongPartition();
      case Operation.PagedRead _ -> forCatalog ? wrongPartition() : null;
      case Operation.SnapshotOperation _ ->
          forCatalog || replica.holdsLocks() || descriptor.isLeaderless() ? wrongPartition() : null;
      case Operation.ReadChanges _ -> table == null ? wrongPartition() : null;
      case Operation.MigrationOperation(var step) ->
          forCatalog || replica.holdsLocks()
              ? wrongPartition()
              : RestoredTableRequestCheck.checkVersion(step, shard.clusterVersion());
      // Only a partition's leader issues this operation, to itself.
      case Operation.KeepChanges _ -> wrongPartition();
      case Operation.Get(Bytes encodedKey) ->
          forCatalog ? wrongPartition() : checkKey(encodedKey, descriptor, shard);
      case Operation.Write write ->
          forCatalog ? wrongPartition() : checkWrite(write, descriptor, shard);
      case Operation.OfLocks _ -> replica.holdsLocks() ? null : wrongPartition();
      case Operation.OfTransaction(TransactionRequest request) ->
          forCatalog ? wrongPartition() : checkTransaction(request, replica, shard);
      case Operation.NodeRead _ -> null;
    };
  }

  /// Rejects a write that some nodes may be unable to apply until the upgrade has finished.
  private static Result.@Nullable Refused checkUpgraded(
      Operation operation, ClusterVersion version) {
    if (version.isAtLeast(ClusterVersion.V0_6)) {
      return null;
    }
    if (LongTtlCompatibility.areWrittenBy(operation)) {
      return Result.Refused.forNow(
          Result.Reason.RECOVERING, "a TTL above ten years requires that all nodes are upgraded");
    }
    if (RangeRead.isIn(operation)) {
      return Result.Refused.forNow(Result.Reason.RECOVERING, RangeRead.UPGRADE_REQUIRED);
    }
    return ExtendedWrite.isIn(operation)
        ? Result.Refused.forNow(Result.Reason.RECOVERING, ExtendedWrite.UPGRADE_REQUIRED)
        : null;
  }

  /// Returns whether a request may still be served by a table that a migration has replaced. Such a
  /// table serves its change feed, the steps that finish transactions, migration requests and
  /// node-level reads. A leaderless one also receives writes, so that it can respond to retries
  /// with their stored outcomes.
  private static boolean isForReplaced(NodeCall call, PartitionDescriptor descriptor) {
    Operation operation = call.request().operation();
    return (operation instanceof Operation.ReadChanges && !operation.equals(FeedEndRequest.REQUEST))
        || (operation instanceof Operation.Write && descriptor.isLeaderless())
        || operation instanceof Operation.MigrationOperation
        || operation instanceof Operation.NodeRead
        || operation.kind() == OperationKind.END_TRANSACTION;
  }

  /// Returns the catalog leader's rejection of a change, or null if it may be proposed. Always
  /// returns null on a follower.
  private Result.@Nullable Refused checkChange(
      CatalogChange change, NodeCall call, Replica catalog) {
    if (!catalog.status().role().equals("leader")) {
      return null;
    }
    Result.Refused refused = registry.upgrade().check();
    if (refused == null) {
      refused = shards.first().releases().check(change);
    }
    if (refused == null) {
      refused = registry.liveness().check(change, this.catalog.get());
    }
    if (refused == null) {
      long ageNanos = call.request().envelope().attempts().ageNanos();
      refused = registry.decisions().check(change, ageNanos, shards.first().monotonicNanos());
    }
    if (refused == null && change instanceof CatalogChange.RemoveMember(NodeId leaving)) {
      refused = checkLeaving(leaving, catalog);
    }
    if (refused == null) {
      registry.cutovers().prepareFor(change, this.catalog.get());
    }
    return refused == null ? replicaLimit.check(change) : refused;
  }

  /// Rejects the removal of a node, with a retryable error, until the catalog's Raft group can do
  /// without its vote. Returns null once it can. The delay is needed because a node exits when it
  /// learns of its removal. If it were one of two voters, the other would have no majority to
  /// remove it from the group.
  private Result.@Nullable Refused checkLeaving(NodeId leaving, Replica catalogReplica) {
    boolean isInUse =
        catalog.get().partitionsWithReplicas().values().stream()
            .anyMatch(partition -> partition.participants().contains(leaving));
    return isInUse || catalogReplica.release(leaving)
        ? null
        : Result.Refused.forNow(
            Result.Reason.RECOVERING,
            leaving
                + " remains a catalog voter until the other nodes can form a quorum without it");
  }

  private Result.@Nullable Refused checkWrite(
      Operation.Write write, PartitionDescriptor descriptor, Shard shard) {
    TableSpec table = shard.specOf(descriptor.table());

    String fault = table == null ? null : WriteRequestValidator.fault(write, table);
    if (fault != null) {
      return Result.Refused.of(Result.Reason.BAD_REQUEST, fault);
    }
    return checkKey(write.encodedKey(), descriptor, shard);
  }

  /// Returns the rejection of a transaction request, or null. Only the steps for this replica's
  /// table are validated here, and those for other tables when their partitions are looked up.
  private static Result.@Nullable Refused checkTransaction(
      TransactionRequest request, Replica replica, Shard shard) {
    Operation operation = new Operation.OfTransaction(request);
    // A transaction that holds locks must be finished, even if the table has changed.
    if (operation.kind() == OperationKind.END_TRANSACTION) {
      return replica.holdsLocks() ? wrongPartition() : null;
    }
    TableId id = replica.descriptor().table();
    TableSpec table = shard.specOf(id);
    if (table == null) {
      return wrongPartition();
    }
    if (replica.holdsLocks()) {
      return Result.Refused.of(
          Result.Reason.BAD_REQUEST, "this table stores the locks, so a transaction cannot use it");
    }
    if (request instanceof TransactionRequest.Commit(List<TransactionRequest.Step> steps)) {
      for (TransactionRequest.Step step : steps) {
        Result.Refused fault =
            step.table().equals(id) ? WriteRequestValidator.checkStep(step, table) : null;
        if (fault != null) {
          return fault;
        }
      }
    }
    return request instanceof TransactionRequest.Batch batch
        ? WriteRequestValidator.checkBatch(
            batch, replica.descriptor(), table, shard::specOf, shard.clusterVersion())
        : null;
  }

  private static Result.Refused wrongPartition() {
    return Result.Refused.of(
        Result.Reason.BAD_REQUEST,
        "the request was sent to the wrong partition: item operations go to a table,"
            + " catalog changes to the catalog");
  }

  private Result.@Nullable Refused checkKey(
      Bytes encodedKey, PartitionDescriptor descriptor, Shard shard) {
    if (!descriptor.holds(encodedKey)) {
      return Result.Refused.of(Result.Reason.STALE_EPOCH, "the key is not in " + descriptor.id());
    }
    TableSpec table = shard.specOf(descriptor.table());
    String fault = table == null ? null : WriteRequestValidator.keyFault(encodedKey, table);
    return fault == null ? null : Result.Refused.of(Result.Reason.BAD_REQUEST, fault);
  }

  /// Responds to a client's request for the catalog with this node's copy, and with the round trip
  /// to the most distant node ([RoundTripReport]).
  private record CatalogResponder(NodeContext node, CatalogRecovery recovery) {
    void answer(NodeCall call, long knownVersion) {
      if (!recovery.isCurrent()) {
        call.refuse(Result.Reason.RECOVERING, "this node has not recovered the catalog yet");
        return;
      }
      long nanos = node.shards().first().time().withRoundTrips(0, 1);
      call.answer(
          VisibleCatalog.answer(node.catalog().get(), call.request(), knownVersion),
          RoundTripReport.of(call.request(), node.settings().self(), nanos));
    }
  }
}

package dev.gamut.client.core.operation;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.SessionWriteReplicas;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.model.Catalog;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.model.internal.SessionGaps;
import dev.gamut.rpc.ChannelRequest;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.LongTtlCompatibility;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Operation;
import dev.gamut.wire.OperationKind;
import dev.gamut.wire.Request;
import dev.gamut.wire.RequestOrigin;
import dev.gamut.wire.Response;
import dev.gamut.wire.WriteRetryHistory;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An attempt to send an operation to one node.
final class OperationAttempt extends ChannelRequest {
  final PendingOperation pending;
  final RequestChannel peer;

  /// The route when the attempt was made; null for a request to a specific node.
  final @Nullable PartitionRoute route;

  /// The previous attempt. The chain includes every attempt that can still get a response.
  final @Nullable OperationAttempt earlier;

  /// Whether the node is asked to forward the request to a node that can execute it.
  final boolean isForwarded;

  /// Whether this attempt is a retry of an attempt that this client itself sent, and that may have
  /// been applied. False if the application has stated that it sent the write before, because
  /// earlier attempts may then have come from elsewhere.
  boolean followsOwnAttempt;

  /// Whether the node rejected this attempt for a reason that may not apply to another replica.
  boolean wasUnableToServe;

  /// Whether the node rejected this attempt, and so certainly did not execute it.
  boolean wasRejected;

  /// The operation ID with which this attempt was sent.
  WriteName name = WriteName.NONE;

  /// Whether the request omits the session's mark (the log position that the session has seen in
  /// this partition) although the session has one. Only the leader serves a `session` read without
  /// a mark. [#need] omits it if a follower could reach that position and still lack writes that
  /// the session has seen.
  private boolean omitsMark;

  private CausalPast sentPast = CausalPast.EMPTY;
  private Frontier sentGaps = Frontier.EMPTY;

  OperationAttempt(
      PendingOperation pending,
      RequestChannel peer,
      @Nullable PartitionRoute route,
      boolean isForwarded) {
    this.pending = pending;
    this.peer = peer;
    this.route = route;
    this.isForwarded = isForwarded;
    this.earlier = pending.latest;
  }

  @Override
  protected long size() {
    return pending.cost;
  }

  @Override
  protected TableId table() {
    return pending.table();
  }

  @Override
  protected boolean isQuick() {
    return pending.operation.isQuick();
  }

  @Override
  protected boolean awaitsReplicas() {
    return !pending.isForNearest();
  }

  @Override
  protected void write(MessageBatch out, long requestId, long nowNanos) {
    step(
        unused -> {
          out.add(new Request(envelope(requestId, nowNanos), pending.resolved())::write);
          followsOwnAttempt = pending.isCallersFirst() && !pending.outcome.isCertain();
          pending.sent(nowNanos);
          SessionView session = pending.terms.session();
          if (session != null) {
            session.sent(peer.address());
          }
        });
  }

  /// Reports to the call's observer why another attempt is needed.
  void reportRetry(Enum<?> reason, long pauseMillis) {
    SessionView session = pending.terms.session();
    if (session != null) {
      session.retried(peer.address(), reason, pauseMillis);
    }
  }

  /// Returns the code that describes the kind of call, which nodes record in their statistics of
  /// how each table is used.
  ///
  /// For a read, the code also has the flag [LongTtlCompatibility#READABLE], which declares that
  /// this client can read TTLs above ten years. The flag is omitted if the code is otherwise 0 and
  /// nodes of release 0.5.0 may exist, because they would count it as a use of the table.
  private long use() {
    long code = pending.use().code();
    if (!(pending.operation instanceof Operation.Read
        || pending.operation instanceof Operation.NodeRead)) {
      return code;
    }
    CatalogView view = pending.dispatcher.catalog().view();
    return code != 0
            || (view != null && view.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6))
        ? code | LongTtlCompatibility.READABLE
        : code;
  }

  private long originBits() {
    CatalogView view = pending.dispatcher.catalog().view();
    return view == null
        ? 0
        : RequestOrigin.bits(view.origin(), pending.dispatcher.api(), pending.operation);
  }

  private Envelope envelope(long requestId, long nowNanos) {
    SessionView session = pending.terms.session();
    PartitionId partition = route == null ? PartitionId.CATALOG : route.partition();
    // These requests state the latest catalog format that this client reads. Nodes recognize
    // clients of release 0.5.0 by its absence.
    boolean statesFormat =
        pending.operation.kind() == OperationKind.GET_CATALOG
            || (pending.operation instanceof CatalogChange change && change.removesName());
    OperationId id = pending.operationId(this);
    name = WriteName.of(id);
    return new Envelope(
        requestId,
        pending.dispatcher.config().principal(),
        pending.operation.isUrgent() ? Priority.CONTROL : pending.dispatcher.config().priority(),
        Math.max(0, pending.deadlineNanos - nowNanos),
        id,
        statesFormat ? Catalog.LAST_FORMAT : use() | originBits(),
        pending.terms.level(),
        session == null ? Bytes.EMPTY : withCausalPast(need(session, partition), session),
        partition,
        route == null ? 0 : route.epoch(),
        pending.terms.receiptWanted() || (session != null && session.wantsReceipts()),
        pending.terms.quorum(),
        new WriteRetryHistory(
            pending.ageNanos(nowNanos),
            pending.transitNanos(nowNanos),
            SiteConfinement.isOfSite(this, nowNanos)),
        isForwarded);
  }

  /// Returns the encoded session state that a replica must have caught up with to serve the
  /// request.
  ///
  /// The session's mark is omitted if a follower could satisfy it and still lack writes that the
  /// session has seen, as after missing a migration's cutover. Without a mark, only the leader
  /// serves a `session` read.
  private Bytes need(SessionView session, PartitionId partition) {
    Bytes need = session.needOf(partition);
    List<NodeId> holders = holders(session);
    if (need.isEmpty() || (holders.isEmpty() && !needsLeader(session))) {
      return need;
    }
    try {
      SessionNeed tracked = SessionNeed.decode(need);
      omitsMark = tracked.mark() != null;
      return holders.isEmpty()
          ? new SessionNeed(tracked.stamp(), null).encode()
          : SessionNeed.encodeUntracked(tracked.stamp(), holders);
    } catch (MalformedException e) {
      throw new IllegalStateException("a session cannot decode its own state", e);
    }
  }

  /// Appends to the encoded session state the writes that the session depends on (its causal past).
  /// A write passes them on to its readers, and a `causal` read must see them.
  private Bytes withCausalPast(Bytes need, SessionView session) {
    CatalogView view = pending.dispatcher.catalog().view();
    if (need.isEmpty()
        || view == null
        || !view.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      return need;
    }
    if (pending.operation.changes()) {
      sentPast = session.causalPast();
    } else if (pending.terms.level().rungs().getFirst().kind() == Level.Kind.CAUSAL) {
      sentPast = new CausalPast(SessionMark.NONE, session.causalPast().inherited());
    }
    sentGaps = session.gaps();
    Frontier puts =
        pending.operation instanceof Operation.Write write
            ? session.putsOf(pending.table(), write.encodedKey())
            : Frontier.EMPTY;
    return SessionGaps.appendTo(sentPast.appendTo(need), sentGaps.join(puts));
  }

  /// Records a response in its session, and returns the receipt for the caller.
  Receipt record(Receipt received, SessionView session) {
    CatalogView view = pending.dispatcher.catalog().view();
    if (view != null) {
      // The call may have begun with a catalog from before the upgrade, which has no instance ID.
      session.enter(view.catalog().instance());
    }
    Receipt receipt = CausalPast.removeFrom(received);
    // Keep the causal past that was sent if a gap (a write that the session had not seen) has
    // closed since. The node has not confirmed such writes, and a concurrent read has seen one.
    boolean isCurrent = session.gaps().coversAll(sentGaps);
    session.updateCausalPast(isCurrent ? sentPast : CausalPast.EMPTY, CausalPast.of(received));
    recordHolders(receipt, received.seen().dots().contains(CausalPast.HAS_EARLIER_WRITE));
    session.sawGaps(receipt, SessionGaps.extract(received.seen(), SessionGaps.IN_RECEIPT));
    session.saw(forSession(receipt));
    return receipt;
  }

  private List<NodeId> holders(SessionView session) {
    PartitionDescriptor partition = route == null ? null : route.descriptor();
    CatalogView view = pending.dispatcher.catalog().view();
    return partition != null
            && view != null
            && view.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6)
            && staysUntracked()
        ? SessionWriteReplicas.of(session, partition)
        : List.of();
  }

  private void recordHolders(Receipt receipt, boolean hasEarlierWrite) {
    SessionView session = pending.terms.session();
    PartitionDescriptor partition = route == null ? null : route.descriptor();
    CatalogView view = pending.dispatcher.catalog().view();
    if (session == null || view == null || partition == null || !partition.isLeaderless()) {
      return;
    }
    Table table = receipt.seen().isEmpty() ? null : view.catalog().table(partition.table());
    if (table != null) {
      int exempt = GuaranteedCopies.assumedByExemptNodes(table.spec());
      int assumed = Math.max(exempt, GuaranteedCopies.assumedByReads(table.spec()));
      // For a write with the default quorum, use the table's configured quorum: the coordinator
      // knows whether a recently lowered one applies yet.
      boolean isDefault =
          pending.operation instanceof Operation.Write && pending.terms.quorum() == 0;
      int quorum = isDefault ? Math.max(exempt, table.spec().quorums().write()) : assumed;
      SessionMark unconfirmed =
          SessionWriteReplicas.record(
              session, partition, quorum, pending.operation, receipt, hasEarlierWrite);
      if (assumed > 1 && !unconfirmed.isEmpty() && CausalPast.appliesTo(table.spec())) {
        session.updateCausalPast(CausalPast.EMPTY, new CausalPast(unconfirmed, SessionMark.NONE));
      }
    }
  }

  /// Returns whether a `session` read must go to the leader instead of a follower. That is so if
  /// the session may have seen writes that its mark does not record: through a global index, or in
  /// a table that has replaced this one. Always false for a leaderless table, whose replicas are
  /// all locked by a cutover and so cannot serve outdated items.
  private boolean needsLeader(SessionView session) {
    PendingOperation.Where where = pending.where;
    CatalogView view = pending.dispatcher.catalog().view();
    if (where == null
        || view == null
        || route == null
        || route.isLeaderless()
        || !pending.terms.includesSessionLevel()) {
      return false;
    }
    CatalogView.TableView table = view.table(where.table());
    return table == null
        || !table.table().id().equals(where.id())
        || view.mayBeOutdatedFor(session, table)
        || hasReadGlobalIndex(session, view.catalog(), table.table());
  }

  /// Returns whether the session may have queried a global index of the table. An item's absence
  /// from that index can reflect a write to any partition, which the session's marks do not cover.
  private static boolean hasReadGlobalIndex(SessionView session, Catalog catalog, Table table) {
    for (IndexSpec index : table.indexes()) {
      Table rows = index.scope() == IndexSpec.Scope.GLOBAL ? catalog.tableOf(table, index) : null;
      if (rows != null && rows.isCut()) {
        Bytes state = IndexRows.STATE.encodedKey(rows.spec().partitionBy());
        if (!SessionMark.NONE.equals(session.markOf(rows.locate(state).id()))) {
          return true;
        }
      }
    }
    return false;
  }

  /// Returns a copy of a response's receipt whose mark (what the request has seen in the partition)
  /// is the one that the session must record.
  ///
  /// The mark is emptied if the session no longer tracks this partition ([#staysUntracked]). It is
  /// derived from the receipt's log position if the node returned none, which happens when a
  /// request without a mark falls back to a weaker consistency level.
  private Receipt forSession(Receipt receipt) {
    if (staysUntracked()) {
      return receipt.seeing(SessionMark.NONE);
    }
    PartitionDescriptor partition = route == null || !omitsMark ? null : route.descriptor();
    if (partition == null || !receipt.seen().isEmpty()) {
      return receipt;
    }
    // A read from disk can return a write that was applied after the receipt's position.
    Dot read = receipt.version().dot();
    long written = read.origin() == partition.origin() ? read.sequence() : 0;
    return receipt.seeing(
        SessionMark.of(partition.origin(), Math.max(receipt.position(), written)));
  }

  /// Returns whether the session has no mark for this leaderless partition, because its token
  /// reached the size limit and dropped it. Reads compensate by querying more nodes. The session
  /// must not adopt the mark in a response, which covers one key and not everything that it has
  /// seen.
  private boolean staysUntracked() {
    SessionView session = pending.terms.session();
    PartitionDescriptor partition = route == null ? null : route.descriptor();
    return session != null
        && partition != null
        && partition.isLeaderless()
        && session.markOf(partition.id()) == null;
  }

  @Override
  protected void answered(Response answer) {
    step(handler -> handler.answered(this, answer));
  }

  @Override
  protected void lost(String why) {
    step(handler -> handler.lost(this, why));
  }

  @Override
  protected void unresponsive() {
    step(handler -> handler.unresponsive(this));
  }

  @Override
  protected boolean needsProbe() {
    return isForwarded || pending.needsNewId || CoordinatorFailover.isIrreplaceable(this);
  }

  @Override
  protected void unsent(String why) {
    step(handler -> handler.unsent(this, why));
  }

  private void step(Consumer<RetryHandler> step) {
    OperationDispatcher dispatcher = pending.dispatcher;
    dispatcher.steps().run(pending, () -> step.accept(dispatcher.retries()));
  }
}

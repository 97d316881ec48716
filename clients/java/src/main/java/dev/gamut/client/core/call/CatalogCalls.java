package dev.gamut.client.core.call;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore.CallContext;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.Catalog;
import dev.gamut.wire.BackupChange;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Executes catalog changes, and replies once every node or client that must know a change has it.
final class CatalogCalls {
  private static final Reply.Failed INDEX_UNSUPPORTED =
      Reply.Failed.of(
          Failure.Reason.BAD_REQUEST,
          "not sent: unique and synchronous indexes require release 0.6.0 on every node: upgrade"
              + " all nodes first");

  private final OperationDispatcher dispatcher;
  private final CatalogRefresh newerCatalog;

  CatalogCalls(OperationDispatcher dispatcher, CatalogRefresh newerCatalog) {
    this.dispatcher = dispatcher;
    this.newerCatalog = newerCatalog;
  }

  void execute(CallContext call, CatalogChange change) {
    if (!(change instanceof CatalogChange.CreateSynchronousIndex) || isUpgraded()) {
      send(call, change);
      return;
    }
    // A node of release 0.5.0 would close the connection, which leaves the outcome unknown.
    newerCatalog.find(
        call,
        unused -> {
          if (isUpgraded()) {
            send(call, change);
          } else {
            call.reply(INDEX_UNSUPPORTED);
          }
        });
  }

  private boolean isUpgraded() {
    CatalogView view = dispatcher.catalog().view();
    return view != null && view.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  private void send(CallContext call, CatalogChange change) {
    CallContext context =
        call.call() instanceof AdminCall
            ? call
            : call.with(
                reply ->
                    call.reply(reply instanceof Reply.Confirmed all ? all.withoutNodes() : reply));
    if (!change.removesName() || (call.call() instanceof AdminCall admin && admin.isForced())) {
      commit(context, change, version -> acknowledge(context, change, version));
      return;
    }
    TableNameChangeCall names = new TableNameChangeCall(dispatcher, this, context, change);
    if (names.canLock()) {
      names.start();
    } else {
      // The cached catalog's cluster version is too old for table locks, but an upgrade may have
      // finished since it was cached.
      newerCatalog.find(context, unused -> names.start());
    }
  }

  /// Submits a catalog change, and passes the version that contains it to `made`. Any other reply
  /// ends the call. If the outcome is unknown, the leader's catalog is first checked for the
  /// change.
  void commit(CallContext context, CatalogChange change, LongConsumer made) {
    Consumer<Reply> done =
        reply -> {
          if (reply instanceof Reply.Changed(long version)) {
            made.accept(version);
          } else {
            context.reply(reply);
          }
        };
    long deadlineNanos = commitDeadline(context);
    submit(
        context,
        change,
        reply -> {
          if (reply instanceof Reply.Written && dispatcher.now() < deadlineNanos) {
            CatalogRefresh.fetchFromLeader(
                dispatcher,
                deadlineNanos,
                isNewest -> done.accept(isNewest ? found(change, reply) : reply));
          } else {
            done.accept(reply);
          }
        });
  }

  void submit(CallContext context, CatalogChange change, Consumer<Reply> done) {
    dispatcher.submit(
        new PendingOperation.Spec(change, ReadTerms.NONE, commitDeadline(context), null)
            .until(context.cancellation()),
        reply -> {
          if (reply instanceof Reply.Changed(long version)) {
            dispatcher.catalog().wantVersion(version);
          }
          done.accept(reply);
        });
  }

  private long commitDeadline(CallContext context) {
    long now = dispatcher.now();
    return context.call() instanceof AdminCall admin
        ? now + Math.min(admin.commitNanos(), context.deadlineNanos() - now)
        : context.deadlineNanos();
  }

  /// Replies with the latest catalog, including a part that only administrators may read: the
  /// users, or the part that the special value in `known` selects.
  void readUsers(CallContext context, long known) {
    dispatcher.submit(
        new PendingOperation.Spec(
            new Operation.NewestCatalog(known, true),
            ReadTerms.NONE,
            context.deadlineNanos(),
            null),
        reply ->
            context.reply(
                reply instanceof Reply.Part(Result.CatalogResult(var encoded))
                    ? new Reply.CatalogIs(decode(encoded))
                    : reply));
  }

  private static Catalog decode(Bytes encoded) {
    try {
      return Catalog.decode(encoded);
    } catch (MalformedException e) {
      throw new IllegalStateException("cannot decode the catalog", e);
    }
  }

  private Reply found(CatalogChange change, Reply unknown) {
    CatalogView view = dispatcher.catalog().view();
    return view != null && change.isMadeIn(view.catalog())
        ? new Reply.Changed(view.catalog().version())
        : unknown;
  }

  private void finish(CallContext context, CatalogChange change, Reply.Confirmed confirmed) {
    if (change instanceof CatalogChange.AlterTable(String table, var alteration)
        && alteration.options().containsKey("writeQuorum")) {
      new WriteQuorumChange(dispatcher, this, context, table, confirmed).proceed();
    } else {
      context.reply(confirmed);
    }
  }

  /// Replies once the change is known wherever later calls depend on it: to all nodes, to this
  /// client, or both.
  private void acknowledge(CallContext context, CatalogChange change, long version) {
    Consumer<List<NodeId>> done =
        nodes -> finish(context, change, new Reply.Confirmed(version, nodes, true));
    CatalogBarrier barrier = new CatalogBarrier(dispatcher, version, context.deadlineNanos(), done);
    Runnable atOnce = () -> done.accept(List.of());
    Runnable afterAllNodes = () -> barrier.await(List.of());
    Runnable afterRevocation = () -> barrier.revokingCaller().await(List.of());
    Runnable afterRefresh =
        () -> {
          if (dispatcher.catalog().isAsNewAsWanted() || dispatcher.isClosed()) {
            atOnce.run();
          } else {
            newerCatalog.await(context, atOnce, unused -> atOnce.run());
          }
        };
    // Only an administrator's command waits for all nodes to apply a flag or a new table. Locks,
    // Redis and backups make the same changes, and must not wait for unresponsive nodes.
    boolean isCommand = context.call() instanceof AdminCall;
    switch (change) {
      case CatalogChange.DropTable unused -> afterAllNodes.run();
      case CatalogChange.DropIndex unused -> afterAllNodes.run();
      case CatalogChange.AlterTable unused -> afterAllNodes.run();
      case CatalogChange.RenameTable unused -> afterAllNodes.run();
      case CatalogChange.OfRestore unused -> afterAllNodes.run();
      case CatalogChange.SetUser unused -> afterRevocation.run();
      case CatalogChange.ChangeRights unused -> afterAllNodes.run();
      case CatalogChange.RemoveUser unused -> afterRevocation.run();
      case CatalogChange.MigrateTable unused -> afterRefresh.run();
      case CatalogChange.SetFlag unused -> (isCommand ? afterAllNodes : afterRefresh).run();
      case CatalogChange.RemoveFlag unused -> (isCommand ? afterAllNodes : afterRefresh).run();
      case CatalogChange.CreateTable(var table) when isCommand ->
          barrier.starting(table.name()).await(List.of());
      case CatalogChange.CreateTable unused -> atOnce.run();
      case CatalogChange.CreateIndex unused -> afterAllNodes.run();
      case CatalogChange.CreateSynchronousIndex unused -> afterAllNodes.run();
      case CatalogChange.PreSplitTable unused -> atOnce.run();
      case CatalogChange.PrepareNameChange unused -> atOnce.run();
      case CatalogChange.GrantClient unused -> atOnce.run();
      case CatalogChange.CountFrom unused -> atOnce.run();
      case BackupChange unused -> atOnce.run();
      case CatalogChange.AddMember unused -> atOnce.run();
      case CatalogChange.SetMemberState unused -> atOnce.run();
      case CatalogChange.RemoveMember unused -> atOnce.run();
      case CatalogChange.OfNodes unused -> atOnce.run();
    }
  }
}

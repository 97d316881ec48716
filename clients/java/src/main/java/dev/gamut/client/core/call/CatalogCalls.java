package dev.gamut.client.core.call;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore.Asked;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.Catalog;
import dev.gamut.wire.BackupChange;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.function.Consumer;

/// Changes the catalog, and says so once those know of it who must.
final class CatalogCalls {
  private final OperationDispatcher dispatcher;
  private final CatalogRefresh newerCatalog;

  CatalogCalls(OperationDispatcher dispatcher, CatalogRefresh newerCatalog) {
    this.dispatcher = dispatcher;
    this.newerCatalog = newerCatalog;
  }

  /// When an answer was lost, the catalog itself may tell that it is as was wanted.
  void make(Asked asked, CatalogChange change) {
    dispatcher.submit(
        new PendingOperation.Spec(change, ReadTerms.NONE, asked.deadlineNanos(), null)
            .until(asked.cancellation()),
        reply -> {
          if (reply instanceof Reply.Changed(long version)) {
            dispatcher.catalog().wantVersion(version);
          }
          if (reply instanceof Reply.Written && dispatcher.now() < asked.deadlineNanos()) {
            newerCatalog.await(
                asked,
                () -> acknowledge(asked, change, found(change, reply)),
                unused -> asked.answer(reply));
          } else {
            acknowledge(asked, change, reply);
          }
        });
  }

  /// Answers with a catalog that has the users, or the other restricted part that `known` selects.
  void readUsers(Asked asked, long known) {
    dispatcher.submit(
        new PendingOperation.Spec(
            new Operation.NewestCatalog(known, true), ReadTerms.NONE, asked.deadlineNanos(), null),
        reply ->
            asked.answer(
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

  /// Replies once the change is known wherever later calls depend on it: to all nodes, to this
  /// client, or both.
  private void acknowledge(Asked asked, CatalogChange change, Reply reply) {
    Consumer<Reply> done = asked.done();
    CatalogView view = dispatcher.catalog().view();
    if (!(reply instanceof Reply.Changed(long version)) || view == null) {
      done.accept(reply);
      return;
    }
    Runnable atOnce = () -> done.accept(reply);
    Runnable afterAllNodes =
        () -> new CatalogBarrier(dispatcher, version, atOnce).await(view.members());
    Runnable afterRefresh =
        () -> {
          if (dispatcher.catalog().isAsNewAsWanted() || dispatcher.isClosed()) {
            atOnce.run();
          } else {
            newerCatalog.await(asked, atOnce, unused -> atOnce.run());
          }
        };
    switch (change) {
      case CatalogChange.DropTable unused -> afterAllNodes.run();
      case CatalogChange.DropIndex unused -> afterAllNodes.run();
      case CatalogChange.AlterTable unused ->
          new CatalogBarrier(dispatcher, version, afterRefresh).await(view.members());
      case CatalogChange.RenameTable unused -> afterAllNodes.run();
      case CatalogChange.OfRestore unused -> afterAllNodes.run();
      case CatalogChange.SetUser unused -> afterAllNodes.run();
      case CatalogChange.ChangeRights unused -> afterAllNodes.run();
      case CatalogChange.RemoveUser unused -> afterAllNodes.run();
      case CatalogChange.CopyTable unused -> afterRefresh.run();
      case CatalogChange.SetFlag unused -> afterRefresh.run();
      case CatalogChange.RemoveFlag unused -> afterRefresh.run();
      case CatalogChange.CreateTable unused -> atOnce.run();
      case CatalogChange.CreateIndex unused -> atOnce.run();
      case CatalogChange.PreSplitTable unused -> atOnce.run();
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

package dev.gamut.client.core.call;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.model.Catalog;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.FollowedTables;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableLineage;
import dev.gamut.model.internal.FeedPositionClusterTag;
import dev.gamut.model.internal.RestoreUndoMark;
import dev.gamut.model.internal.TableState;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Finds the table in which a change feed reader continues: the one that has the name, or a
/// predecessor that still has unread changes.
final class FeedSuccessorSearch {
  private static final long TIMEOUT_NANOS = 5_000_000_000L;

  private final BiConsumer<Call, Consumer<Reply>> client;
  private final String name;
  private final int only;

  /// Whether searches use the leader's catalog. The first uses the cached one, so that a reader can
  /// start while the catalog has no leader.
  private boolean isNewest;

  /// When a restore of the table was last undone ([RestoreUndoMark#millis]), as of the last search.
  /// An undo invalidates earlier feed positions.
  private long undoneMillis;

  /// The cluster's [Catalog#instance] as of the last search. Positions include it, so that a
  /// position from another cluster is rejected.
  private long instance;

  private boolean acceptsTemporaryFeed;

  /// Whether the last search failed, and is being repeated.
  private boolean hasFailed;

  /// Whether the next search is for the successor of a table that has been read to its end.
  private boolean isContinuing;

  /// Whether the client's catalog is known to be at least as new as the reader's position.
  private boolean isConfirmed;

  /// @param only the zero-based index of the only partition to read; -1 for all
  FeedSuccessorSearch(BiConsumer<Call, Consumer<Reply>> client, String name, int only) {
    this.client = client;
    this.name = name;
    this.only = only;
  }

  /// Also accepts the temporary feed of a migration, which lacks earlier writes.
  void acceptTemporaryFeed(boolean accepts) {
    acceptsTemporaryFeed = accepts;
  }

  boolean isNewest() {
    return isNewest;
  }

  /// Makes all further searches use the leader's catalog.
  void askLeader() {
    isNewest = true;
  }

  boolean hasFailed() {
    return hasFailed;
  }

  /// Lets the next search use the cached catalog, because it is for the table that has replaced the
  /// one just read, and the cached catalog already lists that table.
  void continueInSuccessor() {
    isContinuing = true;
  }

  /// Replies with a [Reply.TableIs], even for a table without partitions, or with an error.
  void find(ChangePosition position, Consumer<Reply> done) {
    recall(
        position,
        reply -> {
          hasFailed = isTransient(reply);
          done.accept(reply);
        });
  }

  private void recall(ChangePosition position, Consumer<Reply> done) {
    client.accept(
        new Call.RecallCatalog(TIMEOUT_NANOS),
        reply -> {
          if (!(reply instanceof Reply.CatalogIs(Catalog catalog))) {
            done.accept(reply);
          } else if (FeedPositionClusterTag.isForeign(position, catalog.instance())) {
            String why =
                "the position is from another cluster: read table "
                    + name
                    + " again from the start";
            done.accept(
                new Reply.ChangesGone(
                    new Failure(Failure.Reason.CHANGES_GONE, why), ChangePosition.START));
          } else {
            instance = catalog.instance();
            findTable(catalog, position, done);
          }
        });
  }

  private void findTable(Catalog cached, ChangePosition position, Consumer<Reply> done) {
    Table named = isContinuing ? cached.table(name) : null;
    isContinuing = false;
    if (named != null
        && named.spec().changesMillis() > 0
        && TableLineage.of(cached, named).at(position) != null) {
      found(named, position, done);
      return;
    }
    client.accept(
        isNewest
            ? new Call.GetTable(name, TIMEOUT_NANOS)
            : new Call.RecallTable(name, TIMEOUT_NANOS),
        reply -> {
          if (reply instanceof Reply.TableIs(Table found)) {
            found(found, position, done);
          } else {
            done.accept(reply);
          }
        });
  }

  private void found(Table found, ChangePosition position, Consumer<Reply> done) {
    boolean isOther =
        position.kind() == ChangePosition.Kind.OF_TABLE && !position.table().equals(found.id());
    boolean isFromStart = position.kind() == ChangePosition.Kind.START;
    String fault =
        FollowedTables.fault(
            acceptsTemporaryFeed ? found.spec() : TableCopy.notCopied(found.spec()));
    undoneMillis = RestoreUndoMark.millis(found.spec());
    if (!isOther && RestoreUndoMark.invalidates(position, undoneMillis)) {
      done.accept(gone());
    } else if (!isOther && fault != null && found.isCut()) {
      // The table's feed cannot be read. If this is based on the cached catalog, the reader repeats
      // the search with the leader's catalog before it reports the error.
      done.accept(Reply.Failed.of(Failure.Reason.BAD_REQUEST, fault));
    } else if ((isOther && isNewest)
        || (isFromStart && TableState.of(found).hasPredecessor() && found.isCut())) {
      findEarlier(found, position, done);
    } else if (!isNewest && (isOther || !found.isCut() || only >= found.partitions().size())) {
      isNewest = true;
      find(position, done);
    } else {
      done.accept(new Reply.TableIs(found));
    }
  }

  /// Searches the table's predecessors for the one that contains the position or the feed's start.
  private void findEarlier(Table found, ChangePosition position, Consumer<Reply> done) {
    client.accept(
        new Call.GetCatalog(TIMEOUT_NANOS),
        reply -> {
          if (!(reply instanceof Reply.CatalogIs(Catalog catalog))) {
            done.accept(reply);
            return;
          }
          Reply result = earlier(catalog, found, position);
          if (result instanceof Reply.TableIs
              || isConfirmed
              || !mayBeOfSuccessor(found, position, catalog)) {
            done.accept(result);
          } else {
            confirm(position, done);
          }
        });
  }

  /// Returns whether the position's table could have the name in a later catalog.
  private static boolean mayBeOfSuccessor(Table found, ChangePosition position, Catalog catalog) {
    return position.kind() == ChangePosition.Kind.OF_TABLE
        && (position.table().value() > found.id().value()
            || catalog.table(position.table()) != null);
  }

  /// Repeats the search with the leader's catalog. An isolated node may have missed a cutover.
  private void confirm(ChangePosition position, Consumer<Reply> done) {
    client.accept(
        new TableBoundCall(position.table(), new Call.GetTable(name, TIMEOUT_NANOS)),
        reply -> {
          if (isTransient(reply)) {
            done.accept(reply);
          } else {
            isConfirmed = true;
            find(position, done);
          }
        });
  }

  private Reply earlier(Catalog catalog, Table found, ChangePosition position) {
    if (catalog.table(found.id()) == null) {
      return Reply.Failed.of(
          Failure.Reason.UNAVAILABLE, "the queried node does not know table " + name);
    }
    TableLineage lineage = TableLineage.of(catalog, found);
    Table earlier = lineage.at(position);
    if (earlier != null) {
      return RestoreUndoMark.invalidates(position, lineage) ? gone() : new Reply.TableIs(earlier);
    }
    return lineage.isGone(position, catalog)
        ? gone()
        : Reply.Failed.of(
            Failure.Reason.BAD_REQUEST,
            Text.format(
                "the position does not belong to table %s; it is from another table", name));
  }

  /// Confirms with the catalog leader that the table still has no partitions.
  void confirmUnsplit(Consumer<Boolean> done) {
    client.accept(
        new Call.ReadChanges(
            name, PartitionId.CATALOG, Bytes.EMPTY, 1, ConfirmedRead.WAIT, TIMEOUT_NANOS),
        reply -> done.accept(reply instanceof Reply.PartitionChanges));
  }

  /// Returns a position extended by the cluster's instance ID and the time at which a restore was
  /// last undone, so that another cluster, or this one after a further undo, rejects it.
  ChangePosition marked(ChangePosition position) {
    return FeedPositionClusterTag.marked(RestoreUndoMark.marked(position, undoneMillis), instance);
  }

  /// Returns a callback that passes the reply to a feed read to `done`, together with whether a
  /// restore of the table was undone since the last search. A read succeeds after an undo only once
  /// it has refreshed the client's cached catalog, so checking that catalog suffices.
  Consumer<Reply> detectingUndo(BiConsumer<Reply, Boolean> done) {
    return read -> {
      if (!(read instanceof Reply.PartitionChanges)) {
        done.accept(read, false);
        return;
      }
      client.accept(
          new Call.RecallTable(name, TIMEOUT_NANOS),
          reply ->
              done.accept(
                  read,
                  reply instanceof Reply.TableIs(Table found)
                      && RestoreUndoMark.millis(found.spec()) > undoneMillis));
    };
  }

  /// Returns the error for a reader of a replaced table that no longer exists.
  Reply.ChangesGone gone() {
    return new Reply.ChangesGone(
        new Failure(Failure.Reason.CHANGES_GONE, TableLineage.gone(name)), ChangePosition.START);
  }

  /// Looks up a table that a reader can no longer read, retrying transient failures. Replies with
  /// the table that has the name if that has changed, and otherwise with the error that ends the
  /// feed.
  ///
  /// @param failed the error that the reader received
  /// @param later runs a task after a delay
  void findAgain(Table table, Reply.Failed failed, Consumer<Runnable> later, Consumer<Reply> done) {
    boolean wasReplaced = TableState.of(table).isReplaced();
    if (wasReplaced && failed.failure().reason() == Failure.Reason.NO_SUCH_TABLE) {
      done.accept(gone());
      return;
    }
    client.accept(
        new Call.GetTable(name, TIMEOUT_NANOS),
        reply -> {
          if (isTransient(reply)) {
            later.accept(() -> findAgain(table, failed, later, done));
            return;
          }
          boolean isReplaced =
              reply instanceof Reply.TableIs(Table found)
                  && !wasReplaced
                  && !found.id().equals(table.id());
          done.accept(isReplaced ? reply : failed);
        });
  }

  /// Returns whether a retry of the same request may succeed.
  static boolean isTransient(Reply reply) {
    return reply instanceof Reply.Failed(Failure why)
        && switch (why.reason()) {
          case UNAVAILABLE, OVERLOADED, READ_ONLY -> true;
          default -> false;
        };
  }
}

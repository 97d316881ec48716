package dev.gamut.admin;

import dev.gamut.backup.item.LostWrite;
import dev.gamut.backup.item.LostWrite.Ledger;
import dev.gamut.backup.item.LostWrite.Restoration;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Catalog;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.Table;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.RequestIntent;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds and restores the writes that a table lost in failovers or to concurrent writes. The HTTP
/// API and the commands both use it.
///
///     read     read the key, so that a newer write or a tombstone is seen
///     list     get the lost write from the ledger; for an absent key, this must follow the read
///     decide   look up the table again, because a migration may have finished, and ask [LostWrite]
///     write    write the lost value, on the condition that the key is still as it was read
///
/// It has no threads: each step runs on the thread that completes the call before it.
///
/// @param table the name of the table
/// @param firstCount how many entries a search requests first; a small number limits its memory
public record LostWrites(Cluster cluster, Ledger ledger, String table, int firstCount) {
  /// The count that requests all entries of a ledger.
  public static final int ALL = Integer.MAX_VALUE;

  /// The factor by which the count grows from one request to the next.
  private static final int COUNT_GROWTH = 4;

  /// Sends calls on behalf of the user.
  public interface Cluster {
    /// Returns the timeout of the next call.
    long timeoutNanos();

    /// Sends a call. The reply may report a failure.
    CompletableFuture<Reply> send(Call call);

    /// Returns the error with which the user is told of a reply that is not the expected one.
    RuntimeException failure(Reply reply);

    /// Sends a call, and fails with [#failure] unless the reply has the expected type.
    default <R extends Reply> CompletableFuture<R> ask(Call call, Class<R> expected) {
      return send(call)
          .thenApply(
              reply -> {
                if (!expected.isInstance(reply)) {
                  throw failure(reply);
                }
                return expected.cast(reply);
              });
    }
  }

  /// What a restore may replace.
  public enum Overwrite {
    /// Nothing that was, or may have been, written or deleted after the lost write.
    NEVER,
    /// A delete that may have happened without leaving a record.
    UNRECORDED_DELETE,
    /// Any later write or delete.
    ALWAYS
  }

  /// The result of a restore.
  ///
  /// @param reply the reply to the write, which may report a failure; null unless the decision was
  ///   to write
  public record Result(Restoration decision, @Nullable Reply reply) {}

  /// The result of a search for one version.
  ///
  /// @param loss null if no replica that responded has it
  /// @param silent the replicas that did not respond
  public record Search(Reply.@Nullable Conflict loss, List<Reply.Silence> silent) {}

  /// The newest entries of a ledger.
  ///
  /// @param hasMore whether there may be older ones
  public record Page(Reply.Conflicts listed, boolean hasMore) {}

  /// Returns the table and its predecessors that have this ledger, newest first. The list is empty
  /// if the table does not exist.
  public CompletableFuture<List<Table>> sources() {
    return catalog()
        .thenApply(
            catalog -> {
              Table found = catalog.table(table);
              return found == null ? List.of() : ledger.sources(catalog, found);
            });
  }

  /// Returns the same as [#sources] for a table that has a predecessor, and otherwise an empty list
  /// without sending a call.
  public CompletableFuture<List<Table>> migratedSources(Table current) {
    return TableState.of(current).hasPredecessor()
        ? catalog().thenApply(catalog -> ledger.sources(catalog, current))
        : CompletableFuture.completedFuture(List.of());
  }

  /// Returns the name under which the entries of all [#sources] are listed. Without a source, it is
  /// the table's own name, for which the client explains why there is no ledger.
  public CompletableFuture<String> source() {
    return sources().thenApply(sources -> sources.isEmpty() ? table : sources.getFirst().name());
  }

  /// Lists the newest entries in one request.
  ///
  /// @param key null for all keys
  public CompletableFuture<Reply.Conflicts> list(String source, @Nullable Key key, int count) {
    return cluster.ask(
        new Call.GetConflicts(source, key, count, cluster.timeoutNanos()), Reply.Conflicts.class);
  }

  /// Lists up to `limit` entries, and fewer if their values would be larger than a page.
  public CompletableFuture<Page> page(String source, @Nullable Key key, int limit) {
    return page(source, key, Math.min(limit, firstCount), limit);
  }

  private CompletableFuture<Page> page(String source, @Nullable Key key, int count, int limit) {
    return list(source, key, count)
        .thenCompose(
            listed -> {
              boolean hasMore = listed.conflicts().size() >= count;
              return !hasMore
                      || count == limit
                      || valueBytes(listed) * COUNT_GROWTH > Limits.PAGE_SIZE_MAX
                  ? CompletableFuture.completedFuture(new Page(listed, hasMore))
                  : page(source, key, Math.min(limit, count * COUNT_GROWTH), limit);
            });
  }

  /// Returns the total size of the lost values in a list.
  public static long valueBytes(Reply.Conflicts listed) {
    return listed.conflicts().stream()
        .mapToLong(loss -> loss.lost().value().bytes().length())
        .sum();
  }

  /// Returns the lost write with the highest version of each key, in the order of the list.
  public static Map<Key, Reply.Conflict> latestByKey(Reply.Conflicts listed) {
    Comparator<Reply.Conflict> byVersion = Comparator.comparing(loss -> loss.lost().version());
    Map<Key, Reply.Conflict> latest = new LinkedHashMap<>();
    for (Reply.Conflict loss : listed.conflicts()) {
      latest.merge(loss.key(), loss, BinaryOperator.maxBy(byVersion));
    }
    return latest;
  }

  /// Searches the entries of a key for a version, newest first.
  public CompletableFuture<Search> find(String source, Key key, Version version) {
    return find(source, key, version, firstCount);
  }

  private CompletableFuture<Search> find(String source, Key key, Version version, int count) {
    return list(source, key, count)
        .thenCompose(
            listed -> {
              Reply.Conflict loss = entry(listed, version);
              return loss == null && listed.conflicts().size() >= count
                  ? find(source, key, version, count * COUNT_GROWTH)
                  : CompletableFuture.completedFuture(new Search(loss, listed.silent()));
            });
  }

  private static Reply.@Nullable Conflict entry(Reply.Conflicts listed, Version version) {
    return listed.conflicts().stream()
        .filter(each -> each.lost().version().equals(version))
        .findFirst()
        .orElse(null);
  }

  /// Restores a lost write that has not been listed yet.
  ///
  /// @param notFound creates the error for a version that no responding replica has
  public CompletableFuture<Result> restoreVersion(
      String source,
      Key key,
      Version version,
      Overwrite overwrite,
      Function<Search, RuntimeException> notFound) {
    return restore(
        key,
        overwrite,
        _ ->
            find(source, key, version)
                .thenApply(
                    search -> {
                      Reply.Conflict loss = search.loss();
                      if (loss == null) {
                        throw notFound.apply(search);
                      }
                      return loss;
                    }));
  }

  /// Restores a listed write. If its key is absent, the entry is listed again after the read.
  public CompletableFuture<Result> restoreListed(Reply.Conflict loss, Overwrite overwrite) {
    return restore(loss, overwrite, _ -> true);
  }

  /// Restores one of many listed writes. To save a call for most absent keys, the entry is listed
  /// again only if a delete may have gone unrecorded.
  public CompletableFuture<Result> restoreInBulk(Reply.Conflict loss, Overwrite overwrite) {
    return restore(
        loss, overwrite, current -> !LostWrite.of(ledger, loss, current).areDeletesKnown());
  }

  private CompletableFuture<Result> restore(
      Reply.Conflict loss, Overwrite overwrite, Predicate<Table> needsRefresh) {
    CompletableFuture<Reply.Conflict> unchanged = CompletableFuture.completedFuture(loss);
    return restore(
        loss.key(),
        overwrite,
        read ->
            read.item() != null
                ? unchanged
                : recallTable()
                    .thenCompose(
                        current -> needsRefresh.test(current) ? refresh(loss) : unchanged));
  }

  private CompletableFuture<Result> restore(
      Key key,
      Overwrite overwrite,
      Function<Reply.Read, CompletableFuture<Reply.Conflict>> listing) {
    return read(key)
        .thenCompose(
            read -> listing.apply(read).thenCompose(loss -> decideAndWrite(loss, read, overwrite)));
  }

  private CompletableFuture<Reply.Read> read(Key key) {
    return recallTable()
        .thenApply(current -> LostWrite.readTerms(current.spec(), cluster.timeoutNanos()))
        .thenCompose(terms -> cluster.ask(new Call.Get(table, key, terms), Reply.Read.class));
  }

  /// Returns the current entry of a lost write, or the given one if it is no longer listed.
  private CompletableFuture<Reply.Conflict> refresh(Reply.Conflict loss) {
    return source()
        .thenCompose(
            source ->
                switch (ledger) {
                  case LOSSES ->
                      cluster.ask(
                          new MigrationCall.RefreshLoss(source, loss, cluster.timeoutNanos()),
                          Reply.Conflicts.class);
                  case CONFLICTS -> list(source, loss.key(), ALL);
                })
        .thenApply(
            listed -> Objects.requireNonNullElse(entry(listed, loss.lost().version()), loss));
  }

  private CompletableFuture<Result> decideAndWrite(
      Reply.Conflict loss, Reply.Read read, Overwrite overwrite) {
    return recallTable()
        .thenCompose(
            current -> {
              LostWrite lost = LostWrite.of(ledger, loss, current);
              Restoration decision =
                  (overwrite == Overwrite.UNRECORDED_DELETE ? lost.assumingNotDeleted() : lost)
                      .restorationAfter(
                          read, overwrite == Overwrite.ALWAYS, System.currentTimeMillis());
              if (!(decision instanceof Restoration.Write write)) {
                return CompletableFuture.completedFuture(new Result(decision, null));
              }
              WriteTerms terms =
                  WriteTerms.within(cluster.timeoutNanos()).withIntent(RequestIntent.INTERNAL);
              return cluster
                  .send(write.call(current.spec(), terms))
                  .thenApply(reply -> new Result(decision, reply));
            });
  }

  private CompletableFuture<Table> recallTable() {
    return cluster
        .ask(new Call.RecallTable(table, cluster.timeoutNanos()), Reply.TableIs.class)
        .thenApply(Reply.TableIs::table);
  }

  private CompletableFuture<Catalog> catalog() {
    return cluster
        .ask(new Call.GetCatalog(cluster.timeoutNanos()), Reply.CatalogIs.class)
        .thenApply(Reply.CatalogIs::catalog);
  }
}

package dev.gamut.client.range;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.gamut.base.Bytes;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Filter;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.Selection;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Deletes the items of a range, one page at a time. Immutable.
///
/// A page is a scan that sees every acknowledged write, followed by a delete for each item. Where
/// the writes of a key are linearizable, the delete applies if the item still matches the filter,
/// so an update in between does not preserve it. Elsewhere, the delete carries the context of the
/// read. Being ordinary deletes, they maintain indexes, change feeds and restore points.
///
/// A page can be repeated, because the scan does not return what is already deleted. Its token is
/// the byte 1, followed by the scan's token unless it is the first page.
///
/// @param filter null to delete all items of the range
/// @param pageCount the number of items that a page deletes at most
public record RangeDelete(String table, ScanRange range, @Nullable Filter filter, int pageCount) {
  /// The number of items in a page. They are deleted concurrently.
  public static final int PAGE_COUNT = 500;

  /// The number of consecutive attempts at a page that may find only items that keep changing.
  private static final int ATTEMPTS_MAX = 4;

  /// How long a scan waits for more replicas than its table requires.
  private static final long FULL_SCAN_NANOS = 1_500_000_000;

  private static final Reply CONTENDED =
      Reply.Failed.of(
          Failure.Reason.UNAVAILABLE,
          "not deleted: concurrent writes keep changing a matching item; try again later");

  private static final Bytes START = Bytes.wrap(new byte[] {1});
  private static final Reply INVALID_TOKEN =
      Reply.Failed.of(Failure.Reason.BAD_REQUEST, "not sent: the token is not of a range delete");

  /// The result of one page.
  ///
  /// @param deleted the number of items deleted; a lower bound if `error` is an unknown outcome
  /// @param token where to continue; null if the range is finished
  /// @param error null on success. Unless it is an unknown outcome, nothing was deleted
  public record Progress(int deleted, @Nullable String token, @Nullable Reply error) {
    /// Returns whether the page may have deleted more items than it reports.
    public boolean isUncertain() {
      return error != null && !(error instanceof Reply.Failed);
    }
  }

  /// Returns whether a range covers every possible key.
  public static boolean isWholeTable(ScanRange range) {
    return range instanceof ScanRange.All
        || (range instanceof ScanRange.Prefix(Bytes prefix) && prefix.isEmpty())
        || (range instanceof ScanRange.Between(Bytes from, Bytes to)
            && from.isEmpty()
            && to == null);
  }

  /// Deletes one page.
  ///
  /// @param client executes a call
  /// @param token from the previous page; null for the first
  /// @param terms the session, the quorum of the deletes, and the timeout, of which the scan and
  ///   the deletes each get half
  public CompletableFuture<Progress> page(
      Function<Call, CompletableFuture<Reply>> client, @Nullable String token, WriteTerms terms) {
    Bytes position = token == null ? START : decode(token);
    if (!position.startsWith(START)) {
      return completedFuture(new Progress(0, token, INVALID_TOKEN));
    }
    long stepNanos = Math.max(1, terms.timeoutNanos() / 2);
    WriteTerms step = new WriteTerms(false, terms.quorum(), stepNanos, terms.session());
    return new Page(this, client, position, step.withIntent(RequestIntent.REPLACE), 1).start();
  }

  private static Bytes decode(String token) {
    try {
      return Bytes.wrap(Base64.getUrlDecoder().decode(token));
    } catch (IllegalArgumentException unused) {
      return Bytes.EMPTY;
    }
  }

  private static String encode(Bytes position) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(position.toByteArray());
  }

  /// The steps of one page. If a migration replaces the table during any of them, the page is
  /// repeated, because the conditions of its deletes may not apply to the new table.
  private record Page(
      RangeDelete delete,
      Function<Call, CompletableFuture<Reply>> client,
      Bytes position,
      WriteTerms terms,
      int attempt) {
    CompletableFuture<Progress> start() {
      return recall()
          .thenCompose(
              reply ->
                  reply instanceof Reply.TableIs(Table table)
                      ? scan(table.spec()).thenCompose(page -> scanned(table, page))
                      : completedFuture(again(0, reply)));
    }

    private CompletableFuture<Reply> recall() {
      return client.apply(new Call.RecallTable(delete.table(), terms.timeoutNanos()));
    }

    private CompletableFuture<Boolean> isCurrent(Table table) {
      return recall()
          .thenApply(
              reply -> reply instanceof Reply.TableIs(Table now) && now.id().equals(table.id()));
    }

    private Progress again(int deleted, @Nullable Reply error) {
      return new Progress(deleted, encode(position), error);
    }

    /// With R + W ≤ N, finding every acknowledged write takes more replicas than the table
    /// requires. If these do not respond soon, R suffice, as they do for the delete of one key.
    private CompletableFuture<Reply> scan(TableSpec spec) {
      ReadTerms all = terms.inRequest().withIntent(RequestIntent.ALL_ACKNOWLEDGED);
      Quorums quorums = spec.quorums();
      if (spec.strategy() != StrategyKind.LEADERLESS
          || quorums.conditionalOnly()
          || quorums.read() + quorums.write() > spec.replicaCount()) {
        return scan(all);
      }
      long firstNanos = Math.clamp(terms.timeoutNanos() / 2, 1, FULL_SCAN_NANOS);
      long restNanos = Math.max(1, terms.timeoutNanos() - firstNanos);
      // A gateway adds its caller's session later. Without a session, this level waits for nothing.
      ReadTerms partial =
          new ReadTerms(Level.session(), false, quorums.read(), restNanos, terms.session());
      return scan(all.with(all.level(), firstNanos))
          .thenCompose(
              reply ->
                  reply instanceof Reply.Failed(Failure why)
                          && why.reason() == Failure.Reason.UNAVAILABLE
                      ? scan(partial.withIntent(RequestIntent.INTERNAL))
                      : completedFuture(reply));
    }

    private CompletableFuture<Reply> scan(ReadTerms read) {
      Bytes resume = position.equals(START) ? null : position.slice(1, position.length());
      PageRequest page = new PageRequest(delete.pageCount(), Limits.PAGE_SIZE_MAX, resume);
      Filter filter = delete.filter();
      return client.apply(
          SelectiveRead.of(
              new Call.Scan(delete.table(), delete.range(), page, read),
              filter == null ? Selection.ALL : Selection.ALL.where(filter)));
    }

    private CompletableFuture<Progress> scanned(Table table, Reply reply) {
      if (reply instanceof Reply.Failed(Failure why)
          && why.reason() == Failure.Reason.BAD_REQUEST) {
        // The quorum of the scan may be valid only for the former table.
        return isCurrent(table).thenApply(same -> again(0, same ? reply : null));
      }
      if (!(reply instanceof Reply.Page page)) {
        return completedFuture(again(0, reply));
      }
      return isCurrent(table)
          .thenCompose(same -> same ? deleteAll(table, page) : completedFuture(again(0, null)));
    }

    private CompletableFuture<Progress> deleteAll(Table table, Reply.Page page) {
      List<CompletableFuture<Reply>> sent =
          page.rows().stream().map(row -> deleteOf(table.spec(), row)).map(client).toList();
      return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new))
          .thenCompose(unused -> isCurrent(table))
          .thenApply(
              same -> summarize(sent.stream().map(each -> each.resultNow()).toList(), page, same))
          .thenCompose(
              progress ->
                  CONTENDED.equals(progress.error()) && attempt < ATTEMPTS_MAX
                      ? new Page(delete, client, position, terms, attempt + 1).start()
                      : completedFuture(progress));
    }

    private Call deleteOf(TableSpec spec, Reply.Row row) {
      Filter filter = delete.filter();
      if (filter != null && spec.strategy().ordersWrites()) {
        return new Call.Delete(
            delete.table(), row.key(), new Condition.Always(), terms.ifFields(filter));
      }
      return new Call.Delete(delete.table(), row.key(), condition(spec, row), terms);
    }

    private Condition condition(TableSpec spec, Reply.Row row) {
      if (spec.quorums().conflict() == ConflictPolicy.COUNTER) {
        // A counter accepts no condition. The delete resets the total that it finds.
        return new Condition.Always();
      }
      if (!spec.strategy().ordersWrites() && !spec.quorums().conditionalOnly()) {
        return new Condition.Seen(Context.of(row.item()));
      }
      // A leaderless table cannot evaluate the filter. If the version differs, another scan does.
      return delete.filter() == null
          ? new Condition.Present()
          : new Condition.VersionIs(row.item().latest().single().version());
    }

    /// Returns the progress of the page. If some deletes were applied and others certainly were
    /// not, it reports no error, which would imply that nothing was deleted. The page is repeated.
    private Progress summarize(List<Reply> replies, Reply.Page page, boolean isSameTable) {
      int deleted = 0;
      Reply failed = null;
      Reply uncertain = null;
      for (Reply reply : replies) {
        switch (reply) {
          case Reply.Written(Outcome.Applied unused, var unused2) -> deleted++;
          case Reply.Written(Outcome.Rejected(Version current), var unused) -> {
            if (failed == null && !current.equals(Version.NONE)) {
              failed = CONTENDED;
            }
          }
          case Reply.Written(Outcome.Impossible unused, var unused2) -> {}
          case Reply.Failed unused -> failed = reply;
          default -> uncertain = reply;
        }
      }
      if (uncertain != null) {
        return again(deleted, uncertain);
      }
      if (failed != null || !isSameTable) {
        return again(deleted, deleted == 0 && isSameTable ? failed : null);
      }
      Bytes next = page.resume();
      return new Progress(deleted, next == null ? null : encode(Bytes.concat(START, next)), null);
    }
  }
}

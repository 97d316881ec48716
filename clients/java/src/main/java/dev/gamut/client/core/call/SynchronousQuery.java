package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.call.ClientCore.CallContext;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.ClientErrorMessages;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.Catalog;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.Token;
import dev.gamut.model.internal.SynchronousRows;
import dev.gamut.wire.Selection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Collects one page of a query on a synchronous index, in batches:
///
///     scan    read rows from the one index partition that stores the queried value
///     get     read their documents
///     check   if a document lacks its row's entry, or has a lower one outside the batch, scan
///             again. If the rows have changed, repeat the batch, because a value or a document may
///             have moved within the range
///     select  return each document at its lowest entry in the range, if it matches the filter
///
/// Both reads are linearizable unless the query is `eventual`. A follower's document could be older
/// than its row, and would then be missed.
///
/// A page token is `format u8 = 17 · XXH64 of the index table, range, direction and filter i64 ·
/// sort key of the last row`. It does not depend on the indexed table, so it outlasts migrations.
final class SynchronousQuery {
  private static final int TOKEN_FORMAT = 17;
  private static final Limit COUNT = new Limit("client.synchronous-index-rows", 64, 1, 4);

  /// The first batch is small, because the size of the documents is unknown.
  private static final int FIRST_COUNT = 16;

  private static final int ROWS_SIZE = 64 << 10;
  private static final int EXAMINED_MAX = 10_000;
  private static final long EXAMINED_BYTES_MAX = 50L * Limits.PAGE_SIZE_MAX;

  private final GlobalQuery.Calls calls;
  private final OperationDispatcher dispatcher;
  private final CallContext context;
  private final Table table;
  private final CatalogView.TableView rows;
  private final SynchronousIndex index;
  private final Call.Query query;
  private final Selection selection;
  private final long startNanos;
  private final List<Reply.Row> found = new ArrayList<>();
  private Level level;

  /// The rows that the page has yet to examine.
  private ScanRange.Sorted remaining;

  /// The maximum number of rows in a batch. It shrinks while concurrent writes disturb the batches.
  private int batchMax = COUNT.getInt();

  private long foundBytes;
  private long examined;
  private long examinedBytes;

  private SynchronousQuery(
      GlobalQuery.Calls calls,
      CallContext context,
      Table table,
      CatalogView.TableView rows,
      Call.Query query,
      Selection selection) {
    this.calls = calls;
    this.dispatcher = calls.dispatcher();
    this.context = context;
    this.table = table;
    this.rows = rows;
    this.index = requireNonNull(SynchronousIndex.of(rows.table().spec()));
    this.query = query;
    this.selection = selection;
    this.startNanos = dispatcher.now();
    Level asked = query.terms().level();
    this.level = asked.equals(Level.eventual()) ? asked : Level.linearizable();
    SynchronousRows.Range range = requireNonNull(SynchronousRows.rangeOf(query.range()));
    this.remaining = new ScanRange.Sorted(range.partitionKey(), range.from(), range.to());
  }

  /// Returns the error for a query of a synchronous index that is not ready, or null for any other
  /// query.
  static Reply.@Nullable Failed unready(Catalog catalog, Call.Query query) {
    String name = query.range().index();
    SynchronousIndex index = SynchronousIndex.find(catalog, query.table(), name);
    if (index == null || index.state() == SynchronousIndex.State.READY) {
      return null;
    }
    String subject = Text.format("the index '%s' of table %s", name, query.table());
    String list = "`gamut index list " + query.table();
    return index.state() == SynchronousIndex.State.BUILDING
        ? Reply.Failed.of(
            Failure.Reason.UNAVAILABLE,
            subject + " is being built: retry when " + list + "` reports it as ready")
        : Reply.Failed.of(
            Failure.Reason.BAD_REQUEST,
            subject
                + " cannot be queried, because existing documents conflict with it: change or"
                + " delete those that "
                + list
                + " --duplicates` reports");
  }

  static void start(
      GlobalQuery.Calls calls,
      CallContext context,
      Table table,
      Call.Query query,
      Selection selection) {
    CatalogView view = requireNonNull(calls.dispatcher().catalog().view());
    IndexSpec index = requireNonNull(table.index(query.range().index()));
    Table rows = view.catalog().tableOf(table, index);
    Reply.Failed unready = unready(view.catalog(), query);
    if (query.range().firstValue() == null) {
      context.reply(GlobalQuery.firstValueRequired(index));
    } else if (rows == null) {
      calls.restart().accept(context);
    } else if (unready != null) {
      context.reply(unready);
    } else {
      CatalogView.TableView routes = requireNonNull(view.table(rows.name()));
      new SynchronousQuery(calls, context, table, routes, query, selection).resume();
    }
  }

  private void resume() {
    Bytes token = query.page().resume();
    if (token != null) {
      Bytes header = token(Bytes.EMPTY);
      Bytes last = token.startsWith(header) ? token.slice(header.length(), token.length()) : null;
      Bytes to = remaining.to();
      if (last == null
          || last.compareTo(remaining.from()) < 0
          || (to != null && last.compareTo(to) >= 0)) {
        context.reply(
            ClientErrorMessages.invalidResumeToken(
                new MalformedException(
                    "it belongs to another query, or the index was re-created")));
        return;
      }
      pass(last);
    }
    readBatch();
  }

  private Bytes token(Bytes lastSortKey) {
    IndexRange range = query.range();
    ByteWriter scope = new ByteWriter().varint(rows.table().id().value()).bytes(range.from());
    scope.optional(range.to(), scope::bytes).raw(selection.tokenScope());
    return new ByteWriter().u8(TOKEN_FORMAT).i64(Token.of(scope.take())).raw(lastSortKey).take();
  }

  private void pass(Bytes sortKey) {
    Bytes first = remaining.partitionKey();
    remaining =
        selection.isDescending()
            ? new ScanRange.Sorted(first, remaining.from(), sortKey)
            : new ScanRange.Sorted(first, sortKey.successor(), remaining.to());
  }

  private void readBatch() {
    long fitting =
        examinedBytes == 0 ? FIRST_COUNT : query.page().sizeMax() * examined / examinedBytes;
    boolean isExact = selection.filter() == null && examined == found.size();
    int wanted = isExact ? query.page().countMax() - found.size() : batchMax;
    int count = Math.clamp(Math.min(fitting, wanted), 1, batchMax);
    scan(new PageRequest(count, ROWS_SIZE, null), batch -> getDocuments(batch, count));
  }

  private void scan(PageRequest request, Consumer<Reply.Page> done) {
    Consumer<Reply.Page> scanned =
        page -> {
          Bytes next = page.resume();
          if (page.rows().isEmpty() && next != null) {
            scan(request.after(next), done);
          } else {
            done.accept(page);
          }
        };
    Runnable fromLeader =
        () -> {
          level = Level.linearizable();
          scan(request, done);
        };
    new IndexRowScan(
            (call, reply) -> ask(rows.table(), call, reply),
            rows.table(),
            () -> new ReadTerms(level, false, remainingNanos()),
            query.terms().session(),
            this::fail)
        .read(remaining, request, selection.directionOnly(), true, scanned, fromLeader);
  }

  private void getDocuments(Reply.Page batch, int count) {
    advanceSession();
    List<Key> keys = batch.rows().stream().map(row -> documentOf(row.key())).toList();
    if (keys.isEmpty()) {
      answer(null);
      return;
    }
    Level asked = query.terms().level();
    ReadTerms terms =
        query.terms().with(asked.equals(Level.eventual()) ? asked : level, remainingNanos());
    ask(
        table,
        new Call.GetMany(table.name(), keys, terms),
        reply -> {
          List<Reply.Row> documents = new ArrayList<>();
          for (Reply each : reply instanceof Reply.Many(List<Reply> all) ? all : List.of(reply)) {
            if (!(each instanceof Reply.Read read)) {
              fail(each);
              return;
            }
            Item item = Objects.requireNonNullElse(read.item(), Item.NOTHING);
            documents.add(new Reply.Row(keys.get(documents.size()), item));
          }
          check(batch, documents, count);
        });
  }

  /// The absence of a row can reflect a write to any partition of the table. The session therefore
  /// drops its positions in them, which directs its next reads to the leaders.
  private void advanceSession() {
    SessionView session = query.terms().session();
    if (session != null && session.isSession() && !query.terms().level().equals(Level.eventual())) {
      Map<PartitionId, Long> partitions = new LinkedHashMap<>();
      table.partitions().forEach(partition -> partitions.put(partition.id(), 0L));
      session.sawTransaction(PartitionId.CATALOG, Version.NONE.dot(), partitions);
    }
  }

  private Key documentOf(Key row) {
    try {
      return SynchronousRows.documentOf(row, index.index().fields().size());
    } catch (MalformedException e) {
      throw new IllegalStateException("a row of " + rows.table().name() + " is corrupt", e);
    }
  }

  /// Returns the rows that a document has in the queried range, in ascending order.
  private List<Key> rowsOf(Reply.Row document) {
    return document.item().siblings().isEmpty()
        ? List.of()
        : index.entriesOf(document.key(), document.item()).stream()
            .filter(query.range()::contains)
            .map(entry -> SynchronousRows.row(entry, document.key()))
            .toList();
  }

  private void check(Reply.Page batch, List<Reply.Row> documents, int count) {
    List<List<Key>> current = documents.stream().map(this::rowsOf).toList();
    List<Key> scanned = batch.rows().stream().map(Reply.Row::key).toList();
    boolean isIntact = true;
    for (int i = 0; isIntact && i < current.size(); i++) {
      List<Key> own = current.get(i);
      isIntact = own.contains(scanned.get(i)) && scanned.contains(own.getFirst());
    }
    if (isIntact || query.terms().level().equals(Level.eventual())) {
      select(batch, documents, current);
      return;
    }
    scan(
        new PageRequest(count, ROWS_SIZE, null),
        again -> {
          if (again.rows().equals(batch.rows())) {
            select(batch, documents, current);
          } else {
            batchMax = Math.max(1, count / 2);
            readBatch();
          }
        });
  }

  private void select(Reply.Page batch, List<Reply.Row> documents, List<List<Key>> current) {
    Bytes last = Bytes.EMPTY;
    for (int i = 0; i < documents.size(); i++) {
      Key row = batch.rows().get(i).key();
      Reply.Row document = documents.get(i);
      last = row.sortKey();
      examined++;
      examinedBytes += document.item().sizeBytes();
      Item selected = current.get(i).indexOf(row) == 0 ? selection.apply(document.item()) : null;
      if (selected != null) {
        found.add(new Reply.Row(document.key(), selected));
        foundBytes += document.key().size() + selected.sizeBytes();
      }
      if (i + 1 < documents.size() && isFull()) {
        answer(token(last));
        return;
      }
    }
    if (batch.resume() == null) {
      answer(null);
    } else if (isFull() || hasExaminedEnough()) {
      answer(token(last));
    } else {
      pass(last);
      readBatch();
    }
  }

  private boolean isFull() {
    return found.size() >= query.page().countMax() || foundBytes >= query.page().sizeMax();
  }

  /// A page that outlasts its deadline would fail on every retry, so it ends after half the time.
  private boolean hasExaminedEnough() {
    return examined >= EXAMINED_MAX
        || examinedBytes >= EXAMINED_BYTES_MAX
        || dispatcher.now() - startNanos >= remainingNanos();
  }

  private void answer(@Nullable Bytes token) {
    int number = rows.table().indexOf(rows.encodedKey(Key.of(remaining.partitionKey())));
    Reply.PartitionRead read =
        new Reply.PartitionRead(
            rows.table().partitions().get(number).id(),
            rows.routes().get(number).preferredAddress(),
            examined,
            found.size(),
            dispatcher.now() - startNanos);
    context.reply(new Reply.Queried(found, token, List.of(read)));
  }

  private long remainingNanos() {
    return Math.max(1, context.deadlineNanos() - dispatcher.now());
  }

  private void ask(Table of, Call.OfTable call, Consumer<Reply> done) {
    calls.client().accept(new TableBoundCall(of.id(), call), done);
  }

  private void fail(Reply reply) {
    if (reply instanceof Reply.Failed(Failure why)
        && why.reason() == Failure.Reason.NO_SUCH_TABLE) {
      calls.restart().accept(context);
    } else {
      context.reply(reply);
    }
  }
}

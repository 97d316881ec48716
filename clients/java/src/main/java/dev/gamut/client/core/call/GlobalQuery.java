package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.call.ClientCore.CallContext;
import dev.gamut.client.core.index.IndexHeader;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.client.core.index.IndexState;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.ClientErrorMessages;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.Table;
import dev.gamut.rpc.TimedTask;
import dev.gamut.wire.Selection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Collects one page of a query on a global index. It reads the matching entries from the one index
/// partition that stores them, and then their documents. A document that no longer matches is
/// omitted. The check needs the whole document, so a filter or projection is also applied here.
///
/// The query waits while the index is being built, and in a session until the index has all of the
/// session's writes. At a stronger level, it waits for every acknowledged write. See [IndexBacklog]
/// and [SmallTableScan].
final class GlobalQuery extends TimedTask implements IndexOverflowRows.Reads {
  private static final long PAUSE_NANOS = 10_000_000;

  /// How long a query without a level waits for a leader, which covers a failover.
  private static final long LEADER_WAIT_NANOS = 3_000_000_000L;

  /// The maximum number of documents in one batch of reads.
  private static final Limit COUNT = new Limit("client.index-rows", 64, 2, 4);

  private static final Limit FIRST_COUNT = new Limit("client.index-first-documents", 16, 1, 2);

  /// The number of documents after which a page of a query with a filter ends.
  private static final Limit FILTERED_MAX =
      new Limit("client.index-filtered-documents", 10_000, 1, 8);

  /// The size of the omitted documents after which a page of a query with a filter ends.
  private static final long OMITTED_BYTES_MAX = 50L * Limits.PAGE_SIZE_MAX;

  private static final int ROWS_SIZE = 64 << 10;

  private final OperationDispatcher dispatcher;
  private final BiConsumer<Call, Consumer<Reply>> client;
  private final Consumer<CallContext> restart;
  private final CallContext context;
  private final TableView table;
  private final IndexSpec index;
  private final Call.Query query;
  private final ReadTerms terms;

  /// The table that stored the index's rows when the query began. A rebuilt index may have taken
  /// its name by the time the query ends.
  private final TableView rowsView;

  private final GlobalCursor cursor;
  private final Table rows;

  private final ScanRange range;
  private final long startNanos;
  private final PageBudget budget;
  private final List<Reply.Row> found = new ArrayList<>();
  private final IndexOverflowRows overflow;
  private final IndexBacklog backlog;
  private final SmallTableScan smallTable;
  private final boolean recordsHorizon;
  private IndexHeader before = new IndexHeader(null, null, 0);

  /// Waits for two parallel results: the page, and the index's header rows, which are reread after
  /// the page's index rows to detect a concurrent rebuild.
  private ResponseCollector<Reply> result = new ResponseCollector<>(2, this::verify);

  private boolean isFromTable;
  private long sizeLeft;
  private long examined;
  private long omittedBytes;
  private long knownMillis;

  private GlobalQuery(
      Calls calls,
      CallContext context,
      TableView table,
      GlobalCursor of,
      Call.Query query,
      ScanRange range) {
    this.dispatcher = calls.dispatcher();
    this.client = calls.client();
    this.restart = calls.restart();
    this.context = context;
    this.table = table;
    this.cursor = of;
    this.index = of.index();
    this.rowsView = of.rows();
    this.rows = of.rows().table();
    this.query = query;
    this.terms = query.terms();
    this.range = range;
    this.overflow = new IndexOverflowRows(of, query.range(), this);
    this.startNanos = dispatcher.now();
    this.budget = PageBudget.limited(startNanos, context.deadlineNanos());
    this.backlog =
        new IndexBacklog(
            this::askTable,
            table.table(),
            () -> dispatcher.now() - startNanos,
            () -> within(Level.OF_TABLE).timeoutNanos(),
            overflow::add);
    this.smallTable = new SmallTableScan(this::askTable, table.table());
    this.recordsHorizon =
        IndexObservation.isRecorded(terms, table.table(), dispatcher.catalog().view());
    this.sizeLeft = query.page().sizeMax();
  }

  /// @param client submits the calls of which a query consists
  /// @param restart restarts a query whose index was dropped, because another may have its name
  record Calls(
      OperationDispatcher dispatcher,
      BiConsumer<Call, Consumer<Reply>> client,
      Consumer<CallContext> restart) {}

  static void start(
      Calls calls,
      CallContext context,
      TableView table,
      IndexSpec index,
      Call.Query query,
      Selection selection) {
    ScanRange range = IndexRows.range(query.range());
    if (range == null) {
      context.reply(firstValueRequired(index));
      return;
    }
    CatalogView view = calls.dispatcher().catalog().view();
    Table ofIndex = view == null ? null : view.catalog().tableOf(table.table(), index);
    TableView rows = view == null || ofIndex == null ? null : view.table(ofIndex.name());
    if (rows == null) {
      calls.restart().accept(context);
      return;
    }
    try {
      GlobalCursor cursor =
          GlobalCursor.of(table.table(), index, rows, range, query.page().resume(), selection);
      new GlobalQuery(calls, context, table, cursor, query, range).start();
    } catch (MalformedException e) {
      context.reply(ClientErrorMessages.invalidResumeToken(e));
    }
  }

  static Reply.Failed firstValueRequired(IndexSpec index) {
    return Reply.Failed.of(
        Failure.Reason.BAD_REQUEST,
        Text.format(
            "the global index '%s' requires an exact value for %s and supports"
                + " ranges only on later fields; specify that value, or create a local index",
            index.name(), index.fields().getFirst()));
  }

  /// Submits a call that is bound to the index's table, even if another table has taken its name.
  private void askRows(Call.OfTable call, Consumer<Reply> done) {
    client.accept(new TableBoundCall(rows.id(), call), done);
  }

  private void askTable(Call.OfTable call, Consumer<Reply> done) {
    client.accept(new TableBoundCall(table.table().id(), call), done);
  }

  private void fail(Reply reply) {
    if (reply instanceof Reply.Failed(Failure why)
        && why.reason() == Failure.Reason.NO_SUCH_TABLE) {
      restart.accept(context);
    } else if (hasFallback()
        && dispatcher.now() < context.deadlineNanos()
        && reply instanceof Reply.Failed(Failure why)
        && why.reason() == Failure.Reason.UNAVAILABLE) {
      ReadTerms eventual = terms.with(Level.eventual(), terms.timeoutNanos());
      start(
          new Calls(dispatcher, client, restart),
          context,
          table,
          index,
          new Call.Query(query.table(), query.range(), query.page(), eventual),
          cursor.selection());
    } else {
      context.reply(reply);
    }
  }

  /// Returns whether the query first tries the leaders, and then any replica if they are
  /// unavailable. That applies to a query without a level, which guarantees only `eventual` but
  /// prefers recent results. It also applies to an `eventual` query that found the index unbuilt
  /// and the table too large to scan, because the nearest follower may have missed the build.
  private boolean hasFallback() {
    return terms.level().equals(Level.OF_TABLE)
        || (terms.level().equals(Level.eventual()) && smallTable.isAbandoned());
  }

  private boolean readsAnyReplica() {
    return terms.level().equals(Level.eventual()) && !hasFallback();
  }

  private boolean needsAllWrites() {
    return switch (terms.level().rungs().getFirst().kind()) {
      case REGULAR, ATOMIC, CAUSAL, LINEARIZABLE, BOUNDED -> true;
      case OF_TABLE, EVENTUAL, SESSION -> false;
    };
  }

  private void start() {
    if (needsAllWrites()) {
      askForNeed(null);
      return;
    }
    SessionView session = terms.session();
    if (session == null || !session.isSession()) {
      readState();
      return;
    }
    CatalogView view = dispatcher.catalog().view();
    if (view == null || !terms.includesSessionLevel() || !view.mayBeOutdatedFor(session, table)) {
      askForNeed(session);
      return;
    }
    // A migration may have replaced the table. Its old index would still respond, but the old
    // table's leader rejects every get, so a get of an arbitrary key detects the cutover.
    ReadTerms probe = terms.with(terms.level(), within(Level.OF_TABLE).timeoutNanos());
    askTable(
        new Call.Get(table.table().name(), Key.of(index.name()), probe),
        reply -> {
          if (reply instanceof Reply.Read) {
            askForNeed(session);
          } else {
            fail(reply);
          }
        });
  }

  private ReadTerms within(Level level) {
    long nanos = context.deadlineNanos() - dispatcher.now();
    if (hasFallback()) {
      long leaderNanos = dispatcher.channels().withRoundTrips(LEADER_WAIT_NANOS, 6);
      nanos = Math.min(nanos, Math.min(terms.timeoutNanos() / 2, leaderNanos));
    }
    return new ReadTerms(level, false, Math.max(1, nanos));
  }

  /// Returns the terms for reading the index's own table.
  private ReadTerms ofRows() {
    return within(readsAnyReplica() ? Level.eventual() : Level.OF_TABLE);
  }

  /// Reads how far the index has advanced, and scans it if it has the required writes. A session
  /// that does not record the index's horizon (the table writes that it may reflect) records this
  /// read instead, which directs its later reads of the table to the leaders.
  private void readState() {
    SessionView session = terms.session();
    Level level = readsAnyReplica() ? Level.eventual() : Level.linearizable();
    boolean isInSession = session != null && session.isSession();
    ReadTerms ofState = isInSession ? within(level) : ofRows();
    ofState = isInSession && !recordsHorizon ? ofState.in(requireNonNull(session)) : ofState;
    askHeader(
        ofState,
        reply -> {
          if (!(reply instanceof Reply.Page header)) {
            fail(reply);
            return;
          }
          try {
            before = IndexHeader.of(header);
            IndexState state = IndexState.of(before.state());
            knownMillis = state.knownMillis();
            if (state.position() == null) {
              waitForBuild();
            } else {
              backlog.cover(state, isCovered -> proceed(header, isCovered));
            }
          } catch (MalformedException e) {
            answerUnreadable(e);
          }
        });
  }

  private void proceed(Reply.Page header, boolean hasRequiredWrites) {
    if (hasRequiredWrites) {
      overflow.load(header, () -> scan(cursor.resume()));
    } else {
      waitFor(
          "has not yet indexed all "
              + (needsAllWrites() ? "acknowledged writes" : "writes of this session"));
    }
  }

  private void askHeader(ReadTerms how, Consumer<Reply> done) {
    askRows(
        new Call.Scan(rows.name(), IndexRows.HEADER, IndexOverflowRows.headerPage(null), how),
        done);
  }

  private void answerUnreadable(MalformedException why) {
    context.reply(
        Reply.Failed.of(
            Failure.Reason.UNAVAILABLE,
            "the index " + index.name() + " cannot be read: " + why.getMessage()));
  }

  private void waitFor(String why) {
    long now = dispatcher.now();
    long left = context.deadlineNanos() - now;
    if (left > 2 * PAUSE_NANOS) {
      long pause = Math.clamp((now - startNanos) / 10, PAUSE_NANOS, 20 * PAUSE_NANOS);
      dispatcher.queue().set(this, now + Math.min(pause, left / 2));
    } else {
      context.reply(
          Reply.Failed.of(
              Failure.Reason.UNAVAILABLE, "the global index '" + index.name() + "' " + why));
    }
  }

  @Override
  public void fire(long nowNanos) {
    readState();
  }

  @Override
  public void abandon() {
    context.reply(Reply.Failed.of(Failure.Reason.CLOSED, "the client is closed"));
  }

  private void askForNeed(@Nullable SessionView session) {
    backlog.require(session, this::readState, this::fail);
  }

  private boolean isFiltered() {
    return cursor.selection().filter() != null;
  }

  private void scan(@Nullable Bytes resume) {
    int count = isFiltered() ? COUNT.getInt() : COUNT.cap(query.page().countMax() - found.size());
    PageRequest request = new PageRequest(count, ROWS_SIZE, resume);
    scanRows(
        range,
        request,
        cursor.selection().directionOnly(),
        page -> {
          result = new ResponseCollector<>(2, this::verify);
          askHeader(recordsHorizon ? within(Level.linearizable()) : ofRows(), result.part(0));
          read(overflow.addTo(page, resume), 0);
        });
  }

  @Override
  public void scanRows(ScanRange scanned, PageRequest request, Consumer<Reply.Page> done) {
    scanRows(scanned, request, Selection.ALL, done);
  }

  private void scanRows(
      ScanRange scanned, PageRequest request, Selection direction, Consumer<Reply.Page> done) {
    new IndexRowScan(this::askRows, rows, this::ofRows, terms.session(), this::fail)
        .read(scanned, request, direction, before.build() != 0, done, this::waitForBuild);
  }

  private void waitForBuild() {
    found.clear();
    sizeLeft = query.page().sizeMax();
    Runnable wait = () -> waitFor("is being built");
    if (smallTable.isDue(dispatcher.now() - startNanos)) {
      knownMillis = dispatcher.channels().clock().wall().earliestMillis();
      smallTable.read(terms, within(Level.OF_TABLE).timeoutNanos(), this::answerFrom, wait);
    } else {
      wait.run();
    }
  }

  /// Returns the page that the index would return, given all documents of the table.
  private void answerFrom(List<Reply.Row> documents) {
    IndexOverflowRows matches = new IndexOverflowRows(cursor, query.range(), this);
    Map<Key, Reply.Row> byRow = new HashMap<>();
    documents.forEach(each -> matches.add(each).ifPresent(row -> byRow.put(row, each)));
    Reply.Page page = matches.addTo(new Reply.Page(List.of(), null), cursor.resume());
    isFromTable = true;
    take(page, 0, page.rows().stream().map(row -> requireNonNull(byRow.get(row.key()))).toList());
  }

  /// Reads the documents for a page of index rows, starting at row `from`. The first batch is
  /// small, because the size of the documents is unknown.
  private void read(Reply.Page page, int from) {
    int to = Math.min(page.rows().size(), from + documentCount());
    if (from == to) {
      Bytes next = page.resume();
      if (next == null || hasExaminedEnough()) {
        answer(next);
      } else {
        scan(next);
      }
    } else if (from > 0 && hasExaminedEnough()) {
      answer(tokenAfter(page.rows().get(from - 1).key()));
    } else {
      getDocuments(page.rows().subList(from, to), documents -> take(page, from, documents));
    }
  }

  private boolean hasExaminedEnough() {
    return budget.isSpent(dispatcher.now())
        || (isFiltered()
            && (FILTERED_MAX.isReachedBy(examined) || omittedBytes >= OMITTED_BYTES_MAX));
  }

  @Override
  public void getDocuments(List<Reply.Row> entries, Consumer<List<Reply.Row>> done) {
    if (entries.isEmpty()) {
      done.accept(List.of());
      return;
    }
    List<Key> keys = new ArrayList<>();
    try {
      for (Reply.Row row : entries) {
        Bytes encodedKey = row.item().single().value().bytes();
        keys.add(Key.fromEncodedKey(table.table().spec().partitionBy(), encodedKey));
      }
    } catch (MalformedException e) {
      answerUnreadable(e);
      return;
    }
    examined += keys.size();
    long left = within(Level.OF_TABLE).timeoutNanos();
    askTable(
        new Call.GetMany(table.table().name(), keys, terms.with(terms.level(), left)),
        reply -> {
          List<Reply.Row> documents = new ArrayList<>();
          for (Reply each : reply instanceof Reply.Many(List<Reply> all) ? all : List.of(reply)) {
            if (!(each instanceof Reply.Read read)) {
              fail(each);
              return;
            }
            Item item = requireNonNullElse(read.item(), Item.NOTHING);
            documents.add(new Reply.Row(keys.get(documents.size()), item));
          }
          done.accept(documents);
        });
  }

  private int documentCount() {
    long used = query.page().sizeMax() - sizeLeft;
    if (isFiltered() && omittedBytes > 0) {
      long fitting = Limits.PAGE_SIZE_MAX * examined / (used + omittedBytes);
      return Math.clamp(fitting, 1, COUNT.getInt());
    }
    return used == 0
        ? FIRST_COUNT.getInt()
        : Math.clamp(sizeLeft * found.size() / used, 1, COUNT.getInt());
  }

  private void take(Reply.Page page, int from, List<Reply.Row> documents) {
    for (int i = 0; i < documents.size(); i++) {
      Key row = page.rows().get(from + i).key();
      Reply.Row document = documents.get(i);
      Item selected =
          cursor.returnsBy(row, document, query.range())
              ? cursor.selection().apply(document.item())
              : null;
      if (selected == null) {
        omittedBytes += document.item().sizeBytes();
      } else {
        found.add(new Reply.Row(document.key(), selected));
        sizeLeft -= document.item().sizeBytes();
        if (sizeLeft <= 0 || found.size() >= query.page().countMax()) {
          boolean isLast = from + i + 1 == page.rows().size();
          answer(isLast ? page.resume() : tokenAfter(row));
          return;
        }
      }
    }
    read(page, from + documents.size());
  }

  private void answer(@Nullable Bytes next) {
    Bytes token = next == null ? null : cursor.token(next);
    if (isFromTable) {
      context.reply(new Reply.Queried(found, token, List.of(), knownMillis));
    } else {
      result.part(1).accept(new Reply.Queried(found, token, reads(), knownMillis));
    }
  }

  /// Delivers the page, unless the index's header shows that a rebuild has started during the query
  /// and may have deleted some of the page's rows.
  private void verify(List<Reply> replies) {
    if (!(replies.getFirst() instanceof Reply.Page header)) {
      fail(replies.getFirst());
      return;
    }
    try {
      IndexHeader after = IndexHeader.of(header);
      if (after.isRebuiltSince(before)) {
        waitForBuild();
        return;
      }
      if (recordsHorizon) {
        Item state = requireNonNull(before.state());
        IndexObservation.record(
            requireNonNull(terms.session()), table.table(), state, after.horizon());
      }
      context.reply(replies.getLast());
    } catch (MalformedException e) {
      answerUnreadable(e);
    }
  }

  /// Returns the token of the page that starts after a row.
  private Bytes tokenAfter(Key row) {
    Selection direction = cursor.selection().directionOnly();
    return ScanPlan.tokenAt(
        rows.id(), range, direction, direction.positionAfter(rowsView.encodedKey(row)));
  }

  private List<Reply.PartitionRead> reads() {
    if (!(range instanceof ScanRange.Sorted(Bytes first, var unused, var unused2))) {
      return List.of();
    }
    int number = rows.indexOf(rowsView.encodedKey(Key.of(first)));
    PartitionId partition = rows.partitions().get(number).id();
    String address = rowsView.routes().get(number).preferredAddress();
    long nanos = dispatcher.now() - startNanos;
    return List.of(new Reply.PartitionRead(partition, address, examined, found.size(), nanos));
  }
}

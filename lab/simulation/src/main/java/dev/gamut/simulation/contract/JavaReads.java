package dev.gamut.simulation.contract;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.Changes;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Row;
import dev.gamut.client.Snapshot;
import dev.gamut.client.SnapshotSplit;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ConsistentRead;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.ReadSelection;
import dev.gamut.contract.driver.Request;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexRange;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.Selection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The read paths of the Java client.
record JavaReads(Gamut gamut, Duration deadline) {
  static final int PAGE_ROWS = 16;

  ContractResult read(Request.Read read, @Nullable SessionMarks session) {
    ReadTerms plain =
        new ReadTerms(
            read.level().isEmpty() ? Level.OF_TABLE : Level.parse(read.level()),
            true,
            read.quorum(),
            deadline.toNanos());
    ReadTerms terms = session == null ? plain : plain.in(session);
    String table = read.table();
    List<Key> keys = read.keys().stream().map(ContractKeyConverter::parse).toList();
    Selection selection = selection(read.selection());
    return switch (read.path()) {
      case GET ->
          ContractReplyConverter.ofKeys(
              read.keys(), gamut.call(new Call.Get(table, keys.getFirst(), terms)));
      case BATCH ->
          ContractReplyConverter.ofKeys(
              read.keys(), gamut.call(new Call.GetMany(table, keys, terms)));
      case READ_ALL -> readAll(read, keys, session);
      case SCAN ->
          pages(
              page ->
                  SelectiveRead.of(
                      new Call.Scan(
                          table, ContractKeyConverter.range(read.argument()), page, terms),
                      selection));
      case COUNT -> count(scan(table, terms));
      case QUERY ->
          pages(
              page ->
                  SelectiveRead.of(
                      new Call.Query(
                          table,
                          IndexRange.between(read.argument(), List.of(1), null, null),
                          page,
                          terms),
                      selection));
      case EXPORT -> export(table);
      case SNAPSHOT -> snapshot(table);
      case FEED -> feed(table, read.argument());
      case LOST_VALUES -> new JavaLostValues(gamut, deadline).list(table, read.argument());
    };
  }

  private static Selection selection(ReadSelection wanted) {
    Filter filter = wanted.isFiltered() ? Filter.gte("v", wanted.least()) : null;
    return new Selection(wanted.isDescending(), filter, null, false);
  }

  private ContractResult readAll(
      Request.Read read, List<Key> keys, @Nullable SessionMarks session) {
    // The client rejects the call during an upgrade, so it cannot express the request yet.
    if (!(gamut.call(new Call.RecallCatalog(deadline.toNanos())) instanceof Reply.CatalogIs known
        && known.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6))) {
      return ContractResult.UNSUPPORTED;
    }
    ConsistentRead all = new ConsistentRead();
    keys.forEach(key -> all.add(read.table(), key));
    Call call = all.call(new WriteTerms(false, 0, deadline.toNanos(), session));
    return ContractReplyConverter.ofKeys(read.keys(), all.results(gamut.call(call)));
  }

  /// The client reads all sites and handoff nodes only in a snapshot.
  private ContractResult export(String table) {
    Reply reply = gamut.call(new Call.GetTable(table, deadline.toNanos()));
    if (!(reply instanceof Reply.TableIs found)) {
      return ContractReplyConverter.failure(reply);
    }
    if (needsSnapshot(found.table().spec())) {
      return snapshot(table);
    }
    ContractResult rows = scan(table, ReadTerms.allAcknowledged(deadline.toNanos()));
    // Like `gamut export`, this restarts if the scan shows that the catalog was outdated.
    boolean restarts =
        rows.isOk()
            && gamut.call(new Call.RecallTable(table, deadline.toNanos()))
                instanceof Reply.TableIs scanned
            && needsSnapshot(scanned.table().spec());
    return restarts ? snapshot(table) : rows;
  }

  private static boolean needsSnapshot(TableSpec spec) {
    return spec.quorums().sloppy() || spec.strategy().isOfSites();
  }

  private ContractResult scan(String table, ReadTerms terms) {
    return pages(page -> new Call.Scan(table, new ScanRange.All(), page, terms));
  }

  private ContractResult pages(Function<PageRequest, Call> call) {
    List<ContractResult.Item> items = new ArrayList<>();
    Bytes resume = null;
    do {
      Reply reply =
          gamut.call(call.apply(new PageRequest(PAGE_ROWS, Limits.PAGE_SIZE_MAX, resume)));
      if (reply instanceof Reply.Queried queried) {
        reply = new Reply.Page(queried.rows(), queried.resume());
      }
      if (!(reply instanceof Reply.Page page)) {
        return ContractReplyConverter.failure(reply).afterRows(items.size());
      }
      page.rows()
          .forEach(row -> items.add(ContractReplyConverter.row(row.key(), row.item().siblings())));
      resume = page.resume();
    } while (resume != null);
    return ContractResult.ok(items, "");
  }

  private ContractResult snapshot(String table) {
    return collect(rows -> readSnapshot(table, rows));
  }

  void readSnapshot(String table, List<Row> rows) {
    try (Snapshot snapshot = gamut.snapshot(table)) {
      for (SnapshotSplit split : snapshot.splits(table)) {
        gamut.read(split).forEach(rows::add);
      }
    }
  }

  /// Runs a read that adds its rows to a list as they arrive, so that a failure can count them.
  static ContractResult collect(Consumer<List<Row>> read) {
    List<Row> rows = new ArrayList<>();
    try {
      read.accept(rows);
      return ContractResult.ok(items(rows), "");
    } catch (GamutException e) {
      return ContractReplyConverter.failure(e).afterRows(rows.size());
    }
  }

  static ContractResult count(ContractResult rows) {
    return rows.isOk() ? ContractResult.ok(List.of(), "" + rows.items().size()) : rows;
  }

  static List<ContractResult.Item> items(List<Row> rows) {
    return rows.stream().map(row -> ContractReplyConverter.row(row.key(), row.siblings())).toList();
  }

  private ContractResult feed(String table, String position) {
    List<ContractResult.Item> items = new ArrayList<>();
    try (Changes changes =
        gamut
            .table(table)
            .changes(position.isEmpty() ? ChangePosition.START : ChangePosition.parse(position))) {
      Duration wait = Duration.ZERO;
      for (Duration waited = wait; waited.compareTo(deadline) < 0; ) {
        Optional<ChangeEvent> change = changes.poll(wait);
        if (change.isPresent()) {
          items.add(ContractReplyConverter.change(change.get()));
        } else if (changes.isCaughtUp()) {
          return ContractResult.ok(items, changes.position().toString());
        } else {
          waited = waited.plus(wait);
          wait = deadline.dividedBy(2);
        }
      }
    } catch (GamutException e) {
      return ContractReplyConverter.failure(e).afterRows(items.size());
    }
    return ContractResult.of(ContractStatus.UNAVAILABLE, "the feed did not catch up")
        .afterRows(items.size());
  }
}

package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;

import dev.gamut.client.Document;
import dev.gamut.client.KeyRange;
import dev.gamut.client.Row;
import dev.gamut.client.TransactionQuery;
import dev.gamut.client.TransactionScan;
import dev.gamut.client.TransactionTable;
import dev.gamut.model.Value;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The scans, queries and range deletes of a transaction.
record TransactionRangeSteps(Request step, Client client, TransactionTable<Value> view) {
  static boolean accepts(Request step) {
    return List.of("scan", "query", "delete_range").contains(step.op());
  }

  Object run() {
    return switch (step.op()) {
      case "scan" -> scan();
      case "query" -> query();
      default ->
          step.has("where")
              ? view.deleteRange(range(), Filters.filter(step, "where"))
              : view.deleteRange(range());
    };
  }

  private KeyRange range() {
    KeyRange range = new RangeCalls(step, client).range();
    // Without `all`, a delete covers the whole table only by an empty bound.
    boolean isAccidental =
        step.op().equals("delete_range") && range.equals(KeyRange.all()) && !step.is("all");
    return isAccidental ? KeyRange.prefix("") : range;
  }

  private Object scan() {
    TransactionScan<Value> scan = view.scan(range());
    for (String name : step.shuffledNames()) {
      scan =
          switch (name) {
            case "descending" -> scan.descending();
            case "where" -> scan.where(Filters.filter(step, name));
            case "limit" -> scan.limit(step.number(name));
            default -> scan;
          };
    }
    if (step.has("select")) {
      TransactionScan<Row> rows = Filters.select(step, scan::select, scan::select);
      return RangeCalls.rows(read(rows::stream, rows::iterator, rows::count));
    }
    TransactionScan<Document<Value>> items = scan.withKeys();
    return documents(read(items::stream, items::iterator, items::count));
  }

  private Object query() {
    TransactionQuery<Value> query = view.query(step.text("index"));
    for (String name : step.shuffledNames()) {
      query =
          switch (name) {
            case "equal" -> query.equalTo(step.texts(name).stream().map(step::scalar).toArray());
            case "start" -> query.from(step.scalar(step.text(name)));
            case "end" -> query.to(step.scalar(step.text(name)));
            case "descending" -> query.descending();
            case "where" -> query.where(Filters.filter(step, name));
            case "limit" -> query.limit(step.number(name));
            default -> query;
          };
    }
    if (step.has("select")) {
      TransactionQuery<Row> rows = Filters.select(step, query::select, query::select);
      return RangeCalls.rows(read(rows::stream, rows::iterator, rows::count));
    }
    TransactionQuery<Document<Value>> items = query.withKeys();
    return documents(read(items::stream, items::iterator, items::count));
  }

  /// Each kind of read has its own choice of the iterator, so that both are used.
  private <T> List<T> read(
      Supplier<Stream<T>> stream, Supplier<Iterator<T>> iterator, LongSupplier count) {
    boolean isScan = step.op().equals("scan");
    List<T> items =
        step.either(() -> stream.get().toList())
            .or(isScan, () -> Responses.list(iterator.get()))
            .or(!isScan, () -> Responses.list(iterator.get()))
            .run();
    agree((long) items.size(), count.getAsLong());
    return items;
  }

  private static Object documents(List<Document<Value>> documents) {
    return documents.stream().map(Responses::document).toList();
  }
}

package dev.gamut.client;

import dev.gamut.client.core.Reply;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Filter;
import java.util.Iterator;
import java.util.function.Function;
import java.util.stream.Stream;

/// A query of a local or synchronous index within a [Transaction]. The transaction commits only if
/// the query would still return the same items.
///
/// ```java
/// gamut.transaction(tx -> {
///   if (tx.in(visits).query("by-day").equalTo(day).count() < 20) tx.in(visits).put(id, visit);
/// });
/// ```
///
/// It has the rules and exceptions of a [TransactionScan]. A query of an asynchronous global index
/// throws a [GamutException.BadRequestException]. The commit of a query of a local index involves
/// every partition of the table.
///
/// Not thread-safe. Use it only until the transaction function returns.
public final class TransactionQuery<T> implements Iterable<T> {
  private final Transaction transaction;
  private final Query<Row> query;
  private final Function<Reply.Row, T> item;

  TransactionQuery(Transaction transaction, Query<Row> query, Function<Reply.Row, T> item) {
    this.transaction = transaction;
    this.query = query;
    this.item = item;
  }

  /// Returns a copy of this query that matches items whose leading index fields equal the given
  /// values, in field order.
  ///
  /// @throws IllegalArgumentException if a value is not a string, number or boolean
  public TransactionQuery<T> equalTo(Object... values) {
    return copy(query.equalTo(values));
  }

  /// Returns a copy of this query with an inclusive lower bound on the first index field that
  /// [#equalTo] does not specify.
  public TransactionQuery<T> from(Object value) {
    return copy(query.from(value));
  }

  /// Returns a copy of this query with an exclusive upper bound on the first index field that
  /// [#equalTo] does not specify.
  public TransactionQuery<T> to(Object value) {
    return copy(query.to(value));
  }

  /// Returns a copy of this query that returns its items in reverse order. See [Query#descending].
  public TransactionQuery<T> descending() {
    return copy(query.descending());
  }

  /// Returns a copy of this query that returns only the documents that match a filter, and any
  /// earlier one.
  public TransactionQuery<T> where(Filter filter) {
    return copy(query.where(filter));
  }

  /// Returns a copy of this query that returns at most `count` items. If the limit is reached,
  /// writes after the last item do not conflict with the transaction.
  ///
  /// @throws IllegalArgumentException if `count` is not positive
  public TransactionQuery<T> limit(long count) {
    return copy(query.limit(count));
  }

  /// Returns a copy of this query that reduces each document to the fields with the given dotted
  /// paths. See [#select(FieldPath...)].
  public TransactionQuery<Row> select(String... fields) {
    return new TransactionQuery<>(transaction, query.select(fields), Row::of);
  }

  /// Returns a copy of this query that reduces each document to the given fields, as
  /// [Query#select(FieldPath...)] does. The commit still validates the whole documents, and
  /// [TransactionTable#get(String)] still returns them whole.
  public TransactionQuery<Row> select(FieldPath... fields) {
    return new TransactionQuery<>(transaction, query.select(fields), Row::of);
  }

  /// Returns a copy of this query that returns each item together with its key and version.
  public TransactionQuery<Document<T>> withKeys() {
    return new TransactionQuery<>(
        transaction,
        query,
        row -> new Document<>(row.key(), item.apply(row), Row.of(row).version()));
  }

  private TransactionQuery<T> copy(Query<Row> changed) {
    return new TransactionQuery<>(transaction, changed, item);
  }

  /// Runs the query and returns the number of its items, which count as keys of the transaction.
  public long count() {
    return transaction.read(query.inTransaction().counting()).size();
  }

  /// Runs the query and returns an iterator over its items.
  @Override
  public Iterator<T> iterator() {
    return stream().iterator();
  }

  /// Runs the query and returns its items as a sequential stream, which need not be closed.
  public Stream<T> stream() {
    return transaction.read(query.inTransaction()).stream().map(item);
  }

  @Override
  public String toString() {
    return query + ", in a transaction";
  }
}

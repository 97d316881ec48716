package dev.gamut.client;

import dev.gamut.client.core.Reply;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Filter;
import java.util.Iterator;
import java.util.function.Function;
import java.util.stream.Stream;

/// A scan of a key range within a [Transaction]. The transaction commits only if the scan would
/// still return the same items, so a concurrent insert into the range (a phantom) causes a retry.
///
/// ```java
/// gamut.transaction(tx -> {
///   // The sort key of a booking is its last night.
///   var next = tx.in(bookings).scan(KeyRange.within("room7").sortFrom(arrival)).limit(1);
///   if (next.stream().noneMatch(stay::overlaps)) tx.in(bookings).put(key, stay);
/// });
/// ```
///
/// Each builder method returns a new scan. Each call of [#stream], [#iterator] or [#count] reads
/// all results before it returns, so the transaction can write while it iterates. These methods
/// throw:
///
/// - [GamutException.LimitException] if the transaction would have more than 500 keys, including
///   the results, or more than 100 ranges.
/// - [GamutException.BadRequestException] if the transaction has already written an item that the
///   scan would return, with its old or new value. Read ranges before you write to them.
/// - [GamutException.TransactionConflictException] if the results contradict an earlier read. The
///   transaction function then runs again, even if it catches the exception.
///
/// Not thread-safe. Use it only until the transaction function returns.
public final class TransactionScan<T> implements Iterable<T> {
  private final Transaction transaction;
  private final Scan<Row> scan;
  private final Function<Reply.Row, T> item;

  TransactionScan(Transaction transaction, Scan<Row> scan, Function<Reply.Row, T> item) {
    this.transaction = transaction;
    this.scan = scan;
    this.item = item;
  }

  /// Returns a copy of this scan that returns its items in reverse order. See [Scan#descending].
  public TransactionScan<T> descending() {
    return copy(scan.descending());
  }

  /// Returns a copy of this scan that returns only the documents that match a filter, and any
  /// earlier one.
  public TransactionScan<T> where(Filter filter) {
    return copy(scan.where(filter));
  }

  /// Returns a copy of this scan that returns at most `count` items. If the limit is reached,
  /// writes after the last item do not conflict with the transaction.
  ///
  /// @throws IllegalArgumentException if `count` is not positive
  public TransactionScan<T> limit(long count) {
    return copy(scan.limit(count));
  }

  /// Returns a copy of this scan that reduces each document to the fields with the given dotted
  /// paths. See [#select(FieldPath...)].
  public TransactionScan<Row> select(String... fields) {
    return new TransactionScan<>(transaction, scan.select(fields), Row::of);
  }

  /// Returns a copy of this scan that reduces each document to the given fields, as
  /// [Scan#select(FieldPath...)] does. The commit still validates the whole documents, and
  /// [TransactionTable#get(String)] still returns them whole.
  public TransactionScan<Row> select(FieldPath... fields) {
    return new TransactionScan<>(transaction, scan.select(fields), Row::of);
  }

  /// Returns a copy of this scan that returns each item together with its key and version.
  public TransactionScan<Document<T>> withKeys() {
    return new TransactionScan<>(
        transaction,
        scan,
        row -> new Document<>(row.key(), item.apply(row), Row.of(row).version()));
  }

  private TransactionScan<T> copy(Scan<Row> changed) {
    return new TransactionScan<>(transaction, changed, item);
  }

  /// Runs the scan and returns the number of its items, which count as keys of the transaction.
  public long count() {
    return transaction.read(scan.inTransaction().counting()).size();
  }

  /// Runs the scan and returns an iterator over its items.
  @Override
  public Iterator<T> iterator() {
    return stream().iterator();
  }

  /// Runs the scan and returns its items as a sequential stream, which need not be closed.
  public Stream<T> stream() {
    return transaction.read(scan.inTransaction()).stream().map(item);
  }

  @Override
  public String toString() {
    return scan + ", in a transaction";
  }
}

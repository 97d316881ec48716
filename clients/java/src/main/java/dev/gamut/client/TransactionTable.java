package dev.gamut.client;

import static dev.gamut.base.Invariant.requireAllGiven;
import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Filter;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A view of a table within a [Transaction]. The transaction commits only if the values read
/// through this view are unchanged. Writes are buffered in the client and become visible to others
/// at the commit. Not thread-safe.
public final class TransactionTable<T> {
  private final Transaction transaction;
  private final Table table;
  private final Codec<T> codec;
  private final @Nullable Filter fields;

  TransactionTable(Transaction transaction, Table table, Codec<T> codec) {
    this(transaction, table, codec, null);
  }

  private TransactionTable(
      Transaction transaction, Table table, Codec<T> codec, @Nullable Filter fields) {
    this.transaction = transaction;
    this.table = table;
    this.codec = codec;
    this.fields = fields;
  }

  /// Returns a view whose writes require that the item, including this transaction's earlier
  /// writes, is a document that matches a filter. Otherwise the whole transaction fails with a
  /// [GamutException.TransactionRefusedException]. The filter does not affect reads.
  public TransactionTable<T> ifFields(Filter fields) {
    requireGiven(fields, "fields");
    return new TransactionTable<>(
        transaction, table, codec, this.fields == null ? fields : this.fields.and(fields));
  }

  private void requireFields(Key key) {
    if (fields != null) {
      transaction.requireFields(table, key, fields);
    }
  }

  /// Returns the value of the key, including this transaction's own writes, or empty if the key
  /// does not exist.
  public Optional<T> get(String key) {
    return get(Table.key(key));
  }

  /// Returns the value of the key, including this transaction's own writes, or empty if the key
  /// does not exist.
  public Optional<T> get(Key key) {
    return transaction.get(table, requireGiven(key, "key")).map(codec::decode);
  }

  /// Reads several keys in one batch, which shortens the window for conflicts with other writers.
  ///
  /// @return one value for each key, in the order of `keys`
  public List<Optional<T>> getAll(List<String> keys) {
    List<Key> all = requireAllGiven(keys, "keys").stream().map(Table::key).toList();
    return transaction.getAll(table, all).stream().map(one -> one.map(codec::decode)).toList();
  }

  /// Returns a scan of a key range, whose results the commit validates. It reads nothing until it
  /// is iterated or counted.
  public TransactionScan<T> scan(KeyRange range) {
    return new TransactionScan<>(transaction, table.scan(range), this::decode);
  }

  /// Returns a query of a local or synchronous index, whose results the commit validates. It reads
  /// nothing until it is iterated or counted.
  public TransactionQuery<T> query(String index) {
    return new TransactionQuery<>(transaction, table.query(index), this::decode);
  }

  private T decode(Reply.Row row) {
    return codec.decode(Row.of(row).value());
  }

  /// Writes a value, overwriting the key's current value.
  public void put(String key, T value) {
    put(Table.key(key), value);
  }

  /// Writes a value, overwriting the key's current value.
  public void put(Key key, T value) {
    put(key, value, new Condition.Always());
  }

  /// Writes a value on the condition that the key does not exist. If it exists, the whole
  /// transaction fails with a [GamutException.TransactionRefusedException].
  public void putIfAbsent(String key, T value) {
    putIfAbsent(Table.key(key), value);
  }

  /// Writes a value on the condition that the key does not exist. See [#putIfAbsent(String,
  /// Object)].
  public void putIfAbsent(Key key, T value) {
    put(key, value, new Condition.Absent());
  }

  private void put(Key key, T value, Condition condition) {
    requireGiven(key, "key");
    Value encoded = codec.encode(requireGiven(value, "value"));
    requireFields(key);
    transaction.put(table, key, encoded, condition);
  }

  /// Deletes a key. Does nothing if the key does not exist.
  public void delete(String key) {
    delete(Table.key(key));
  }

  /// Deletes a key. Does nothing if the key does not exist.
  public void delete(Key key) {
    requireFields(requireGiven(key, "key"));
    transaction.delete(table, key);
  }

  /// Deletes the items of a key range atomically, and returns their number. The range is read
  /// first, with the limits and exceptions of a [TransactionScan].
  ///
  /// @throws IllegalArgumentException if the range covers the whole table but is not
  ///   [KeyRange#all], such as an empty prefix
  public long deleteRange(KeyRange range) {
    RangeDeleteLoop.requireIntended(requireGiven(range, "range"));
    return deleteAll(table.scan(range));
  }

  /// Deletes the documents of a key range that match a filter, and returns their number. See
  /// [#deleteRange(KeyRange)].
  public long deleteRange(KeyRange range, Filter filter) {
    RangeDeleteLoop.requireIntended(requireGiven(range, "range"));
    return deleteAll(table.scan(range).where(filter));
  }

  private long deleteAll(Scan<Row> scan) {
    List<Reply.Row> rows = transaction.read(scan.inTransaction().counting());
    rows.forEach(row -> delete(row.key()));
    return rows.size();
  }

  /// Modifies fields of a JSON document on the server; see [Table#change]. The document is not
  /// read, so many transactions can change it concurrently. If a step cannot be applied, the whole
  /// transaction fails with a [GamutException.TransactionRefusedException]. The changes to one key
  /// can have up to 100 steps in total.
  public void change(String key, DocumentChange change) {
    change(Table.key(key), change);
  }

  /// Modifies fields of a JSON document on the server. See [#change(String, DocumentChange)].
  public void change(Key key, DocumentChange change) {
    requireGiven(key, "key");
    requireGiven(change, "change");
    requireFields(key);
    transaction.change(table, key, change);
  }
}

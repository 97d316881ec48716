package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.client.core.Reply;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Filter;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A view of a table that stores objects of one type. Obtain it from [Table#as(Class)].
/// Thread-safe; all reads and writes block until they complete.
///
/// ```java
/// Documents<Cart> carts = gamut.openTable(TableSpec.consensus("carts")).as(Cart.class);
/// carts.put("alice", new Cart(List.of("apple")));
/// carts.update("alice", cart -> cart.with("pear"));
/// ```
///
/// **Strategies.** The methods behave the same with every replication strategy, except that
/// multi-leader tables reject those that depend on the writes of other sites.
///
/// **Errors.** A call that fails throws a [GamutException]. An
/// [GamutException.UnknownOutcomeException] means that a write may have been applied, or may still
/// be applied. Other exceptions mean that nothing was changed (see [GamutException] for interrupts
/// and client bugs), except that siblings may have been replaced by their merged value. Exceptions
/// from the codec, such as [CodecException], are propagated.
///
/// **Lost updates.** [#put(String, Object)] overwrites the current value, including changes made
/// since the caller read it. To modify a document safely, use [#update(String, UnaryOperator)]. If
/// time passes between the read and the write, use [#read(String)] and [#put(Seen, Object)].
///
/// **Siblings.** On a leaderless table, concurrent writes to a key can leave several values, called
/// siblings. With [#merging], they are merged whenever they are read or updated. Without it,
/// reading such a key throws an [IllegalStateException], because choosing one value would lose the
/// others. Equal siblings count as one value.
///
/// **Time to live (TTL).** Updating a document keeps the TTL that it was written with and restarts
/// it. Overwriting a document with [#put(String, Object)] applies the table's TTL.
///
/// **Table changes.** If the table is converted, restored or re-created during a call, the call
/// restarts on the new table, provided that its write was not applied.
public final class Documents<T> {
  private final Table table;
  private final Codec<T> codec;
  private final @Nullable BinaryOperator<T> merge;

  Documents(Table table, Codec<T> codec, @Nullable BinaryOperator<T> merge) {
    this.table = table;
    this.codec = requireGiven(codec, "codec");
    this.merge = merge;
  }

  Codec<T> codec() {
    return codec;
  }

  /// Returns the underlying table.
  public Table table() {
    return table;
  }

  /// Returns a view of these documents that merges siblings when they are read or updated.
  ///
  /// @param merge combines two values. Like set union, it must be commutative, associative and
  ///   idempotent
  public Documents<T> merging(BinaryOperator<T> merge) {
    return new Documents<>(table, codec, requireGiven(merge, "merge"));
  }

  /// Returns a view of these documents with the given deadline for each call.
  public Documents<T> within(Duration deadline) {
    return new Documents<>(table.within(deadline), codec, merge);
  }

  /// Returns a non-blocking view of these documents, whose methods return futures.
  public AsyncDocuments<T> async() {
    return new AsyncDocuments<>(this);
  }

  /// Returns the object stored under the key, or empty if the key does not exist.
  public Optional<T> get(String key) {
    return get(Table.key(key));
  }

  /// Returns the object stored under the key, or empty if the key does not exist.
  public Optional<T> get(Key key) {
    return find(key).map(Document::value);
  }

  /// Returns the object stored under the key, with its version. See [#find(Key)].
  public Optional<Document<T>> find(String key) {
    return find(Table.key(key));
  }

  /// Returns the object stored under the key, with its version, or empty if the key does not exist.
  ///
  /// If the key has siblings, [#merging] merges them for this read only. The version is then that
  /// of the last sibling, and [#replace] rejects it. Use [#update] or [#merge] to store the merged
  /// value.
  public Optional<Document<T>> find(Key key) {
    return table.get(key).item().map(item -> document(key, item));
  }

  /// Reads a document for a later write with [#put(Seen, Object)]. Use this method when time passes
  /// before the write, for example while a user edits a form or a device is offline.
  public Seen<T> read(String key) {
    return read(Table.key(key));
  }

  /// Reads a document for a later write. See [#read(String)].
  public Seen<T> read(Key key) {
    ReadResult found = table.get(key);
    T value = found.item().map(item -> document(key, item).value()).orElse(null);
    return new Seen<>(key, value, found);
  }

  /// Replaces the document that was read, without losing writes made since the read. This method
  /// needs no more replicas than a plain write.
  ///
  /// A leaderless table keeps a concurrent write as a sibling, to be merged by a later read, unless
  /// its conflict policy is last-writer-wins or add-wins. A table with totally ordered writes
  /// stores one value per key, so the two values are merged immediately with the [#merging]
  /// function.
  ///
  /// @param read the result of [#read(String)]
  /// @throws java.util.ConcurrentModificationException if the table stores one value per key, the
  ///   key was modified since the read and no merge function is set; nothing is written
  public void put(Seen<T> read, T value) {
    requireGiven(read, "read");
    new UpdateLoop(table, read.key()).replace(read.found(), encode(value, "value"), merger());
  }

  /// Writes a document, overwriting the key's current value even if the caller has not seen it. To
  /// avoid lost updates, use [#put(Seen, Object)].
  ///
  /// On a table that keeps siblings, the client first reads the key and then replaces the values
  /// that it found. A concurrent write remains as a sibling.
  public void put(String key, T value) {
    put(Table.key(key), value);
  }

  /// Writes a document, overwriting the key's current value. See [#put(String, Object)].
  public void put(Key key, T value) {
    table.replacement().put(table, requireGiven(key, "key"), encode(value, "value"));
  }

  /// Writes a document only if the key does not exist. Multi-leader tables reject this method.
  ///
  /// @return true if the document was written, false if the key exists
  public boolean putIfAbsent(String key, T value) {
    return putIfAbsent(Table.key(key), value);
  }

  /// Writes a document only if the key does not exist. See [#putIfAbsent(String, Object)].
  public boolean putIfAbsent(Key key, T value) {
    return table.replacement().putIf(table, key, encode(value, "value"), WriteOptions.ifAbsent());
  }

  /// Replaces a document only if its key has not been written since it was read. Multi-leader
  /// tables reject this method.
  ///
  /// @param read the document as returned by [#find(Key)] or a scan
  /// @return true if the document was replaced, false if its version has changed
  public boolean replace(Document<T> read, T value) {
    requireGiven(read, "read");
    WriteOptions unchanged = WriteOptions.ifVersion(read.version());
    return table.replacement().putIf(table, read.key(), encode(value, "value"), unchanged);
  }

  /// Deletes a document. Does nothing if the key does not exist.
  ///
  /// On a table that keeps siblings, this deletes the values that a quorum read finds. To delete
  /// exactly the values that a read returned, use [#delete(Seen)].
  public void delete(String key) {
    delete(Table.key(key));
  }

  /// Deletes a document. See [#delete(String)].
  public void delete(Key key) {
    table.replacement().delete(table, requireGiven(key, "key"));
  }

  /// Deletes the values that an earlier read returned. Values written since that read remain, and
  /// no exception reports them. On a last-writer-wins table, the client reads the key again to find
  /// them; a write that this read misses is resolved by its timestamp.
  ///
  /// @param read the result of [#read(String)]
  public void delete(Seen<T> read) {
    requireGiven(read, "read");
    table.replacement().delete(table, read.key(), read.found());
  }

  /// Modifies fields of a document atomically on the server. See [Table#change(String,
  /// DocumentChange)].
  public ChangeResult change(String key, DocumentChange change) {
    return table.change(key, change);
  }

  /// Returns a view whose writes are applied only if the stored document matches a filter.
  public ConditionalDocuments<T> ifFields(Filter fields) {
    return new ConditionalDocuments<>(this, table.ifFields(fields));
  }

  /// Returns a view whose writes also return the document as it was before the write.
  public ReturningDocuments<T> returningOld() {
    return new ReturningDocuments<>(this, table.returningOld());
  }

  /// Returns a view whose writes also return the document as it is after the write.
  public ReturningDocuments<T> returningNew() {
    return new ReturningDocuments<>(this, table.returningNew());
  }

  /// Updates a document by read-modify-write. The client reads the document, applies `change`, and
  /// writes the result if the key has not been modified. Otherwise it retries after a randomized,
  /// increasing backoff. No update is lost or applied twice.
  ///
  /// On a leaderless table, a majority of the replicas decides the update, even if the write quorum
  /// is smaller. If the write quorum is smaller and [#merging] is set, the update also succeeds
  /// without a majority: concurrent updates on both sides of a network partition are merged later.
  /// Such an update first waits a few seconds for a majority.
  ///
  /// A multi-leader table accepts updates only if it keeps siblings and [#merging] is set. It
  /// resolves all concurrent updates by merging.
  ///
  /// @param change computes the new document; may be called several times. If it throws, the
  ///   exception is propagated and the update is not written
  /// @return the written document, or empty if the key does not exist and nothing was written
  /// @throws GamutException.UnknownOutcomeException if the outcome is unknown; the update is
  ///   applied at most once
  /// @throws GamutException.UnavailableException if the deadline passes, for example because every
  ///   attempt conflicts with another writer
  public Optional<T> update(String key, UnaryOperator<T> change) {
    return update(Table.key(key), change);
  }

  /// Updates a document by read-modify-write. See [#update(String, UnaryOperator)].
  public Optional<T> update(Key key, UnaryOperator<T> change) {
    requireGiven(change, "change");
    return change(key, null, change);
  }

  /// Updates a document, or creates it if the key does not exist. Otherwise this method behaves
  /// like [#update(String, UnaryOperator)].
  ///
  /// @param initial the object that is passed to `change` if the key does not exist
  /// @return the written document
  public T update(String key, T initial, UnaryOperator<T> change) {
    return update(Table.key(key), initial, change);
  }

  /// Updates or creates a document. See [#update(String, Object, UnaryOperator)].
  public T update(Key key, T initial, UnaryOperator<T> change) {
    requireGiven(initial, "initial");
    requireGiven(change, "change");
    return change(key, initial, change).orElseThrow();
  }

  private Optional<T> change(Key key, @Nullable T initial, UnaryOperator<T> change) {
    AtomicReference<@Nullable T> changed = new AtomicReference<>();
    Optional<Value> written =
        new UpdateLoop(table, key)
            .update(
                merger(),
                found -> {
                  T before = found.map(codec::decode).orElse(initial);
                  T after = before == null ? null : given(change.apply(before));
                  changed.set(after);
                  return Optional.ofNullable(after).map(codec::encode);
                });
    return written.flatMap(unused -> Optional.ofNullable(changed.get()));
  }

  private static <T> T given(T changed) {
    return requireGiven(changed, "the result of the update function");
  }

  /// Merges the siblings of a key and replaces them with the result, repeating if other clients
  /// write concurrently.
  ///
  /// @param merge combines two values; see [#merging] for its requirements
  /// @return the document after the merge, or empty if the key does not exist
  public Optional<T> merge(String key, BinaryOperator<T> merge) {
    return merge(Table.key(key), merge);
  }

  /// Merges the siblings of a key. See [#merge(String, BinaryOperator)].
  public Optional<T> merge(Key key, BinaryOperator<T> merge) {
    requireGiven(merge, "merge");
    return table.merge(key, ofValues(merge)).map(codec::decode);
  }

  /// Returns a view of the documents with the given partition key as a map, keyed by sort key.
  public SharedMap<T> asMap(String key) {
    return new SharedMap<>(this, key);
  }

  /// Returns a lazy scan of all documents.
  public Scan<Document<T>> scan() {
    return scan(KeyRange.all());
  }

  /// Returns a lazy scan of the documents whose partition key starts with `prefix`.
  public Scan<Document<T>> scanPrefix(String prefix) {
    return scan(KeyRange.prefix(prefix));
  }

  /// Returns a lazy scan of the documents in the given key range.
  public Scan<Document<T>> scan(KeyRange range) {
    return scan(range, document -> document);
  }

  <R> Scan<R> scan(KeyRange range, Function<Document<T>, R> item) {
    return table.scan(range, row -> item.apply(document(row)));
  }

  /// Creates a unique index of the underlying table, unless an identical one exists, and waits
  /// until it is built. See [Table#openUniqueIndex(String, String...)].
  public void openUniqueIndex(String index, String... fields) {
    table.openUniqueIndex(index, fields);
  }

  /// Creates a synchronous index of the underlying table, unless an identical one exists, and waits
  /// until it is built. See [Table#openSynchronousIndex(String, String...)].
  public void openSynchronousIndex(String index, String... fields) {
    table.openSynchronousIndex(index, fields);
  }

  private Document<T> document(Reply.Row row) {
    return document(row.key(), row.item());
  }

  Document<T> document(Key key, Item item) {
    ReadResult found = new ReadResult(item, null);
    if (found.siblings().size() < 2 || (merge == null && UpdateLoop.differ(found.siblings()))) {
      return new Document<>(key, codec.decode(found.value().orElseThrow()), found.version());
    }
    Value merged = UpdateLoop.fold(found.siblings(), merger());
    return new Document<>(key, codec.decode(merged), found.siblings().getLast().version());
  }

  private @Nullable BinaryOperator<Value> merger() {
    return merge == null ? null : ofValues(merge);
  }

  private BinaryOperator<Value> ofValues(BinaryOperator<T> operator) {
    return (first, second) ->
        encode(
            operator.apply(codec.decode(first), codec.decode(second)),
            "the result of the merge function");
  }

  Value encode(T object, String what) {
    return requireGiven(codec.encode(requireGiven(object, what)), "the result of the codec");
  }
}

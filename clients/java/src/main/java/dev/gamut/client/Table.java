package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Invariant;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Degradation;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexDuplicate;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.IndexStatus;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableId;
import dev.gamut.model.TableLineage;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.Returning;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A handle for a table, with blocking methods. Thread-safe, and well suited to virtual threads.
///
/// Methods that take a `String` encode keys and values as UTF-8. Use [#as(Class)] to store objects,
/// and [#async] for non-blocking calls.
///
/// A method throws a [GamutException] if the call could not be executed. A missing table is
/// reported by the first call, not when the handle is created. Interrupting a waiting thread throws
/// a [GamutException.InterruptedCallException].
public final class Table {
  private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

  private final Gamut gamut;
  private final AsyncTable async;
  private final ItemReplacementCall replacement;

  Table(Gamut gamut, String name) {
    this(gamut, new AsyncTable(gamut, name), new ItemReplacementCall(gamut.scheduler()));
  }

  private Table(Gamut gamut, AsyncTable async, ItemReplacementCall replacement) {
    this.gamut = gamut;
    this.async = async;
    this.replacement = replacement;
  }

  static Key key(String key) {
    return Key.of(requireGiven(key, "key"));
  }

  /// Returns the table name that this handle was created with.
  public String name() {
    return async.name();
  }

  /// Fetches the table's current definition from the cluster.
  public TableSpec spec() {
    return described().spec();
  }

  /// Fetches the table's descriptor from the latest catalog.
  dev.gamut.model.Table described() {
    return table(new Call.GetTable(name(), deadline().toNanos()));
  }

  /// Returns the table as this client last saw it, without querying a node. It may be stale.
  dev.gamut.model.Table known() {
    return table(new Call.RecallTable(name(), deadline().toNanos()));
  }

  private dev.gamut.model.Table table(Call call) {
    return ClientReplyConverter.as(Reply.TableIs.class, gamut.call(call)).table();
  }

  /// Returns a handle for the steps of a call that the client composes itself.
  ///
  /// @param only the table that the steps were chosen for: once another one has the name, they fail
  ///   with [GamutException.NoSuchTableException]. Null if they suit any table
  Table withIntent(RequestIntent intent, @Nullable TableId only) {
    return new Table(gamut, async.withIntent(intent, only), replacement);
  }

  /// Returns a handle for this table with a different default deadline, which applies to calls
  /// whose options specify none.
  public Table within(Duration deadline) {
    ClientOptions.requireTime(deadline, "deadline");
    return new Table(gamut, async.within(deadline), replacement);
  }

  Table in(Session session) {
    return new Table(gamut, async.in(session.view()), replacement);
  }

  Duration deadline() {
    return async.deadline();
  }

  Gamut gamut() {
    return gamut;
  }

  BlockingApiScheduler scheduler() {
    return gamut.scheduler();
  }

  ItemReplacementCall replacement() {
    return replacement;
  }

  /// Returns the component that reports calls to the client's listener, or null if there is no
  /// listener.
  @Nullable ObservedCalls observedCalls() {
    return gamut.observed();
  }

  /// Returns a non-blocking view of this table, whose methods return futures.
  public AsyncTable async() {
    return async;
  }

  /// Returns a view of this table that stores objects of the given type as JSON documents. See
  /// [Codec#json].
  public <T> Documents<T> as(Class<T> type) {
    return as(Codec.json(type));
  }

  /// Returns a view of this table that stores objects with the given codec.
  public <T> Documents<T> as(Codec<T> codec) {
    return new Documents<>(this, codec, null);
  }

  /// Returns a view of the items with the given partition key as a set of strings. Each element is
  /// stored as a sort key.
  public SharedSet asSet(String key) {
    return new SharedSet(this, key);
  }

  /// Returns a view of the items with the given partition key as a map of strings. For a map of
  /// objects, use [Documents#asMap].
  public SharedMap<String> asMap(String key) {
    return as(Codec.text()).asMap(key);
  }

  /// Reads a key with the default options. A missing key gives an empty result.
  public ReadResult get(String key) {
    return get(key(key));
  }

  /// Reads a key with the default options. A missing key gives an empty result.
  public ReadResult get(Key key) {
    return get(key, ReadOptions.DEFAULT);
  }

  /// Reads a key with the given options. A missing key gives an empty result.
  public ReadResult get(String key, ReadOptions options) {
    return get(key(key), options);
  }

  /// Reads a key with the given options. A missing key gives an empty result.
  public ReadResult get(Key key, ReadOptions options) {
    return ClientReplyConverter.read(gamut.call(async.getCall(key, options)));
  }

  /// Reads up to 1,000 keys in one batch. Each read succeeds or fails independently.
  ///
  /// @return one result for each key, in the order of `keys`
  public List<PerItem<ReadResult>> getAll(List<Key> keys, ReadOptions options) {
    return ClientReplyConverter.reads(gamut.call(async.getAllCall(keys, options)));
  }

  /// Returns a reference to the item with the given key, for [Gamut#readAll(List)].
  public TableItem item(String key) {
    return item(key(key));
  }

  /// Returns a reference to the item with the given key, for [Gamut#readAll(List)].
  public TableItem item(Key key) {
    return new TableItem(this, key);
  }

  /// Writes a string.
  ///
  /// On a leaderless table that keeps siblings, the new value does not replace the existing values:
  /// it becomes an additional sibling. To replace them, pass [WriteOptions#seen] or use
  /// [Documents#put(String, Object)], which does so automatically.
  ///
  /// @return the outcome, which can be [WriteResult.Unknown]
  public WriteResult put(String key, String text) {
    return put(key, text, WriteOptions.DEFAULT);
  }

  /// Writes a string with the given options, such as a condition. See [#put(String, String)].
  public WriteResult put(String key, String text, WriteOptions options) {
    return put(key(key), Value.text(requireGiven(text, "text")), options);
  }

  /// Writes a JSON document, which is stored exactly as given. See [#put(String, String)].
  ///
  /// @throws GamutException.BadRequestException if `json` is not valid JSON; nothing is sent
  public WriteResult putJson(String key, String json) {
    return putJson(key, json, WriteOptions.DEFAULT);
  }

  /// Writes a JSON document with the given options. See [#putJson(String, String)].
  public WriteResult putJson(String key, String json, WriteOptions options) {
    return put(key(key), Value.document(requireGiven(json, "json")), options);
  }

  /// Writes a value. See [#put(String, String)].
  public WriteResult put(Key key, Value value) {
    return put(key, value, WriteOptions.DEFAULT);
  }

  /// Writes a value with the given options, such as a condition. See [#put(String, String)].
  public WriteResult put(Key key, Value value, WriteOptions options) {
    return ClientReplyConverter.write(gamut.call(async.putCall(key, value, options)));
  }

  /// Writes up to 1,000 values in one batch. The batch is not atomic: each write succeeds or fails
  /// independently.
  ///
  /// @param options the options of every write; the condition is checked for each item separately
  /// @return one result for each entry, in the iteration order of `values`
  public List<PerItem<WriteResult>> putAll(Map<Key, Value> values, WriteOptions options) {
    return putAll(AsyncTable.entries(values, options), options);
  }

  /// Writes up to 1,000 entries in one batch, each with its own condition. The batch is not atomic:
  /// each write succeeds or fails independently.
  ///
  /// @param options the options of the batch. Its condition is ignored, except for a fencing token
  ///   (see [WriteOptions#fencedBy]). Its TTL applies to values that have none of their own
  /// @return one result for each entry, in the order of `entries`
  public List<PerItem<WriteResult>> putAll(List<Call.Entry> entries, WriteOptions options) {
    return ClientReplyConverter.writes(gamut.call(async.putAllCall(entries, options)));
  }

  /// Deletes a key. The outcome is *applied* even if the key does not exist.
  ///
  /// On a table that keeps siblings, this deletes the values that a quorum read finds. To delete
  /// exactly the values that a read returned, pass [WriteOptions#seen].
  public WriteResult delete(String key) {
    return delete(key(key));
  }

  /// Deletes a key. See [#delete(String)].
  public WriteResult delete(Key key) {
    return delete(key, WriteOptions.DEFAULT);
  }

  /// Deletes a key with the given options, such as a condition. See [#delete(String)].
  public WriteResult delete(String key, WriteOptions options) {
    return delete(key(key), options);
  }

  /// Deletes a key with the given options, such as a condition. See [#delete(String)].
  public WriteResult delete(Key key, WriteOptions options) {
    return ClientReplyConverter.write(gamut.call(async.deleteCall(key, options)));
  }

  /// Deletes the items of a key range, and returns their number.
  ///
  /// The delete is not atomic. It reads a page of up to 500 items, which includes every
  /// acknowledged write that a default read would see, and deletes each item. Items that are
  /// created during the call can remain. On a leaderless or multi-leader table, the conflict policy
  /// determines whether a concurrent write remains. Each deleted item is one event in the change
  /// feed. The deadline applies to each page.
  ///
  /// @throws IllegalArgumentException if the range covers the whole table but is not
  ///   [KeyRange#all], such as an empty prefix
  /// @throws GamutException.IncompleteRangeDeleteException if the call fails after it may have
  ///   deleted some items; the exception has the token to resume it
  public long deleteRange(KeyRange range) {
    return deleteRange(range, null, null);
  }

  /// Deletes the documents of a key range that match a filter. An item with siblings is deleted if
  /// any of them matches. See [#deleteRange(KeyRange)].
  public long deleteRange(KeyRange range, Filter filter) {
    return deleteRange(range, requireGiven(filter, "filter"), null);
  }

  /// Resumes a range delete. See [#deleteRange(KeyRange)].
  ///
  /// @param filter the filter of the earlier call; null if it had none
  /// @param token from [GamutException.IncompleteRangeDeleteException#token]; null to start
  public long deleteRange(KeyRange range, @Nullable Filter filter, @Nullable String token) {
    return new RangeDeleteLoop(this, requireGiven(range, "range"), filter).run(token);
  }

  /// Modifies a JSON document atomically on the server, without a prior read. Concurrent changes
  /// are never lost, and changes to one key proceed as fast as the nodes can write.
  ///
  /// This method requires a table with totally ordered writes. Leaderless tables support only
  /// [#counter(String)].
  ///
  /// ```java
  /// ChangeResult sold = articles.change("tv", Change.add("count", -1).atLeast(0));
  /// ```
  ///
  /// @return whether the change was applied, and the new values of the incremented fields
  /// @throws GamutException.UnknownOutcomeException if the change may have been applied
  public ChangeResult change(String key, DocumentChange change) {
    return change(key(key), change, WriteOptions.DEFAULT);
  }

  /// Modifies a JSON document with the given options, such as a condition. See [#change(String,
  /// DocumentChange)].
  public ChangeResult change(Key key, DocumentChange change, WriteOptions options) {
    return ChangeResult.of(change, gamut.call(async.changeCall(key, change, options)));
  }

  /// Returns a view whose writes are applied only if the item's current document matches a filter.
  ///
  /// ```java
  /// orders.ifFields(Filter.eq("status", "open")).change("o1", Change.set("status", "paid"));
  /// ```
  public ConditionalTable ifFields(Filter fields) {
    return new ConditionalTable(this, requireGiven(fields, "fields"));
  }

  /// Returns a view whose writes also return the item as it was before the write.
  public ReturningTable returningOld() {
    return new ReturningTable(this, null, Returning.OLD);
  }

  /// Returns a view whose writes also return the item as it is after the write.
  public ReturningTable returningNew() {
    return new ReturningTable(this, null, Returning.NEW);
  }

  /// Returns a counter that is stored under the given key. Counters are available with every
  /// replication strategy.
  public Counter counter(String key) {
    return counter(key(key));
  }

  /// Returns a counter that is stored under the given key. Counters are available with every
  /// replication strategy.
  public Counter counter(Key key) {
    return new Counter(this, requireGiven(key, "key"));
  }

  /// Updates a value by read-modify-write, retrying on conflict. No update is lost or applied
  /// twice. See [Documents#update(String, UnaryOperator)] for details and exceptions. Multi-leader
  /// tables support updates only through [Documents].
  ///
  /// @param change computes the new value; may be called several times
  /// @return the written value, or empty if the key does not exist and nothing was written
  public Optional<Value> update(String key, UnaryOperator<Value> change) {
    return update(key(key), change);
  }

  /// Updates a value by read-modify-write. See [#update(String, UnaryOperator)].
  public Optional<Value> update(Key key, UnaryOperator<Value> change) {
    requireGiven(change, "change");
    return new UpdateLoop(this, key).update(null, found -> found.map(change));
  }

  /// Merges the siblings (concurrent values) of a key and replaces them with the result, repeating
  /// if other clients write concurrently. If the key has only one value, as it always does in a
  /// table with totally ordered writes, nothing is written.
  ///
  /// @param merge combines two values. Like set union, it must be commutative, associative and
  ///   idempotent; it may be called several times
  /// @return the key's value after the merge, or empty if the key does not exist
  public Optional<Value> merge(String key, BinaryOperator<Value> merge) {
    return merge(key(key), merge);
  }

  /// Merges the siblings of a key. See [#merge(String, BinaryOperator)].
  public Optional<Value> merge(Key key, BinaryOperator<Value> merge) {
    requireGiven(merge, "merge");
    return new UpdateLoop(this, key).merge(merge);
  }

  /// Returns a lazy scan of all items.
  public Scan<Row> scan() {
    return scan(KeyRange.all());
  }

  /// Returns a lazy scan of the items whose partition key starts with `prefix`.
  public Scan<Row> scanPrefix(String prefix) {
    return scan(KeyRange.prefix(prefix));
  }

  /// Returns a lazy scan of the items in the given key range.
  public Scan<Row> scan(KeyRange range) {
    return scan(range, Row::of);
  }

  <T> Scan<T> scan(KeyRange range, Function<Reply.Row, T> item) {
    return new Scan<>(this, requireGiven(range, "range"), ReadOptions.DEFAULT, item);
  }

  /// Returns a lazy query of a secondary index. Without further restrictions, it returns all
  /// indexed items in index order.
  public Query<Row> query(String index) {
    return query(index, Row::of);
  }

  <T> Query<T> query(String index, Function<Reply.Row, T> item) {
    return Query.of(this, index, item);
  }

  /// Opens the table's change feed (change data capture). The reader delivers every change after
  /// the given position and then waits for new ones. The change feed must be enabled with
  /// [TableSpec#withChanges].
  ///
  /// ```java
  /// try (Changes changes = orders.changes(ChangePosition.NOW)) {
  ///   for (ChangeEvent change : changes) {
  ///     mail(change.text());
  ///     save(change.position());
  ///   }
  /// }
  /// ```
  ///
  /// In leaderless and multi-leader tables, a change reports the state of a key on one replica.
  /// Changes can be delivered more than once, and an older value can follow a newer one, but the
  /// last change of a key has its final value.
  ///
  /// @param from [ChangePosition#START] for all retained changes, [ChangePosition#NOW] for new
  ///   changes only, or a position saved by an earlier reader
  /// @return a reader, which the caller must close
  public Changes changes(ChangePosition from) {
    return new Changes(gamut, gamut.changePages(name(), from, -1, null), from).begun();
  }

  /// Returns this table together with the earlier tables that online migrations have replaced, as
  /// long as those retain changes. A reader of single partitions needs their partition counts.
  public TableLineage lineage() {
    Call call = new Call.GetTable(name(), gamut.deadline().toNanos());
    dev.gamut.model.Table newest =
        ClientReplyConverter.as(Reply.TableIs.class, gamut.call(call)).table();
    return TableLineage.of(gamut.catalog(), newest);
  }

  /// Opens a reader of one partition's change feed, so that several processes can share a feed. See
  /// [#changes(ChangePosition)]. Use its positions only with the same partition.
  ///
  /// After an online migration, the reader delivers the rest of the old partition and then throws a
  /// [GamutException.ChangesGoneException] whose position is the start of the new table. To
  /// preserve the order of each key, finish all old partitions before you start the new ones.
  ///
  /// @param partition the zero-based number of the partition, as in [SnapshotSplit#partition]
  public Changes changes(ChangePosition from, int partition) {
    Invariant.require(partition >= 0, "partition must not be negative: %d", partition);
    return new Changes(gamut, gamut.changePages(name(), from, partition, null), from).begun();
  }

  /// Creates a local secondary index on the given document fields. Queries wait until the index is
  /// built.
  ///
  /// @param fields field paths, such as `address.city`
  /// @throws GamutException.IndexExistsException if the table has an index with that name
  public void createIndex(String index, String... fields) {
    List<String> paths = Arrays.asList(requireGiven(fields, "fields"));
    IndexSpec spec = new IndexSpec(requireGiven(index, "index"), paths);
    gamut.change(new CatalogChange.CreateIndex(name(), spec));
  }

  /// Creates a local or [global][IndexSpec#global] secondary index, unless an identical index
  /// exists.
  ///
  /// @throws GamutException.IndexExistsException if an index with that name has a different
  ///   definition
  public void openIndex(IndexSpec index) {
    requireGiven(index, "index");
    CatalogChange create = new CatalogChange.CreateIndex(name(), index);
    try {
      gamut.change(create);
    } catch (GamutException.IndexExistsException e) {
      if (!create.isMadeIn(gamut.catalog())) {
        throw e;
      }
    }
  }

  /// Creates a unique index, unless an identical one exists, and waits until it is built. The table
  /// then rejects every write that would give two documents the same values in these fields.
  /// Documents that lack one of the fields are exempt, and so is the text that [#put(String,
  /// String)] stores: write JSON with [#putJson(String, String)].
  ///
  /// ```java
  /// users.openUniqueIndex("by-email", "email");
  /// ```
  ///
  /// A unique index is also [synchronous][#openSynchronousIndex(String, String...)]. If existing
  /// documents conflict, this method throws. The index remains and rejects new duplicates, and it
  /// becomes ready once the documents that [#indexDuplicates] lists are repaired.
  ///
  /// @param fields field paths, such as `address.city`
  /// @throws GamutException.IndexExistsException if an index with that name has other fields or is
  ///   of another kind
  /// @throws GamutException.BadRequestException if the table does not support transactions, or if
  ///   existing documents conflict
  public void openUniqueIndex(String index, String... fields) {
    var unused = openUniqueIndex(index, Arrays.asList(requireGiven(fields, "fields")), FOREVER);
  }

  /// Like [#openUniqueIndex(String, String...)], but waits for a limited time.
  ///
  /// @param wait how long to wait for the build; zero only starts it
  /// @return the status of the index. Uniqueness is guaranteed only once it is ready
  public IndexStatus openUniqueIndex(String index, List<String> fields, Duration wait) {
    return new SynchronousIndexes(gamut, this).open(index, fields, true, wait);
  }

  /// Creates a synchronous global index, unless an identical one exists, and waits until it is
  /// built. The index changes in the same commit as its documents, needs no change feed, and can be
  /// queried in a transaction. A query must specify the value of the first field.
  ///
  /// @param fields field paths, such as `address.city`
  /// @throws GamutException.IndexExistsException if an index with that name has other fields or is
  ///   of another kind
  /// @throws GamutException.BadRequestException if the table does not support transactions, or if
  ///   existing documents are too large to be indexed; see [#indexDuplicates]
  public void openSynchronousIndex(String index, String... fields) {
    var unused =
        openSynchronousIndex(index, Arrays.asList(requireGiven(fields, "fields")), FOREVER);
  }

  /// Like [#openSynchronousIndex(String, String...)], but waits for a limited time.
  ///
  /// @param wait how long to wait for the build; zero only starts it
  /// @return the status of the index, which can be queried once it is ready
  public IndexStatus openSynchronousIndex(String index, List<String> fields, Duration wait) {
    return new SynchronousIndexes(gamut, this).open(index, fields, false, wait);
  }

  /// Returns the state of a unique or synchronous index, and the progress of its build.
  ///
  /// @throws GamutException.BadRequestException if the index is of another kind
  public IndexStatus indexStatus(String index) {
    return new SynchronousIndexes(gamut, this).status(index, 0);
  }

  /// Returns the groups of documents that currently keep a unique or synchronous index from
  /// becoming ready. The stream reads them page by page, and need not be closed. It is incomplete
  /// while the index is being built.
  ///
  /// @throws GamutException.BadRequestException if the index is of another kind
  public Stream<IndexDuplicate> indexDuplicates(String index) {
    return new SynchronousIndexes(gamut, this).duplicates(index);
  }

  /// Drops a secondary index. The table's items are not affected.
  public void dropIndex(String index) {
    gamut.change(new CatalogChange.DropIndex(name(), requireGiven(index, "index")));
  }

  /// Sets how the table degrades while its nodes are overloaded.
  public void whenOverloaded(Degradation whenOverloaded) {
    requireGiven(whenOverloaded, "whenOverloaded");
    alter(TableAlteration.parse(Map.of("whenOverloaded", whenOverloaded)));
  }

  /// Changes table options that require no data migration, such as the TTL, the quorums of a
  /// leaderless table, or when a single-leader table acknowledges writes.
  ///
  /// ```java
  /// logins.alter(spec -> spec.withTtl(Duration.ofHours(1)));
  /// ```
  ///
  /// @param change receives the current definition and returns the desired one
  /// @throws IllegalArgumentException if the change requires a new table; use [#convert] instead
  public void alter(UnaryOperator<TableSpec> change) {
    requireGiven(change, "change");
    TableSpec now = spec();
    TableAlteration altered = TableAlteration.between(now, change.apply(now));
    if (!altered.of(now).equals(now)) {
      alter(altered);
    }
  }

  /// Converts the table to another strategy, partition count or key order while it remains in use.
  /// The cluster copies the data to a target table and then cuts over to it. Calls wait briefly
  /// during the cutover.
  ///
  /// ```java
  /// stock.convert(spec -> spec.withPartitions(32), Duration.ofMinutes(10));
  /// ```
  ///
  /// If the target table allows only one value per key, the cutover is postponed while any key has
  /// siblings. If a range-partitioned table is given a partition count but no split points, it is
  /// scanned first and split into partitions with about equal numbers of items.
  ///
  /// @param change receives the current definition and returns the desired one
  /// @param wait how long to wait for completion; zero only starts the conversion
  /// @return true if the conversion was seen to finish within `wait`; otherwise the cluster
  ///   continues it in the background
  /// @throws IllegalArgumentException if the resulting definition is invalid
  /// @throws GamutException.BadRequestException if the cluster rejects the conversion, or if it is
  ///   canceled
  public boolean convert(UnaryOperator<TableSpec> change, Duration wait) {
    requireGiven(change, "change");
    requireGiven(wait, "wait");
    return new TableConversion(gamut, this).run(change, wait);
  }

  private void alter(TableAlteration change) {
    gamut.change(new CatalogChange.AlterTable(name(), change));
  }

  /// Sets the consistency level of reads that specify none. [Level#OF_TABLE] restores the
  /// strategy's default.
  public void defaultLevel(Level level) {
    requireGiven(level, "level");
    alter(TableAlteration.parse(Map.of("defaultLevel", level)));
  }

  /// Returns the low-level rows of a range.
  ///
  /// @deprecated use [#scan(KeyRange)], which returns more convenient rows and supports streams
  @Deprecated
  public Iterable<Reply.Row> scan(ScanRange range, ReadOptions options) {
    return new Scan<>(this, KeyRange.of(range), requireGiven(options, "options"), row -> row);
  }

  /// Reads one page of a range.
  ///
  /// @deprecated use [Scan#page(int)]
  @Deprecated
  public Page page(ScanRange range, PageRequest request, ReadOptions options) {
    return read(range, request, options);
  }

  Page read(ScanRange range, PageRequest request, ReadOptions options) {
    return ClientReplyConverter.page(gamut.call(async.pageCall(range, request, options)));
  }

  /// Describes which partitions a scan of the range would read.
  ///
  /// @deprecated use [Scan#explain]
  @Deprecated
  public String explain(ScanRange range) {
    return explanation(range);
  }

  String explanation(ScanRange range) {
    return ClientReplyConverter.as(
            Reply.Explained.class,
            gamut.call(new Call.Explain(name(), range, deadline().toNanos())))
        .text();
  }

  @Override
  public String toString() {
    return "table " + name();
  }
}

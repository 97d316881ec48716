package dev.gamut.client;

import static dev.gamut.base.Invariant.requireAllGiven;
import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexRange;
import dev.gamut.model.Key;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.Returning;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A non-blocking view of a [Table], whose methods have the same semantics. Thread-safe.
///
/// Futures complete on the client's own thread, so their callbacks must not block. For blocking
/// work, use the `…Async` methods of `CompletableFuture`. If a call could not be executed, its
/// future completes exceptionally with a [GamutException].
///
/// Canceling a future stops the retries of its write. A write that was sent may still be applied.
public final class AsyncTable {
  private final Gamut gamut;
  private final String name;

  /// Null for the client's deadline, which depends on the distance between the nodes.
  private final @Nullable Duration deadline;

  private final @Nullable SessionView session;
  private final RequestIntent intent;

  /// The only table that its single-item calls and batches may reach; null for any of that name.
  private final @Nullable TableId only;

  AsyncTable(Gamut gamut, String name) {
    this(gamut, name, null, null, RequestIntent.EXPLICIT, null);
  }

  /// @param session the session of its calls; null for none
  private AsyncTable(
      Gamut gamut,
      String name,
      @Nullable Duration deadline,
      @Nullable SessionView session,
      RequestIntent intent,
      @Nullable TableId only) {
    this.gamut = gamut;
    this.name = name;
    this.deadline = deadline;
    this.session = session;
    this.intent = intent;
    this.only = only;
  }

  AsyncTable within(Duration time) {
    return new AsyncTable(gamut, name, time, session, intent, only);
  }

  AsyncTable in(SessionView one) {
    return new AsyncTable(gamut, name, deadline, one, intent, only);
  }

  @Nullable SessionView session() {
    return session;
  }

  /// See [Table#withIntent].
  AsyncTable withIntent(RequestIntent other, @Nullable TableId id) {
    return new AsyncTable(gamut, name, deadline, session, other, id);
  }

  private Call bound(Call.OfTable call) {
    return only == null ? call : new TableBoundCall(only, call);
  }

  private ReadTerms terms(ReadOptions options) {
    ReadTerms terms = ReadOptions.terms(options, deadline()).withIntent(intent);
    return session == null ? terms : terms.in(session);
  }

  private WriteTerms terms(WriteOptions options) {
    WriteTerms terms = WriteOptions.terms(options, deadline()).withIntent(intent);
    return session == null ? terms : terms.in(session);
  }

  /// Returns the table name that this handle was created with.
  public String name() {
    return name;
  }

  Duration deadline() {
    return deadline == null ? gamut.deadline() : deadline;
  }

  /// Returns a publisher of the table's change feed. Each subscriber receives all changes after the
  /// given position. See [Table#changes].
  public Flow.Publisher<ChangeEvent> changes(ChangePosition from) {
    requireGiven(from, "from");
    return new ChangePublisher(gamut, () -> gamut.changePages(name, from, -1, null));
  }

  /// Reads a key with the default options.
  public CompletableFuture<ReadResult> get(String key) {
    return get(Table.key(key));
  }

  /// Reads a key with the default options.
  public CompletableFuture<ReadResult> get(Key key) {
    return get(key, ReadOptions.DEFAULT);
  }

  /// Reads a key with the given options.
  public CompletableFuture<ReadResult> get(String key, ReadOptions options) {
    return get(Table.key(key), options);
  }

  /// Reads a key with the given options.
  public CompletableFuture<ReadResult> get(Key key, ReadOptions options) {
    return gamut.send(getCall(key, options), ClientReplyConverter::read);
  }

  /// Reads up to 1,000 keys in one batch. The results are in the order of `keys`.
  public CompletableFuture<List<PerItem<ReadResult>>> getAll(List<Key> keys, ReadOptions options) {
    return gamut.send(getAllCall(keys, options), ClientReplyConverter::reads);
  }

  /// Writes a string. See [Table#put(String, String)].
  public CompletableFuture<WriteResult> put(String key, String text) {
    return put(key, text, WriteOptions.DEFAULT);
  }

  /// Writes a string with the given options. See [Table#put(String, String)].
  public CompletableFuture<WriteResult> put(String key, String text, WriteOptions options) {
    return put(Table.key(key), Value.text(requireGiven(text, "text")), options);
  }

  /// Writes a JSON document. See [Table#putJson(String, String)].
  public CompletableFuture<WriteResult> putJson(String key, String json) {
    return putJson(key, json, WriteOptions.DEFAULT);
  }

  /// Writes a JSON document with the given options. See [Table#putJson(String, String)].
  public CompletableFuture<WriteResult> putJson(String key, String json, WriteOptions options) {
    return put(Table.key(key), Value.document(requireGiven(json, "json")), options);
  }

  /// Writes a value. See [Table#put(String, String)].
  public CompletableFuture<WriteResult> put(Key key, Value value) {
    return put(key, value, WriteOptions.DEFAULT);
  }

  /// Writes a value with the given options. See [Table#put(String, String)].
  public CompletableFuture<WriteResult> put(Key key, Value value, WriteOptions options) {
    return gamut.send(putCall(key, value, options), ClientReplyConverter::write);
  }

  /// Writes up to 1,000 values in a non-atomic batch. See [Table#putAll(Map, WriteOptions)].
  public CompletableFuture<List<PerItem<WriteResult>>> putAll(
      Map<Key, Value> values, WriteOptions options) {
    return putAll(entries(values, options), options);
  }

  /// Writes up to 1,000 entries in a non-atomic batch, each with its own condition. See
  /// [Table#putAll(List, WriteOptions)].
  public CompletableFuture<List<PerItem<WriteResult>>> putAll(
      List<Call.Entry> entries, WriteOptions options) {
    return gamut.send(putAllCall(entries, options), ClientReplyConverter::writes);
  }

  /// Deletes a key. See [Table#delete(String)].
  public CompletableFuture<WriteResult> delete(String key) {
    return delete(key, WriteOptions.DEFAULT);
  }

  /// Deletes a key with the given options. See [Table#delete(String)].
  public CompletableFuture<WriteResult> delete(String key, WriteOptions options) {
    return delete(Table.key(key), options);
  }

  /// Deletes a key with the given options. See [Table#delete(String)].
  public CompletableFuture<WriteResult> delete(Key key, WriteOptions options) {
    return gamut.send(deleteCall(key, options), ClientReplyConverter::write);
  }

  /// Modifies a JSON document atomically on the server. See [Table#change(String, DocumentChange)].
  public CompletableFuture<ChangeResult> change(String key, DocumentChange change) {
    return change(Table.key(key), change, WriteOptions.DEFAULT);
  }

  /// Modifies a JSON document with the given options. See [Table#change(String, DocumentChange)].
  public CompletableFuture<ChangeResult> change(
      Key key, DocumentChange change, WriteOptions options) {
    return gamut.send(changeCall(key, change, options), reply -> ChangeResult.of(change, reply));
  }

  /// Returns a view whose writes require that the item matches a filter. See [Table#ifFields].
  public AsyncConditionalTable ifFields(Filter fields) {
    return new AsyncConditionalTable(this, requireGiven(fields, "fields"));
  }

  /// Returns a view whose writes also return the item as it was before the write.
  public AsyncReturningTable returningOld() {
    return new AsyncReturningTable(this, null, Returning.OLD);
  }

  /// Returns a view whose writes also return the item as it is after the write.
  public AsyncReturningTable returningNew() {
    return new AsyncReturningTable(this, null, Returning.NEW);
  }

  /// Reads one page of a range.
  public CompletableFuture<Page> page(ScanRange range, PageRequest request, ReadOptions options) {
    return gamut.send(pageCall(range, request, options), ClientReplyConverter::page);
  }

  static List<Call.Entry> entries(Map<Key, Value> values, WriteOptions options) {
    requireGiven(values, "values");
    requireGiven(options, "options");
    return values.entrySet().stream()
        .map(
            each ->
                new Call.Entry(each.getKey(), options.kept(each.getValue()), options.condition()))
        .toList();
  }

  Call getCall(Key key, ReadOptions options) {
    return bound(new Call.Get(name, key, terms(options)));
  }

  Call getAllCall(List<Key> keys, ReadOptions options) {
    return bound(new Call.GetMany(name, keys, terms(options)));
  }

  Call pageCall(ScanRange range, PageRequest request, ReadOptions options) {
    requireGiven(request, "request");
    return new Call.Scan(name, range, request, terms(options));
  }

  Call queryCall(IndexRange range, PageRequest request, ReadOptions options) {
    return new Call.Query(name, range, request, terms(options));
  }

  Call putCall(Key key, Value value, WriteOptions options) {
    WriteTerms terms = terms(options);
    return bound(new Call.Put(name, key, options.kept(value), options.condition(), terms));
  }

  Call putAllCall(List<Call.Entry> entries, WriteOptions options) {
    WriteTerms terms = terms(options);
    List<Call.Entry> fenced =
        requireAllGiven(entries, "entries").stream().map(each -> apply(options, each)).toList();
    return bound(new Call.PutMany(name, fenced, terms));
  }

  private static Call.Entry apply(WriteOptions options, Call.Entry entry) {
    Value value = entry.value();
    boolean needsTtl = value.ttlMillis() == 0 && !value.isTombstone();
    return new Call.Entry(
        entry.key(), needsTtl ? options.kept(value) : value, options.fenced(entry.condition()));
  }

  Call changeCall(Key key, DocumentChange change, WriteOptions options) {
    requireGiven(change, "change");
    WriteTerms terms = terms(options);
    Duration ttl = options.ttl();
    DocumentChange kept = ttl == null ? change : change.expiringAfter(ttl);
    return bound(new Call.Update(name, key, kept, options.condition(), terms));
  }

  Call deleteCall(Key key, WriteOptions options) {
    WriteTerms terms = terms(options);
    return bound(new Call.Delete(name, key, options.condition(), terms));
  }

  /// Returns a copy of a put, delete or change with a field condition and the item to return.
  static Call extended(Call call, @Nullable Filter fields, Returning returning) {
    Call.ItemWrite write = (Call.ItemWrite) call;
    return write.withTerms(write.terms().ifFields(fields).returning(returning));
  }

  <R> CompletableFuture<R> send(Call call, Function<Reply, R> result) {
    return gamut.send(call, result);
  }

  BlockingApiScheduler scheduler() {
    return gamut.scheduler();
  }
}

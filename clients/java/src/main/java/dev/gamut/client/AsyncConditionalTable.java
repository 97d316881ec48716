package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Filter;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.wire.Returning;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The non-blocking form of [ConditionalTable], whose futures behave like those of [AsyncTable].
/// Immutable and thread-safe. Create one with [AsyncTable#ifFields].
public final class AsyncConditionalTable {
  private final AsyncTable table;
  private final Filter fields;

  AsyncConditionalTable(AsyncTable table, Filter fields) {
    this.table = table;
    this.fields = fields;
  }

  /// Returns a view whose writes also return the item as it was before the write.
  public AsyncReturningTable returningOld() {
    return new AsyncReturningTable(table, fields, Returning.OLD);
  }

  /// Returns a view whose writes also return the item as it is after the write.
  public AsyncReturningTable returningNew() {
    return new AsyncReturningTable(table, fields, Returning.NEW);
  }

  /// Writes a JSON document. See [Table#putJson(String, String)].
  public CompletableFuture<WriteResult> putJson(String key, String json) {
    return put(Table.key(key), Value.document(requireGiven(json, "json")), WriteOptions.DEFAULT);
  }

  /// Writes a value with the given options. See [Table#put(Key, Value, WriteOptions)].
  public CompletableFuture<WriteResult> put(Key key, Value value, WriteOptions options) {
    return send(table.putCall(key, value, options), ClientReplyConverter::write);
  }

  /// Deletes a key. See [Table#delete(String)].
  public CompletableFuture<WriteResult> delete(String key) {
    return delete(Table.key(key), WriteOptions.DEFAULT);
  }

  /// Deletes a key with the given options. See [Table#delete(Key, WriteOptions)].
  public CompletableFuture<WriteResult> delete(Key key, WriteOptions options) {
    return send(table.deleteCall(key, options), ClientReplyConverter::write);
  }

  /// Modifies a JSON document. See [Table#change(String, DocumentChange)].
  public CompletableFuture<ChangeResult> change(String key, DocumentChange change) {
    return change(Table.key(key), change, WriteOptions.DEFAULT);
  }

  /// Modifies a JSON document with the given options. See [Table#change(String, DocumentChange)].
  public CompletableFuture<ChangeResult> change(
      Key key, DocumentChange change, WriteOptions options) {
    return send(table.changeCall(key, change, options), reply -> ChangeResult.of(change, reply));
  }

  private <R> CompletableFuture<R> send(Call call, Function<Reply, R> result) {
    return table.send(AsyncTable.extended(call, fields, Returning.NOTHING), result);
  }
}

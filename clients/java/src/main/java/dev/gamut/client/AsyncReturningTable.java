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
import org.jspecify.annotations.Nullable;

/// The non-blocking form of [ReturningTable], whose futures behave like those of [AsyncTable].
/// Immutable and thread-safe. Create one with [AsyncTable#returningOld] or
/// [AsyncTable#returningNew].
public final class AsyncReturningTable {
  private final AsyncTable table;
  private final @Nullable Filter fields;
  private final Returning returning;

  AsyncReturningTable(AsyncTable table, @Nullable Filter fields, Returning returning) {
    this.table = table;
    this.fields = fields;
    this.returning = returning;
  }

  /// Writes a JSON document. See [Table#putJson(String, String)].
  public CompletableFuture<Returned<WriteResult>> putJson(String key, String json) {
    return put(Table.key(key), Value.document(requireGiven(json, "json")), WriteOptions.DEFAULT);
  }

  /// Writes a value with the given options. See [Table#put(Key, Value, WriteOptions)].
  public CompletableFuture<Returned<WriteResult>> put(Key key, Value value, WriteOptions options) {
    return send(table.putCall(key, value, options), ClientReplyConverter::write);
  }

  /// Deletes a key. See [Table#delete(String)].
  public CompletableFuture<Returned<WriteResult>> delete(String key) {
    return delete(Table.key(key), WriteOptions.DEFAULT);
  }

  /// Deletes a key with the given options. See [Table#delete(Key, WriteOptions)].
  public CompletableFuture<Returned<WriteResult>> delete(Key key, WriteOptions options) {
    return send(table.deleteCall(key, options), ClientReplyConverter::write);
  }

  /// Modifies a JSON document. See [Table#change(String, DocumentChange)].
  public CompletableFuture<Returned<ChangeResult>> change(String key, DocumentChange change) {
    return change(Table.key(key), change, WriteOptions.DEFAULT);
  }

  /// Modifies a JSON document with the given options. See [Table#change(String, DocumentChange)].
  public CompletableFuture<Returned<ChangeResult>> change(
      Key key, DocumentChange change, WriteOptions options) {
    return send(table.changeCall(key, change, options), reply -> ChangeResult.of(change, reply));
  }

  private <R> CompletableFuture<Returned<R>> send(Call call, Function<Reply, R> result) {
    return table.send(
        AsyncTable.extended(call, fields, returning),
        reply -> Returned.of(reply, returning, result));
  }
}

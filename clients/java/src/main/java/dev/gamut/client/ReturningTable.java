package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Filter;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.wire.Returning;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A view of a table whose writes return the item as it was before the write, or as it is after it.
/// Immutable and thread-safe. Create one with [Table#returningOld] or [Table#returningNew].
///
/// The item is read atomically with the write, and a retry returns the same item. If its value
/// exceeds [dev.gamut.model.Limits#RETURNED_VALUE_SIZE_MAX], nothing is written, and the method
/// throws a [GamutException.LimitException]. Leaderless and multi-leader tables reject these writes
/// with a [GamutException.BadRequestException].
public final class ReturningTable {
  private final Table table;
  private final @Nullable Filter fields;
  private final Returning returning;

  ReturningTable(Table table, @Nullable Filter fields, Returning returning) {
    this.table = table;
    this.fields = fields;
    this.returning = returning;
  }

  /// Writes a JSON document. See [Table#putJson(String, String)].
  public Returned<WriteResult> putJson(String key, String json) {
    return put(Table.key(key), Value.document(requireGiven(json, "json")), WriteOptions.DEFAULT);
  }

  /// Writes a value with the given options. See [Table#put(Key, Value, WriteOptions)].
  public Returned<WriteResult> put(Key key, Value value, WriteOptions options) {
    return send(table.async().putCall(key, value, options), ClientReplyConverter::write);
  }

  /// Deletes a key. See [Table#delete(String)].
  public Returned<WriteResult> delete(String key) {
    return delete(Table.key(key), WriteOptions.DEFAULT);
  }

  /// Deletes a key with the given options. See [Table#delete(Key, WriteOptions)].
  public Returned<WriteResult> delete(Key key, WriteOptions options) {
    return send(table.async().deleteCall(key, options), ClientReplyConverter::write);
  }

  /// Modifies a JSON document. See [Table#change(String, DocumentChange)].
  public Returned<ChangeResult> change(String key, DocumentChange change) {
    return change(Table.key(key), change, WriteOptions.DEFAULT);
  }

  /// Modifies a JSON document with the given options. See [Table#change(String, DocumentChange)].
  public Returned<ChangeResult> change(Key key, DocumentChange change, WriteOptions options) {
    return send(
        table.async().changeCall(key, change, options), reply -> ChangeResult.of(change, reply));
  }

  private <R> Returned<R> send(Call call, Function<Reply, R> result) {
    Reply reply = table.gamut().call(AsyncTable.extended(call, fields, returning));
    return Returned.of(reply, returning, result);
  }
}

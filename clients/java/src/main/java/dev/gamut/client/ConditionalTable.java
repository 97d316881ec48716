package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Filter;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.wire.Returning;

/// A view of a table whose writes are applied only if the item's current document matches a filter.
/// Immutable and thread-safe. Create one with [Table#ifFields].
///
/// A missing item, or a value that is not a JSON document, fails the condition. A write whose
/// condition fails returns [WriteResult.Rejected], or a [ChangeResult] that is not done. A
/// condition or fencing token in the write's options must be satisfied too. Leaderless and
/// multi-leader tables reject these writes with a [GamutException.BadRequestException].
public final class ConditionalTable {
  private final Table table;
  private final Filter fields;

  ConditionalTable(Table table, Filter fields) {
    this.table = table;
    this.fields = fields;
  }

  /// Returns a view whose writes also return the item as it was before the write.
  public ReturningTable returningOld() {
    return new ReturningTable(table, fields, Returning.OLD);
  }

  /// Returns a view whose writes also return the item as it is after the write.
  public ReturningTable returningNew() {
    return new ReturningTable(table, fields, Returning.NEW);
  }

  /// Writes a JSON document. See [Table#putJson(String, String)].
  public WriteResult putJson(String key, String json) {
    return put(Table.key(key), Value.document(requireGiven(json, "json")), WriteOptions.DEFAULT);
  }

  /// Writes a value with the given options. See [Table#put(Key, Value, WriteOptions)].
  public WriteResult put(Key key, Value value, WriteOptions options) {
    return ClientReplyConverter.write(send(table.async().putCall(key, value, options)));
  }

  /// Deletes a key. See [Table#delete(String)].
  public WriteResult delete(String key) {
    return delete(Table.key(key), WriteOptions.DEFAULT);
  }

  /// Deletes a key with the given options. See [Table#delete(Key, WriteOptions)].
  public WriteResult delete(Key key, WriteOptions options) {
    return ClientReplyConverter.write(send(table.async().deleteCall(key, options)));
  }

  /// Modifies a JSON document. See [Table#change(String, DocumentChange)].
  public ChangeResult change(String key, DocumentChange change) {
    return change(Table.key(key), change, WriteOptions.DEFAULT);
  }

  /// Modifies a JSON document with the given options. See [Table#change(String, DocumentChange)].
  public ChangeResult change(Key key, DocumentChange change, WriteOptions options) {
    return ChangeResult.of(change, send(table.async().changeCall(key, change, options)));
  }

  private Reply send(Call call) {
    return table.gamut().call(AsyncTable.extended(call, fields, Returning.NOTHING));
  }
}

package dev.gamut.client;

import dev.gamut.model.DocumentChange;
import dev.gamut.model.Key;

/// A view of [Documents] whose writes are applied only if the stored document matches a filter.
/// Immutable and thread-safe. Create one with [Documents#ifFields].
///
/// The condition is that of [ConditionalTable]. As in [Documents], an unknown outcome causes a
/// [GamutException.UnknownOutcomeException].
public final class ConditionalDocuments<T> {
  private final Documents<T> documents;
  private final ConditionalTable table;

  ConditionalDocuments(Documents<T> documents, ConditionalTable table) {
    this.documents = documents;
    this.table = table;
  }

  /// Returns a view whose writes also return the document as it was before the write.
  public ReturningDocuments<T> returningOld() {
    return new ReturningDocuments<>(documents, table.returningOld());
  }

  /// Returns a view whose writes also return the document as it is after the write.
  public ReturningDocuments<T> returningNew() {
    return new ReturningDocuments<>(documents, table.returningNew());
  }

  /// Overwrites a document. Returns false if the condition fails.
  public boolean put(String key, T value) {
    return put(Table.key(key), value);
  }

  /// Overwrites a document. Returns false if the condition fails.
  public boolean put(Key key, T value) {
    return ItemReplacementCall.isApplied(
        table.put(key, documents.encode(value, "value"), WriteOptions.DEFAULT));
  }

  /// Deletes a document. Returns false if the condition fails.
  public boolean delete(String key) {
    return delete(Table.key(key));
  }

  /// Deletes a document. Returns false if the condition fails.
  public boolean delete(Key key) {
    return ItemReplacementCall.isApplied(table.delete(key, WriteOptions.DEFAULT));
  }

  /// Modifies fields of a document. See [Table#change(String, DocumentChange)].
  public ChangeResult change(String key, DocumentChange change) {
    return change(Table.key(key), change);
  }

  /// Modifies fields of a document. See [Table#change(String, DocumentChange)].
  public ChangeResult change(Key key, DocumentChange change) {
    return table.change(key, change, WriteOptions.DEFAULT);
  }
}

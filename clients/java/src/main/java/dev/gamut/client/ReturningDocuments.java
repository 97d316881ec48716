package dev.gamut.client;

import dev.gamut.model.DocumentChange;
import dev.gamut.model.Key;

/// A view of [Documents] whose writes return the document as it was before the write, or as it is
/// after it. Immutable and thread-safe. Create one with [Documents#returningOld] or
/// [Documents#returningNew].
///
/// The guarantees and limits are those of [ReturningTable]. As in [Documents], an unknown outcome
/// causes a [GamutException.UnknownOutcomeException].
public final class ReturningDocuments<T> {
  private final Documents<T> documents;
  private final ReturningTable table;

  ReturningDocuments(Documents<T> documents, ReturningTable table) {
    this.documents = documents;
    this.table = table;
  }

  /// Overwrites a document. The result is false if a field condition fails.
  public ReturnedDocument<Boolean, T> put(String key, T value) {
    return put(Table.key(key), value);
  }

  /// Overwrites a document. The result is false if a field condition fails.
  public ReturnedDocument<Boolean, T> put(Key key, T value) {
    return written(key, table.put(key, documents.encode(value, "value"), WriteOptions.DEFAULT));
  }

  /// Deletes a document. The result is false if a field condition fails.
  public ReturnedDocument<Boolean, T> delete(String key) {
    return delete(Table.key(key));
  }

  /// Deletes a document. The result is false if a field condition fails.
  public ReturnedDocument<Boolean, T> delete(Key key) {
    return written(key, table.delete(key, WriteOptions.DEFAULT));
  }

  /// Modifies fields of a document. See [Table#change(String, DocumentChange)].
  public ReturnedDocument<ChangeResult, T> change(String key, DocumentChange change) {
    return change(Table.key(key), change);
  }

  /// Modifies fields of a document. See [Table#change(String, DocumentChange)].
  public ReturnedDocument<ChangeResult, T> change(Key key, DocumentChange change) {
    Returned<ChangeResult> returned = table.change(key, change, WriteOptions.DEFAULT);
    return withDocument(returned.result(), key, returned.item());
  }

  private ReturnedDocument<Boolean, T> written(Key key, Returned<WriteResult> returned) {
    return withDocument(ItemReplacementCall.isApplied(returned.result()), key, returned.item());
  }

  private <R> ReturnedDocument<R, T> withDocument(R result, Key key, ReadResult returned) {
    return new ReturnedDocument<>(
        result, () -> returned.item().map(item -> documents.document(key, item)));
  }
}

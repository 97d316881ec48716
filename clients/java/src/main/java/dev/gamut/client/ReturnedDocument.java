package dev.gamut.client;

import java.util.Optional;
import java.util.function.Supplier;

/// The outcome of a write of [ReturningDocuments], and the document that it returned. Immutable and
/// thread-safe.
///
/// @param <R> the type of the outcome
/// @param <T> the type of the document
public final class ReturnedDocument<R, T> {
  private final R result;
  private final Supplier<Optional<Document<T>>> decoder;

  ReturnedDocument(R result, Supplier<Optional<Document<T>>> decoder) {
    this.result = result;
    this.decoder = decoder;
  }

  /// Returns whether a put or delete was applied, or the [ChangeResult] of a change.
  public R result() {
    return result;
  }

  /// Decodes the old or new document. It is empty if the key did not exist at that time, and also
  /// if the write was not applied.
  ///
  /// @throws CodecException if the value cannot be decoded. The write was applied nevertheless
  public Optional<Document<T>> document() {
    return decoder.get();
  }
}

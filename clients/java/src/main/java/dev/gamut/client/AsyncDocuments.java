package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.model.Key;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A non-blocking view of [Documents]. Thread-safe.
///
/// Each call runs on its own virtual thread, as do its function arguments and the callbacks of its
/// future, so they may block. Calls can be applied in a different order than they were made, unless
/// each waits for the previous future.
///
/// A future completes exceptionally with the exception that the corresponding method of [Documents]
/// throws.
///
/// Canceling a future interrupts its call. A write that was sent may still be applied.
public final class AsyncDocuments<T> {
  private final Documents<T> documents;
  private final Executor threads;

  AsyncDocuments(Documents<T> documents) {
    this.documents = documents;
    ObservedCalls observed = documents.table().observedCalls();
    threads =
        observed == null
            ? Thread::startVirtualThread
            : work -> Thread.startVirtualThread(observed.carry(work));
  }

  private <R extends @Nullable Object> CompletableFuture<R> run(Supplier<R> call) {
    documents.table().gamut().bypass.checkTable(documents.table().name());
    CompletableFuture<R> future = new CompletableFuture<>();
    return future.completeAsync(
        () -> {
          Thread worker = Thread.currentThread();
          var unused =
              future.whenComplete(
                  (result, failure) -> {
                    if (future.isCancelled()) {
                      worker.interrupt();
                    }
                  });
          return call.get();
        },
        threads);
  }

  @SuppressWarnings("NullAway") // Null is the only value of Void.
  private CompletableFuture<Void> run(Runnable call) {
    return run(
        () -> {
          call.run();
          return null;
        });
  }

  /// Reads the object stored under the key. See [Documents#get(String)].
  public CompletableFuture<Optional<T>> get(String key) {
    return get(Table.key(key));
  }

  /// Reads the object stored under the key. See [Documents#get(String)].
  public CompletableFuture<Optional<T>> get(Key key) {
    requireGiven(key, "key");
    return run(() -> documents.get(key));
  }

  /// Reads a document for a later write. See [Documents#read(String)].
  public CompletableFuture<Seen<T>> read(String key) {
    return read(Table.key(key));
  }

  /// Reads a document for a later write. See [Documents#read(String)].
  public CompletableFuture<Seen<T>> read(Key key) {
    requireGiven(key, "key");
    return run(() -> documents.read(key));
  }

  /// Replaces the document that was read. See [Documents#put(Seen, Object)].
  public CompletableFuture<Void> put(Seen<T> read, T value) {
    requireGiven(read, "read");
    requireGiven(value, "value");
    return run(() -> documents.put(read, value));
  }

  /// Writes a document, overwriting the key's current value. See [Documents#put(String, Object)].
  public CompletableFuture<Void> put(String key, T value) {
    return put(Table.key(key), value);
  }

  /// Writes a document, overwriting the key's current value. See [Documents#put(String, Object)].
  public CompletableFuture<Void> put(Key key, T value) {
    requireGiven(key, "key");
    requireGiven(value, "value");
    return run(() -> documents.put(key, value));
  }

  /// Writes a document only if the key does not exist. See [Documents#putIfAbsent(String, Object)].
  public CompletableFuture<Boolean> putIfAbsent(String key, T value) {
    return putIfAbsent(Table.key(key), value);
  }

  /// Writes a document only if the key does not exist. See [Documents#putIfAbsent(String, Object)].
  public CompletableFuture<Boolean> putIfAbsent(Key key, T value) {
    requireGiven(key, "key");
    requireGiven(value, "value");
    return run(() -> documents.putIfAbsent(key, value));
  }

  /// Deletes a document. See [Documents#delete(String)].
  public CompletableFuture<Void> delete(String key) {
    return delete(Table.key(key));
  }

  /// Deletes a document. See [Documents#delete(String)].
  public CompletableFuture<Void> delete(Key key) {
    requireGiven(key, "key");
    return run(() -> documents.delete(key));
  }

  /// Deletes the values that an earlier read returned. See [Documents#delete(Seen)].
  public CompletableFuture<Void> delete(Seen<T> read) {
    requireGiven(read, "read");
    return run(() -> documents.delete(read));
  }

  /// Updates a document by read-modify-write. See [Documents#update(String, UnaryOperator)].
  public CompletableFuture<Optional<T>> update(String key, UnaryOperator<T> change) {
    return update(Table.key(key), change);
  }

  /// Updates a document by read-modify-write. See [Documents#update(String, UnaryOperator)].
  public CompletableFuture<Optional<T>> update(Key key, UnaryOperator<T> change) {
    requireGiven(key, "key");
    requireGiven(change, "change");
    return run(() -> documents.update(key, change));
  }

  /// Updates or creates a document. See [Documents#update(String, Object, UnaryOperator)].
  public CompletableFuture<T> update(String key, T initial, UnaryOperator<T> change) {
    return update(Table.key(key), initial, change);
  }

  /// Updates or creates a document. See [Documents#update(String, Object, UnaryOperator)].
  public CompletableFuture<T> update(Key key, T initial, UnaryOperator<T> change) {
    requireGiven(key, "key");
    requireGiven(initial, "initial");
    requireGiven(change, "change");
    return run(() -> documents.update(key, initial, change));
  }

  /// Merges the siblings of a key. See [Documents#merge(String, BinaryOperator)].
  public CompletableFuture<Optional<T>> merge(String key, BinaryOperator<T> merge) {
    return merge(Table.key(key), merge);
  }

  /// Merges the siblings of a key. See [Documents#merge(String, BinaryOperator)].
  public CompletableFuture<Optional<T>> merge(Key key, BinaryOperator<T> merge) {
    requireGiven(key, "key");
    requireGiven(merge, "merge");
    return run(() -> documents.merge(key, merge));
  }
}

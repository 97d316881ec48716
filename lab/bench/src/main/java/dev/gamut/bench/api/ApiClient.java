package dev.gamut.bench.api;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A client of one Gamut table that uses a language-independent API. Thread-safe.
public interface ApiClient extends AutoCloseable {
  /// Completes when the write is acknowledged, and exceptionally on any other response.
  ///
  /// @param client the logical client, which selects the connection
  CompletableFuture<@Nullable Void> put(int client, byte[] key, byte[] value);

  /// Returns the value, or null if the item does not exist.
  CompletableFuture<byte @Nullable []> get(int client, byte[] key);

  /// Atomically writes the value to several items of one partition key.
  default CompletableFuture<@Nullable Void> transact(
      int client, List<Target> targets, byte[] key, byte[] value) {
    throw new UnsupportedOperationException("this API has no transaction workload");
  }

  /// The table and sort key of one item of a transaction.
  record Target(String table, String sortKey) {}

  @Override
  void close();
}

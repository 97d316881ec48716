package dev.gamut.bench.api;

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

  @Override
  void close();
}

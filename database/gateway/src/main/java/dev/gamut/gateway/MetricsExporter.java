package dev.gamut.gateway;

import dev.gamut.base.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Produces the responses of `/metrics`.
public interface MetricsExporter extends AutoCloseable {
  /// The body of a response and its media type.
  record Page(String contentType, Bytes content) {}

  /// Gathers and formats all metrics.
  ///
  /// @param accept the request's `Accept` header, which selects the format; null if it has none
  /// @param executor runs the steps that may block
  CompletableFuture<Page> scrape(@Nullable String accept, Executor executor);

  @Override
  void close();
}

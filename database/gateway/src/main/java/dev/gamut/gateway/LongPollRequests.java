package dev.gamut.gateway;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.model.Refusal;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The requests of one connection that wait for an event: change feeds, waits for a lock and health
/// watches. They would outlast any shutdown, so they end with an error that callers retry.
/// Thread-safe.
public final class LongPollRequests {
  private static final AttributeKey<LongPollRequests> KEY =
      AttributeKey.valueOf(LongPollRequests.class, "KEY");

  /// The latest wait of each request.
  private final IdentityHashMap<ServiceRequestContext, CompletableFuture<?>> waits =
      new IdentityHashMap<>();

  private boolean isEnded;

  private LongPollRequests() {}

  /// Returns a future with the result of `pending`, which fails with an [ApiException] instead if
  /// the node shuts down first.
  public static <T> CompletableFuture<T> untilShutdown(
      ServiceRequestContext context, CompletableFuture<T> pending) {
    Channel channel = context.log().partial().channel();
    if (channel == null) {
      return pending;
    }
    CompletableFuture<T> wait = new CompletableFuture<>();
    if (of(channel).add(context, wait)) {
      var _ =
          pending.whenComplete(
              (result, failure) -> {
                if (failure == null) {
                  wait.complete(result);
                } else {
                  wait.completeExceptionally(failure);
                }
              });
    } else {
      fail(wait);
    }
    return wait;
  }

  /// Ends the current and future waits of a connection.
  public static void end(Channel channel) {
    of(channel).endAll().forEach(LongPollRequests::fail);
  }

  private static void fail(CompletableFuture<?> wait) {
    wait.completeExceptionally(
        new ApiException(ApiError.of(Refusal.UNAVAILABLE, "the node is shutting down")));
  }

  private static LongPollRequests of(Channel channel) {
    LongPollRequests created = new LongPollRequests();
    LongPollRequests existing = channel.attr(KEY).setIfAbsent(created);
    return existing == null ? created : existing;
  }

  private synchronized boolean add(ServiceRequestContext context, CompletableFuture<?> wait) {
    if (!isEnded && waits.put(context, wait) == null) {
      var _ = context.log().whenComplete().thenRun(() -> remove(context));
    }
    return !isEnded;
  }

  private synchronized void remove(ServiceRequestContext context) {
    var _ = waits.remove(context);
  }

  private synchronized List<CompletableFuture<?>> endAll() {
    isEnded = true;
    return List.copyOf(waits.values());
  }
}

package dev.gamut.client;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Stops the consumers of a client before the client is closed or the JVM exits, so that they can
/// still save their positions. Thread-safe.
final class RunningConsumers {
  /// Covers the grace period of handlers and a final write. The cluster may be unreachable.
  private static final long STOP_SECONDS_MAX = 15;

  private final Set<Registration> running = ConcurrentHashMap.newKeySet();

  /// Registers a consumer until the result is closed.
  ///
  /// @param stop makes the consumer stop with the given cause, without waiting for it
  /// @param stopsOnShutdown false in the simulator, whose consumers must not delay the JVM's exit
  Registration register(Consumer<GamutException> stop, boolean stopsOnShutdown) {
    Registration registration = new Registration(stop);
    running.add(registration);
    try {
      if (stopsOnShutdown) {
        Runtime.getRuntime().addShutdownHook(registration.hook);
      }
    } catch (IllegalStateException unused) {
      // The JVM is already shutting down, and the consumer was started regardless.
    }
    return registration;
  }

  /// Stops all consumers, and waits until they have saved their positions.
  void stopAll() {
    stop(List.copyOf(running), new GamutException.ClosedException("the client is closed"));
  }

  private static void stop(List<Registration> consumers, GamutException cause) {
    consumers.forEach(consumer -> consumer.stop.accept(cause));
    CompletableFuture.allOf(
            consumers.stream().map(each -> each.stopped).toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, STOP_SECONDS_MAX, TimeUnit.SECONDS)
        .join();
  }

  /// A running consumer, which closes this once it has saved its positions.
  final class Registration implements AutoCloseable {
    private final Consumer<GamutException> stop;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final Thread hook = new Thread(this::onShutdown, "gamut-consumer-shutdown");

    private Registration(Consumer<GamutException> stop) {
      this.stop = stop;
    }

    private void onShutdown() {
      stop(List.of(this), new GamutException.InterruptedCallException("the JVM is shutting down"));
    }

    @Override
    public void close() {
      running.remove(this);
      stopped.complete(null);
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException unused) {
        // The hook is running.
      }
    }
  }
}

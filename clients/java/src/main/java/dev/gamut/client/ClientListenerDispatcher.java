package dev.gamut.client;

import dev.gamut.channel.ChannelStatus;
import dev.gamut.resilience.CircuitBreaker;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/// Delivers events to an application's listeners on the client's own thread. An exception from a
/// listener is logged, and affects neither the client nor other listeners.
final class ClientListenerDispatcher<T> {
  private static final System.Logger LOG = System.getLogger(Gamut.class.getName());

  private final List<Consumer<? super T>> listeners = new CopyOnWriteArrayList<>();

  void add(Consumer<? super T> listener) {
    listeners.add(listener);
  }

  void publish(T event) {
    for (Consumer<? super T> listener : listeners) {
      try {
        listener.accept(event);
      } catch (RuntimeException e) {
        LOG.log(System.Logger.Level.WARNING, "an application listener threw an exception", e);
      }
    }
  }

  /// Publishes the circuit breaker events of the client's loop to all threads.
  static final class ChannelEvents implements Consumer<ChannelStatus> {
    private final ConcurrentSkipListMap<String, ChannelStatus> open = new ConcurrentSkipListMap<>();
    private final ClientListenerDispatcher<ChannelStatus> listeners =
        new ClientListenerDispatcher<>();

    void add(Consumer<ChannelStatus> listener) {
      listeners.add(listener);
    }

    /// Returns the channels whose breaker is not closed.
    List<ChannelStatus> open() {
      return List.copyOf(open.values());
    }

    @Override
    public void accept(ChannelStatus status) {
      if (status.breaker() == CircuitBreaker.State.CLOSED) {
        open.remove(status.address());
      } else {
        open.put(status.address(), status);
      }
      listeners.publish(status);
    }
  }
}

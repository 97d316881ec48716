package dev.gamut.gateway;

import dev.gamut.channel.ChannelStatus;
import dev.gamut.client.Gamut;
import dev.gamut.model.Priority;
import dev.gamut.model.Refusal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The clients of a gateway: one for each priority that HTTP and gRPC callers request with the
/// header `gamut-priority`, and a second one for large writes. A client has one thread, one
/// connection per node and a limit on the bytes in flight, so large writes would delay small calls.
///
/// Each worker has a default client on its own event loop. The other clients have their own
/// threads, are shared by the workers, and are opened on first use.
final class PriorityClients implements AutoCloseable {
  private static final String HEADER = "gamut-priority";
  private static final Kind USUAL = new Kind(Priority.INTERACTIVE, false);

  private final Function<Priority, Gamut> connect;
  private final List<Worker> workers;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Kind, Gamut> others = new HashMap<>();
  private boolean isClosed;

  private record Kind(Priority priority, boolean isLarge) {}

  /// A worker's default client.
  ///
  /// @param isCurrent whether the calling thread is the one that the client runs on
  record Worker(Gamut client, BooleanSupplier isCurrent) {}

  PriorityClients(List<Worker> workers, Function<Priority, Gamut> connect) {
    this.workers = List.copyOf(workers);
    this.connect = connect;
  }

  /// Creates clients that all have their own threads.
  PriorityClients(Function<Priority, Gamut> connect) {
    this(List.of(new Worker(connect.apply(Priority.INTERACTIVE), () -> false)), connect);
  }

  /// Returns the default client of the current worker, or of the first worker on other threads.
  Gamut usual() {
    for (Worker worker : workers) {
      if (worker.isCurrent().getAsBoolean()) {
        return worker.client();
      }
    }
    return workers.getFirst().client();
  }

  /// Returns the client for the priority of the request that the current thread is processing.
  Gamut current() {
    return current(false);
  }

  /// Returns the client for the request that the current thread is processing.
  ///
  /// @param isLarge whether the call writes so much data that it would delay other calls
  Gamut current(boolean isLarge) {
    return of(GatewayRequest.current(), isLarge);
  }

  Gamut of(@Nullable GatewayRequest request, boolean isLarge) {
    Kind kind = new Kind(parse(request == null ? null : request.headers().get(HEADER)), isLarge);
    return kind.equals(USUAL) ? usual() : other(kind);
  }

  private static Priority parse(@Nullable String text) {
    if (text == null) {
      return Priority.INTERACTIVE;
    }
    Priority named = Priority.named(text);
    if (named == null) {
      throw ApiException.invalid(
          HEADER + " is '" + text + "', but must be interactive, batch or background");
    }
    return named;
  }

  private Gamut other(Kind kind) {
    lock.lock();
    try {
      return isClosed ? usual() : others.computeIfAbsent(kind, _ -> connect.apply(kind.priority()));
    } catch (RuntimeException e) {
      // A client's event loop needs file descriptors. The next call tries again.
      throw ApiException.of(
          Refusal.UNAVAILABLE,
          "this node cannot open a client for the request, so nothing was changed: %s; check the"
              + " node's limit of open files",
          e.getCause() == null ? e : e.getCause());
    } finally {
      lock.unlock();
    }
  }

  void onBreakerChange(Consumer<ChannelStatus> listener) {
    workers.forEach(worker -> worker.client().onBreakerChange(listener));
  }

  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      others.values().forEach(Gamut::close);
    } finally {
      lock.unlock();
    }
    workers.forEach(worker -> worker.client().close());
  }
}

package dev.gamut.client;

import dev.gamut.client.core.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The locks, lock requests and change feed reads that must end with their client. Thread-safe.
///
/// Closing the client ends them while it can still send requests, and waits briefly until each has
/// removed itself.
final class OpenClientResources {
  private final Map<Object, Resource> open = new LinkedHashMap<>();
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private @Nullable Ending ending;

  /// The end of a client.
  ///
  /// @param reply the reply to requests that are still waiting
  /// @param closer the thread that ends the client
  record Ending(Reply reply, Thread closer) {}

  interface Resource {
    /// Notifies the application and starts releasing this resource. Must not block.
    void end(Ending ending);
  }

  /// Registers a resource until `released` completes. Ends it now if the client has ended.
  void add(CompletableFuture<?> released, Resource resource) {
    Object registration = new Object();
    Ending already;
    synchronized (this) {
      open.put(registration, resource);
      already = ending;
    }
    var unused = released.whenComplete((result, failure) -> remove(registration));
    if (already != null) {
      resource.end(already);
    }
  }

  private synchronized void remove(Object registration) {
    open.remove(registration);
    checkDrained();
  }

  private synchronized void checkDrained() {
    if (ending != null && open.isEmpty()) {
      drained.complete(null);
    }
  }

  void endAll(Ending cause) {
    List<Resource> resources;
    synchronized (this) {
      ending = cause;
      resources = List.copyOf(open.values());
    }
    resources.forEach(resource -> resource.end(cause));
    checkDrained();
  }

  /// Returns a future that completes after [#endAll], once all resources have been released.
  CompletableFuture<Void> drained() {
    return drained;
  }
}

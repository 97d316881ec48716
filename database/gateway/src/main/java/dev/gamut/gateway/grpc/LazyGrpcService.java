package dev.gamut.gateway.grpc;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.HttpServiceWithRoutes;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.ServiceConfig;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.grpc.GrpcService;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A gRPC service that is created on its first call, or a few seconds after the port opens.
/// Creating it is a third of a node's startup work, which must not delay other requests.
public final class LazyGrpcService implements HttpServiceWithRoutes {
  private final String name;
  private static final int PREPARED_SECONDS = 5;

  private final Supplier<HttpService> maker;
  private final AtomicReference<@Nullable Making> making = new AtomicReference<>();

  /// The two stages of creating a service: constructed (`made`), and able to serve calls (`ready`).
  /// They are separate because the reflection service becomes ready only after all services,
  /// including itself, are constructed.
  private record Making(
      CompletableFuture<HttpService> made, CompletableFuture<HttpService> ready) {}

  /// The server's configuration for this service, which is set before the port opens.
  private volatile @Nullable ServiceConfig config;

  /// Creates the placeholder for a service that `maker` constructs later.
  ///
  /// @param name the service's full name, with which its request paths start
  public LazyGrpcService(String name, Supplier<HttpService> maker) {
    this.name = name;
    this.maker = maker;
  }

  @Override
  public Set<Route> routes() {
    return Set.of(Route.builder().glob("/" + name + "/*").build());
  }

  /// Returns whether the service has been created, so that its classes are loaded.
  public boolean isReady() {
    Making known = making.get();
    return known != null && known.ready().state() == Future.State.SUCCESS;
  }

  /// Unwraps this service. A request for the underlying gRPC service creates it, because the
  /// reflection service inspects all services of the server in this way.
  @Override
  public <T> @Nullable T as(Class<T> type) {
    T found = HttpServiceWithRoutes.super.as(type);
    return found == null && GrpcService.class.isAssignableFrom(type)
        ? making(Runnable::run).made().join().as(type)
        : found;
  }

  @Override
  public void serviceAdded(ServiceConfig added) {
    config = added;
    CompletableFuture.delayedExecutor(PREPARED_SECONDS, TimeUnit.SECONDS)
        .execute(() -> making(Runnable::run));
  }

  @Override
  public HttpResponse serve(ServiceRequestContext context, HttpRequest request) throws Exception {
    CompletableFuture<HttpService> service = making(context.blockingTaskExecutor()).ready();
    return service.isDone()
        ? service.join().serve(context, request)
        : HttpResponse.of(
            service.thenApplyAsync(ready -> serve(ready, context, request), context.eventLoop()));
  }

  private static HttpResponse serve(
      HttpService service, ServiceRequestContext context, HttpRequest request) {
    try {
      return service.serve(context, request);
    } catch (Exception e) {
      return HttpResponse.ofFailure(e);
    }
  }

  private Making making(Executor executor) {
    Making known = making.get();
    if (known != null) {
      return known;
    }
    Making mine = new Making(new CompletableFuture<>(), new CompletableFuture<>());
    if (!making.compareAndSet(null, mine)) {
      return making(executor);
    }
    executor.execute(() -> make(mine));
    return mine;
  }

  private void make(Making service) {
    try {
      HttpService made = maker.get();
      service.made().complete(made);
      ServiceConfig added = config;
      if (added != null) {
        made.serviceAdded(added);
      }
      service.ready().complete(made);
    } catch (Exception | Error e) {
      service.made().completeExceptionally(e);
      service.ready().completeExceptionally(e);
    }
  }
}

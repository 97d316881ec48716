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

/// Calls over gRPC, whose service is made for the first of them, or some seconds after the port is
/// open: that takes a third of what a node does to start, and nobody else is to wait for it.
public final class LateGrpcService implements HttpServiceWithRoutes {
  private final String name;
  private static final int PREPARED_SECONDS = 5;

  private final Supplier<HttpService> maker;
  private final AtomicReference<@Nullable Making> making = new AtomicReference<>();

  /// Reflection is ready only when all other services are made, and is one of them itself.
  private record Making(
      CompletableFuture<HttpService> made, CompletableFuture<HttpService> ready) {}

  /// Set before the port is open.
  private volatile @Nullable ServiceConfig config;

  /// @param name of the service, as paths begin with it
  public LateGrpcService(String name, Supplier<HttpService> maker) {
    this.name = name;
    this.maker = maker;
  }

  @Override
  public Set<Route> routes() {
    return Set.of(Route.builder().glob("/" + name + "/*").build());
  }

  /// Returns whether the service was made, so that its classes are loaded.
  public boolean isReady() {
    Making known = making.get();
    return known != null && known.ready().state() == Future.State.SUCCESS;
  }

  /// Reflection asks all services of the server what they have.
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

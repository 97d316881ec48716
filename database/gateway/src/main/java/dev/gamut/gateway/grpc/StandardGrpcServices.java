package dev.gamut.gateway.grpc;

import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.grpc.GrpcService;
import com.linecorp.armeria.server.grpc.GrpcServiceBuilder;
import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.base.Text;
import dev.gamut.gateway.LongPollRequests;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The standard gRPC services: health checking, and reflection, which describes the methods and
/// messages so that tools need no `.proto` file. Reflection is offered as `v1`, and as `v1alpha`
/// for older tools.
public final class StandardGrpcServices {
  /// The maximum body size for the health and reflection services, which exceeds any normal
  /// request.
  public static final long BODY_MAX = 64 << 10;

  /// The name of the `v1alpha` reflection service, whose messages are encoded exactly like those of
  /// `v1`.
  private static final String OLDER_REFLECTION = "grpc.reflection.v1alpha.ServerReflection";

  private StandardGrpcServices() {}

  /// Returns a factory for each standard service, by service name.
  ///
  /// @param serves reports whether the node accepts requests
  public static Map<String, Supplier<GrpcService>> of(Supplier<CompletableFuture<Boolean>> serves) {
    return Map.of(
        HealthGrpc.SERVICE_NAME,
        () -> service(GrpcService.builder().addService(new HealthService(serves))),
        ServerReflectionGrpc.SERVICE_NAME,
        () -> service(GrpcService.builder().addService(ProtoReflectionServiceV1.newInstance())),
        OLDER_REFLECTION,
        () ->
            service(
                GrpcService.builder()
                    .addService("/" + OLDER_REFLECTION, ProtoReflectionServiceV1.newInstance())));
  }

  private static GrpcService service(GrpcServiceBuilder service) {
    return service
        .jsonMarshallerFactory(GrpcJsonConverter::new)
        .maxRequestMessageLength((int) BODY_MAX)
        .useBlockingTaskExecutor(false)
        .build();
  }

  /// The standard gRPC health service, for load balancers and orchestrators. It reports `SERVING`
  /// when `/health` or `/readyz` returns 200. The empty service name, which means the whole node,
  /// and `gamut.v1.Gamut` have the same status.
  private static final class HealthService extends HealthGrpc.HealthImplBase {
    private static final long LOOK_MILLIS = 1_000;

    private final Supplier<CompletableFuture<Boolean>> serves;

    HealthService(Supplier<CompletableFuture<Boolean>> serves) {
      this.serves = serves;
    }

    private static boolean isKnown(HealthCheckRequest request) {
      String service = request.getService();
      return service.isEmpty() || service.equals(GamutGrpc.SERVICE_NAME);
    }

    /// Returns the node's health. A failed check counts as `NOT_SERVING`.
    private CompletableFuture<ServingStatus> status() {
      return serves
          .get()
          .handle(
              (isServing, failure) ->
                  failure == null && isServing ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    }

    private static HealthCheckResponse response(ServingStatus status) {
      return HealthCheckResponse.newBuilder().setStatus(status).build();
    }

    @Override
    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> observer) {
      if (!isKnown(request)) {
        observer.onError(
            Status.NOT_FOUND
                .withDescription(
                    Text.format(
                        "unknown service '%s': use '' or %s",
                        request.getService(), GamutGrpc.SERVICE_NAME))
                .asRuntimeException());
        return;
      }
      var _ =
          status()
              .thenAcceptAsync(
                  status -> {
                    observer.onNext(response(status));
                    observer.onCompleted();
                  },
                  ServiceRequestContext.current().eventLoop());
    }

    /// Streams each change of the node's health until the caller cancels or the node shuts down.
    /// The call has no timeout.
    @Override
    public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> observer) {
      ServiceRequestContext context = ServiceRequestContext.current();
      context.clearRequestTimeout();
      Watch watch =
          new Watch(
              (ServerCallStreamObserver<HealthCheckResponse>) observer,
              context.eventLoop().withoutContext());
      var _ =
          LongPollRequests.untilShutdown(context, new CompletableFuture<>())
              .whenCompleteAsync((_, _) -> watch.end(), context.eventLoop().withoutContext());
      if (isKnown(request)) {
        watch.look();
      } else {
        watch.tell(ServingStatus.SERVICE_UNKNOWN);
      }
    }

    /// A stream that reports health changes to one caller. Confined to the connection's event loop.
    private final class Watch {
      private final ServerCallStreamObserver<HealthCheckResponse> observer;
      private final EventLoop loop;
      private @Nullable ServingStatus told;
      private boolean isEnded;

      Watch(ServerCallStreamObserver<HealthCheckResponse> observer, EventLoop loop) {
        this.observer = observer;
        this.loop = loop;
        observer.setOnCancelHandler(() -> {}); // Without one, a late answer would throw.
      }

      void look() {
        var _ = status().thenAcceptAsync(this::tellAndLookAgain, loop);
      }

      private void tellAndLookAgain(ServingStatus status) {
        if (!observer.isCancelled() && !isEnded) {
          tell(status);
          var _ = loop.schedule(this::look, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
      }

      void end() {
        tell(ServingStatus.NOT_SERVING);
        isEnded = true;
        observer.onError(
            Status.UNAVAILABLE.withDescription("the node is shutting down").asRuntimeException());
      }

      void tell(ServingStatus status) {
        if (status != told) {
          told = status;
          observer.onNext(response(status));
        }
      }
    }
  }
}

package dev.gamut.gateway.grpc;

import com.linecorp.armeria.common.util.SafeCloseable;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.api.v1.ScanRequest;
import dev.gamut.api.v1.ScanResponse;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.CredentialRevocationCheck;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.gateway.RequestMemoryLimiter;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Serves a gRPC scan as a stream of pages. The next page is read when flow control allows it, so a
/// slow client holds at most one page in memory. Confined to the connection's event loop.
final class GrpcScanStream {
  private static final int PAGE_COUNT = 1_000;
  private static final int PAGE_SIZE = 256 << 10;

  private final GatewayClient client;
  private final ScanRequest request;
  private final ServerCallStreamObserver<ScanResponse> observer;
  private final ServiceRequestContext context;
  private final EventLoop loop;
  private final long deadlineNanos;
  private long left;
  private @Nullable Bytes resume;
  private boolean isReading;
  private boolean isOver;

  GrpcScanStream(GatewayClient client, ScanRequest request, StreamObserver<ScanResponse> observer) {
    this.client = client;
    this.request = request;
    this.observer = (ServerCallStreamObserver<ScanResponse>) observer;
    context = ServiceRequestContext.current();
    loop = context.eventLoop().withoutContext();
    deadlineNanos =
        System.nanoTime()
            + GamutGrpcService.timeoutNanos(
                GatewayClient.CHANGE_TIMEOUT_NANOS_DEFAULT + client.distanceNanos());
    // The greatest numbers without a sign are negative here.
    left = request.getLimit() <= 0 ? Long.MAX_VALUE : request.getLimit();
    resume = GrpcConversions.resumeToken(request.getResumeToken());
  }

  void start() {
    try {
      RequestMemoryLimiter.placeOf(ServiceRequestContext.current()).hold(2 * PAGE_SIZE);
    } catch (ApiException full) {
      isOver = true;
      observer.onError(GrpcErrors.exception(full.error()));
      return;
    }
    observer.setOnReadyHandler(() -> loop.execute(this::readMore));
    observer.setOnCancelHandler(() -> loop.execute(() -> isOver = true));
    readMore();
  }

  private void readMore() {
    if (isReading || isOver || !observer.isReady()) {
      return;
    }
    isReading = true;
    int count = Math.clamp(left, 1, PAGE_COUNT);
    long time = Math.max(1, deadlineNanos - System.nanoTime());
    Call scan =
        new Call.Scan(
            request.getTable(),
            GrpcConversions.range(request),
            new PageRequest(count, PAGE_SIZE, resume),
            ReadTerms.within(time));
    var _ =
        ask(scan)
            .whenCompleteAsync(
                (reply, failure) -> {
                  isReading = false;
                  if (reply instanceof Reply.Page page && !isOver) {
                    send(page);
                  } else if (!isOver) {
                    ApiError error = reply == null ? null : ApiError.of(reply);
                    isOver = true;
                    observer.onError(
                        GrpcErrors.exception(
                            error == null ? ApiError.of("a gRPC call", failure) : error));
                  }
                },
                loop);
  }

  /// Reads one page in the context of the gRPC request, so that it has the request's priority and
  /// session.
  private CompletableFuture<Reply> ask(Call scan) {
    try (SafeCloseable _ = context.push()) {
      return CredentialRevocationCheck.guard(context, client.ask(scan));
    }
  }

  private void send(Reply.Page page) {
    ScanResponse.Builder response = ScanResponse.newBuilder();
    page.rows().forEach(row -> response.addRows(GrpcConversions.row(row)));
    left -= page.rows().size();
    Bytes next = page.resume();
    if (next != null) {
      response.setResumeToken(GrpcConversions.bytes(next));
    }
    resume = next;
    observer.onNext(response.build());
    if (next == null || left <= 0) {
      isOver = true;
      GatewayClient.tellSessionAtEnd(context);
      observer.onCompleted();
    } else {
      readMore();
    }
  }
}

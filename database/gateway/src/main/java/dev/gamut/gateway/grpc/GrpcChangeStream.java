package dev.gamut.gateway.grpc;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.api.v1.WatchChangesRequest;
import dev.gamut.api.v1.WatchChangesResponse;
import dev.gamut.client.ChangePages;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.ChangeStreamPollTimeout;
import dev.gamut.gateway.CredentialRevocationCheck;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.gateway.OmittedValueCheck;
import dev.gamut.gateway.RequestMemoryLimiter;
import dev.gamut.model.ChangePosition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Serves a table's change feed as a continuous gRPC stream. The next page is read when flow
/// control allows it. Confined to the connection's event loop.
final class GrpcChangeStream {
  private final ChangeStreamPollTimeout waits = new ChangeStreamPollTimeout();

  private final ServerCallStreamObserver<WatchChangesResponse> observer;
  private final ServiceRequestContext context = ServiceRequestContext.current();
  private final EventLoop loop = context.eventLoop().withoutContext();
  private final ChangePages pages;
  private final boolean allowsOmittedBefore;
  private final RequestMemoryLimiter.Reservation place = RequestMemoryLimiter.placeOf(context);

  /// The bytes of memory that are reserved for the page of changes that is being sent.
  private long held;

  /// The first page does not wait for a change: until it has a position, a client cannot resume.
  private Duration wait = Duration.ZERO;

  private boolean isReading;
  private boolean isOver;

  /// Prepares a stream of the changes that `request` specifies. Throws an [ApiException] if its
  /// start position or partition number is invalid.
  GrpcChangeStream(
      GatewayClient client,
      WatchChangesRequest request,
      StreamObserver<WatchChangesResponse> observer) {
    this.observer = (ServerCallStreamObserver<WatchChangesResponse>) observer;
    String from = request.getFrom();
    ChangePosition position =
        from.isEmpty()
            ? ChangePosition.NOW
            : ApiException.reading(() -> ChangePosition.parse(from));
    int partition = request.hasPartition() ? request.getPartition() : -1;
    if (request.hasPartition() && partition < 0) {
      throw ApiException.invalid("the partition number is out of range");
    }
    this.allowsOmittedBefore = request.getAllowOmittedBefore();
    this.pages = client.changes(request.getTable(), position, partition);
  }

  void start() {
    context.clearRequestTimeout();
    observer.setOnReadyHandler(() -> loop.execute(this::readMore));
    observer.setOnCancelHandler(() -> loop.execute(this::end));
    readMore();
  }

  private void end() {
    isOver = true;
    pages.close();
  }

  private void readMore() {
    if (!isReading && !isOver && observer.isReady()) {
      isReading = true;
      place.release(held);
      held = 0;
      var _ =
          CredentialRevocationCheck.guardWait(context, pages.next(wait))
              .whenCompleteAsync(this::answered, loop);
    }
  }

  private void answered(@Nullable Reply reply, @Nullable Throwable failure) {
    isReading = false;
    if (isOver) {
      return;
    }
    if (reply == null) {
      fail(ApiError.of("a gRPC call", failure));
      return;
    }
    try {
      if (reply instanceof Reply.Changes changes) {
        wait = waits.after(changes);
        if (changes.position().kind() != ChangePosition.Kind.OF_TABLE) {
          // It is not known yet where it begins, and the caller must not begin there anew.
          readMore();
          return;
        }
        if (!allowsOmittedBefore) {
          OmittedValueCheck.requireOldValues(changes, "allow_omitted_before");
        }
        WatchChangesResponse response = response(changes);
        long size = 2L * response.getSerializedSize();
        place.hold(size);
        held = size;
        observer.onNext(response);
        readMore();
        return;
      }
      fail(ApiError.of(reply));
    } catch (ApiException rejected) {
      fail(rejected.error());
    }
  }

  private void fail(@Nullable ApiError error) {
    end();
    observer.onError(
        GrpcErrors.exception(error == null ? ApiError.of("a gRPC call", null) : error));
  }

  private static WatchChangesResponse response(Reply.Changes changes) {
    WatchChangesResponse.Builder response =
        WatchChangesResponse.newBuilder()
            .setPosition(changes.position().toString())
            .setCaughtUp(changes.isCaughtUp());
    for (TableChange change : changes.changes()) {
      WatchChangesResponse.Change.Builder each =
          response
              .addChangesBuilder()
              .setKey(GrpcConversions.key(change.key()))
              .setVersion(change.version().token())
              .setTimeMillis(change.time().millis())
              .setPosition(change.position().toString());
      if (change.isBeforeOmitted()) {
        each.setBeforeOmitted(true);
      } else if (change.before() != null) {
        each.setBefore(GrpcConversions.item(change.before()));
      }
      if (change.after() != null) {
        each.setAfter(GrpcConversions.item(change.after()));
        long deadline = change.after().deadlineMillis();
        each.setExpiresMillis(deadline == Long.MAX_VALUE ? 0 : deadline);
      }
    }
    return response.build();
  }
}

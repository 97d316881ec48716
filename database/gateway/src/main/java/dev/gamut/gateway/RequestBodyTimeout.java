package dev.gamut.gateway;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.model.Refusal;
import java.util.concurrent.TimeUnit;

/// Aborts a request whose body stalls or takes too long to arrive. The call's own timeout starts
/// only when the body is complete. Confined to the connection's event loop.
public final class RequestBodyTimeout {
  /// The interval between checks of a body's progress. A stall is detected after one to two
  /// intervals.
  static final long PAUSE_MILLIS_MAX = 10_000;

  static final int PAUSES_MAX = 6;

  private final HttpRequest request;
  private final ServiceRequestContext context;
  private long received;
  private long seen;
  private int looks;

  private RequestBodyTimeout(HttpRequest request, ServiceRequestContext context) {
    this.request = request;
    this.context = context;
  }

  /// Wraps a request so that its body is charged to the memory reservation as it arrives, and is
  /// aborted if it stalls.
  ///
  /// @param weight the bytes of memory needed for each byte of the body until it is parsed
  public static HttpRequest watched(
      ServiceRequestContext context,
      HttpRequest request,
      RequestMemoryLimiter.Reservation place,
      int weight) {
    if (request.isEmpty()) {
      return request;
    }
    RequestBodyTimeout watch = new RequestBodyTimeout(request, context);
    watch.lookLater();
    HttpRequest counted = request.mapData(data -> watch.count(data, place, weight));
    // Who collects a mapped stream gets its parts only when all have come. Behind a publisher each
    // is counted as it arrives.
    return HttpRequest.of(
        request.headers(), parts -> counted.subscribe(parts, context.eventLoop().withoutContext()));
  }

  private HttpData count(HttpData data, RequestMemoryLimiter.Reservation place, int weight) {
    received += data.length();
    place.received(data.length(), weight);
    return data;
  }

  private void lookLater() {
    var look = context.eventLoop().withoutContext();
    var next = look.schedule(this::look, PAUSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    var _ = request.whenComplete().handle((_, _) -> next.cancel(false));
  }

  private void look() {
    looks++;
    if (received == seen || looks == PAUSES_MAX) {
      request.abort(
          ApiException.of(
              Refusal.BODY_TIMEOUT,
              "the request body timed out: %d bytes arrived in %d seconds",
              received,
              looks * PAUSE_MILLIS_MAX / 1_000));
      return;
    }
    seen = received;
    lookLater();
  }
}

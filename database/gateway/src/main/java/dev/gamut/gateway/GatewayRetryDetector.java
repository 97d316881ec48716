package dev.gamut.gateway;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.util.AttributeKey;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Determines whether an HTTP or gRPC write is a retry, and how old it is. The header
/// `gamut-attempt-age-millis` gives the time since the first attempt was sent, or 0 for the first.
///
/// A request can also be delayed in transit while its caller times out and retries on another node.
/// That delay is at most the age of the connection. On HTTP/1.1, it is at most the time since the
/// last response, because callers wait for a response before they send the next request.
public final class GatewayRetryDetector implements DecoratingHttpServiceFunction {
  public static final String HEADER = "gamut-attempt-age-millis";

  /// The longest time that a request is assumed to spend in transit on a connection.
  private static final long TRANSIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);

  private static final long AGE_MILLIS_MAX = TimeUnit.DAYS.toMillis(365);

  /// The connection attribute with the earliest time at which its next request can have been sent.
  private static final AttributeKey<Long> QUIET_SINCE =
      AttributeKey.valueOf(GatewayRetryDetector.class, "QUIET_SINCE");

  private static final AttributeKey<Long> SENT_SINCE =
      AttributeKey.valueOf(GatewayRetryDetector.class, "SENT_SINCE");

  /// Records that a connection has opened, so that none of its requests can be older.
  public static void opened(ChannelPipeline connection) {
    responded(connection.channel());
  }

  /// Records that an HTTP/1.1 response was sent while no pipelined request was waiting, so the next
  /// request cannot be older.
  public static void responded(Channel channel) {
    channel.attr(QUIET_SINCE).set(System.nanoTime());
  }

  /// Returns the earliest time at which a request that is read now may have been sent.
  public static @Nullable Long sentSinceNanos(Channel channel) {
    return channel.attr(QUIET_SINCE).get();
  }

  static @Nullable Long sentSinceNanos(ServiceRequestContext context) {
    return context.attr(SENT_SINCE);
  }

  @Override
  public HttpResponse serve(HttpService service, ServiceRequestContext context, HttpRequest request)
      throws Exception {
    Channel channel = context.log().partial().channel();
    if (channel != null) {
      context.setAttr(SENT_SINCE, sentSinceNanos(channel));
    }
    return service.serve(context, request);
  }

  /// Returns the call with the age of the write from the request's header, or unchanged if there is
  /// no such header. Rejects the header on a write without an operation ID.
  static Call dated(GatewayRequest request, Call call) {
    String said = request.headers().get(HEADER);
    if (said == null) {
      return call;
    }
    if (call instanceof Call.Named named) {
      return new Call.Named(named.write(), named.operation(), age(said, transitNanos(request)));
    }
    if (call instanceof Call.ItemWrite) {
      throw ApiException.invalid(
          HEADER + " applies only to a write with an operation id, and this write has none");
    }
    return call;
  }

  /// Returns the earliest time at which the first attempt of a retry may have been sent, in
  /// milliseconds since 1970, or [Long#MAX_VALUE] if the request is not known to be a retry.
  static long firstAttemptMillis(RequestHeaders headers) {
    String said = headers.get(HEADER);
    AttemptAge age = said == null ? null : age(said, TRANSIT_NANOS_MAX);
    return age == null || age.isFirst()
        ? Long.MAX_VALUE
        : System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(age.nanos());
  }

  private static AttemptAge age(String said, long transitNanos) {
    long millis =
        ApiException.reading(HEADER + " is not a number: ", () -> Long.parseLong(said.strip()));
    if (millis < 0 || millis > AGE_MILLIS_MAX) {
      throw ApiException.invalid(
          HEADER + " is " + said + ", but must be from 0 to " + AGE_MILLIS_MAX);
    }
    return millis == 0
        ? AttemptAge.first(transitNanos)
        : AttemptAge.repeated(TimeUnit.MILLISECONDS.toNanos(millis) + transitNanos);
  }

  private static long transitNanos(GatewayRequest request) {
    Long since = request.sentSinceNanos();
    return since == null
        ? TRANSIT_NANOS_MAX
        : Math.clamp(System.nanoTime() - since, 0, TRANSIT_NANOS_MAX);
  }
}

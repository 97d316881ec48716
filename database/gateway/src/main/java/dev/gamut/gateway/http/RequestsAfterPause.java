package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Requests that are read right after this process stood still, as after a SIGSTOP or on a machine
/// without time for it, may have come long ago. HTTP does not say when, but whoever has given up
/// has closed the connection, and that is read next. So they wait for a moment, and are dropped if
/// there is nobody any more: a write would replace what its caller has written elsewhere since.
final class RequestsAfterPause implements DecoratingHttpServiceFunction {
  private static final long BEAT_MILLIS = 50;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /// For how long requests of before a pause are still being read.
  private static final long AFTERMATH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long WAIT_MILLIS = 50;

  private volatile long beatNanos = System.nanoTime();
  private volatile long resumedNanos = beatNanos - AFTERMATH_NANOS;

  /// @param workers end this, too
  RequestsAfterPause(EventLoopGroup workers) {
    var _ =
        workers
            .next()
            .scheduleWithFixedDelay(this::beat, BEAT_MILLIS, BEAT_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void beat() {
    long now = System.nanoTime();
    if (now - beatNanos > PAUSE_NANOS) {
      resumedNanos = now;
    }
    beatNanos = now;
  }

  boolean isAfterPause() {
    long now = System.nanoTime();
    return now - beatNanos > PAUSE_NANOS || now - resumedNanos < AFTERMATH_NANOS;
  }

  @Override
  public HttpResponse serve(HttpService service, ServiceRequestContext context, HttpRequest request)
      throws Exception {
    if (!isAfterPause()) {
      return service.serve(context, request);
    }
    CompletableFuture<HttpResponse> answer = new CompletableFuture<>();
    var _ =
        context
            .eventLoop()
            .schedule(
                () -> answer.complete(serveIfWanted(service, context, request)),
                WAIT_MILLIS,
                TimeUnit.MILLISECONDS);
    return HttpResponse.of(answer);
  }

  private static HttpResponse serveIfWanted(
      HttpService service, ServiceRequestContext context, HttpRequest request) {
    Channel channel = context.log().partial().channel();
    if (channel != null && !channel.isActive()) {
      request.abort();
      return HttpResponse.of(HttpStatus.REQUEST_TIMEOUT);
    }
    try {
      return service.serve(context, request);
    } catch (Exception e) {
      return HttpResponse.ofFailure(e);
    }
  }
}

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

/// Delays requests that are read just after this process was paused, as by SIGSTOP or CPU
/// starvation, and drops them if their callers have disconnected.
///
/// Such a request may have been sent long ago, and a late write could overwrite a newer one that
/// its caller has since made through another node. HTTP has no send time, but a caller that timed
/// out has closed its connection, and the short delay lets the node notice that.
final class RequestsAfterPause implements DecoratingHttpServiceFunction {
  private static final long BEAT_MILLIS = 50;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /// How long after a pause the requests that are read may still date from before it.
  private static final long AFTERMATH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long WAIT_MILLIS = 50;

  private volatile long beatNanos = System.nanoTime();
  private volatile long resumedNanos = beatNanos - AFTERMATH_NANOS;

  /// Starts the timer that detects pauses.
  ///
  /// @param workers the event loops that run the timer, which stops when they shut down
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

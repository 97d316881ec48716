package dev.gamut.tutorial.live;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/// Passes requests for `/v1` on to a node that answers, and its answers back as they come, streams
/// of events too.
final class LabHttpProxy implements HttpService, AutoCloseable {
  private static final Duration CONNECT_MAX = Duration.ofSeconds(1);

  /// Until an answer begins. A node that is paused would keep the request for ever.
  private static final Duration ANSWER_MAX = Duration.ofSeconds(20);

  private static final int BUFFER = 16 << 10;

  /// What is between two programs only, and what a browser says of its page, which would be a
  /// foreign one to the node.
  private static final List<String> OF_ONE_WAY =
      List.of(
          "connection",
          "content-length",
          "cookie",
          "expect",
          "host",
          "keep-alive",
          "origin",
          "referer",
          "sec-fetch-site",
          "transfer-encoding",
          "upgrade",
          LabServer.KEY_HEADER);

  private final Supplier<List<String>> addresses;
  private final Executor workers = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpClient client =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(CONNECT_MAX)
          .build();

  /// @param addresses `host:port` of nodes, the best first
  LabHttpProxy(Supplier<List<String>> addresses) {
    this.addresses = addresses;
  }

  @Override
  public HttpResponse serve(
      ServiceRequestContext context, com.linecorp.armeria.common.HttpRequest request) {
    context.clearRequestTimeout();
    return HttpResponse.of(
        request
            .aggregate()
            .thenCompose(whole -> CompletableFuture.supplyAsync(() -> passOn(whole), workers)));
  }

  private HttpResponse passOn(AggregatedHttpRequest request) {
    try {
      for (String node : addresses.get()) {
        try {
          return answer(client.send(to(node, request), BodyHandlers.ofInputStream()));
        } catch (ConnectException _) {
          // It has just died. The next one has not got the request yet.
        }
      }
      return LabServer.unavailable("no node is responding");
    } catch (IllegalArgumentException malformed) {
      return LabServer.malformed("invalid path: " + malformed.getMessage());
    } catch (IOException failure) {
      String reason = "the connection to the node was lost: " + failure.getMessage();
      return request.method() == HttpMethod.GET
          ? LabServer.unavailable(reason)
          : LabServer.unknown(reason);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return LabServer.unavailable("the lab is shutting down");
    }
  }

  private static HttpRequest to(String node, AggregatedHttpRequest request) {
    HttpRequest.Builder passed =
        HttpRequest.newBuilder(URI.create("http://" + node + request.path()))
            .timeout(ANSWER_MAX)
            .method(
                request.method().name(),
                HttpRequest.BodyPublishers.ofByteArray(request.content().array()));
    request
        .headers()
        .forEach(
            (name, value) -> {
              String header = name.toString();
              if (!header.startsWith(":") && !OF_ONE_WAY.contains(header)) {
                passed.header(header, value);
              }
            });
    return passed.build();
  }

  private HttpResponse answer(java.net.http.HttpResponse<InputStream> found) {
    ResponseHeadersBuilder headers = ResponseHeaders.builder(found.statusCode());
    found
        .headers()
        .map()
        .forEach(
            (name, values) -> {
              String header = name.toLowerCase(Locale.ROOT);
              if (!header.startsWith(":") && !OF_ONE_WAY.contains(header)) {
                headers.add(header, values);
              }
            });
    HttpResponseWriter answer = HttpResponse.streaming();
    answer.write(headers.build());
    workers.execute(() -> copy(found.body(), answer));
    return answer;
  }

  private static void copy(InputStream from, HttpResponseWriter to) {
    // Whoever closes a page that follows changes ends the stream of the node, too.
    var _ = to.whenComplete().handle((_, _) -> closed(from));
    byte[] buffer = new byte[BUFFER];
    try (from) {
      int read = from.read(buffer);
      while (read >= 0 && to.tryWrite(HttpData.copyOf(buffer, 0, read))) {
        to.whenConsumed().join();
        read = from.read(buffer);
      }
      to.close();
    } catch (IOException | RuntimeException failure) {
      to.close(failure);
    }
  }

  private static boolean closed(InputStream stream) {
    try {
      stream.close();
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}

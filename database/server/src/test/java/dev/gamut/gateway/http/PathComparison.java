package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.protobuf.Message;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import dev.gamut.api.v1.GamutGrpc;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Sends the same request through the [FastPath] and through Armeria, and compares the responses.
///
/// @param reset restores the data before each request
record PathComparison(FastPath fastPath, WebClient client, Runnable reset) {
  /// After a pause of the process, any request is left to Armeria.
  private static final int ATTEMPTS_MAX = 200;

  /// Headers whose values differ between any two responses.
  private static final Set<String> VARYING = Set.of("date", "gamut-session", "gamut-expires");

  static AggregatedHttpRequest http(HttpMethod method, String path, String body, String... fields) {
    return AggregatedHttpRequest.of(headers(method, path, fields).build(), HttpData.ofUtf8(body));
  }

  static AggregatedHttpRequest grpc(String method, Message message, String... fields) {
    return grpc(method, message.toByteArray(), fields);
  }

  static AggregatedHttpRequest grpc(String method, byte[] message, String... fields) {
    RequestHeadersBuilder headers =
        headers(HttpMethod.POST, "/" + GamutGrpc.SERVICE_NAME + "/" + method, fields);
    headers.set("content-type", "application/grpc").set("te", "trailers");
    ByteBuffer body = ByteBuffer.allocate(5 + message.length);
    body.put((byte) 0).putInt(message.length).put(message);
    return AggregatedHttpRequest.of(headers.build(), HttpData.wrap(body.array()));
  }

  private static RequestHeadersBuilder headers(HttpMethod method, String path, String... fields) {
    RequestHeadersBuilder headers = RequestHeaders.builder(method, path);
    for (int i = 0; i < fields.length; i += 2) {
      headers.add(fields[i], fields[i + 1]);
    }
    return headers;
  }

  /// Asserts that the fast path serves a request, with the same response as Armeria.
  ///
  /// @param expected a part of that response
  void assertServedAlike(String expected, AggregatedHttpRequest request) {
    assertServedAlike(expected, () -> request);
  }

  void assertServedAlike(String expected, Supplier<AggregatedHttpRequest> request) {
    String general = general(expected, request);
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      reset.run();
      AggregatedHttpRequest sent = request.get();
      long served = fastPath.served();
      assertEquals(general, describe(send(sent)), sent.toString());
      if (fastPath.served() > served) {
        return;
      }
    }
    fail("the fast path did not serve " + request.get());
  }

  /// Asserts that the fast path hands a request to Armeria without changing it.
  void assertLeftToArmeria(String expected, AggregatedHttpRequest request) {
    String general = general(expected, () -> request);
    reset.run();
    long served = fastPath.served();
    assertEquals(general, describe(send(request)), request.toString());
    assertEquals(served, fastPath.served(), request.toString());
  }

  private String general(String expected, Supplier<AggregatedHttpRequest> request) {
    reset.run();
    AggregatedHttpRequest sent = request.get();
    fastPath.setEnabled(false);
    try {
      String response = describe(send(sent));
      if (!response.contains(expected)) {
        fail("expected '" + expected + "' for " + sent + " in " + response);
      }
      return response;
    } finally {
      fastPath.setEnabled(true);
    }
  }

  AggregatedHttpResponse send(AggregatedHttpRequest request) {
    return client.execute(request).aggregate().join();
  }

  /// Masks versions, and the lengths that depend on them.
  private static String describe(AggregatedHttpResponse response) {
    String content = response.content().toString(StandardCharsets.ISO_8859_1);
    String length = "content-length: " + content.length() + "\n";
    return (describe(response.headers()).replace(length, "content-length: correct\n")
            + content.replaceAll("[\\x00-\\x7f&&[^\\p{Alpha}]]+(?=\\p{XDigit}{15}-)", " ")
            + "\n"
            + describe(response.trailers()))
        .replaceAll("\\p{XDigit}{15}-\\p{XDigit}+-\\p{XDigit}+", "VERSION")
        .replaceAll("(?s)\\x00\\x00\\x00\\x00[^\\x00]\\n.", "FRAME");
  }

  private static String describe(HttpHeaders headers) {
    List<String> lines = new ArrayList<>();
    headers.forEach(
        (key, value) -> {
          String name = key.toString();
          String text =
              name.equals("grpc-message")
                  ? URLDecoder.decode(value, StandardCharsets.UTF_8)
                  : value;
          lines.add(name + ": " + (VARYING.contains(name) ? "present" : text) + "\n");
        });
    lines.sort(null);
    return String.join("", lines);
  }
}

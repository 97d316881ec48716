package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.gateway.ApiError;
import java.util.List;
import java.util.function.BiFunction;

/// A request that callers may make, and what it reads of one beside its path and its body. The page
/// `openapi.json` describes each; a test compares it with these.
///
/// @param query the parameters behind the `?`; others are refused by writes and ignored by reads
/// @param headers in lower case, without those of HTTP that say what a body is
/// @param bodyMax bytes
/// @param answerBytes what the answer is taken to hold before its size is known
/// @param failure makes the answer to a request that was not carried out
record Endpoint(
    HttpMethod method,
    String path,
    Routes.Handler handler,
    List<String> query,
    List<String> headers,
    long bodyMax,
    long answerBytes,
    BiFunction<ServiceRequestContext, ApiError, HttpResponse> failure) {
  private static final long BODY_MAX_DEFAULT = 64 << 10;

  /// Reads nothing of a request, and answers little.
  static Endpoint of(HttpMethod method, String path, Routes.Handler handler) {
    return new Endpoint(
        method,
        path,
        handler,
        List.of(),
        List.of(),
        BODY_MAX_DEFAULT,
        BODY_MAX_DEFAULT,
        (_, error) -> JsonResponses.error(error));
  }

  /// Does something with the cluster, and so has what all such requests have.
  static Endpoint operation(HttpMethod method, String path, Routes.Handler handler) {
    return of(method, path, handler).withHeaders(Exchange.TIMEOUT, Exchange.PRIORITY);
  }

  Endpoint withQuery(String... names) {
    return new Endpoint(
        method, path, handler, List.of(names), headers, bodyMax, answerBytes, failure);
  }

  Endpoint withHeaders(String... names) {
    return new Endpoint(
        method, path, handler, query, List.of(names), bodyMax, answerBytes, failure);
  }

  Endpoint withBody(long bytesMax) {
    return new Endpoint(method, path, handler, query, headers, bytesMax, answerBytes, failure);
  }

  Endpoint withAnswer(long bytes) {
    return new Endpoint(method, path, handler, query, headers, bodyMax, bytes, failure);
  }

  Endpoint withFailure(BiFunction<ServiceRequestContext, ApiError, HttpResponse> form) {
    return new Endpoint(method, path, handler, query, headers, bodyMax, answerBytes, form);
  }
}

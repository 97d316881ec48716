package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.gateway.ApiError;
import java.util.List;
import java.util.function.BiFunction;

/// An HTTP method and path, with its handler and the parameters and headers that it accepts. A test
/// checks that `openapi.json` matches these definitions.
///
/// @param query the query parameters; writes reject any others, and reads ignore them
/// @param headers the request headers in lower case, except the standard ones that describe a body
/// @param bodyMax the maximum size of the request body in bytes
/// @param answerBytes the memory to reserve for the response before its size is known
/// @param failure builds the response to a failed request
record HttpEndpoint(
    HttpMethod method,
    String path,
    HttpRoutePipeline.Handler handler,
    List<String> query,
    List<String> headers,
    long bodyMax,
    long answerBytes,
    BiFunction<ServiceRequestContext, ApiError, HttpResponse> failure) {
  private static final long BODY_MAX_DEFAULT = 64 << 10;

  /// Returns an endpoint with no query parameters or headers, and a small body and response.
  static HttpEndpoint of(HttpMethod method, String path, HttpRoutePipeline.Handler handler) {
    return new HttpEndpoint(
        method,
        path,
        handler,
        List.of(),
        List.of(),
        BODY_MAX_DEFAULT,
        BODY_MAX_DEFAULT,
        (_, error) -> JsonResponses.error(error));
  }

  /// Returns an endpoint that calls the cluster, and therefore accepts the timeout and priority
  /// headers.
  static HttpEndpoint operation(HttpMethod method, String path, HttpRoutePipeline.Handler handler) {
    return of(method, path, handler)
        .withHeaders(ReceivedHttpRequest.TIMEOUT, ReceivedHttpRequest.PRIORITY);
  }

  HttpEndpoint withQuery(String... names) {
    return new HttpEndpoint(
        method, path, handler, List.of(names), headers, bodyMax, answerBytes, failure);
  }

  HttpEndpoint withHeaders(String... names) {
    return new HttpEndpoint(
        method, path, handler, query, List.of(names), bodyMax, answerBytes, failure);
  }

  HttpEndpoint withBody(long bytesMax) {
    return new HttpEndpoint(method, path, handler, query, headers, bytesMax, answerBytes, failure);
  }

  HttpEndpoint withAnswer(long bytes) {
    return new HttpEndpoint(method, path, handler, query, headers, bodyMax, bytes, failure);
  }

  HttpEndpoint withFailure(BiFunction<ServiceRequestContext, ApiError, HttpResponse> form) {
    return new HttpEndpoint(method, path, handler, query, headers, bodyMax, answerBytes, form);
  }
}

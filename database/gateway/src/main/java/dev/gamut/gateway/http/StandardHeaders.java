package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.HttpHeadersBuilder;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.RoutingContext;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.model.Refusal;
import java.util.stream.Collectors;

/// The response headers that the HTTP specifications require or recommend.
public final class StandardHeaders {
  /// The default headers of every response. Responses contain table data, so these headers forbid a
  /// browser to cache it on disk or to interpret it as a page.
  public static final HttpHeaders DEFAULTS =
      HttpHeaders.of(
          HttpHeaderNames.CACHE_CONTROL, "no-store",
          HttpHeaderNames.X_CONTENT_TYPE_OPTIONS, "nosniff");

  /// The challenge to a request without a token, which has no error code (RFC 6750 §3.1).
  static final String CHALLENGE = "Bearer realm=\"gamut\"";

  private StandardHeaders() {}

  /// Returns the response headers that HTTP requires or recommends for an error code.
  static HttpHeaders of(Refusal code) {
    HttpHeadersBuilder headers = HttpHeaders.builder();
    if (code.hasPause()) {
      headers.set(HttpHeaderNames.RETRY_AFTER, "1");
    }
    switch (code) {
      case UNAUTHENTICATED ->
          headers.set(HttpHeaderNames.WWW_AUTHENTICATE, CHALLENGE + ", error=\"invalid_token\"");
      case FORBIDDEN ->
          headers.set(
              HttpHeaderNames.WWW_AUTHENTICATE, CHALLENGE + ", error=\"insufficient_scope\"");
      // RFC 5789 §2.2
      case UNSUPPORTED_MEDIA_TYPE ->
          headers.set(HttpHeaderNames.ACCEPT_PATCH, MediaType.JSON.toString());
      // RFC 9110 §12.5.3
      case UNSUPPORTED_ENCODING -> headers.set(HttpHeaderNames.ACCEPT_ENCODING, "identity");
      default -> {}
    }
    return headers.build();
  }

  /// Returns the value of `Allow`, which a 405 response must have (RFC 9110 §15.5.6).
  static String allowedMethods(ServiceRequestContext context) {
    return HttpMethod.knownMethods().stream()
        .filter(method -> isRouted(context, method))
        .map(HttpMethod::name)
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private static boolean isRouted(ServiceRequestContext context, HttpMethod method) {
    // The server answers HEAD from the route for GET.
    HttpMethod routed = method == HttpMethod.HEAD ? HttpMethod.GET : method;
    RoutingContext request = context.routingContext().withMethod(routed);
    return context.config().virtualHost().serviceConfigs().stream()
        .anyMatch(service -> service.route().apply(request, false).isPresent());
  }
}

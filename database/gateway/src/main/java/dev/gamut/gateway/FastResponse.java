package dev.gamut.gateway;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.ResponseHeaders;

/// A complete response of the fast path, before the connection's protocol encodes it.
///
/// @param trailers empty except for a successful gRPC call
public record FastResponse(ResponseHeaders headers, HttpData content, HttpHeaders trailers) {
  /// Returns a response that consists of headers only.
  public static FastResponse of(ResponseHeaders headers) {
    return new FastResponse(headers, HttpData.empty(), HttpHeaders.of());
  }
}

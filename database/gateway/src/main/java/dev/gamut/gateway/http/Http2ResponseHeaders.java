package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.ResponseHeaders;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts the headers of one connection's responses for Netty's HTTP/2 encoder. Successful gRPC
/// responses share their headers and trailers, so the last conversion is reused, along with the
/// hash codes by which the encoder looks up each field. Not thread-safe.
@SuppressWarnings("ReferenceEquality")
final class Http2ResponseHeaders {
  /// Alternating names and values: those of [#lastHeaders], then those of the current request.
  private final List<AsciiString> fields = new ArrayList<>();

  private @Nullable ResponseHeaders lastHeaders;
  private AsciiString status = AsciiString.EMPTY_STRING;
  private int sharedCount;
  private @Nullable HttpHeaders lastTrailers;
  private Http2Headers convertedTrailers = ReadOnlyHttp2Headers.trailers(false);

  /// Returns the status and the fields of [FastRequest#addHeaders].
  Http2Headers headers(FastRequest request, ResponseHeaders headers) {
    if (headers != lastHeaders) {
      lastHeaders = headers;
      status = AsciiString.of(headers.status().codeAsText());
      fields.clear();
      FastRequest.addSharedHeaders(headers, this::addField);
      sharedCount = fields.size();
    }
    request.addOwnHeaders(this::addField);
    AsciiString[] all = fields.toArray(AsciiString[]::new);
    fields.subList(sharedCount, all.length).clear();
    return ReadOnlyHttp2Headers.serverHeaders(false, status, all);
  }

  private void addField(CharSequence name, CharSequence value) {
    fields.add(AsciiString.of(name));
    fields.add(AsciiString.of(value));
  }

  Http2Headers trailers(HttpHeaders trailers) {
    if (trailers != lastTrailers) {
      lastTrailers = trailers;
      List<AsciiString> all = new ArrayList<>();
      trailers.forEach((name, value) -> all.addAll(List.of(name, AsciiString.of(value))));
      convertedTrailers = ReadOnlyHttp2Headers.trailers(false, all.toArray(AsciiString[]::new));
    }
    return convertedTrailers;
  }
}

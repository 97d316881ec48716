package dev.gamut.gateway.http;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.base.Utf8;
import dev.gamut.gateway.ApiException;
import java.io.ByteArrayOutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Parses the path segments and query parameters of a request from the exact bytes that were sent.
/// The HTTP server's own parser replaces invalid UTF-8, which would make different keys equal.
final class HttpRequestTarget {
  private static final int OTHERS_LENGTH_MAX = 200;

  private final List<String> segments = new ArrayList<>();
  private final Map<String, String> parameters = new TreeMap<>();
  private final Set<String> repeated = new TreeSet<>();

  /// Parses a request target.
  ///
  /// @param sent the path and query, with one character for each byte
  HttpRequestTarget(String sent) {
    int question = sent.indexOf('?');
    String path = question < 0 ? sent : sent.substring(0, question);
    int authority = path.startsWith("/") ? 0 : path.indexOf("://") + 3;
    for (String segment : path.substring(path.indexOf('/', authority)).split("/", -1)) {
      if (!segment.isEmpty()) {
        segments.add(segment);
      }
    }
    if (question >= 0) {
      for (String parameter : sent.substring(question + 1).split("&", -1)) {
        add(parameter);
      }
    }
  }

  private void add(String parameter) {
    int equals = parameter.indexOf('=');
    String name = equals < 0 ? parameter : parameter.substring(0, equals);
    String value = equals < 0 ? "" : parameter.substring(equals + 1);
    String decoded = decode(name, true).toUtf8();
    if (!decoded.isEmpty() && parameters.putIfAbsent(decoded, value) != null) {
      repeated.add(decoded);
    }
  }

  /// Returns a decoded path segment, or an empty string if the path is shorter.
  ///
  /// @param name describes the segment in error messages
  /// @param index the segment's position, from 0
  String segment(String name, int index) {
    return text(name, index < segments.size() ? segments.get(index) : "", false);
  }

  /// Returns a decoded query parameter, or null if it is absent.
  @Nullable String parameter(String name) {
    String value = parameters.get(name);
    return value == null ? null : text(name, value, true);
  }

  /// Rejects the request if it has a query parameter that is not in `names`, or the same parameter
  /// twice.
  void allowOnly(List<String> names) {
    for (String name : parameters.keySet()) {
      if (!names.contains(name)) {
        throw ApiException.invalid(
            Text.format(
                    "unknown parameter '%s'; this request accepts %s; conditions of a write"
                        + " are headers,",
                    name, names.isEmpty() ? "none" : String.join(", ", names))
                + " such as If-None-Match: *");
      }
    }
    allowOnce(names);
  }

  /// Rejects the request if it has one of these query parameters twice.
  void allowOnce(List<String> names) {
    for (String name : repeated) {
      if (names.contains(name)) {
        throw ApiException.invalid("the parameter '" + name + "' is specified twice");
      }
    }
  }

  /// Returns the names of the query parameters that are not in `names`, as a header value:
  /// percent-encoded, and truncated if long. Empty if there are none.
  String others(List<String> names) {
    if (parameters.isEmpty()) {
      return "";
    }
    String others =
        parameters.keySet().stream()
            .filter(name -> !names.contains(name))
            .map(name -> URLEncoder.encode(name, StandardCharsets.UTF_8))
            .collect(Collectors.joining(", "));
    return others.length() <= OTHERS_LENGTH_MAX
        ? others
        : others.substring(0, OTHERS_LENGTH_MAX) + "...";
  }

  private static String text(String name, String sent, boolean isQuery) {
    Bytes bytes = decode(sent, isQuery);
    int invalid = Utf8.indexOfInvalid(bytes);
    if (invalid >= 0) {
      throw ApiException.invalid(
          Text.format(
                  "%s is not valid UTF-8: byte %d is 0x%02x; percent-encode the UTF-8"
                      + " bytes, or send arbitrary",
                  name, invalid, bytes.get(invalid))
              + " bytes in base64url with ?encoding=base64url");
    }
    return bytes.toUtf8();
  }

  /// Decodes percent-encoding. The HTTP server has already rejected any `%` that is not followed by
  /// two hexadecimal digits.
  private static Bytes decode(String sent, boolean isQuery) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(sent.length());
    for (int i = 0; i < sent.length(); i++) {
      char c = sent.charAt(i);
      if (c == '%' && i + 2 < sent.length()) {
        out.write(
            Character.digit(sent.charAt(i + 1), 16) << 4 | Character.digit(sent.charAt(i + 2), 16));
        i += 2;
      } else {
        out.write(isQuery && c == '+' ? ' ' : c);
      }
    }
    return Bytes.wrap(out.toByteArray());
  }
}

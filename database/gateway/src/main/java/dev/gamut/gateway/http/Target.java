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
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The target of a request line, byte for byte as it was sent: the segments of its path, and the
/// parameters behind the `?`. The HTTP server's own reading replaces what is not UTF-8, and so
/// makes different keys one.
final class Target {
  private static final int OTHERS_LENGTH_MAX = 200;

  private final List<String> segments = new ArrayList<>();
  private final Map<String, String> parameters = new TreeMap<>();
  private @Nullable String repeated;

  /// @param sent path and query; each character stands for a byte
  Target(String sent) {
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
      repeated = decoded;
    }
  }

  /// @param index from 0, in the path
  String segment(String name, int index) {
    return text(name, index < segments.size() ? segments.get(index) : "", false);
  }

  /// Null when it is not there.
  @Nullable String parameter(String name) {
    String value = parameters.get(name);
    return value == null ? null : text(name, value, true);
  }

  /// Refuses parameters that a write does not know.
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
    if (repeated != null) {
      throw ApiException.invalid("the parameter '" + repeated + "' is specified twice");
    }
  }

  /// The names of all parameters but these, for a header: percent-encoded, and cut when there are
  /// many. Empty when there are none.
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

  /// The server has refused a `%` without two digits.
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

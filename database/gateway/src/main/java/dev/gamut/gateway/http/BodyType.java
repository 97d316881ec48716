package dev.gamut.gateway.http;

import com.linecorp.armeria.common.MediaType;
import dev.gamut.base.Bytes;
import dev.gamut.gateway.ApiException;
import dev.gamut.model.JsonSyntax;
import dev.gamut.model.Refusal;
import dev.gamut.model.Value;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Classifies the body of a `PUT` by its content type. Only a JSON type is stored as a document.
/// That must not change, because applications compare values that they stored as text byte for
/// byte.
enum BodyType {
  JSON,
  /// The content type `application/octet-stream`, with which a caller clearly intends bytes.
  BYTES,
  /// Any other content type, or none. By default, curl, `fetch` and Python's `requests` send JSON
  /// this way, so the caller may have intended a document.
  OTHER;

  private static final String NOTE =
      "stored as bytes, which are not indexed: to store a document, send the header"
          + " content-type: application/json";

  private static final Set<String> CHANGES =
      Set.of(
          "application/json",
          "text/json",
          "text/plain",
          "application/x-www-form-urlencoded",
          "application/octet-stream");

  static BodyType of(@Nullable MediaType type) {
    if (type == null) {
      return OTHER;
    }
    boolean isJson = type.subtype().equals("json") || type.subtype().endsWith("+json");
    return isJson ? JSON : type.is(MediaType.OCTET_STREAM) ? BYTES : OTHER;
  }

  /// Rejects a `PATCH` whose content type specifies another patch format (RFC 5789 §2.2), such as a
  /// JSON merge patch (RFC 7396). Content types that HTTP libraries send by default are treated as
  /// JSON.
  static void requireChange(@Nullable MediaType type) {
    if (type != null && !CHANGES.contains(type.type() + "/" + type.subtype())) {
      throw ApiException.of(
          Refusal.UNSUPPORTED_MEDIA_TYPE,
          "the content type %s/%s is not supported for a change",
          type.type(),
          type.subtype());
    }
  }

  Value.Kind kind() {
    return this == JSON ? Value.Kind.DOCUMENT : Value.Kind.BYTES;
  }

  /// Returns a hint for the response if a body looks like JSON but was sent without a JSON content
  /// type, so that it is not stored as a document. Otherwise returns an empty string.
  String note(Bytes body) {
    return this == OTHER && isObjectOrList(body) ? NOTE : "";
  }

  private static boolean isObjectOrList(Bytes body) {
    int at = 0;
    while (at < body.length() && body.get(at) <= ' ' && body.get(at) >= 0) {
      at++;
    }
    return at < body.length()
        && (body.get(at) == '{' || body.get(at) == '[')
        && JsonSyntax.fault(body) == null;
  }
}

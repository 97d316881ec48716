package dev.gamut.gateway.http;

import com.linecorp.armeria.common.MediaType;
import dev.gamut.base.Bytes;
import dev.gamut.gateway.ApiException;
import dev.gamut.model.JsonSyntax;
import dev.gamut.model.Refusal;
import dev.gamut.model.Value;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The kind of a `PUT`'s body, by its content type. Only a JSON type makes a document of it, as in
/// every release: programs compare what they stored as text with text.
enum BodyType {
  JSON,
  /// `application/octet-stream`, of which nobody expects a document.
  BYTES,
  /// Any other or none: curl, `fetch` and Python's `requests` send JSON so, unless they are told.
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

  /// Refuses the body of a `PATCH` that is in another format for changes, such as a JSON merge
  /// patch (RFC 7396): the type says what the change is (RFC 5789 §2.2). Types that programs send
  /// without being told are taken for JSON.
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

  /// For the caller who may have meant a document; empty for others.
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

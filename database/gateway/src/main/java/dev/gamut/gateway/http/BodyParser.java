package dev.gamut.gateway.http;

import dev.gamut.base.Bytes;
import dev.gamut.gateway.ApiException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.util.JsonParserDelegate;

/// Parses a JSON request body, but leaves the documents in it unparsed. The value of a field such
/// as `document` becomes a slice of the body, so it is preserved exactly and needs no tree.
///
/// All other values are counted against a limit. An empty object takes two characters in JSON but a
/// hundred bytes in memory, so a tree could be much larger than the body.
final class BodyParser extends JsonParserDelegate {
  /// The maximum length of a number outside documents. The longest valid ones are amounts, with 38
  /// digits.
  private static final int NUMBER_LENGTH_MAX = 48;

  private static final int VALUES_MAX = 64;
  private static final int VALUES_PER_ELEMENT_MAX = 16;

  private final byte[] body;
  private final int elementsMax;
  private final List<String> documentNames;
  private long valuesLeft;
  private boolean isDocumentNext;

  /// The bytes of the current token if it is an unparsed document; otherwise null.
  private @Nullable Bytes document;

  /// Wraps a parser of `body`.
  ///
  /// @param elementsMax the maximum length of any array outside documents
  /// @param documentNames the names of the fields whose values are documents
  BodyParser(JsonParser parser, byte[] body, int elementsMax, List<String> documentNames) {
    super(parser);
    this.documentNames = documentNames;
    this.body = body;
    this.elementsMax = elementsMax;
    this.valuesLeft = VALUES_MAX + (long) elementsMax * VALUES_PER_ELEMENT_MAX;
  }

  @Override
  public @Nullable String nextName() {
    document = null;
    String name = delegate.nextName();
    isDocumentNext = name != null && documentNames.contains(name);
    return name;
  }

  @Override
  public @Nullable JsonToken nextToken() {
    document = null;
    JsonToken token = delegate.nextToken();
    if (!isDocumentNext) {
      count(token);
      if (token != null && token.isNumeric() && delegate.getStringLength() > NUMBER_LENGTH_MAX) {
        throw ApiException.invalid("a number is longer than " + NUMBER_LENGTH_MAX + " characters");
      }
      return token;
    }
    isDocumentNext = false;
    int from = (int) delegate.currentTokenLocation().getByteOffset();
    delegate.skipChildren();
    delegate.finishToken();
    int to = (int) delegate.currentLocation().getByteOffset();
    document = Bytes.wrap(body, from, to - from);
    return JsonToken.VALUE_EMBEDDED_OBJECT;
  }

  private void count(@Nullable JsonToken token) {
    if (token == null || token.isStructEnd()) {
      return;
    }
    if (--valuesLeft < 0) {
      throw ApiException.tooMuch("the body contains too many JSON values");
    }
    TokenStreamContext inside = delegate.streamReadContext();
    TokenStreamContext list = token.isStructStart() ? inside.getParent() : inside;
    if (list != null && list.inArray() && list.getCurrentIndex() >= elementsMax) {
      throw ApiException.tooMuch(
          "a list in the body has more than %d elements, which is the limit", elementsMax);
    }
  }

  @Override
  public int currentTokenId() {
    return document == null ? delegate.currentTokenId() : JsonToken.VALUE_EMBEDDED_OBJECT.id();
  }

  @Override
  public @Nullable Object getEmbeddedObject() {
    return document;
  }
}

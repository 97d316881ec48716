package dev.gamut.gateway.http;

import dev.gamut.base.Bytes;
import dev.gamut.gateway.ApiException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.util.JsonParserDelegate;

/// Reads the JSON of a request, and leaves the documents in it as they are: what stands behind
/// `document`, or another name, becomes a slice of the body. So nothing in it is changed, and no
/// tree is made of it.
///
/// The rest is counted while it is read: an empty object has two characters, and a hundred bytes in
/// memory, and so a tree could grow much larger than its body.
final class BodyParser extends JsonParserDelegate {
  /// Longer than any number that a request has beside its documents: amounts have 38 digits.
  private static final int NUMBER_LENGTH_MAX = 48;

  private static final int VALUES_MAX = 64;
  private static final int VALUES_PER_ELEMENT_MAX = 16;

  private final byte[] body;
  private final int elementsMax;
  private final List<String> documentNames;
  private long valuesLeft;
  private boolean isDocumentNext;

  /// When it is the current token.
  private @Nullable Bytes document;

  /// @param elementsMax of any list outside of documents
  /// @param documentNames what a document stands behind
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

package dev.gamut.fuzz;

import dev.gamut.base.Bytes;
import dev.gamut.model.Limits;
import java.io.StringWriter;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;

/// A document as Jackson reads it.
///
/// @param compact the document without white space, and with different escapes where possible
/// @param hasLoneSurrogate whether a string contains an escape for half of a surrogate pair
public record ReferenceJson(String compact, boolean hasLoneSurrogate) {
  private static final JsonMapper JACKSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                  .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(Limits.DOCUMENT_DEPTH_MAX)
                          .maxNumberLength(Integer.MAX_VALUE)
                          .maxNameLength(Integer.MAX_VALUE)
                          .build())
                  .build())
          .build();

  /// Returns null unless the input is exactly one JSON value in UTF-8, within the depth limit.
  public static @Nullable ReferenceJson parse(Bytes input) {
    if (!Inputs.isUtf8(input)) {
      return null;
    }
    StringWriter compact = new StringWriter();
    boolean hasLoneSurrogate = false;
    try (JsonParser in = JACKSON.createParser(input.toUtf8());
        JsonGenerator out = JACKSON.createGenerator(compact)) {
      do {
        JsonToken token = in.nextToken();
        if (token == null) {
          return null;
        }
        hasLoneSurrogate |= in.getString().codePoints().anyMatch(ReferenceJson::isSurrogate);
        if (token.isNumeric()) {
          out.writeNumber(in.getString());
        } else {
          out.copyCurrentEvent(in);
        }
      } while (!in.streamReadContext().inRoot());
      out.flush();
      return in.nextToken() == null
          ? new ReferenceJson(compact.toString(), hasLoneSurrogate)
          : null;
    } catch (JacksonException _) {
      return null;
    }
  }

  private static boolean isSurrogate(int codePoint) {
    return Character.getType(codePoint) == Character.SURROGATE;
  }
}

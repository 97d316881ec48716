package dev.gamut.schema;

import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/// A JSON tree that keeps what the usual ones lose: the text of numbers, and repeated field names.
public sealed interface JsonValue {
  /// Accepts names and numbers of any length, and the extensions of JSON that DuckDB writes.
  JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS, JsonReadFeature.ALLOW_TRAILING_COMMA)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .build();

  enum Literal implements JsonValue {
    NULL,
    TRUE,
    FALSE
  }

  record JsonString(String text) implements JsonValue {}

  record JsonNumber(String text) implements JsonValue {}

  record JsonArray(List<JsonValue> elements) implements JsonValue {}

  record JsonObject(List<Member> members) implements JsonValue {}

  record Member(FieldName name, JsonValue value) {
    public Member(String name, JsonValue value) {
      this(new FieldName(name, 0), value);
    }
  }

  /// Identifies a field within its object.
  ///
  /// @param repeats how many later fields of the object have the same name
  record FieldName(String text, int repeats) implements Serializable {}

  static JsonValue parse(Bytes json) {
    return parse(json.toUtf8());
  }

  static JsonValue parse(String json) {
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), json)) {
      return read(parser, parser.nextToken());
    }
  }

  /// Converts the text of a number. Infinity and NaN, which JSON lacks, become strings.
  static JsonValue number(String text) {
    if (!Character.isDigit(text.charAt(text.length() - 1))) {
      return new JsonString(text);
    }
    // DuckDB omits the zero before the point where a DECIMAL has no integer digits.
    return new JsonNumber(
        text.startsWith(".")
            ? "0" + text
            : text.startsWith("-.") ? "-0" + text.substring(1) : text);
  }

  private static JsonValue read(JsonParser parser, JsonToken token) {
    return switch (token) {
      case START_OBJECT -> readObject(parser);
      case START_ARRAY -> {
        List<JsonValue> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          elements.add(read(parser, parser.currentToken()));
        }
        yield new JsonArray(elements);
      }
      case VALUE_STRING -> new JsonString(parser.getString());
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(parser.getString());
      case VALUE_TRUE -> Literal.TRUE;
      case VALUE_FALSE -> Literal.FALSE;
      default -> Literal.NULL;
    };
  }

  private static JsonObject readObject(JsonParser parser) {
    List<Member> members = new ArrayList<>();
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      String name = parser.currentName();
      members.add(new Member(name, read(parser, parser.nextToken())));
    }
    Map<String, Integer> seen = new HashMap<>();
    for (int i = members.size() - 1; i >= 0; i--) {
      Member member = members.get(i);
      int repeats = seen.merge(member.name().text(), 1, Integer::sum) - 1;
      if (repeats > 0) {
        members.set(i, new Member(new FieldName(member.name().text(), repeats), member.value()));
      }
    }
    return new JsonObject(members);
  }

  /// Returns the value as JSON text without white space.
  default String toJson() {
    StringBuilder json = new StringBuilder();
    append(json, this);
    return json.toString();
  }

  private static void append(StringBuilder json, JsonValue value) {
    switch (value) {
      case Literal.NULL -> json.append("null");
      case Literal.TRUE -> json.append("true");
      case Literal.FALSE -> json.append("false");
      case JsonString(String text) -> json.append(Json.write(text));
      case JsonNumber(String text) -> json.append(text);
      case JsonArray(List<JsonValue> elements) -> {
        json.append('[');
        for (int i = 0; i < elements.size(); i++) {
          append(json.append(i == 0 ? "" : ","), elements.get(i));
        }
        json.append(']');
      }
      case JsonObject(List<Member> members) -> {
        json.append('{');
        for (int i = 0; i < members.size(); i++) {
          json.append(i == 0 ? "" : ",").append(Json.write(members.get(i).name().text()));
          append(json.append(':'), members.get(i).value());
        }
        json.append('}');
      }
    }
  }
}

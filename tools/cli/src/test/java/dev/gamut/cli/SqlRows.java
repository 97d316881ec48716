package dev.gamut.cli;

import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// A canonical form for items and for rows of `gamut sql`. It ignores only the differences that
/// `docs/how-to/develop/sql.md` specifies: the order and suffixes of columns, `_extra`, null
/// fields, and the scale of numbers.
public final class SqlRows {
  private static final JsonFactory JSON = new JsonFactory();

  private SqlRows() {}

  /// Returns the canonical form of the row that a value should become.
  public static String ofItem(Key key, Value value) {
    List<String> fields = new ArrayList<>();
    addBytes(fields, "_key", "_key_is_base64", key.partitionKey());
    if (!key.sortKey().isEmpty()) {
      addBytes(fields, "_sort", "_sort_is_base64", key.sortKey());
    }
    if (value.kind() == Value.Kind.DOCUMENT) {
      String json = value.asText().strip();
      fields.addAll(fields(json.startsWith("{") ? json : "{\"value\":" + json + "}"));
    } else {
      addBytes(fields, "value", "_value_is_base64", value.bytes());
    }
    return object(fields);
  }

  /// Returns the canonical form of a line of `--output json`.
  public static String ofLine(String json) {
    return object(fields(json));
  }

  private static void addBytes(List<String> fields, String name, String flag, Bytes bytes) {
    boolean isText = Bytes.utf8(bytes.toUtf8()).equals(bytes);
    String text = isText ? bytes.toUtf8() : Base64.getEncoder().encodeToString(bytes.toByteArray());
    fields.add(Json.write(name) + ":" + Json.write(text));
    if (!isText) {
      fields.add(Json.write(flag) + ":true");
    }
  }

  private static List<String> fields(String json) {
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json)) {
      parser.nextToken();
      return fields(parser);
    }
  }

  private static List<String> fields(JsonParser parser) {
    List<String> fields = new ArrayList<>();
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      String name = parser.currentName().replaceFirst("_\\d+$", "").replace('\0', '_');
      if (parser.nextToken() == JsonToken.START_OBJECT && name.equals("_extra")) {
        fields.addAll(fields(parser));
      } else if (parser.currentToken() != JsonToken.VALUE_NULL) {
        fields.add(Json.write(name) + ":" + value(parser));
      }
    }
    return fields;
  }

  private static String value(JsonParser parser) {
    return switch (parser.currentToken()) {
      case START_OBJECT -> object(fields(parser));
      case START_ARRAY -> {
        List<String> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          elements.add(value(parser));
        }
        yield elements.toString();
      }
      case VALUE_STRING -> Json.write(parser.getString());
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT ->
          new BigDecimal(parser.getString()).stripTrailingZeros().toString();
      default -> parser.getString();
    };
  }

  private static String object(List<String> fields) {
    return "{" + String.join(",", fields.stream().sorted().toList()) + "}";
  }
}

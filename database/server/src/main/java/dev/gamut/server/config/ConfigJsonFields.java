package dev.gamut.server.config;

import dev.gamut.base.Text;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// The fields of one JSON object of a file, read with errors that name file, field and expectation.
///
/// @param place before a field's name in messages: `nodes[1].`, or empty at the top
public record ConfigJsonFields(Path file, String place, JsonNode node) {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /// The object that a file holds.
  public static ConfigJsonFields read(Path file) throws IOException {
    try {
      return new ConfigJsonFields(file, "", tree(Files.readString(file)));
    } catch (NoSuchFileException missing) {
      throw new ConfigException(file + ": file not found", missing);
    } catch (CharacterCodingException binary) {
      throw new ConfigException(file + ": not valid JSON: the file is not UTF-8 text", binary);
    } catch (JacksonException malformed) {
      throw new ConfigException(
          Text.format(
              "%s: line %d, column %d: %s",
              file,
              malformed.getLocation().getLineNr(),
              malformed.getLocation().getColumnNr(),
              reason(malformed)),
          malformed);
    }
  }

  /// Without the hint at a source, of which the parser says nothing here.
  private static String reason(JacksonException malformed) {
    return String.valueOf(malformed.getOriginalMessage()).replaceAll(" \\(start marker .*", "");
  }

  /// The one value of a text; a missing node for an empty one. Jackson's mapper would do the same,
  /// but takes a command a fifth of its time to get ready.
  private static JsonNode tree(String text) throws JacksonException {
    try (JsonParser parser = new JsonFactory().createParser(ObjectReadContext.empty(), text)) {
      JsonToken first = parser.nextToken();
      JsonNode root = first == null ? NODES.missingNode() : value(parser, first);
      if (parser.nextToken() != null) {
        throw new StreamReadException(parser, "unexpected content after the value");
      }
      return root;
    }
  }

  private static JsonNode value(JsonParser parser, JsonToken token) {
    return switch (token) {
      case START_OBJECT -> object(parser);
      case START_ARRAY -> array(parser);
      case VALUE_STRING -> StringNode.valueOf(parser.getString());
      case VALUE_NUMBER_INT -> NODES.numberNode(parser.getBigIntegerValue());
      case VALUE_NUMBER_FLOAT -> NODES.numberNode(parser.getDecimalValue());
      case VALUE_TRUE -> NODES.booleanNode(true);
      case VALUE_FALSE -> NODES.booleanNode(false);
      case VALUE_NULL -> NODES.nullNode();
      case END_OBJECT, END_ARRAY, PROPERTY_NAME, VALUE_EMBEDDED_OBJECT, NOT_AVAILABLE ->
          throw new StreamReadException(parser, "expected a value");
    };
  }

  private static ObjectNode object(JsonParser parser) {
    ObjectNode object = NODES.objectNode();
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      String name = parser.currentName();
      object.set(name, value(parser, parser.nextToken()));
    }
    return object;
  }

  private static ArrayNode array(JsonParser parser) {
    ArrayNode array = NODES.arrayNode();
    for (JsonToken next = parser.nextToken();
        next != JsonToken.END_ARRAY;
        next = parser.nextToken()) {
      array.add(value(parser, next));
    }
    return array;
  }

  /// Refuses what is no object, and names that nobody knows.
  public void allow(List<String> names) throws ConfigException {
    if (!node.isObject()) {
      String where = place.isEmpty() ? "" : place.substring(0, place.length() - 1) + " ";
      throw new ConfigException(Text.format("%s: %smust be an object {…}", file, where));
    }
    for (String name : node.propertyNames()) {
      if (!names.contains(name)) {
        throw new ConfigException(
            Text.format(
                "%s: unknown field %s%s; valid fields are %s",
                file, place, name, String.join(", ", names)));
      }
    }
  }

  public String text(String name) throws ConfigException {
    JsonNode value = required(name);
    if (!value.isString() || value.asString().isBlank()) {
      throw wrong(name, "a string");
    }
    return value.asString();
  }

  public int integer(String name) throws ConfigException {
    JsonNode value = required(name);
    if (!value.isIntegralNumber() || !value.canConvertToInt()) {
      throw wrong(name, "an integer");
    }
    return value.asInt();
  }

  public boolean bool(String name) throws ConfigException {
    JsonNode value = required(name);
    if (!value.isBoolean()) {
      throw wrong(name, "true or false");
    }
    return value.asBoolean();
  }

  public boolean has(String name) {
    return node.has(name);
  }

  public ConfigJsonFields object(String name) throws ConfigException {
    JsonNode value = required(name);
    if (!value.isObject()) {
      throw wrong(name, "an object {…}");
    }
    return new ConfigJsonFields(file, place + name + ".", value);
  }

  public List<ConfigJsonFields> list(String name) throws ConfigException {
    JsonNode value = required(name);
    if (!value.isArray()) {
      throw wrong(name, "a list […]");
    }
    List<ConfigJsonFields> elements = new ArrayList<>();
    for (int i = 0; i < value.size(); i++) {
      elements.add(
          new ConfigJsonFields(file, Text.format("%s%s[%d].", place, name, i), value.get(i)));
    }
    return elements;
  }

  public List<String> texts(String name) throws ConfigException {
    JsonNode value = required(name);
    List<String> texts = new ArrayList<>();
    for (JsonNode element : value) {
      texts.add(element.asString());
    }
    if (!value.isArray() || !value.valueStream().allMatch(JsonNode::isString)) {
      throw wrong(name, "a list of strings");
    }
    return texts;
  }

  public ConfigException wrong(String name, String expected) {
    return new ConfigException(
        Text.format("%s: %s%s must be %s, but is %s", file, place, name, expected, node.get(name)));
  }

  private JsonNode required(String name) throws ConfigException {
    JsonNode value = node.get(name);
    if (value == null) {
      throw new ConfigException(Text.format("%s: %s%s is missing", file, place, name));
    }
    return value;
  }
}

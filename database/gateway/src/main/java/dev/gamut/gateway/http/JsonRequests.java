package dev.gamut.gateway.http;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.ApiFormats;
import dev.gamut.model.Condition;
import dev.gamut.model.JsonSyntax;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.TimeToLive;
import dev.gamut.model.Value;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.POJONode;

/// Parses JSON request bodies. An unknown field is an error, because a misspelled condition must
/// not result in an unconditional write.
final class JsonRequests {
  /// The extra nesting depth that a request body may have beyond a document's limit, because
  /// batches and transactions wrap their documents in a few levels.
  private static final int WRAPPING = 6;

  private static final JsonMapper BODIES =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNumberLength(Integer.MAX_VALUE).build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
          .build();

  /// A JSON reader that preserves all digits of numbers.
  private static final ObjectReader EXACT =
      BODIES.reader(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  private JsonRequests() {}

  /// Parses a request body that must be a JSON object. Fields named `document` remain unparsed.
  ///
  /// @param elementsMax the maximum length of any array outside documents
  static JsonNode object(byte[] body, int elementsMax) {
    return object(body, elementsMax, "document");
  }

  /// Parses a request body that must be a JSON object.
  ///
  /// @param documentNames the fields whose values remain unparsed, for [#document]
  static JsonNode object(byte[] body, int elementsMax, String... documentNames) {
    String fault = JsonSyntax.fault(Bytes.wrap(body), Limits.DOCUMENT_DEPTH_MAX + WRAPPING);
    if (fault != null) {
      throw ApiException.invalid("the body is not valid JSON: " + fault);
    }
    try (JsonParser parser =
        new BodyParser(BODIES.createParser(body), body, elementsMax, List.of(documentNames))) {
      JsonNode node = tree("the body", () -> EXACT.readTree(parser));
      if (node == null || !node.isObject()) {
        throw ApiException.invalid("the body is not a JSON object");
      }
      return node;
    }
  }

  /// Builds the tree of syntactically valid JSON. Reports duplicate fields and out-of-range numbers
  /// as an invalid request.
  private static JsonNode tree(String name, Supplier<JsonNode> reader) {
    try {
      return reader.get();
    } catch (JacksonException e) {
      // Behind that it names the parser's own classes.
      String reason = String.valueOf(e.getOriginalMessage()).replaceFirst(" for `.*", "");
      throw ApiException.invalid(name + " cannot be parsed: " + reason);
    } catch (NumberFormatException _) {
      throw ApiException.invalid(name + " contains a number whose exponent is out of range");
    }
  }

  /// Parses a JSON array of strings, numbers and booleans.
  static List<Object> scalars(String name, byte[] json) {
    String fault = JsonSyntax.fault(Bytes.wrap(json));
    if (fault != null) {
      throw ApiException.invalid(name + " is not valid JSON: " + fault);
    }
    List<Object> scalars = new ArrayList<>();
    for (JsonNode each : tree(name, () -> EXACT.readTree(json))) {
      scalars.add(scalar(name, each));
    }
    return scalars;
  }

  /// Returns a string, number or boolean.
  static Object scalar(String name, JsonNode node) {
    if (node.isString()) {
      return node.stringValue();
    }
    if (node.isBoolean()) {
      return node.booleanValue();
    }
    if (node.isNumber()) {
      return node.decimalValue();
    }
    throw ApiException.invalid(
        name + " contains " + node + ", which is not a string, number or boolean");
  }

  /// Returns the value with the TTL from the `ttl` field of `owner`, or unchanged if there is no
  /// such field.
  static Value kept(JsonNode owner, Value value) {
    return owner.has("ttl") ? value.expiringAfter(ttl(text(owner, "ttl"))) : value;
  }

  /// Parses a time to live (TTL). A result of zero means that the item never expires.
  static Duration ttl(String text) {
    return ApiException.reading("ttl: ", () -> TimeToLive.parse(text));
  }

  static void allow(JsonNode object, List<String> names) {
    for (String name : object.propertyNames()) {
      if (!names.contains(name)) {
        throw ApiException.invalid(
            "unknown field '" + name + "'; valid fields are " + String.join(", ", names));
      }
    }
  }

  static String text(JsonNode object, String name) {
    JsonNode node = object.get(name);
    if (node == null || !node.isString()) {
      throw ApiException.invalid(
          node != null && node.isNull()
              ? "'" + name + "' is null: specify a string or omit it"
              : "'" + name + "' is missing or not a string");
    }
    return node.stringValue();
  }

  static String textOr(JsonNode object, String name, String otherwise) {
    return object.has(name) ? text(object, name) : otherwise;
  }

  static long number(JsonNode object, String name) {
    JsonNode node = object.get(name);
    if (node == null) {
      return 0;
    }
    if (!node.isIntegralNumber() || !node.canConvertToLong()) {
      throw ApiException.invalid("'" + name + "' is not an integer");
    }
    return node.longValue();
  }

  /// Returns a field that must be a positive integer, or 0 if it is absent.
  static long count(JsonNode object, String name) {
    long count = number(object, name);
    if (count < 1 && object.has(name)) {
      throw ApiException.invalid(
          "'" + name + "' is " + count + ", but must be at least 1; omit it for the default");
    }
    return count;
  }

  static List<JsonNode> list(JsonNode object, String name) {
    JsonNode node = object.get(name);
    if (node == null || !node.isArray()) {
      throw ApiException.invalid("'" + name + "' is missing or not a list");
    }
    return List.copyOf(node.values());
  }

  static Key key(JsonNode object) {
    if (object.isString()) {
      return Key.of(object.stringValue());
    }
    if (!object.isObject()) {
      throw ApiException.invalid(
          "a key is " + object + ", but must be a string or an object with 'key' and 'sort'");
    }
    if (!object.has("key") && !object.has("keyBase64")) {
      throw ApiException.invalid("an item requires 'key' or 'keyBase64'");
    }
    return new Key(bytes(object, "key"), bytes(object, "sort"));
  }

  /// Returns the field `name` or `nameBase64`, or no bytes if both are absent.
  static Bytes bytes(JsonNode object, String name) {
    String coded = name + "Base64";
    if (object.has(name) && object.has(coded)) {
      throw ApiException.invalid(Text.format("specify only one of '%s' and '%s'", name, coded));
    }
    return object.has(coded)
        ? base64(coded, text(object, coded))
        : Bytes.utf8(textOr(object, name, ""));
  }

  private static Bytes base64(String name, String text) {
    return ApiException.reading(
        name + " is not base64: ", () -> Bytes.wrap(Base64.getDecoder().decode(text)));
  }

  /// Returns the bytes of a field that was left unparsed as a document, or null if it is absent.
  static @Nullable Bytes document(JsonNode object, String name) {
    return object.get(name) instanceof POJONode document && document.getPojo() instanceof Bytes json
        ? json
        : null;
  }

  static JsonParser parser(Bytes json) {
    return BODIES.createParser(json.array(), json.offset(), json.length());
  }

  /// Returns JSON without unnecessary whitespace and escapes. Numbers retain all their digits.
  static String compact(Bytes json) {
    StringWriter out = new StringWriter();
    try (JsonParser in = parser(json);
        JsonGenerator generator = BODIES.createGenerator(out)) {
      for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
        if (token.isNumeric()) {
          generator.writeNumber(in.getString());
        } else {
          generator.copyCurrentEvent(in);
        }
      }
    }
    return out.toString();
  }

  /// Parses an item's value from an object that must have exactly one of the fields `document`,
  /// `text` and `base64`.
  static Value value(JsonNode object) {
    int given = 0;
    for (String name : List.of("document", "text", "base64")) {
      given += object.has(name) ? 1 : 0;
    }
    if (given != 1) {
      throw ApiException.invalid(
          "a value must have exactly one of 'document', 'text' and 'base64'");
    }
    Bytes document = document(object, "document");
    if (document != null) {
      return new Value(Value.Kind.DOCUMENT, document);
    }
    return Value.bytes(
        object.has("text")
            ? Bytes.utf8(text(object, "text"))
            : base64("base64", text(object, "base64")));
  }

  /// Parses a write's condition from the field `ifAbsent`, `ifPresent`, `ifVersion` or `context`.
  /// The field `fencedBy` can be combined with any of them.
  static Condition condition(JsonNode object) {
    Condition ofItem = conditionOfItem(object);
    return object.has("fencedBy") ? ApiFormats.fenced(text(object, "fencedBy"), ofItem) : ofItem;
  }

  private static Condition conditionOfItem(JsonNode object) {
    boolean absent = flag(object, "ifAbsent");
    boolean present = flag(object, "ifPresent");
    boolean hasVersion = object.has("ifVersion");
    boolean hasContext = object.has("context");
    int given = (absent ? 1 : 0) + (present ? 1 : 0) + (hasVersion ? 1 : 0) + (hasContext ? 1 : 0);
    if (given > 1) {
      throw ApiException.invalid(
          "specify only one of 'ifAbsent', 'ifPresent', 'ifVersion' and 'context'");
    }
    if (hasContext) {
      return ApiFormats.seen(text(object, "context"));
    }
    if (hasVersion) {
      return new Condition.VersionIs(ApiFormats.version(text(object, "ifVersion")));
    }
    if (present) {
      return new Condition.Present();
    }
    return absent ? new Condition.Absent() : new Condition.Always();
  }

  static boolean flag(JsonNode object, String name) {
    JsonNode node = object.get(name);
    if (node != null && !node.isBoolean()) {
      throw ApiException.invalid("'" + name + "' is not true or false");
    }
    return node != null && node.booleanValue();
  }

  /// Adds to a write's condition the fencing token from the query parameter `fenced-by`, if
  /// present.
  static Condition fenced(ReceivedHttpRequest exchange, Condition condition) {
    return exchange.hasQuery("fenced-by")
        ? ApiFormats.fenced(exchange.query("fenced-by"), condition)
        : condition;
  }
}

package dev.gamut.conformance.model;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.client.Codec;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// One call of the model, with its arguments converted to the client's types.
record Request(JsonNode json, Random random) {
  /// A limit for waits that are expected to succeed.
  static final Duration PATIENCE = Duration.ofSeconds(60);

  <T> Choice<T> either(Supplier<T> way) {
    return new Choice<T>(random).or(way);
  }

  boolean has(String name) {
    return json.has(name);
  }

  /// Returns the names of the parameters in random order.
  List<String> shuffledNames() {
    List<String> names = new ArrayList<>(json.propertyNames());
    Collections.shuffle(names, random);
    return names;
  }

  boolean is(String name) {
    return json.path(name).asBoolean(false);
  }

  String text(String name) {
    return json.required(name).asString();
  }

  String op() {
    return text("op");
  }

  int number(String name) {
    return json.required(name).asInt();
  }

  BigDecimal decimal(String name) {
    return new BigDecimal(text(name));
  }

  Duration millis(String name) {
    return Duration.ofMillis(json.required(name).asLong());
  }

  Duration ttl() {
    return text("ttl").equals("never") ? Duration.ZERO : millis("ttl");
  }

  List<String> texts(String name) {
    return json.path(name).valueStream().map(JsonNode::asString).toList();
  }

  List<Request> parts(String name) {
    return json.path(name).valueStream().map(each -> new Request(each, random)).toList();
  }

  Bytes bytes(String name) {
    return hex(json.path(name));
  }

  private static Bytes hex(JsonNode text) {
    return Bytes.wrap(HexFormat.of().parseHex(text.asString("")));
  }

  static boolean isText(Bytes bytes) {
    return Bytes.utf8(bytes.toUtf8()).equals(bytes);
  }

  Key key() {
    return key(json.path("key"));
  }

  private Key key(JsonNode pair) {
    Bytes partition = hex(pair.path(0));
    Bytes sort = hex(pair.path(1));
    return either(() -> new Key(partition, sort))
        .or(sort.isEmpty(), () -> Key.of(partition))
        .or(sort.isEmpty() && isText(partition), () -> Key.of(partition.toUtf8()))
        .or(isText(partition) && isText(sort), () -> Key.of(partition.toUtf8(), sort.toUtf8()))
        .run();
  }

  List<Key> keys() {
    return json.path("keys").valueStream().map(this::key).toList();
  }

  /// Returns whether the overloads that take a string can address the key.
  boolean hasTextKey() {
    return key().sortKey().isEmpty() && isText(key().partitionKey());
  }

  String keyText() {
    return key().partitionKey().toUtf8();
  }

  Value value() {
    return value("value");
  }

  /// Returns a value, which may have been decoded and encoded again by the JSON codec.
  Value value(String name) {
    JsonNode given = json.path(name);
    if (given.has("bytes")) {
      Bytes bytes = hex(given.path("bytes"));
      return either(() -> Value.bytes(bytes))
          .or(isText(bytes), () -> Value.text(bytes.toUtf8()))
          .run();
    }
    String text = given.path("json").asString();
    Value value = Value.document(text);
    return either(() -> value)
        .or(!text.equals("null"), () -> recode(Codec.json(Object.class), value))
        .or(() -> recode(Codec.json(JsonNode.class), value))
        .or(text.startsWith("["), () -> recode(Codec.jsonList(Object.class), value))
        .or(text.startsWith("{"), () -> recode(Codec.jsonMap(Object.class), value))
        .run();
  }

  private static <T> Value recode(Codec<T> codec, Value value) {
    return codec.encode(codec.decode(value));
  }

  static boolean isLong(BigDecimal number) {
    return BigDecimal.valueOf(number.longValue()).compareTo(number) == 0;
  }

  /// Converts JSON text to any Java type that represents it exactly.
  Object scalar(String text) {
    JsonNode node = ModelDriver.JSON.readTree(text);
    if (!node.isNumber()) {
      return node.isString() ? node.asString() : node.isBoolean() ? node.asBoolean() : node;
    }
    BigDecimal number = new BigDecimal(text);
    List<Number> exact =
        Stream.<Number>of(
                number,
                number.toBigInteger(),
                number.longValue(),
                number.intValue(),
                number.shortValue(),
                number.byteValue(),
                number.doubleValue(),
                number.floatValue())
            .filter(each -> !each.toString().contains("Infinity"))
            .filter(each -> new BigDecimal(each.toString()).compareTo(number) == 0)
            .toList();
    return exact.get(random.nextInt(exact.size()));
  }

  ChangePosition start() {
    ChangePosition parsed = ChangePosition.parse(text("start"));
    boolean isOfTable = parsed.kind() == ChangePosition.Kind.OF_TABLE;
    return either(() -> parsed)
        .or(isOfTable, () -> ChangePosition.of(parsed.table(), parsed.partitions()))
        .or(isOfTable, () -> reassemble(parsed, false))
        .or(isOfTable, () -> reassemble(parsed, true))
        .run();
  }

  private static ChangePosition reassemble(ChangePosition position, boolean hasWitnesses) {
    ChangePosition built = ChangePosition.of(position.table());
    for (var partition : position.partitions().keySet()) {
      ChangePosition part = position.of(partition);
      Bytes offset = requireNonNull(part.partitions().get(partition));
      built =
          hasWitnesses
              ? built.with(partition, offset, part.witnesses().get(partition))
              : built.with(partition, offset);
    }
    return built;
  }
}

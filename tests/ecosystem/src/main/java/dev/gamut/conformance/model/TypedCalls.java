package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;
import static dev.gamut.conformance.model.Responses.done;
import static dev.gamut.conformance.model.Responses.fields;
import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.client.Codec;
import dev.gamut.client.Document;
import dev.gamut.client.Documents;
import dev.gamut.client.KeyRange;
import dev.gamut.client.Scan;
import dev.gamut.model.Filter;
import dev.gamut.model.Key;
import dev.gamut.model.KeyEncoding;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import tools.jackson.databind.JsonNode;

/// Keys, fields and operands that are integers, dates, instants, UUIDs or tuples.
record TypedCalls(Request call, Client client) {
  private static final Codec<Entry> CODEC = Codec.sortableJson(Entry.class);
  private static final Map<String, Class<?>> TYPES =
      Map.of(
          "string", String.class,
          "integer", Long.class,
          "date", LocalDate.class,
          "instant", Instant.class,
          "uuid", UUID.class);

  record Entry(String name, long count, LocalDate day, Instant at, UUID id) {}

  Object run() {
    return switch (call.op()) {
      case "typed_put" -> done(() -> entries().put(key(), entry(call.json().path("record"))));
      case "typed_get" -> entries().get(key()).map(TypedCalls::report);
      case "typed_scan" -> scan();
      case "typed_query" -> query();
      default -> throw Responses.unsupported();
    };
  }

  private Documents<Entry> entries() {
    return client.table(call).as(CODEC);
  }

  private static Object value(JsonNode typed) {
    JsonNode value = typed.path("value");
    return switch (typed.path("type").asString()) {
      case "integer" -> Long.parseLong(value.asString());
      case "date" -> LocalDate.parse(value.asString());
      case "instant" -> OffsetDateTime.parse(value.asString()).toInstant();
      case "uuid" -> UUID.fromString(value.asString());
      case "tuple" -> value.valueStream().map(TypedCalls::value).toList();
      default -> value.asString();
    };
  }

  /// Returns a typed value. An instant may keep its time zone.
  private Object operand(JsonNode typed) {
    boolean isInstant = typed.path("type").asString().equals("instant");
    String text = typed.path("value").asString("");
    return call.either(() -> value(typed))
        .or(isInstant, () -> OffsetDateTime.parse(text))
        .or(isInstant, () -> OffsetDateTime.parse(text).toZonedDateTime())
        .run();
  }

  private String encoded(String name) {
    return call.has(name) ? KeyEncoding.encode(operand(call.json().path(name))) : "";
  }

  private Key key() {
    Object partition = operand(call.json().at("/key/0"));
    Object sort = operand(call.json().at("/key/1"));
    return call.either(() -> Key.typed(partition, sort))
        .or(() -> new Key(Key.typed(partition).partitionKey(), Key.typed(sort).partitionKey()))
        .or(() -> Key.of(KeyEncoding.encode(partition), KeyEncoding.encode(sort)))
        .run();
  }

  private static Entry entry(JsonNode fields) {
    return new Entry(
        (String) value(fields.path("name")),
        (Long) value(fields.path("count")),
        (LocalDate) value(fields.path("day")),
        (Instant) value(fields.path("at")),
        (UUID) value(fields.path("id")));
  }

  private static Object report(Entry entry) {
    return fields(
        "name", typed(entry.name()),
        "count", typed(entry.count()),
        "day", typed(entry.day()),
        "at", typed(entry.at()),
        "id", typed(entry.id()));
  }

  private static Object typed(Object value) {
    if (value instanceof List<?> tuple) {
      return fields("type", "tuple", "value", tuple.stream().map(TypedCalls::typed).toList());
    }
    String type =
        TYPES.entrySet().stream()
            .filter(each -> each.getValue().isInstance(value))
            .findFirst()
            .orElseThrow()
            .getKey();
    return fields("type", type, "value", value.toString());
  }

  private static Class<?> type(String name) {
    return requireNonNull(TYPES.get(name));
  }

  private Object decode(Bytes part) {
    return call.json().path("sort_type").isArray()
        ? KeyEncoding.decodeTuple(
            part, call.texts("sort_type").stream().map(TypedCalls::type).toArray(Class<?>[]::new))
        : KeyEncoding.decode(part, type(call.text("sort_type")));
  }

  private Object scan() {
    KeyRange range = KeyRange.within(encoded("within"), encoded("sort_prefix"));
    if (call.has("sort_start")) {
      range = range.sortFrom(encoded("sort_start")).sortTo(encoded("sort_end"));
    }
    Scan<Document<Entry>> scan = entries().scan(range);
    for (JsonNode comparison : call.json().path("where")) {
      agree("gte", comparison.path("op").asString());
      scan =
          scan.where(
              Filter.gte(comparison.path("field").asString(), operand(comparison.path("value"))));
    }
    return scan.stream().map(Document::key).map(key -> typed(decode(key.sortKey()))).toList();
  }

  private Object query() {
    return client
        .table(call)
        .query(call.text("index"))
        .from(operand(call.json().path("start")))
        .to(operand(call.json().path("end")))
        .stream()
        .map(row -> CODEC.decode(row.value()))
        .map(TypedCalls::report)
        .toList();
  }
}

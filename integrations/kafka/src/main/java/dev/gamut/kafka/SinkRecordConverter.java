package dev.gamut.kafka;

import static java.util.Objects.requireNonNullElse;

import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.base.TimeText;
import dev.gamut.connector.Upserts;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/// Converts sink records to writes.
final class SinkRecordConverter {
  private static final Set<String> KEY_FIELDS = Set.of("key", "sort", "base64");

  /// The values of the setting `value.format`.
  enum Format {
    AUTO,
    JSON,
    EVENT
  }

  private SinkRecordConverter() {}

  /// @throws DataException if the record has no valid key or value
  static Upserts.Write of(SinkRecord record, Format format) {
    Key key = key(record.key());
    Object value = record.value();
    if (value == null) {
      return new Upserts.Write(key, Value.TOMBSTONE);
    }
    if (format == Format.EVENT) {
      return new Upserts.Write(key, fromEvent(value));
    }
    Bytes bytes = bytes(value);
    Value.Kind kind =
        bytes == null || format == Format.JSON ? Value.Kind.DOCUMENT : Value.Kind.BYTES;
    return new Upserts.Write(
        key,
        new Value(
            kind,
            bytes == null
                ? Bytes.utf8(Json.write(json(value, record.valueSchema(), false)))
                : bytes));
  }

  private static Key key(@Nullable Object key) {
    if (!(key instanceof Struct || key instanceof Map)) {
      return Key.of(keyPart(key));
    }
    Map<String, @Nullable Object> fields = fields(key);
    if (!KEY_FIELDS.containsAll(fields.keySet())) {
      throw new DataException(
          "the key has the fields "
              + fields.keySet()
              + ", but only key, sort and base64 are supported; select a field with the"
              + " ExtractField transformation");
    }
    Key found =
        new Key(keyPart(fields.get("key")), keyPart(requireNonNullElse(fields.get("sort"), "")));
    return Boolean.TRUE.equals(fields.get("base64"))
        ? new Key(fromBase64(found.partitionKey().toUtf8()), fromBase64(found.sortKey().toUtf8()))
        : found;
  }

  private static Bytes keyPart(@Nullable Object part) {
    if (part instanceof Long
        || part instanceof Integer
        || part instanceof Short
        || part instanceof Byte) {
      return Bytes.utf8(part.toString());
    }
    Bytes bytes = bytes(part);
    if (bytes == null) {
      throw new DataException(
          part == null
              ? "the record has no key; set one with the ValueToKey and ExtractField"
                  + " transformations"
              : "a key must be a string, bytes or an integer, not "
                  + part.getClass().getSimpleName());
    }
    return bytes;
  }

  private static @Nullable Bytes bytes(@Nullable Object value) {
    return switch (value) {
      case String text -> Bytes.utf8(text);
      case byte[] array -> Bytes.wrap(array);
      case ByteBuffer buffer -> {
        byte[] array = new byte[buffer.remaining()];
        buffer.duplicate().get(array);
        yield Bytes.wrap(array);
      }
      case null, default -> null;
    };
  }

  private static Bytes fromBase64(String text) {
    return Bytes.wrap(Base64.getDecoder().decode(text));
  }

  private static Map<String, @Nullable Object> fields(Object value) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    switch (value) {
      case Struct struct ->
          struct
              .schema()
              .fields()
              .forEach(field -> fields.put(field.name(), struct.getWithoutDefault(field.name())));
      case Map<?, ?> map -> map.forEach((name, each) -> fields.put(String.valueOf(name), each));
      default ->
          throw new DataException(
              "expected a struct or map, not "
                  + value.getClass().getSimpleName()
                  + "; check the converter");
    }
    return fields;
  }

  private static Value fromEvent(Object event) {
    Map<String, @Nullable Object> fields = fields(event);
    Object after = fields.get("after");
    if ("d".equals(fields.get("op"))) {
      return Value.TOMBSTONE;
    }
    Map<String, @Nullable Object> item = after == null ? Map.of() : fields(after);
    if (!(item.get("value") instanceof String text)) {
      throw new DataException(
          "siblings".equals(item.get("format"))
              ? "the event has concurrent values, which must be merged in the source table"
              : "the value is not an event of the Gamut source");
    }
    Value value =
        switch (String.valueOf(item.get("format"))) {
          case "json" -> Value.document(text);
          case "text" -> Value.text(text);
          case "base64" -> Value.bytes(fromBase64(text));
          default ->
              throw new DataException("the event has the unknown format " + item.get("format"));
        };
    if (item.get("expires_ms") instanceof Number expires) {
      long left = expires.longValue() - System.currentTimeMillis();
      return left > 0 ? value.expiringAfter(Duration.ofMillis(left)) : Value.TOMBSTONE;
    }
    return value.withTtl(Value.FOREVER);
  }

  /// Returns a value in the form that [Json#write] takes.
  ///
  /// @param isName whether the value is part of a map key. Applications address fields by name, so
  ///   timestamps in names are not padded, as in release 0.5.0.
  private static Object json(@Nullable Object value, @Nullable Schema schema, boolean isName) {
    return switch (value) {
      case null -> new Json.Raw("null");
      case String text -> text;
      case Boolean flag -> flag;
      case Number number -> number(number);
      case java.util.Date date ->
          time(date.toInstant(), schema == null ? null : schema.name(), isName);
      case List<?> list ->
          list.stream()
              .map(each -> json(each, schema == null ? null : schema.valueSchema(), isName))
              .toList();
      default -> {
        Bytes bytes = bytes(value);
        if (bytes != null) {
          yield Base64.getEncoder().encodeToString(bytes.toByteArray());
        }
        yield value instanceof Map<?, ?> map
            ? mapMembers(map, schema, isName)
            : structMembers(value, isName);
      }
    };
  }

  private static Map<String, Object> structMembers(Object struct, boolean isName) {
    Map<String, Object> members = new LinkedHashMap<>();
    fields(struct)
        .forEach(
            (name, each) ->
                members.put(
                    name, json(each, ((Struct) struct).schema().field(name).schema(), isName)));
    return members;
  }

  /// Encodes the keys like values. One that is not a string becomes its JSON text.
  private static Map<String, Object> mapMembers(
      Map<?, ?> map, @Nullable Schema schema, boolean isName) {
    Map<String, Object> members = new LinkedHashMap<>();
    for (Map.Entry<?, ?> each : map.entrySet()) {
      Object key = json(each.getKey(), schema == null ? null : schema.keySchema(), true);
      String name = key instanceof String text ? text : Json.write(key);
      if (members.put(
              name, json(each.getValue(), schema == null ? null : schema.valueSchema(), isName))
          != null) {
        throw new DataException("two keys of a map have the same JSON name " + name);
      }
    }
    return members;
  }

  private static Json.Raw number(Number number) {
    if ((number instanceof Double || number instanceof Float)
        && !Double.isFinite(number.doubleValue())) {
      throw new DataException("JSON cannot represent " + number);
    }
    return new Json.Raw(number.toString());
  }

  private static String time(Instant instant, @Nullable String logicalType, boolean isName) {
    return switch (logicalType) {
      case Date.LOGICAL_NAME -> LocalDate.ofInstant(instant, ZoneOffset.UTC).toString();
      case Time.LOGICAL_NAME ->
          DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofInstant(instant, ZoneOffset.UTC));
      case null, default -> isName ? instant.toString() : TimeText.format(instant);
    };
  }
}

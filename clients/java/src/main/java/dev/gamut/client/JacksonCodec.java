package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Bytes;
import dev.gamut.model.Value;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.TypeFactory;

/// JSON documents as Jackson 3 writes and reads them by default, except for [JacksonExactNumbers]
/// and [JacksonEmptyObjectCheck]. Only these classes need Jackson: [Codec] says so when it is
/// missing.
final class JacksonCodec<T> implements Codec<T> {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .addModule(JacksonExactNumbers.module())
          .addModule(JacksonEmptyObjectCheck.module())
          .build();

  private final JavaType type;
  private final ObjectWriter writer;
  private final ObjectReader reader;

  private JacksonCodec(JavaType type) {
    this(type, MAPPER);
  }

  private JacksonCodec(JavaType type, JsonMapper mapper) {
    this.type = type;
    writer = mapper.writerFor(type);
    reader = mapper.readerFor(type);
  }

  private static TypeFactory types() {
    return MAPPER.getTypeFactory();
  }

  static <T> Codec<T> of(Class<T> type) {
    return new JacksonCodec<>(types().constructType(requireGiven(type, "type")));
  }

  static <T> Codec<T> sortable(Class<T> type) {
    return new JacksonCodec<>(types().constructType(requireGiven(type, "type")), Sortable.TIMES);
  }

  /// Holds the mapper of [#sortable], so that it is built on first use.
  private static final class Sortable {
    static final JsonMapper TIMES =
        MAPPER.rebuild().addModule(JacksonSortableTimes.module()).build();

    private Sortable() {}
  }

  static <E> Codec<List<E>> ofList(Class<E> element) {
    requireGiven(element, "element");
    return new JacksonCodec<>(types().constructCollectionType(List.class, element));
  }

  static <V> Codec<Map<String, V>> ofMap(Class<V> value) {
    requireGiven(value, "value");
    return new JacksonCodec<>(types().constructMapType(Map.class, String.class, value));
  }

  @Override
  public Value encode(T object) {
    requireGiven(object, "object");
    try {
      return new Value(Value.Kind.DOCUMENT, Bytes.wrap(writer.writeValueAsBytes(object)));
    } catch (JacksonException e) {
      throw new CodecException(
          "cannot serialize " + name() + " to JSON: " + e.getOriginalMessage(), e);
    }
  }

  @Override
  public T decode(Value value) {
    Bytes json = requireGiven(value, "value").bytes();
    @Nullable T object;
    try (JsonParser parser = reader.createParser(json.array(), json.offset(), json.length())) {
      object = reader.readValue(JacksonExactNumbers.parser(parser));
    } catch (JacksonException e) {
      throw undecodable(value, e.getOriginalMessage(), e);
    } catch (NumberFormatException e) {
      throw undecodable(value, "the exponent of a number is out of range", e);
    }
    if (object == null) {
      throw new CodecException(
          "cannot decode the stored value as " + name() + ": the value is " + value, null);
    }
    return object;
  }

  private CodecException undecodable(Value value, String reason, Exception cause) {
    return new CodecException(
        "cannot decode the stored value as " + name() + ": " + reason + "; the value is " + value,
        cause);
  }

  private String name() {
    return type.toCanonical();
  }
}

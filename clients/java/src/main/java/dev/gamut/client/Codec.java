package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.model.Value;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/// A converter between objects and stored values, used by [Documents]. Implementations must be
/// thread-safe.
///
/// ```java
/// Codec<LocalDate> dates = Codec.of(date -> Value.text(date.toString()),
///     value -> LocalDate.parse(value.asText()));
/// ```
///
/// An exception from either method is propagated to the caller of the table operation, and nothing
/// is written.
public interface Codec<T> {
  /// Encodes an object as a value to store.
  Value encode(T object);

  /// Decodes a stored value. This method can receive any value in the table, including values
  /// written by other applications or by earlier versions of this one.
  T decode(Value value);

  /// Returns a codec that uses the given functions.
  static <T> Codec<T> of(Function<? super T, Value> encode, Function<Value, ? extends T> decode) {
    requireGiven(encode, "encode");
    requireGiven(decode, "decode");
    return new Codec<>() {
      @Override
      public Value encode(T object) {
        return encode.apply(requireGiven(object, "object"));
      }

      @Override
      public T decode(Value value) {
        return decode.apply(requireGiven(value, "value"));
      }
    };
  }

  /// Returns a codec that stores objects as JSON documents, using Jackson 3. It supports records,
  /// lists, maps, strings, numbers, enums, `java.time`, `Optional`, and any other class that
  /// Jackson can instantiate.
  ///
  /// Fields that the class does not declare are ignored when a document is read, and are therefore
  /// lost when it is written back. Fields that are missing from the document become null, 0, false
  /// or an empty `Optional`.
  ///
  /// A number with a fraction causes a [CodecException] for an integer type. `Object`, `Number` and
  /// `JsonNode` receive a `BigDecimal` for a number that a `Double` would change.
  ///
  /// @throws IllegalStateException if Jackson 3 is not on the class path. It is a dependency of
  ///   `gamut-client`; an application that excludes it must provide its own codecs
  static <T> Codec<T> json(Class<T> type) {
    return withJackson(() -> JacksonCodec.of(type));
  }

  /// Returns a codec like [#json] that stores each `Instant`, `OffsetDateTime` and `ZonedDateTime`
  /// in UTC with nine fractional digits, as [dev.gamut.model.KeyEncoding] does. Use it for times
  /// that indexes and filters compare: those that [#json] writes do not sort correctly, and do not
  /// equal an `Instant` operand. Both codecs read both forms. The time zone is not stored.
  static <T> Codec<T> sortableJson(Class<T> type) {
    return withJackson(() -> JacksonCodec.sortable(type));
  }

  /// Returns a codec that stores lists as JSON arrays. See [#json].
  static <E> Codec<List<E>> jsonList(Class<E> element) {
    return withJackson(() -> JacksonCodec.ofList(element));
  }

  /// Returns a codec that stores maps as JSON objects. See [#json].
  static <V> Codec<Map<String, V>> jsonMap(Class<V> value) {
    return withJackson(() -> JacksonCodec.ofMap(value));
  }

  private static <C> C withJackson(Supplier<C> codec) {
    try {
      return codec.get();
    } catch (LinkageError missing) {
      throw new IllegalStateException(
          "JSON codecs require Jackson 3, which is missing from the class path or"
              + " incompatible ("
              + missing
              + "); add tools.jackson.core:jackson-databind in the version that"
              + " gamut-bom specifies, or provide your own Codec",
          missing);
    }
  }

  /// Returns a codec that stores strings as UTF-8, like [Table#put(String, String)].
  static Codec<String> text() {
    return of(Value::text, Value::asText);
  }
}

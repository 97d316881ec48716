package dev.gamut.model;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Encodes integers, dates, instants, UUIDs and tuples as key parts that sort in the order of their
/// values. The Java, Python, TypeScript and Go clients produce the same bytes.
///
/// ```java
/// orders.put(Key.typed(42, List.of(Instant.now(), id)), order);
/// Scan<Row> all = orders.scan(KeyRange.within(KeyEncoding.encode(42)));
/// List<Object> sort = KeyEncoding.decodeTuple(key.sortKey(), Instant.class, UUID.class);
/// ```
///
/// The encoding has no type tags:
///
///     String, Bytes   unchanged
///     integer         19 digits; a negative n as - and the 19 digits of 10^19 + n
///     LocalDate       2027-03-01, in the years 1 to 9999
///     Instant         2027-03-01T12:00:00.000000000Z, also for OffsetDateTime and ZonedDateTime
///     UUID            lowercase, with hyphens
///     List (tuple)    each element, with 00, 01, 02 escaped as 02 02, 02 03, 02 04, and then 01
///
/// Filters, index queries and document changes use the same text for dates, instants and UUIDs.
public final class KeyEncoding {
  private static final int DIGIT_COUNT = 19;
  private static final long TEN_TO_THE_19 = Long.parseUnsignedLong("10000000000000000000");
  private static final int TERMINATOR = 1;
  private static final int ESCAPE = 2;
  private static final int DISPLAYED_TUPLE_BYTES_MAX = 256;
  private static final Pattern TEXT_TUPLE = Pattern.compile("([^\\p{C}\\x{fffd}]+\\x01){2,}");
  private static final Instant FIRST = Instant.parse("0001-01-01T00:00:00Z");
  private static final Instant LAST = Instant.parse("9999-12-31T23:59:59.999999999Z");
  private static final DateTimeFormatter INSTANTS =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private KeyEncoding() {}

  /// Returns the text of a value, for use as a partition key, sort key, bound or prefix.
  ///
  /// @throws IllegalArgumentException if the type is not supported, the year is out of range, or
  ///   the value contains bytes that are not UTF-8, which only [Key#typed(Object)] accepts
  public static String encode(Object value) {
    Bytes encoded = bytes(requireGiven(value, "value"));
    String text = encoded.toUtf8();
    Invariant.require(Bytes.utf8(text).equals(encoded), "the key part is not UTF-8: %s", encoded);
    return text;
  }

  /// Decodes a partition key or sort key.
  ///
  /// @param type `String`, `Bytes`, `Long`, `Integer`, `LocalDate`, `Instant` or `UUID`
  /// @throws IllegalArgumentException if `part` is not the encoding of a value of that type
  public static <T> T decode(Bytes part, Class<T> type) {
    Object value = parse(requireGiven(part, "part"), requireGiven(type, "type"));
    if (value == null || !bytes(value).equals(part)) {
      throw new IllegalArgumentException(
          "the key part '" + part + "' is not an encoded " + type.getSimpleName());
    }
    return type.cast(value);
  }

  /// Decodes a partition key or sort key that is a tuple.
  ///
  /// @param types the type of each element, as for [#decode]
  /// @throws IllegalArgumentException if `part` is not the encoding of a tuple of those types
  public static List<Object> decodeTuple(Bytes part, Class<?>... types) {
    List<Bytes> elements = split(requireGiven(part, "part"));
    Invariant.require(
        elements.size() == requireGiven(types, "types").length,
        "the tuple has %d elements, not %d",
        elements.size(),
        types.length);
    List<Object> values = new ArrayList<>();
    for (Class<?> type : types) {
      values.add(decode(elements.get(values.size()), type));
    }
    return List.copyOf(values);
  }

  /// Returns a form of a key part for messages. Only a short tuple of text is recognized, because
  /// binary keys can look like other tuples.
  static String display(Bytes part) {
    return part.length() <= DISPLAYED_TUPLE_BYTES_MAX && TEXT_TUPLE.matcher(part.toUtf8()).matches()
        ? split(part).stream().map(Bytes::toString).collect(Collectors.joining(", ", "(", ")"))
        : part.toString();
  }

  static Bytes bytes(Object value) {
    if (!(value instanceof List<?> tuple)) {
      return scalar(value);
    }
    Invariant.require(!tuple.isEmpty(), "a tuple must have at least one element%s", "");
    ByteWriter out = new ByteWriter();
    for (Object element : tuple) {
      Bytes plain = scalar(requireGiven(element, "an element of the tuple"));
      for (int i = 0; i < plain.length(); i++) {
        int next = plain.get(i) & 0xff;
        if (next <= ESCAPE) {
          out.u8(ESCAPE).u8(next + ESCAPE);
        } else {
          out.u8(next);
        }
      }
      out.u8(TERMINATOR);
    }
    return out.take();
  }

  private static Bytes scalar(Object value) {
    if (value instanceof Bytes bytes) {
      return bytes;
    }
    if (value instanceof Long
        || value instanceof Integer
        || value instanceof Short
        || value instanceof Byte) {
      return Bytes.utf8(integer(((Number) value).longValue()));
    }
    if (sortable(value) instanceof String text) {
      return Bytes.utf8(text);
    }
    throw new IllegalArgumentException(
        "a key part must be a string, Bytes, an integer, a LocalDate, a time with a zone, a UUID,"
            + " or a list of these, not "
            + value.getClass().getName());
  }

  private static String integer(long number) {
    String digits = Long.toUnsignedString(number < 0 ? TEN_TO_THE_19 + number : number);
    return (number < 0 ? "-" : "") + "0".repeat(DIGIT_COUNT - digits.length()) + digits;
  }

  /// Returns the text of a date, instant or UUID, and any other value unchanged.
  static Object sortable(Object value) {
    return switch (value) {
      case LocalDate date -> {
        requireInRange(date.atStartOfDay(ZoneOffset.UTC).toInstant(), date);
        yield date.toString();
      }
      case Instant instant -> {
        requireInRange(instant, instant);
        yield INSTANTS.format(instant);
      }
      case OffsetDateTime time -> sortable(time.toInstant());
      case ZonedDateTime time -> sortable(time.toInstant());
      case UUID id -> id.toString();
      default -> value;
    };
  }

  private static void requireInRange(Instant instant, Object value) {
    Invariant.require(
        !instant.isBefore(FIRST) && !instant.isAfter(LAST),
        "%s is not in the years 1 to 9999",
        value);
  }

  /// Returns the value that `part` may encode, or null if it certainly encodes none.
  private static @Nullable Object parse(Bytes part, Class<?> type) {
    String text = part.toUtf8();
    try {
      if (type == Bytes.class) {
        return part;
      } else if (type == String.class) {
        return text;
      } else if (type == Long.class) {
        return parseInteger(text);
      } else if (type == Integer.class) {
        return Math.toIntExact(parseInteger(text));
      } else if (type == LocalDate.class) {
        return LocalDate.parse(text);
      } else if (type == Instant.class) {
        return Instant.parse(text);
      } else if (type == UUID.class) {
        return UUID.fromString(text);
      }
    } catch (IllegalArgumentException | DateTimeException | ArithmeticException unused) {
      return null;
    }
    throw new IllegalArgumentException(
        "a key part can be decoded as String, Bytes, Long, Integer, LocalDate, Instant or UUID,"
            + " not "
            + type.getName());
  }

  private static long parseInteger(String text) {
    return text.startsWith("-")
        ? Long.parseUnsignedLong(text.substring(1)) - TEN_TO_THE_19
        : Long.parseLong(text);
  }

  private static List<Bytes> split(Bytes tuple) {
    List<Bytes> elements = new ArrayList<>();
    ByteWriter element = new ByteWriter();
    boolean isValid = !tuple.isEmpty() && tuple.get(tuple.length() - 1) == TERMINATOR;
    boolean isEscaped = false;
    for (int i = 0; isValid && i < tuple.length(); i++) {
      int next = tuple.get(i) & 0xff;
      if (isEscaped) {
        isValid = next >= ESCAPE && next <= 2 * ESCAPE;
        isEscaped = false;
        element.u8(next - ESCAPE);
      } else if (next == ESCAPE) {
        isEscaped = true;
      } else if (next == TERMINATOR) {
        elements.add(element.take());
        element = new ByteWriter();
      } else {
        isValid = next != 0;
        element.u8(next);
      }
    }
    Invariant.require(isValid, "the key part '%s' is not an encoded tuple", tuple);
    return elements;
  }
}

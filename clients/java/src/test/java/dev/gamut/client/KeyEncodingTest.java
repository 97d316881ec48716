package dev.gamut.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.model.Change;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexValues;
import dev.gamut.model.Key;
import dev.gamut.model.KeyEncoding;
import dev.gamut.model.Value;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class KeyEncodingTest {
  private static final String VECTORS = "tests/ecosystem/key-encoding.json";

  record Booking(Instant created, OffsetDateTime arrival) {}

  private record Tuple(String name, long number, Instant time) {
    Bytes encoded() {
      return Key.typed(List.of(name, number, time)).partitionKey();
    }
  }

  private static JsonNode vectors() {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.exists(root.resolve(VECTORS))) {
      root = Objects.requireNonNull(root.getParent());
    }
    return new JsonMapper().readTree(root.resolve(VECTORS));
  }

  private static Object value(JsonNode vector) {
    JsonNode value = vector.get("value");
    return switch (vector.get("type").asString()) {
      case "integer" -> Long.parseLong(value.asString());
      case "date" -> LocalDate.parse(value.asString());
      case "instant" -> OffsetDateTime.parse(value.asString()).toInstant();
      case "uuid" -> UUID.fromString(value.asString());
      case "tuple" -> value.valueStream().map(KeyEncodingTest::value).toList();
      default -> value.asString();
    };
  }

  private static Class<?> type(JsonNode name) {
    return switch (name.asString()) {
      case "integer" -> Long.class;
      case "date" -> LocalDate.class;
      case "instant" -> Instant.class;
      case "uuid" -> UUID.class;
      default -> String.class;
    };
  }

  @Test
  void messagesShowTheElementsOfATuple() {
    Key key = Key.typed("u1", List.of(LocalDate.of(2027, 3, 1), "café"));
    assertEquals("u1/(2027-03-01, café)", key.toString());
    assertEquals("0x00010001", Key.typed(Bytes.utf8("\0\1\0\1")).toString());
  }

  @Test
  void theSharedVectorsAreEncodedInOrderAndDecoded() {
    for (JsonNode list : vectors().get("ordered")) {
      Bytes previous = Bytes.EMPTY;
      for (JsonNode vector : list) {
        Object value = value(vector);
        assertEquals(vector.get("encoded").asString(), KeyEncoding.encode(value));
        Bytes part = Key.typed("p", value).sortKey();
        assertTrue(previous.compareTo(part) < 0, vector::toString);
        previous = part;
        assertEquals(
            value,
            value instanceof List<?> tuple
                ? KeyEncoding.decodeTuple(
                    part, tuple.stream().map(Object::getClass).toArray(Class<?>[]::new))
                : KeyEncoding.decode(part, value.getClass()));
      }
    }
  }

  @Test
  void malformedKeyPartsAreRejected() {
    for (JsonNode vector : vectors().get("malformed")) {
      Bytes part = Bytes.utf8(vector.get("encoded").asString());
      Class<?>[] types =
          vector.get("types").valueStream().map(KeyEncodingTest::type).toArray(Class<?>[]::new);
      assertThrows(
          IllegalArgumentException.class,
          vector.get("tuple").asBoolean()
              ? () -> KeyEncoding.decodeTuple(part, types)
              : () -> KeyEncoding.decode(part, types[0]),
          vector::toString);
    }
  }

  @Test
  void valuesWithoutAnEncodingAreRejected() {
    for (Object value :
        List.of(
            true,
            1.5,
            LocalDateTime.of(2027, 3, 1, 12, 0),
            LocalDate.of(10_000, 1, 1),
            Instant.MIN,
            List.of(),
            List.of(List.of("nested")),
            Bytes.wrap(new byte[] {-1}))) {
      assertThrows(
          IllegalArgumentException.class, () -> KeyEncoding.encode(value), value::toString);
    }
  }

  @Test
  void randomTuplesSortByTheirElements() {
    Random random = new Random(7);
    List<Tuple> tuples = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      StringBuilder name = new StringBuilder();
      random.ints(random.nextInt(3), 0, 5).forEach(name::appendCodePoint);
      Instant time = Instant.ofEpochSecond(random.nextInt(3) - 1, random.nextInt(200) * 5_000_000L);
      tuples.add(new Tuple(name.toString(), random.nextLong() >> random.nextInt(64), time));
    }
    Comparator<Tuple> byElements =
        Comparator.comparing(Tuple::name)
            .thenComparingLong(Tuple::number)
            .thenComparing(Tuple::time);
    assertEquals(
        tuples.stream().sorted(byElements).toList(),
        tuples.stream().sorted(Comparator.comparing(Tuple::encoded)).toList());
  }

  @Test
  void sortableDocumentsFiltersIndexesAndChangesUseTheSameText() {
    Instant time = Instant.parse("2027-03-01T12:00:00.1Z");
    String text = "2027-03-01T12:00:00.100000000Z";
    Booking booking = new Booking(time, time.atOffset(ZoneOffset.ofHours(2)));
    Value stored = Codec.sortableJson(Booking.class).encode(booking);

    assertEquals("{\"created\":\"" + text + "\",\"arrival\":\"" + text + "\"}", stored.asText());
    assertEquals(time, Codec.json(Booking.class).decode(stored).created());
    assertTrue(Filter.eq("arrival", booking.arrival()).matches(stored));
    assertEquals(IndexValues.of(text), IndexValues.of(time));
    assertEquals(Change.set("created", text), Change.set("created", time));
    assertEquals("\"2027-03-01T12:00:00.100Z\"", Codec.json(Instant.class).encode(time).asText());
  }
}

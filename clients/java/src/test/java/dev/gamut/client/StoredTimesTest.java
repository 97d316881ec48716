package dev.gamut.client;

import static java.time.ZoneOffset.UTC;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.gamut.model.Change;
import dev.gamut.model.IndexValues;
import dev.gamut.model.Value;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class StoredTimesTest {
  private static final List<Instant> ASCENDING =
      LongStream.of(0, 1, 1_000, 500_000_000, 500_001_000, 1_000_000_000)
          .mapToObj(Instant.EPOCH::plusNanos)
          .toList();
  private static final List<Function<Instant, Object>> TYPES =
      List.of(
          time -> time,
          time -> time.atOffset(UTC),
          time -> time.atZone(UTC),
          time -> time.atZone(ZoneId.of("Asia/Tokyo")),
          time -> OffsetTime.ofInstant(time, UTC),
          time -> LocalDateTime.ofInstant(time, UTC),
          time -> LocalTime.ofInstant(time, UTC),
          time -> LocalDate.ofInstant(time, UTC));

  record Event(
      Map<Instant, Instant> times,
      @JsonFormat(shape = JsonFormat.Shape.STRING) Instant plain,
      @JsonFormat(pattern = "uuuu", timezone = "UTC") Instant year) {}

  private static String stored(Object time) {
    return Codec.json(String.class).decode(Codec.json(Object.class).encode(time));
  }

  @Test
  void everyTypeSortsChronologically() {
    for (Function<Instant, Object> type : TYPES) {
      List<String> stored = ASCENDING.stream().map(type).map(StoredTimesTest::stored).toList();
      assertEquals(stored.stream().sorted().toList(), stored);
    }
  }

  @Test
  void queriesAndFieldChangesUseTheStoredForm() {
    for (Object time : TYPES.stream().flatMap(type -> ASCENDING.stream().map(type)).toList()) {
      assertEquals(IndexValues.of(stored(time)), IndexValues.of(time));
      assertEquals(Change.set("at", stored(time)), Change.set("at", time));
    }
  }

  @Test
  void instantsAreReadInTheCurrentFormAndInThatOfRelease05() {
    Codec<Instant> codec = Codec.json(Instant.class);
    for (Instant time : List.of(Instant.MIN, Instant.EPOCH, Instant.MAX)) {
      assertEquals(time, codec.decode(codec.encode(time)));
      assertEquals(time, codec.decode(Value.document("\"" + time + "\"")));
    }
  }

  @Test
  void mapKeysAndAnnotatedFieldsKeepTheirForm() {
    Instant time = Instant.EPOCH;
    assertEquals(
        "{\"times\":{\"1970-01-01T00:00:00Z\":\"1970-01-01T00:00:00.000000000Z\"},"
            + "\"plain\":\"1970-01-01T00:00:00Z\",\"year\":\"1970\"}",
        Codec.json(Event.class).encode(new Event(Map.of(time, time), time, time)).asText());
  }
}

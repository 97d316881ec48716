package dev.gamut.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.gamut.base.TimeText;
import dev.gamut.model.Value;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class StoredTimesTest {
  private static final List<Instant> ASCENDING =
      LongStream.of(0, 1, 1_000, 500_000_000, 500_001_000, 1_000_000_000)
          .mapToObj(Instant.EPOCH::plusNanos)
          .toList();

  record Event(
      @JsonFormat(pattern = "uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSSX", timezone = "UTC") Instant at) {}

  @Test
  void theFormOfTheConnectorsSortsChronologically() {
    List<String> stored = ASCENDING.stream().map(TimeText::format).toList();
    assertEquals(stored.stream().sorted().toList(), stored);
  }

  @Test
  void theAnnotationInTheManualSelectsTheFormOfTheConnectors() {
    for (Instant time : ASCENDING) {
      Value stored = Codec.json(Event.class).encode(new Event(time));
      assertEquals("{\"at\":\"" + TimeText.format(time) + "\"}", stored.asText());
      assertEquals(time, Codec.json(Event.class).decode(stored).at());
    }
  }

  /// Released applications query their indexes with `Instant.toString()`.
  @Test
  void theDefaultFormIsThatOfToString() {
    for (Instant time : ASCENDING) {
      assertEquals("\"" + time + "\"", Codec.json(Instant.class).encode(time).asText());
    }
  }
}

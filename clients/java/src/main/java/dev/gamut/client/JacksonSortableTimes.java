package dev.gamut.client;

import dev.gamut.model.KeyEncoding;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.module.SimpleModule;

/// Writes instants in the fixed-width form of [KeyEncoding]. Jackson omits trailing zeros, and its
/// strings therefore do not sort by time.
final class JacksonSortableTimes extends ValueSerializer<Object> {
  static JacksonModule module() {
    JacksonSortableTimes serializer = new JacksonSortableTimes();
    return new SimpleModule("gamut-sortable-times")
        .addSerializer(Instant.class, serializer)
        .addSerializer(OffsetDateTime.class, serializer)
        .addSerializer(ZonedDateTime.class, serializer);
  }

  @Override
  public void serialize(Object time, JsonGenerator out, SerializationContext context) {
    try {
      out.writeString(KeyEncoding.encode(time));
    } catch (IllegalArgumentException e) {
      context.reportMappingProblem(e, "%s", e.getMessage());
    }
  }
}

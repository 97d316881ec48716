package dev.gamut.client;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.gamut.base.TimeText;
import java.time.temporal.Temporal;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ext.javatime.ser.InstantSerializer;
import tools.jackson.databind.ext.javatime.ser.OffsetDateTimeSerializer;
import tools.jackson.databind.ext.javatime.ser.OffsetTimeSerializer;
import tools.jackson.databind.ext.javatime.ser.ZonedDateTimeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializerBase;

/// Writes a time as [TimeText], unless its field has a `@JsonFormat`.
final class SortableTimeSerializer extends ToStringSerializerBase {
  private final ValueSerializer<?> standard;

  private SortableTimeSerializer(ValueSerializer<?> standard) {
    super(standard.handledType());
    this.standard = standard;
  }

  /// Returns a module for the types whose default form does not sort chronologically.
  static JacksonModule module() {
    return new SimpleModule("gamut-sortable-times")
        .addSerializer(new SortableTimeSerializer(InstantSerializer.INSTANCE))
        .addSerializer(new SortableTimeSerializer(OffsetDateTimeSerializer.INSTANCE))
        .addSerializer(new SortableTimeSerializer(OffsetTimeSerializer.INSTANCE))
        .addSerializer(new SortableTimeSerializer(ZonedDateTimeSerializer.INSTANCE));
  }

  @Override
  public ValueSerializer<?> createContextual(
      SerializationContext context, @Nullable BeanProperty property) {
    return property == null || property.getAnnotation(JsonFormat.class) == null
        ? this
        : standard.createContextual(context, property);
  }

  @Override
  public String valueToString(Object time) {
    return TimeText.format((Temporal) time);
  }
}

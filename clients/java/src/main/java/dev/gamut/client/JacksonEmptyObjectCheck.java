package dev.gamut.client;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.impl.UnknownSerializer;

/// Rejects an object that Jackson would store as `{}` because it sees none of its fields. Jackson's
/// own option also rejects objects that have no fields.
final class JacksonEmptyObjectCheck extends ValueSerializerModifier {
  private static final long serialVersionUID = 1;

  static JacksonModule module() {
    return new SimpleModule("gamut-hidden-fields")
        .setSerializerModifier(new JacksonEmptyObjectCheck());
  }

  @Override
  public ValueSerializer<?> modifySerializer(
      SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> plain) {
    return plain instanceof UnknownSerializer empty ? new CheckedSerializer(empty) : plain;
  }

  private static final class CheckedSerializer extends ValueSerializer<Object> {
    private final UnknownSerializer plain;

    CheckedSerializer(UnknownSerializer plain) {
      this.plain = plain;
    }

    @Override
    public void serialize(Object value, JsonGenerator out, SerializationContext context) {
      requireNoState(value, context);
      plain.serialize(value, out, context);
    }

    @Override
    public void serializeWithType(
        Object value, JsonGenerator out, SerializationContext context, TypeSerializer types) {
      requireNoState(value, context);
      plain.serializeWithType(value, out, context, types);
    }

    private void requireNoState(Object value, SerializationContext context) {
      for (Class<?> type = value.getClass(); type != null; type = type.getSuperclass()) {
        for (Field field : type.getDeclaredFields()) {
          if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
              && !field.isSynthetic()
              && field.getAnnotations().length == 0) {
            context.reportMappingProblem(
                "%s has no properties, so the field '%s' would be lost; use a record, add getters,"
                    + " or provide a Codec",
                plain.handledType().getName(), field.getName());
          }
        }
      }
    }
  }
}

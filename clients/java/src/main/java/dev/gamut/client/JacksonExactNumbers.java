package dev.gamut.client;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.ext.jdk8.OptionalIntDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalLongDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.ArrayType;

/// Keeps Jackson from changing the numbers that it decodes, because an update writes them back.
///
/// Jackson's own options do too much: one also rejects `100.0` for an `int`, and the other turns
/// every `Double` in a map into a `BigDecimal`.
final class JacksonExactNumbers {
  private static final Set<Class<?>> INTEGER_TYPES =
      Set.of(
          byte.class,
          short.class,
          int.class,
          long.class,
          byte[].class,
          short[].class,
          int[].class,
          long[].class,
          Byte.class,
          Short.class,
          Integer.class,
          Long.class,
          BigInteger.class,
          AtomicInteger.class,
          AtomicLong.class);

  private JacksonExactNumbers() {}

  /// Returns a module that rejects a number with a fraction for an integer type.
  static JacksonModule module() {
    return new SimpleModule("gamut-exact-numbers")
        .setDeserializerModifier(new IntegerModifier())
        // Jackson does not pass these two to a modifier.
        .addDeserializer(OptionalInt.class, checked(new OptionalIntDeserializer()))
        .addDeserializer(OptionalLong.class, checked(new OptionalLongDeserializer()));
  }

  @SuppressWarnings("unchecked") // It returns what `plain` returns.
  private static <T> ValueDeserializer<T> checked(ValueDeserializer<T> plain) {
    return (ValueDeserializer<T>) new IntegerDeserializer(plain);
  }

  /// Returns a parser that makes `Object`, `Number` and `JsonNode` receive a `BigDecimal` for a
  /// number that a `Double` would change.
  static JsonParser parser(JsonParser parser) {
    return new DecimalParser(parser);
  }

  private static final class IntegerModifier extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1;

    @Override
    public ValueDeserializer<?> modifyDeserializer(
        DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> plain) {
      return INTEGER_TYPES.contains(bean.getBeanClass()) ? new IntegerDeserializer(plain) : plain;
    }

    @Override
    public ValueDeserializer<?> modifyArrayDeserializer(
        DeserializationConfig config,
        ArrayType type,
        BeanDescription.Supplier bean,
        ValueDeserializer<?> plain) {
      return modifyDeserializer(config, bean, plain);
    }
  }

  private static final class IntegerDeserializer extends DelegatingDeserializer {
    IntegerDeserializer(ValueDeserializer<?> plain) {
      super(plain);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> plain) {
      return new IntegerDeserializer(plain);
    }

    @Override
    public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
      if (!parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
          && !parser.hasToken(JsonToken.START_ARRAY)) {
        return super.deserialize(parser, context);
      }
      IntegerParser integers = new IntegerParser(parser, handledType());
      integers.requireWhole();
      return super.deserialize(integers, context);
    }
  }

  /// Rejects numbers with a fraction, and converts others without rounding them to a `double`.
  private static final class IntegerParser extends JsonParserDelegate {
    private final Class<?> type;

    IntegerParser(JsonParser parser, Class<?> type) {
      super(parser);
      this.type = type;
    }

    @Override
    public JsonToken nextToken() {
      JsonToken token = super.nextToken();
      requireWhole();
      return token;
    }

    @Override
    public long getValueAsLong() {
      if (!hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
        return super.getValueAsLong();
      }
      try {
        return getDecimalValue().longValueExact();
      } catch (ArithmeticException e) {
        throw mismatch("is out of range");
      }
    }

    @Override
    public BigInteger getBigIntegerValue() {
      if (!hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
        return super.getBigIntegerValue();
      }
      BigDecimal number = getDecimalValue();
      streamReadConstraints().validateBigIntegerScale(number.scale());
      return number.toBigInteger();
    }

    void requireWhole() {
      if (hasToken(JsonToken.VALUE_NUMBER_FLOAT)
          && getDecimalValue().stripTrailingZeros().scale() > 0) {
        throw mismatch("is not an integer");
      }
    }

    private MismatchedInputException mismatch(String problem) {
      return MismatchedInputException.from(
          this, type, getString() + " " + problem + "; declare the field as a BigDecimal");
    }
  }

  private static final class DecimalParser extends JsonParserDelegate {
    DecimalParser(JsonParser parser) {
      super(parser);
    }

    @Override
    public NumberTypeFP getNumberTypeFP() {
      return needsDecimal() ? NumberTypeFP.BIG_DECIMAL : super.getNumberTypeFP();
    }

    @Override
    public Number getNumberValue() {
      return needsDecimal() ? getDecimalValue() : super.getNumberValue();
    }

    @Override
    public Object getNumberValueDeferred() {
      return needsDecimal() ? getDecimalValue() : super.getNumberValueDeferred();
    }

    /// Reads the text, because the parser remembers the type in which a number was requested.
    private boolean needsDecimal() {
      if (!hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
        return false;
      }
      String text = getString();
      double rounded = Double.parseDouble(text);
      return Double.isInfinite(rounded)
          || BigDecimal.valueOf(rounded).compareTo(new BigDecimal(text)) != 0;
    }
  }
}

package dev.gamut.spark;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.schema.ItemRow;
import dev.gamut.schema.JsonValue;
import dev.gamut.schema.JsonValue.FieldName;
import dev.gamut.schema.JsonValue.JsonArray;
import dev.gamut.schema.JsonValue.JsonNumber;
import dev.gamut.schema.JsonValue.JsonObject;
import dev.gamut.schema.JsonValue.JsonString;
import dev.gamut.schema.JsonValue.Literal;
import dev.gamut.schema.JsonValue.Member;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.util.ArrayBasedMapData;
import org.apache.spark.sql.catalyst.util.GenericArrayData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.ByteType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.FloatType;
import org.apache.spark.sql.types.IntegerType;
import org.apache.spark.sql.types.LongType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.ShortType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;

/// Converts items to Spark rows. A value that does not fit its column is an error, never a null.
final class RowDecoder {
  private final StructType schema;
  private final Decoder root;

  private interface Decoder {
    /// @throws RuntimeException if the value does not fit
    Object decode(JsonValue value);
  }

  /// Names the innermost field whose value does not fit.
  private static final class MismatchException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MismatchException(StructField field, JsonValue value, RuntimeException cause) {
      super(
          Text.format(
              "field %s has the value %.100s, which does not fit the type %s",
              field.name(), value.toJson(), field.dataType().simpleString()),
          cause);
    }
  }

  RowDecoder(StructType schema) {
    this.schema = schema;
    root = struct(schema, true);
  }

  InternalRow decode(Key key, Value value) {
    if (schema.isEmpty()) {
      return InternalRow.empty();
    }
    try {
      return (InternalRow) root.decode(ItemRow.of(key, value).fields());
    } catch (MismatchException e) {
      throw new IllegalArgumentException(
          "item " + key + ": " + e.getMessage() + "; change the schema, or omit it to infer one",
          e);
    }
  }

  private static Decoder struct(StructType type, boolean isTopLevel) {
    StructField[] fields = type.fields();
    Map<FieldName, Integer> indexes = new HashMap<>();
    List<Decoder> decoders = new ArrayList<>();
    for (StructField field : fields) {
      SparkFieldMetadata origin = SparkFieldMetadata.of(field, isTopLevel);
      Invariant.require(
          !ItemRow.isAdded(origin.name())
              || field.dataType() instanceof StringType
              || field.name().endsWith("_is_base64"),
          "the column %s must be a string; cast it in the query",
          field.name());
      indexes.put(origin.name(), decoders.size());
      decoders.add(decoder(field.dataType(), origin.isJson()));
    }
    return object -> {
      GenericInternalRow row = new GenericInternalRow(fields.length);
      for (Member member : ((JsonObject) object).members()) {
        Integer index = indexes.get(member.name());
        try {
          if (index != null) {
            row.update(index, nullable(decoders.get(index), member.value(), true));
          }
        } catch (MismatchException e) {
          throw e;
        } catch (ClassCastException
            | ArithmeticException
            | IllegalArgumentException
            | DateTimeException e) {
          throw new MismatchException(fields[requireNonNull(index)], member.value(), e);
        }
      }
      for (int i = 0; i < fields.length; i++) {
        if (!fields[i].nullable() && row.isNullAt(i)) {
          throw new MismatchException(
              fields[i], Literal.NULL, new IllegalArgumentException("the column is NOT NULL"));
        }
      }
      return row;
    };
  }

  private static @Nullable Object nullable(Decoder decoder, JsonValue value, boolean allowsNull) {
    Invariant.require(allowsNull || value != Literal.NULL, "the type does not allow null");
    return value == Literal.NULL ? null : decoder.decode(value);
  }

  private static Decoder decoder(DataType type, boolean isJson) {
    return switch (type) {
      case StructType struct -> struct(struct, false);
      case ArrayType array -> array(decoder(array.elementType(), isJson), array.containsNull());
      case MapType map when map.keyType() instanceof StringType ->
          map(decoder(map.valueType(), isJson), map.valueContainsNull());
      case StringType unused ->
          value ->
              UTF8String.fromString(
                  !isJson && value instanceof JsonString(String text) ? text : value.toJson());
      case BooleanType unused -> value -> (Literal) value == Literal.TRUE;
      case LongType unused -> value -> number(value).longValueExact();
      case IntegerType unused -> value -> number(value).intValueExact();
      case ShortType unused -> value -> number(value).shortValueExact();
      case ByteType unused -> value -> number(value).byteValueExact();
      case DoubleType unused -> value -> finite(Double.parseDouble(((JsonNumber) value).text()));
      case FloatType unused -> value -> finite(Float.parseFloat(((JsonNumber) value).text()));
      case DecimalType decimal -> value -> decimal(number(value), decimal);
      case BinaryType unused -> value -> Base64.getDecoder().decode(text(value));
      case DateType unused -> value -> Math.toIntExact(LocalDate.parse(text(value)).toEpochDay());
      case TimestampType unused ->
          value -> micros(OffsetDateTime.parse(text(value).replace(' ', 'T')).toInstant());
      case TimestampNTZType unused ->
          value ->
              micros(LocalDateTime.parse(text(value).replace(' ', 'T')).toInstant(ZoneOffset.UTC));
      default ->
          throw new IllegalArgumentException(
              "the type " + type.simpleString() + " cannot be read from JSON; read it as a string");
    };
  }

  private static Decoder array(Decoder element, boolean allowsNull) {
    return value ->
        new GenericArrayData(
            ((JsonArray) value)
                .elements().stream()
                    .<@Nullable Object>map(each -> nullable(element, each, allowsNull))
                    .toArray());
  }

  private static Decoder map(Decoder values, boolean allowsNull) {
    return value -> {
      List<Member> members =
          ((JsonObject) value)
              .members().stream().filter(member -> member.name().repeats() == 0).toList();
      return new ArrayBasedMapData(
          new GenericArrayData(
              members.stream()
                  .map(member -> UTF8String.fromString(member.name().text()))
                  .toArray()),
          new GenericArrayData(
              members.stream()
                  .<@Nullable Object>map(member -> nullable(values, member.value(), allowsNull))
                  .toArray()));
    };
  }

  private static Number finite(Number number) {
    Invariant.require(Double.isFinite(number.doubleValue()), "the number is too large");
    return number;
  }

  private static String text(JsonValue value) {
    return ((JsonString) value).text();
  }

  private static BigDecimal number(JsonValue value) {
    return new BigDecimal(((JsonNumber) value).text());
  }

  private static Decimal decimal(BigDecimal number, DecimalType type) {
    BigDecimal shortest = number.stripTrailingZeros();
    boolean fits =
        shortest.signum() == 0
            || (shortest.scale() <= type.scale()
                && (long) shortest.precision() - shortest.scale()
                    <= type.precision() - type.scale());
    if (!fits) {
      throw new ArithmeticException("too many digits");
    }
    return Decimal.apply(
        shortest.setScale(type.scale(), RoundingMode.UNNECESSARY), type.precision(), type.scale());
  }

  private static long micros(Instant instant) {
    return Math.addExact(
        Math.multiplyExact(instant.getEpochSecond(), 1_000_000L), instant.getNano() / 1_000);
  }
}

package dev.gamut.spark;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.TimeText;
import dev.gamut.connector.Upserts;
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
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.catalyst.util.MapData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.ByteType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.IntegerType;
import org.apache.spark.sql.types.LongType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.NullType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.ShortType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;

/// Converts Spark rows to items: the key columns become the key, and the others a JSON document.
final class RowEncoder {
  private final StructType schema;
  private final Map<String, Integer> keyColumns = new HashMap<>();

  /// The positions of Base64 flags, by the name of their key column, which the DataFrame lacks.
  private final Map<String, Integer> orphanedFlags = new TreeMap<>();

  private final @Nullable List<String> jsonColumns;
  private final Set<String> stringPaths = new HashSet<>();
  private final List<String> unlistedJsonPaths = new ArrayList<>();
  private final Encoder document;

  private interface Encoder {
    /// Converts a value that is not null.
    JsonValue encode(Object value);
  }

  /// @throws IllegalArgumentException if the schema has no key or an unsupported type
  RowEncoder(SourceOptions options, StructType schema) {
    this.schema = schema;
    jsonColumns = options.jsonColumns();
    // A document can have a field with the name of an added column.
    List<String> names =
        Stream.of(schema.fields())
            .map(
                field ->
                    ItemRow.isAdded(SparkFieldMetadata.of(field, true).name()) ? field.name() : "")
            .toList();
    String sort =
        options.sortColumn().isEmpty() && names.contains("_sort") ? "_sort" : options.sortColumn();
    keyColumns.put("_value_is_base64", names.indexOf("_value_is_base64"));
    keyColumns.put("_key", keyColumn(options.keyColumn(), "keyColumn"));
    keyColumns.put("_sort", sort.isEmpty() ? -1 : keyColumn(sort, "sortColumn"));
    // A flag describes the column that it was read with, and no other column that is used as a key.
    keyColumns.put("_key_is_base64", names.indexOf(options.keyColumn() + "_is_base64"));
    keyColumns.put("_sort_is_base64", names.indexOf(sort + "_is_base64"));
    for (String part : List.of("_key", "_sort")) {
      if (!names.contains(part) && names.contains(part + "_is_base64")) {
        orphanedFlags.put(part, names.indexOf(part + "_is_base64"));
      }
    }
    for (String column : List.of(options.keyColumn(), sort, "value")) {
      requireFlag(column, names);
    }
    document = struct(schema, "", false);
    for (String path : jsonColumns == null ? List.<String>of() : jsonColumns) {
      Invariant.require(
          path.isEmpty() || stringPaths.contains(path),
          "the option jsonColumns lists %s, which is not a string column",
          path);
    }
    // Metadata alone is not enough: expressions drop it, and a union takes it from one side.
    Invariant.require(
        unlistedJsonPaths.isEmpty() || List.of("").equals(jsonColumns),
        "JSON text is in the columns %s; add them to the option jsonColumns to store their values,"
            + " or set that option to an empty string to store the text of all such columns",
        String.join(",", unlistedJsonPaths));
  }

  private void requireFlag(String column, List<String> addedNames) {
    int index = List.of(schema.fieldNames()).indexOf(column);
    String flag = SparkFieldMetadata.flagOf(column);
    Invariant.require(
        index < 0
            || !SparkFieldMetadata.isFlagged(schema.fields()[index])
            || addedNames.contains(flag),
        "the column %1$s can contain binary data in Base64, but the DataFrame has no column %2$s;"
            + " select %2$s too, or rename %1$s to write its text",
        column,
        flag);
  }

  private int keyColumn(String name, String option) {
    int index = List.of(schema.fieldNames()).indexOf(name);
    Invariant.require(
        index >= 0,
        "the DataFrame has no column %s; name the key with the option %s",
        name,
        option);
    DataType type = schema.fields()[index].dataType();
    Invariant.require(
        type instanceof StringType
            || type instanceof BinaryType
            || type instanceof LongType
            || type instanceof IntegerType
            || type instanceof ShortType
            || type instanceof ByteType,
        "the key column %s has the type %s; cast it to string",
        name,
        type.simpleString());
    return index;
  }

  Upserts.Write encode(InternalRow row) {
    // The column may have been renamed, and its Base64 text would become the key.
    orphanedFlags.forEach(
        (part, flag) ->
            Invariant.require(
                !Boolean.TRUE.equals(column(row, flag)),
                "%1$s_is_base64 is true in a row, but the DataFrame has no column %1$s; keep the"
                    + " name %1$s to write the binary key, or drop %1$s_is_base64 to write the key"
                    + " columns as they are",
                part));
    Key key = new Key(keyPart(row, "_key"), keyPart(row, "_sort"));
    Invariant.require(
        !key.partitionKey().isEmpty(),
        "a row has a null or empty key in the column %s",
        schema.fields()[keyColumns.getOrDefault("_key", 0)].name());
    Invariant.require(
        !Boolean.TRUE.equals(column(row, "_value_is_base64")),
        "item %s has a binary value, but only documents can be written",
        key);
    return new Upserts.Write(key, Value.document(document.encode(row).toJson()));
  }

  boolean hasSortColumn() {
    return keyColumns.getOrDefault("_sort", -1) >= 0;
  }

  boolean hasNullSortKey(InternalRow row) {
    return column(row, "_sort") == null;
  }

  private @Nullable Object column(InternalRow row, String name) {
    return column(row, keyColumns.getOrDefault(name, -1));
  }

  private @Nullable Object column(InternalRow row, int index) {
    return index < 0 || row.isNullAt(index)
        ? null
        : row.get(index, schema.fields()[index].dataType());
  }

  private Bytes keyPart(InternalRow row, String name) {
    return switch (column(row, name)) {
      case null -> Bytes.EMPTY;
      case byte[] bytes -> Bytes.wrap(bytes.clone());
      case Object value when Boolean.TRUE.equals(column(row, name + "_is_base64")) ->
          Bytes.wrap(Base64.getDecoder().decode(value.toString()));
      case UTF8String text -> Bytes.wrap(text.getBytes().clone());
      case Object value -> Bytes.utf8(value.toString());
    };
  }

  /// Omits null fields, and at the top level the columns that Gamut adds.
  ///
  /// @param prefix the path of the struct with a final dot; empty at the top level
  private Encoder struct(StructType type, String prefix, boolean isName) {
    StructField[] fields = type.fields();
    List<SparkFieldMetadata> origins =
        Stream.of(fields).map(field -> SparkFieldMetadata.of(field, prefix.isEmpty())).toList();
    List<Encoder> encoders =
        Stream.of(fields)
            .map(field -> encoder(field.dataType(), prefix + field.name(), isName))
            .toList();
    Set<FieldName> taken = new HashSet<>();
    for (int i = 0; i < fields.length; i++) {
      String path = prefix + fields[i].name();
      Invariant.require(
          taken.add(origins.get(i).name()),
          "several columns would be written as the field %s; rename or drop all but one",
          prefix + origins.get(i).name().text());
      if (origins.get(i).isJson() && !isListedAsJson(path)) {
        unlistedJsonPaths.add(path);
      }
    }
    // Of repeated names, the one that takes effect must come last.
    List<Integer> order =
        IntStream.range(0, fields.length)
            .boxed()
            .filter(i -> !ItemRow.isAdded(origins.get(i).name()))
            .sorted(Comparator.comparingInt(i -> -origins.get(i).name().repeats()))
            .toList();
    return value -> {
      InternalRow row = (InternalRow) value;
      List<Member> members = new ArrayList<>();
      for (int i : order) {
        if (!row.isNullAt(i)) {
          members.add(
              new Member(
                  origins.get(i).name(), encoders.get(i).encode(row.get(i, fields[i].dataType()))));
        }
      }
      return new JsonObject(members);
    };
  }

  private boolean isListedAsJson(String path) {
    return jsonColumns != null && jsonColumns.contains(path);
  }

  /// @param isName whether the values are part of a map key. Applications address fields by name,
  ///   so timestamps in names are not padded, as in release 0.5.0.
  private Encoder encoder(DataType type, String path, boolean isName) {
    if (type instanceof StringType) {
      stringPaths.add(path);
    }
    return switch (type) {
      case StructType struct -> struct(struct, path + ".", isName);
      case ArrayType array -> {
        Encoder element = encoder(array.elementType(), path, isName);
        yield value -> new JsonArray(elements((ArrayData) value, array.elementType(), element));
      }
      case MapType map -> map(map, path, isName);
      case StringType unused when isListedAsJson(path) -> value -> json(value.toString());
      case StringType unused -> value -> new JsonString(value.toString());
      case BooleanType unused -> value -> (Boolean) value ? Literal.TRUE : Literal.FALSE;
      case DecimalType unused ->
          value -> new JsonNumber(((Decimal) value).toJavaBigDecimal().toPlainString());
      case NumericType unused -> RowEncoder::number;
      case BinaryType unused ->
          value -> new JsonString(Base64.getEncoder().encodeToString((byte[]) value));
      case DateType unused ->
          value -> new JsonString(LocalDate.ofEpochDay((Integer) value).toString());
      case TimestampType unused when isName -> value -> new JsonString(instant(value).toString());
      case TimestampType unused -> value -> new JsonString(TimeText.format(instant(value)));
      case TimestampNTZType unused ->
          value ->
              new JsonString(
                  DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(
                      LocalDateTime.ofInstant(instant(value), ZoneOffset.UTC)));
      case NullType unused -> value -> Literal.NULL;
      default ->
          throw new IllegalArgumentException(
              "the type " + type.simpleString() + " cannot be written as JSON; cast it to string");
    };
  }

  private Encoder map(MapType type, String path, boolean isName) {
    Encoder names = encoder(type.keyType(), path + " keys", true);
    Encoder values = encoder(type.valueType(), path, isName);
    return value -> {
      MapData map = (MapData) value;
      Iterator<JsonValue> encoded = elements(map.valueArray(), type.valueType(), values).iterator();
      List<Member> members = new ArrayList<>();
      for (JsonValue name : elements(map.keyArray(), type.keyType(), names)) {
        members.add(
            new Member(
                name instanceof JsonString(String text) ? text : name.toJson(), encoded.next()));
      }
      return new JsonObject(members);
    };
  }

  private static List<JsonValue> elements(ArrayData array, DataType type, Encoder encoder) {
    return IntStream.range(0, array.numElements())
        .mapToObj(i -> array.isNullAt(i) ? Literal.NULL : encoder.encode(array.get(i, type)))
        .toList();
  }

  private static JsonValue json(String text) {
    String fault = Value.document(text).fault();
    Invariant.require(
        fault == null, "a column in jsonColumns must contain JSON text: %s", String.valueOf(fault));
    return JsonValue.parse(text);
  }

  private static JsonValue number(Object value) {
    Invariant.require(
        Double.isFinite(((Number) value).doubleValue()),
        "JSON cannot represent %s; replace it with null",
        value);
    return new JsonNumber(value.toString());
  }

  private static Instant instant(Object micros) {
    return Instant.EPOCH.plus((Long) micros, ChronoUnit.MICROS);
  }
}

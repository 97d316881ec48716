package dev.gamut.spark;

import dev.gamut.base.Invariant;
import dev.gamut.schema.ItemRow;
import dev.gamut.schema.JsonValue.FieldName;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/// What the metadata of a Spark field records about the document field that it holds.
///
/// @param isJson whether its strings are JSON text, because the values have several types
record SparkFieldMetadata(FieldName name, boolean isJson) {
  private static final String JSON = "gamut.json";
  private static final String FIELD = "gamut.field";
  private static final String REPEATS = "gamut.repeats";

  /// The origin's name applies only while the column keeps this name.
  private static final String COLUMN = "gamut.column";

  /// The name of a column whose strings may be Base64, which only its flag column shows.
  private static final String FLAGGED = "gamut.flagged";

  static SparkFieldMetadata of(StructField field, boolean isTopLevel) {
    Metadata metadata = field.metadata();
    FieldName name = new FieldName(field.name(), 0);
    if (metadata.contains(COLUMN) && metadata.getString(COLUMN).equals(field.name())) {
      name = new FieldName(metadata.getString(FIELD), (int) metadata.getLong(REPEATS));
    } else if (isTopLevel && ItemRow.ADDED.contains(field.name())) {
      name = ItemRow.addedName(field.name());
    } else {
      // Spark ignores case, so such a column is probably meant to be part of the key.
      Invariant.require(
          !isTopLevel || !resemblesAdded(field.name()),
          "write the column %s in lowercase",
          field.name());
    }
    return new SparkFieldMetadata(name, metadata.contains(JSON));
  }

  /// Marks the columns that have a Base64 flag, so that a write can detect the loss of the flag.
  static StructType markFlagged(StructType schema) {
    List<String> names = List.of(schema.fieldNames());
    return new StructType(
        Stream.of(schema.fields())
            .map(
                field ->
                    List.of("_key", "_sort", "value").contains(field.name())
                            && names.contains(flagOf(field.name()))
                        ? merge(
                            field, new MetadataBuilder().putString(FLAGGED, field.name()).build())
                        : field)
            .toArray(StructField[]::new));
  }

  /// Returns whether a column was read together with a Base64 flag, and still has its name.
  static boolean isFlagged(StructField field) {
    Metadata metadata = field.metadata();
    return metadata.contains(FLAGGED) && metadata.getString(FLAGGED).equals(field.name());
  }

  static String flagOf(String column) {
    return (column.equals("value") ? "_value" : column) + "_is_base64";
  }

  /// Returns a type with the metadata of another one of the same structure added at every level.
  static DataType merge(DataType type, DataType other) {
    return switch (type) {
      case StructType struct
          when other instanceof StructType from && from.size() == struct.size() ->
          new StructType(
              IntStream.range(0, struct.size())
                  .mapToObj(i -> merge(struct.fields()[i], from.fields()[i]))
                  .toArray(StructField[]::new));
      case ArrayType array when other instanceof ArrayType from ->
          new ArrayType(merge(array.elementType(), from.elementType()), array.containsNull());
      case MapType map when other instanceof MapType from ->
          new MapType(
              map.keyType(), merge(map.valueType(), from.valueType()), map.valueContainsNull());
      default -> type;
    };
  }

  private static StructField merge(StructField field, StructField other) {
    DataType type = merge(field.dataType(), other.dataType());
    return merge(
        new StructField(field.name(), type, field.nullable(), field.metadata()), other.metadata());
  }

  private static StructField merge(StructField field, Metadata added) {
    Metadata merged =
        new MetadataBuilder().withMetadata(field.metadata()).withMetadata(added).build();
    return new StructField(field.name(), field.dataType(), field.nullable(), merged);
  }

  private static boolean resemblesAdded(String column) {
    return ItemRow.ADDED.stream().anyMatch(column::equalsIgnoreCase);
  }

  Metadata metadata(String column) {
    MetadataBuilder metadata = new MetadataBuilder();
    if (isJson) {
      metadata.putBoolean(JSON, true);
    }
    if (!name.text().equals(column)
        || name.repeats() > 0
        || (resemblesAdded(column) && !ItemRow.isAdded(name))) {
      metadata
          .putString(COLUMN, column)
          .putString(FIELD, name.text())
          .putLong(REPEATS, name.repeats());
    }
    return metadata.build();
  }
}

package dev.gamut.spark;

import dev.gamut.base.Invariant;
import dev.gamut.schema.ItemRow;
import dev.gamut.schema.JsonValue.FieldName;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StructField;

/// What the metadata of a Spark field records about the document field that it holds.
///
/// @param isJson whether its strings are JSON text, because the values have several types
record FieldOrigin(FieldName name, boolean isJson) {
  private static final String JSON = "gamut.json";
  private static final String FIELD = "gamut.field";
  private static final String REPEATS = "gamut.repeats";

  /// The origin's name applies only while the column keeps this name.
  private static final String COLUMN = "gamut.column";

  static FieldOrigin of(StructField field, boolean isTopLevel) {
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
    return new FieldOrigin(name, metadata.contains(JSON));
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

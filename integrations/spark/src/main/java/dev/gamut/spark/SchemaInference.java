package dev.gamut.spark;

import dev.gamut.base.Invariant;
import dev.gamut.client.Row;
import dev.gamut.client.Snapshot;
import dev.gamut.client.SnapshotSplit;
import dev.gamut.model.Item;
import dev.gamut.schema.DocumentPathStatistics;
import dev.gamut.schema.ItemRow;
import dev.gamut.schema.SqlIdentifiers;
import dev.gamut.schema.SqlType;
import dev.gamut.schema.TableSchema;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.util.List;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;

/// Infers the columns of a table by the rules of `gamut sql`, from all items of a snapshot.
final class SchemaInference {
  private static final long SHAPE_INTERVAL_BYTES = 128 << 10;

  private SchemaInference() {}

  static StructType infer(SourceOptions options, Snapshot snapshot) {
    List<String> splits =
        options.tasks(snapshot.splits(options.table())).stream().flatMap(List::stream).toList();
    // Strings and byte arrays travel unchanged through every Spark serializer.
    List<byte[]> shapes =
        JavaSparkContext.fromSparkContext(SparkContext.getOrCreate())
            .parallelize(splits, Math.max(1, splits.size()))
            .map(split -> serialize(shapeOf(options, split)))
            .collect();
    DocumentPathStatistics rows = new DocumentPathStatistics();
    for (byte[] each : shapes) {
      rows = DocumentPathStatistics.union(List.of(rows, deserialize(each)));
      rows.limitPaths();
    }
    Invariant.require(
        rows.otherFields() == null,
        "table %s has more than %d top-level field names; select the columns with .schema(…)",
        options.table(),
        DocumentPathStatistics.FIELD_COUNT_MAX);
    return (StructType)
        sparkType(
            new TableSchema(name -> false, SqlIdentifiers::foldUnicode)
                .ofItems(rows, ItemRow::isAdded));
  }

  private static DocumentPathStatistics shapeOf(SourceOptions options, String split) {
    DocumentPathStatistics shape = new DocumentPathStatistics();
    long bytes = 0;
    for (Row row : options.client().read(SnapshotSplit.parse(split))) {
      for (Item.Sibling sibling : row.siblings()) {
        shape.add(ItemRow.of(row.key(), sibling.value()).fields(), ItemRow::isAdded);
        bytes += sibling.value().bytes().length();
        if (bytes > SHAPE_INTERVAL_BYTES) {
          bytes = 0;
          shape.limitPaths();
        }
      }
    }
    return shape;
  }

  private static DataType sparkType(SqlType type) {
    return switch (type) {
      case SqlType.Scalar scalar when scalar.isDecimal() ->
          DataTypes.createDecimalType(scalar.precision(), scalar.scale());
      case SqlType.Scalar scalar ->
          switch (scalar.name()) {
            case "BOOLEAN" -> DataTypes.BooleanType;
            case "BIGINT" -> DataTypes.LongType;
            case "DOUBLE" -> DataTypes.DoubleType;
            default -> DataTypes.StringType;
          };
      case SqlType.ListOf list -> DataTypes.createArrayType(sparkType(list.element()));
      case SqlType.MapOf map ->
          DataTypes.createMapType(DataTypes.StringType, sparkType(map.value()));
      case SqlType.Struct struct ->
          DataTypes.createStructType(
              struct.fields().entrySet().stream()
                  .map(
                      each ->
                          DataTypes.createStructField(
                              each.getValue().name(),
                              sparkType(each.getValue().type()),
                              true,
                              new SparkFieldMetadata(each.getKey(), hasJson(each.getValue().type()))
                                  .metadata(each.getValue().name())))
                  .toList());
    };
  }

  private static boolean hasJson(SqlType type) {
    return switch (type) {
      case SqlType.Scalar scalar -> scalar.isJson();
      case SqlType.ListOf list -> hasJson(list.element());
      case SqlType.MapOf map -> hasJson(map.value());
      case SqlType.Struct unused -> false;
    };
  }

  private static byte[] serialize(DocumentPathStatistics shape) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new ObjectOutputStream(bytes)) {
      out.writeObject(shape);
    }
    return bytes.toByteArray();
  }

  private static DocumentPathStatistics deserialize(byte[] bytes) {
    try (var in = new ObjectInputStream(new ByteArrayInputStream(bytes))) {
      return (DocumentPathStatistics) in.readObject();
    } catch (IOException | ClassNotFoundException e) {
      throw new IllegalStateException("an executor runs another release of the data source", e);
    }
  }
}

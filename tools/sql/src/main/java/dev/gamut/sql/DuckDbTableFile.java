package dev.gamut.sql;

import static java.util.stream.Collectors.joining;

import dev.gamut.backup.item.ExportedItem;
import dev.gamut.backup.item.ValueWithExpiry;
import dev.gamut.base.Text;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.schema.ColumnContentKind;
import dev.gamut.schema.DocumentPathStatistics;
import dev.gamut.schema.ItemRow;
import dev.gamut.schema.JsonValue;
import dev.gamut.schema.JsonValue.FieldName;
import dev.gamut.schema.JsonValue.JsonObject;
import dev.gamut.schema.SqlIdentifiers;
import dev.gamut.schema.SqlType;
import dev.gamut.schema.SqlType.Field;
import dev.gamut.schema.SqlType.Scalar;
import dev.gamut.schema.SqlType.Struct;
import dev.gamut.schema.TableSchema;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/// The rows of one table in a temporary file that DuckDB reads.
///
/// The encoding of a value depends on the type of its column, which depends on all rows. So [#add]
/// spools the rows and collects their [DocumentPathStatistics], and [#finish] encodes them in a
/// second pass.
public final class DuckDbTableFile implements AutoCloseable {

  /// DuckDB allocates its read buffers by the size of the longest line, and needs at least this.
  private static final long LINE_BYTES_MIN = 16 << 20;

  /// The shape is limited each time that this much data has been added.
  private static final long SHAPE_INTERVAL_BYTES = 128 << 10;

  /// Each column costs DuckDB about 100 KB, whatever it contains.
  private static final int COLUMN_COUNT_MAX = 10_000;

  private final String table;
  private final Path spool;
  private final Path file;
  private final BufferedWriter out;
  private final AtomicLong bytesLeft;
  private final SqlReferencedFields queriedNames;
  private final DocumentPathStatistics shape = new DocumentPathStatistics();
  private Struct columns = new Struct(new LinkedHashMap<>());
  private long lineBytesMax = LINE_BYTES_MIN;
  private long bytesSinceLimit;

  /// @param bytesLeft the limit that all tables of the query share
  /// @param queriedNames fields of these names are always columns
  DuckDbTableFile(
      Path directory, String table, AtomicLong bytesLeft, SqlReferencedFields queriedNames)
      throws IOException {
    this.table = table;
    this.spool = directory.resolve(table + ".spool");
    this.file = directory.resolve(table + ".rows");
    this.bytesLeft = bytesLeft;
    this.queriedNames = queriedNames;
    this.out = Files.newBufferedWriter(spool, StandardCharsets.UTF_8);
  }

  /// Adds one row for each sibling.
  public void add(ExportedItem item) throws IOException {
    for (ValueWithExpiry value : item.values()) {
      add(item.key(), value.value());
    }
  }

  public synchronized void add(Key key, Value value) throws IOException {
    long size = (long) key.size() + value.bytes().length();
    if (bytesLeft.addAndGet(-size) < 0) {
      throw QueryException.refused(
          "the tables of the query exceed 1 GB, and a query reads them in full",
          "Add --large. "
              + file.getParent()
              + " needs free space of twice their size. For tables that outgrow one machine, use"
              + " the Spark data source: docs/how-to/integrate/spark.md.");
    }
    ItemRow row = ItemRow.of(key, value);
    shape.add(row.fields(), this::isRequired);
    if (shape.fields().size() > COLUMN_COUNT_MAX) {
      throw tooManyColumns(
          Text.format(
              "the query selects more than %,d fields of table %s",
              COLUMN_COUNT_MAX - DocumentPathStatistics.FIELD_COUNT_MAX, table));
    }
    bytesSinceLimit += size;
    if (bytesSinceLimit > SHAPE_INTERVAL_BYTES) {
      bytesSinceLimit = 0;
      shape.limitPaths();
    }
    out.append(row.added().toJson()).append('\n').append(row.content().toJson()).append('\n');
  }

  private static QueryException tooManyColumns(String cause) {
    return QueryException.usage(
        cause,
        "Select fewer fields with columns('REGEX'), or read the rare fields as rows with"
            + " unnest(map_entries(_extra)).");
  }

  private boolean isRequired(FieldName name) {
    return ItemRow.isAdded(name) || (name.repeats() == 0 && queriedNames.contains(name.text()));
  }

  /// Infers the columns and writes the file.
  void finish() throws IOException {
    out.close();
    if (shape.otherFields() != null && queriedNames.hasUnknownFilter()) {
      throw tooManyColumns(
          Text.format(
              "table %s has more than %,d field names, so the column filter would miss some",
              table, DocumentPathStatistics.FIELD_COUNT_MAX));
    }
    columns = new TableSchema(queriedNames::expands).ofItems(shape, this::isRequired);
    try (BufferedReader in = Files.newBufferedReader(spool, StandardCharsets.UTF_8);
        BufferedWriter rows = Files.newBufferedWriter(file, StandardCharsets.UTF_8)) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        JsonObject row =
            new ItemRow((JsonObject) JsonValue.parse(line), JsonValue.parse(in.readLine()))
                .fields();
        String encoded = TableSchema.encode(row, columns).toJson();
        lineBytesMax = Math.max(lineBytesMax, 3L * encoded.length());
        rows.append(encoded).append('\n');
      }
    }
    Files.delete(spool);
  }

  boolean isEmpty() {
    return shape.count() == 0;
  }

  Struct columns() {
    return columns;
  }

  /// Adds a column of nulls to an empty table.
  ///
  /// @return false if the table has rows, or has the column already
  boolean assumeColumn(String name) {
    Field nulls = new Field(name, new Scalar("VARCHAR", ColumnContentKind.NULLS));
    return isEmpty()
        && columns.fields().putIfAbsent(new FieldName(SqlIdentifiers.fold(name), 0), nulls) == null;
  }

  /// Returns the query that yields the rows.
  ///
  /// @param typeOf the type to which the query casts a column
  /// @param isEmpty whether to yield the same columns without reading the file
  String select(Function<Field, SqlType> typeOf, boolean isEmpty) {
    List<String> values = new ArrayList<>();
    for (Field field : columns.fields().values()) {
      SqlType type = typeOf.apply(field);
      String name = SqlIdentifiers.quote(field.name());
      // An untyped NULL is a valid argument of any function.
      boolean isNull = type instanceof Scalar scalar && scalar.content() == ColumnContentKind.NULLS;
      String value = isEmpty ? "NULL" : "r." + name;
      values.add((isNull ? "NULL" : value + "::" + type.sql()) + " as " + name);
    }
    if (isEmpty) {
      return "select " + String.join(", ", values) + " where false";
    }
    String types =
        columns.fields().values().stream()
            .map(
                field ->
                    SqlIdentifiers.quote(field.name())
                        + ": "
                        + SqlText.literal(field.type().inTransit().sql()))
            .collect(joining(", "));
    return "select "
        + String.join(", ", values)
        + " from read_json("
        + SqlText.literal(file.toString())
        + ", format = 'newline_delimited', records = true, hive_partitioning = false,"
        + " maximum_object_size = "
        + lineBytesMax
        + ", columns = {"
        + types
        + "}) r";
  }

  @Override
  public void close() throws IOException {
    out.close();
    Files.deleteIfExists(spool);
    Files.deleteIfExists(file);
  }
}

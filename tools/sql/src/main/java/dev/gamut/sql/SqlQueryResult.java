package dev.gamut.sql;

import dev.gamut.schema.ColumnContentKind;
import dev.gamut.schema.DecimalPrecision;
import dev.gamut.schema.JsonValue;
import dev.gamut.schema.JsonValue.FieldName;
import dev.gamut.schema.JsonValue.JsonArray;
import dev.gamut.schema.JsonValue.JsonObject;
import dev.gamut.schema.JsonValue.JsonString;
import dev.gamut.schema.JsonValue.Member;
import dev.gamut.schema.SqlIdentifiers;
import dev.gamut.schema.SqlType;
import dev.gamut.schema.SqlType.Field;
import dev.gamut.schema.SqlType.ListOf;
import dev.gamut.schema.SqlType.MapOf;
import dev.gamut.schema.SqlType.Scalar;
import dev.gamut.schema.SqlType.Struct;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The complete result of a query, in a temporary file that the next query replaces.
///
/// DuckDB formats the values, because the JDBC driver would convert timestamps through the
/// machine's time zone. A query that fails halfway has produced no output.
public record SqlQueryResult(List<Field> columns, Path file, long rowCount) {
  /// How the file holds the values.
  public enum Encoding {
    /// For [#forEachRow].
    TEXT,
    /// For [#forEachObject].
    JSON,
    PARQUET
  }

  public interface Sink<T> {
    void accept(T row) throws IOException;
  }

  /// Runs a query. Its first line is line 2 in error messages.
  static SqlQueryResult of(DuckDb database, String query, Encoding encoding) throws SQLException {
    String from = " from (\n" + query + "\n) q";
    List<Field> columns = new ArrayList<>();
    List<String> aliases = new ArrayList<>();
    List<String> values = new ArrayList<>();
    for (List<String> described : database.query("describe select *" + from).rows()) {
      Field column =
          new Field(CastMacros.hide(described.get(0)), DuckDbTypes.parse(described.get(1)));
      SqlType type = encodedType(column.type(), encoding);
      String alias = "c" + columns.size();
      String name = encoding == Encoding.PARQUET ? SqlIdentifiers.quote(column.name()) : alias;
      values.add(
          "q." + alias + (type.equals(column.type()) ? "" : "::" + type.sql()) + " as " + name);
      aliases.add(alias);
      columns.add(column);
    }
    Path file = database.directory().resolve("result");
    long rowCount =
        database.update(
            "copy (select "
                + String.join(", ", values)
                + from
                + "("
                + String.join(", ", aliases)
                + ")) to "
                + SqlText.literal(file.toString())
                + (encoding == Encoding.PARQUET ? " (format parquet)" : " (format json)"));
    return new SqlQueryResult(columns, file, rowCount);
  }

  private static SqlType encodedType(SqlType type, Encoding encoding) {
    return switch (encoding) {
      case TEXT -> Scalar.VARCHAR;
      case JSON -> type.inTransit();
      case PARQUET -> type.withScalars(SqlQueryResult::inParquet);
    };
  }

  /// DuckDB would write 128-bit integers, such as sums of integers, as doubles. Decimals of that
  /// size get all 38 digits, so that the schemas of repeated exports agree.
  private static Scalar inParquet(Scalar type) {
    if (type.isDecimal() && type.precision() >= DecimalPrecision.LONG_DIGITS) {
      return new Scalar("DECIMAL(38," + type.scale() + ")", ColumnContentKind.PLAIN);
    }
    return type.name().endsWith("HUGEINT")
        ? new Scalar("DECIMAL(38,0)", ColumnContentKind.PLAIN)
        : type;
  }

  public List<String> names() {
    return columns.stream().map(Field::name).toList();
  }

  /// Passes each row as the text of its cells, with null for NULL.
  public void forEachRow(Sink<List<@Nullable String>> sink) throws IOException {
    read(
        members -> {
          List<@Nullable String> cells = new ArrayList<>();
          for (Member member : members) {
            cells.add(member.value() instanceof JsonString(String text) ? text : null);
          }
          sink.accept(cells);
        });
  }

  /// Passes each row as a JSON object on one line.
  public void forEachObject(Sink<String> sink) throws IOException {
    read(
        members -> {
          List<Member> row = new ArrayList<>();
          for (int i = 0; i < columns.size(); i++) {
            Field column = columns.get(i);
            row.add(new Member(column.name(), decode(members.get(i).value(), column.type())));
          }
          sink.accept(new JsonObject(row).toJson());
        });
  }

  private void read(Sink<List<Member>> sink) throws IOException {
    try (BufferedReader in = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        sink.accept(((JsonObject) JsonValue.parse(line)).members());
      }
    }
  }

  /// Restores the values that [SqlType#inTransit] turned into strings.
  private static JsonValue decode(JsonValue value, @Nullable SqlType type) {
    return switch (value) {
      case JsonString(String text) when type instanceof Scalar scalar ->
          scalar.isJson()
              ? JsonValue.parse(text)
              : scalar.isDecimal() ? JsonValue.number(text) : value;
      case JsonArray(List<JsonValue> elements) when type instanceof ListOf(SqlType element) ->
          new JsonArray(elements.stream().map(each -> decode(each, element)).toList());
      case JsonObject(List<Member> members) ->
          new JsonObject(
              members.stream()
                  .map(
                      each ->
                          new Member(each.name(), decode(each.value(), typeOf(each.name(), type))))
                  .toList());
      default -> value;
    };
  }

  private static @Nullable SqlType typeOf(FieldName name, @Nullable SqlType parent) {
    if (parent instanceof Struct struct) {
      Field field = struct.fields().get(name);
      return field == null ? null : field.type();
    }
    return parent instanceof MapOf map ? map.value() : null;
  }
}

package dev.gamut.sql;

import dev.gamut.schema.ColumnContentKind;
import dev.gamut.schema.JsonValue.FieldName;
import dev.gamut.schema.SqlType;
import dev.gamut.schema.SqlType.Field;
import dev.gamut.schema.SqlType.ListOf;
import dev.gamut.schema.SqlType.MapOf;
import dev.gamut.schema.SqlType.Scalar;
import dev.gamut.schema.SqlType.Struct;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// Parses the names of DuckDB types.
final class DuckDbTypes {
  private DuckDbTypes() {}

  /// Parses a type as DuckDB's `DESCRIBE` prints it.
  static SqlType parse(String sql) {
    String type = sql.strip();
    if (type.endsWith("]")) {
      return new ListOf(parse(type.substring(0, type.lastIndexOf('['))));
    }
    if (!type.startsWith("MAP(") && !type.startsWith("STRUCT(")) {
      return new Scalar(type, ColumnContentKind.PLAIN);
    }
    var parts = SqlText.split(type.substring(type.indexOf('(') + 1, type.length() - 1), ",");
    if (type.startsWith("MAP(")) {
      return new MapOf(parse(parts.get(0)), parse(parts.get(1)));
    }
    SequencedMap<FieldName, Field> fields = new LinkedHashMap<>();
    for (String part : parts) {
      SqlText.Token name = SqlText.tokens(part).getFirst();
      String rest = part.substring(name.end());
      if (!rest.startsWith(" ") || rest.startsWith(" WITH TIME ZONE")) {
        // A tuple has no field names, and no syntax in which to cast to its type.
        return new Scalar(type, ColumnContentKind.PLAIN);
      }
      fields.put(new FieldName(name.text(), 0), new Field(name.text(), parse(rest)));
    }
    return new Struct(fields);
  }
}

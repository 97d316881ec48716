package dev.gamut.schema;

import static java.util.stream.Collectors.joining;

import dev.gamut.schema.JsonValue.FieldName;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.UnaryOperator;

/// A DuckDB type.
public sealed interface SqlType {
  /// Any type that is not one of the others.
  ///
  /// @param numbers of a field of mixed types: its numbers, and its strings that contain one
  record Scalar(String name, ColumnContentKind content, DecimalPrecision numbers)
      implements SqlType {
    public static final Scalar VARCHAR = new Scalar("VARCHAR", ColumnContentKind.PLAIN);

    public Scalar(String name, ColumnContentKind content) {
      this(name, content, DecimalPrecision.EMPTY);
    }

    public static Scalar json(ColumnContentKind content) {
      return new Scalar("JSON", content);
    }

    public boolean isJson() {
      return name.equals("JSON");
    }

    public boolean isDecimal() {
      return name.startsWith("DECIMAL");
    }

    /// Returns the number of digits of a DECIMAL.
    public int precision() {
      return Integer.parseInt(name, name.indexOf('(') + 1, name.indexOf(','), 10);
    }

    /// Returns the number of decimal places of a DECIMAL.
    public int scale() {
      return Integer.parseInt(name, name.indexOf(',') + 1, name.indexOf(')'), 10);
    }

    public boolean isNumeric() {
      return isDecimal()
          || name.matches("U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|BIGNUM|FLOAT|DOUBLE");
    }
  }

  record ListOf(SqlType element) implements SqlType {}

  record MapOf(SqlType key, SqlType value) implements SqlType {}

  /// @param fields by the JSON field that each one holds
  record Struct(SequencedMap<FieldName, Field> fields) implements SqlType {}

  record Field(String name, SqlType type) {}

  /// Returns the type in SQL syntax.
  default String sql() {
    return switch (this) {
      case Scalar scalar -> scalar.name();
      case ListOf(SqlType element) -> element.sql() + "[]";
      case MapOf(SqlType key, SqlType value) -> "MAP(" + key.sql() + ", " + value.sql() + ")";
      case Struct struct ->
          struct.fields().values().stream()
              .map(field -> SqlIdentifiers.quote(field.name()) + " " + field.type().sql())
              .collect(joining(", ", "STRUCT(", ")"));
    };
  }

  /// Returns the same structure with other scalars. The keys of maps are unchanged.
  default SqlType withScalars(UnaryOperator<Scalar> change) {
    return switch (this) {
      case Scalar scalar -> change.apply(scalar);
      case ListOf(SqlType element) -> new ListOf(element.withScalars(change));
      case MapOf(SqlType key, SqlType value) -> new MapOf(key, value.withScalars(change));
      case Struct struct -> {
        SequencedMap<FieldName, Field> changed = new LinkedHashMap<>();
        struct
            .fields()
            .forEach(
                (source, field) ->
                    changed.put(source, new Field(field.name(), field.type().withScalars(change))));
        yield new Struct(changed);
      }
    };
  }

  /// Returns the type in which values travel to and from DuckDB in JSON files. DuckDB's JSON reader
  /// and writer round numbers to doubles, so decimals and JSON values travel as strings.
  default SqlType inTransit() {
    return withScalars(scalar -> scalar.isJson() || scalar.isDecimal() ? Scalar.VARCHAR : scalar);
  }

  /// Returns the number of scalars in the type, for each of which DuckDB allocates a vector.
  default int width() {
    return switch (this) {
      case Scalar unused -> 1;
      case ListOf(SqlType element) -> element.width();
      case MapOf(var unused, SqlType value) -> 1 + value.width();
      case Struct struct ->
          struct.fields().values().stream().mapToInt(field -> field.type().width()).sum();
    };
  }
}

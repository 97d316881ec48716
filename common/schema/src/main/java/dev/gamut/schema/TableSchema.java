package dev.gamut.schema;

import static java.util.Comparator.reverseOrder;
import static java.util.Objects.requireNonNull;

import dev.gamut.schema.JsonValue.FieldName;
import dev.gamut.schema.JsonValue.JsonArray;
import dev.gamut.schema.JsonValue.JsonNumber;
import dev.gamut.schema.JsonValue.JsonObject;
import dev.gamut.schema.JsonValue.JsonString;
import dev.gamut.schema.JsonValue.Literal;
import dev.gamut.schema.JsonValue.Member;
import dev.gamut.schema.SqlType.Field;
import dev.gamut.schema.SqlType.ListOf;
import dev.gamut.schema.SqlType.MapOf;
import dev.gamut.schema.SqlType.Scalar;
import dev.gamut.schema.SqlType.Struct;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Chooses SQL types that hold every value of a table unchanged, and encodes rows for them.
///
/// An object is a struct unless its field names are data, such as ids: a struct costs a vector for
/// each name in every row, so such an object is a map. JSON is the type of last resort.
public final class TableSchema {
  /// The source of the column that holds the top-level fields without a column of their own.
  public static final FieldName EXTRA = new FieldName("_extra", -1);

  /// Up to this many names, a sparse object is a struct.
  public static final int SMALL_FIELD_COUNT = 100;

  /// The same for a sparse object whose values have different types.
  private static final int MIXED_FIELD_COUNT = 500;

  /// An object is sparse if it has less than one in this many of all names, on average.
  private static final int SPARSE_RATIO = 10;

  /// In a table with too many names to track, a top-level field is a column if one in this many
  /// rows has it.
  private static final int COMMON_RATIO = 100;

  /// Scalars in one struct, at any depth.
  private static final int WIDTH_MAX = 4_000;

  private final Predicate<String> isExpanded;
  private final UnaryOperator<String> fold;

  /// @param isExpanded the fields whose objects must be structs, because a query expands them
  public TableSchema(Predicate<String> isExpanded) {
    this(isExpanded, SqlIdentifiers::fold);
  }

  /// @param fold returns the form in which the query engine compares names
  public TableSchema(Predicate<String> isExpanded, UnaryOperator<String> fold) {
    this.fold = fold;
    this.isExpanded = isExpanded;
  }

  /// Returns the columns for rows of this shape.
  ///
  /// @param isRequired the fields that are columns even if they are rare
  public Struct of(DocumentPathStatistics rows, Predicate<FieldName> isRequired) {
    SequencedMap<FieldName, DocumentPathStatistics> columns = new LinkedHashMap<>();
    List<DocumentPathStatistics> rare = new ArrayList<>();
    boolean isPruned = rows.otherFields() != null;
    rows.fields()
        .forEach(
            (name, shape) -> {
              boolean isCommon = shape.count() > 1 && shape.count() * COMMON_RATIO >= rows.count();
              if (!isPruned || isCommon || isRequired.test(name)) {
                columns.put(name, shape);
              } else {
                rare.add(shape);
              }
            });
    if (rows.otherFields() != null) {
      rare.add(rows.otherFields());
    }
    Struct struct = structOf(columns, rare.isEmpty() ? Set.of() : Set.of(EXTRA.text()));
    if (!rare.isEmpty()) {
      struct
          .fields()
          .put(EXTRA, new Field(EXTRA.text(), mapOf(rows, DocumentPathStatistics.union(rare))));
    }
    return struct;
  }

  /// DuckDB expands only structs into columns.
  private SqlType typeOf(FieldName name, DocumentPathStatistics shape) {
    boolean isStruct =
        isExpanded.test(name.text())
            && shape.kinds().equals(Set.of(DocumentPathStatistics.Kind.OBJECT))
            && !shape.fields().isEmpty()
            && shape.otherFields() == null;
    return isStruct ? structOf(shape.fields(), Set.of()) : typeOf(shape);
  }

  private SqlType typeOf(DocumentPathStatistics shape) {
    if (shape.kinds().size() != 1) {
      return shape.kinds().isEmpty()
          ? new Scalar("VARCHAR", ColumnContentKind.NULLS)
          : new Scalar(
              "JSON",
              shape.numbers().fitsLong()
                  ? ColumnContentKind.MIXED
                  : ColumnContentKind.MIXED_FRACTIONS,
              shape.allNumbers());
    }
    return switch (shape.kinds().iterator().next()) {
      case BOOLEAN -> new Scalar("BOOLEAN", ColumnContentKind.PLAIN);
      case NUMBER -> shape.numbers().type(shape.count());
      case STRING -> new Scalar("VARCHAR", shape.strings());
      case ARRAY -> new ListOf(typeOf(shape.elements()));
      case OBJECT -> objectType(shape);
    };
  }

  private SqlType objectType(DocumentPathStatistics shape) {
    if (shape.fields().isEmpty() && shape.otherFields() == null) {
      return Scalar.json(ColumnContentKind.PLAIN);
    }
    List<DocumentPathStatistics> values = new ArrayList<>(shape.fields().values());
    if (shape.otherFields() != null) {
      values.add(shape.otherFields());
    }
    Set<DocumentPathStatistics.Kind> kinds = new HashSet<>();
    values.forEach(value -> kinds.addAll(value.kinds()));
    boolean isUniform = kinds.size() <= 1 && !shape.hasRepeatedNames();
    // A map also keeps the names that a struct would have to change, as in HTTP headers.
    boolean isMap =
        isSparse(shape, isUniform ? SMALL_FIELD_COUNT : MIXED_FIELD_COUNT)
            || (isUniform
                && kinds.contains(DocumentPathStatistics.Kind.STRING)
                && needsRenaming(shape));
    if (!isMap) {
      Struct struct = structOf(shape.fields(), Set.of());
      // Few names at each of several levels multiply to as many vectors as many names at one.
      if (!isUniform || !isSparse(shape, SPARSE_RATIO) || struct.width() <= MIXED_FIELD_COUNT) {
        return struct;
      }
    }
    return mapOf(shape, DocumentPathStatistics.union(values));
  }

  private static boolean isSparse(DocumentPathStatistics shape, int fieldCountMax) {
    long members = shape.fields().values().stream().mapToLong(DocumentPathStatistics::count).sum();
    int names = shape.fields().size();
    return shape.otherFields() != null
        || (names > fieldCountMax && members * SPARSE_RATIO < shape.count() * names);
  }

  private boolean needsRenaming(DocumentPathStatistics shape) {
    Set<String> taken = new HashSet<>();
    return !shape.fields().keySet().stream()
        .allMatch(name -> isIdentifier(name.text()) && taken.add(fold.apply(name.text())));
  }

  private SqlType mapOf(DocumentPathStatistics objects, DocumentPathStatistics values) {
    return objects.hasRepeatedNames()
        ? Scalar.json(ColumnContentKind.WIDE)
        : new MapOf(Scalar.VARCHAR, typeOf(values));
  }

  private Struct structOf(
      SequencedMap<FieldName, DocumentPathStatistics> shapes, Set<String> reserved) {
    Map<FieldName, String> names = uniqueNames(shapes, reserved);
    SequencedMap<FieldName, Field> fields = new LinkedHashMap<>();
    shapes.forEach(
        (source, shape) ->
            fields.put(
                source, new Field(requireNonNull(names.get(source)), typeOf(source, shape))));
    Struct struct = new Struct(fields);
    int width = struct.width();
    if (width > WIDTH_MAX) {
      List<Map.Entry<FieldName, Field>> widest = new ArrayList<>(fields.entrySet());
      widest.sort(Comparator.comparingInt(entry -> -entry.getValue().type().width()));
      for (Map.Entry<FieldName, Field> entry : widest) {
        int saved = entry.getValue().type().width() - 1;
        if (width > WIDTH_MAX && saved > 0) {
          width -= saved;
          entry.setValue(new Field(entry.getValue().name(), Scalar.json(ColumnContentKind.WIDE)));
        }
      }
    }
    return struct;
  }

  /// Of names that a query cannot tell apart, an added column keeps its name, or else the most
  /// frequent field. The others get a numeric suffix.
  private Map<FieldName, String> uniqueNames(
      Map<FieldName, DocumentPathStatistics> shapes, Collection<String> reserved) {
    Comparator<FieldName> precedence =
        Comparator.comparingInt(FieldName::repeats)
            .thenComparingLong(name -> -requireNonNull(shapes.get(name)).count())
            .thenComparing(FieldName::text, reverseOrder());
    Set<String> taken = new HashSet<>(reserved);
    Map<FieldName, String> names = new HashMap<>();
    List<FieldName> renamed = new ArrayList<>();
    for (FieldName name : shapes.keySet().stream().sorted(precedence).toList()) {
      if (isIdentifier(name.text()) && taken.add(fold.apply(name.text()))) {
        names.put(name, name.text());
      } else {
        renamed.add(name);
      }
    }
    for (FieldName name : renamed) {
      String stem = name.text().replace('\0', '_') + "_";
      int suffix = 1;
      while (!taken.add(fold.apply(stem + suffix))) {
        suffix++;
      }
      names.put(name, stem + suffix);
    }
    return names;
  }

  private static boolean isIdentifier(String name) {
    return !name.isEmpty() && name.indexOf('\0') < 0;
  }

  /// Returns a value as DuckDB reads it into [SqlType#inTransit] of its type.
  public static JsonValue encode(JsonValue value, SqlType type) {
    if (value == Literal.NULL) {
      return value;
    }
    return switch (type) {
      case Scalar scalar when scalar.isJson() -> new JsonString(value.toJson());
      case Scalar scalar when value instanceof JsonNumber(String text) ->
          new JsonString(
              scalar.content() == ColumnContentKind.FLOATS
                  ? text
                  : new BigDecimal(text).toPlainString());
      case Scalar unused -> value;
      case ListOf(SqlType element) ->
          new JsonArray(
              ((JsonArray) value).elements().stream().map(each -> encode(each, element)).toList());
      case MapOf(var unused, SqlType values) ->
          new JsonObject(
              ((JsonObject) value)
                  .members().stream()
                      .map(member -> new Member(member.name(), encode(member.value(), values)))
                      .toList());
      case Struct struct -> encodeStruct((JsonObject) value, struct);
    };
  }

  private static JsonObject encodeStruct(JsonObject object, Struct struct) {
    List<Member> encoded = new ArrayList<>();
    List<Member> extra = new ArrayList<>();
    for (Member member : object.members()) {
      Field field = struct.fields().get(member.name());
      if (field == null) {
        extra.add(member);
      } else {
        encoded.add(new Member(field.name(), encode(member.value(), field.type())));
      }
    }
    if (!extra.isEmpty()) {
      Field field = requireNonNull(struct.fields().get(EXTRA));
      encoded.add(new Member(field.name(), encode(new JsonObject(extra), field.type())));
    }
    return new JsonObject(encoded);
  }

  /// Returns the columns for rows made by [ItemRow], with the added columns first.
  ///
  /// @param isRequired the fields that are columns even if they are rare
  public Struct ofItems(DocumentPathStatistics rows, Predicate<FieldName> isRequired) {
    rows.track(ItemRow.addedName("_key"));
    SequencedMap<FieldName, Field> fields = of(rows, isRequired).fields();
    for (String name : ItemRow.ADDED.reversed()) {
      Field field = fields.get(ItemRow.addedName(name));
      if (field != null) {
        fields.putFirst(
            ItemRow.addedName(name), rows.count() == 0 ? new Field(name, Scalar.VARCHAR) : field);
      }
    }
    return new Struct(fields);
  }
}

package dev.gamut.sql;

import dev.gamut.base.Json;
import dev.gamut.base.Text;
import dev.gamut.schema.ColumnContentKind;
import dev.gamut.schema.DecimalPrecision;
import dev.gamut.schema.JsonValue.FieldName;
import dev.gamut.schema.SqlIdentifiers;
import dev.gamut.schema.SqlType;
import dev.gamut.schema.SqlType.Field;
import dev.gamut.schema.SqlType.ListOf;
import dev.gamut.schema.SqlType.MapOf;
import dev.gamut.schema.SqlType.Scalar;
import dev.gamut.schema.SqlType.Struct;
import dev.gamut.schema.TableSchema;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The tables of one statement, as DuckDB views over temporary files. Closing removes both.
final class DuckDbTableViews implements AutoCloseable {
  private static final Pattern MISSING_COLUMN =
      Pattern.compile(
          "Binder Error: (?:Referenced (?:column|table)|Column|.* does not have a column named)"
              + " \"(.+?)\"(?: not found| does not exist|$)",
          Pattern.MULTILINE);

  private static final Pattern STRING_AS_TIME =
      Pattern.compile("(?s)Binder Error: (?=.*VARCHAR).*(DATE|TIME|INTERVAL)");

  private final DuckDb database;
  private final SqlReferencedFields queriedNames;
  private final Map<String, DuckDbTableFile> files = new LinkedHashMap<>();

  /// Whether the rows are copied into DuckDB tables, because views have no `rowid`.
  private final boolean isMaterialized;

  /// The decimals that have become doubles.
  private final Set<ColumnContentKind> approximated = EnumSet.noneOf(ColumnContentKind.class);

  private boolean hasTemporalTypes;

  /// The scale that the statement's decimals share, or 0 if each has its own.
  private int commonScale;

  /// A field at any depth.
  ///
  /// @param path the table's name and the column names that lead to the field
  private record Located(String path, FieldName source, Field field) {
    /// Returns the content of the field's values, or of their elements.
    ColumnContentKind content() {
      return scalar().content();
    }

    /// Returns the type of the field's values, or of their elements; any other for a struct.
    Scalar scalar() {
      SqlType type = field.type();
      while (true) {
        switch (type) {
          case ListOf(SqlType element) -> type = element;
          case MapOf(_, SqlType value) -> type = value;
          case Struct _ -> {
            return Scalar.VARCHAR;
          }
          case Scalar scalar -> {
            return scalar;
          }
        }
      }
    }
  }

  DuckDbTableViews(DuckDb database, SqlReferencedFields queriedNames, boolean isWrite) {
    this.database = database;
    this.queriedNames = queriedNames;
    this.isMaterialized = !isWrite && queriedNames.hasWord("rowid");
  }

  /// Reads tables from one snapshot and creates their views.
  ///
  /// @return descriptions of the data that could not be read
  List<String> load(SqlTableSource source, Collection<String> tables, long bytesMax)
      throws SQLException, IOException, InterruptedException {
    AtomicLong bytesLeft = new AtomicLong(bytesMax);
    for (String table : tables) {
      files.put(table, new DuckDbTableFile(database.directory(), table, bytesLeft, queriedNames));
    }
    List<String> missing = files.isEmpty() ? List.of() : source.read(files);
    for (DuckDbTableFile file : files.values()) {
      file.finish();
    }
    createViews(false);
    return missing;
  }

  private String kind() {
    return isMaterialized ? "table" : "view";
  }

  private void createViews(boolean areEmpty) throws SQLException {
    for (Map.Entry<String, DuckDbTableFile> each : files.entrySet()) {
      String select = each.getValue().select(this::typeOf, areEmpty);
      database.execute(
          "create or replace " + kind() + " " + viewOf(each.getKey()) + " as " + select);
    }
  }

  /// Returns the bound plan of a query as JSON, or an object with an error. DuckDB cannot serialize
  /// a plan that reads JSON or CSV files, so the views are empty meanwhile.
  String planOf(String query) throws SQLException {
    createViews(true);
    try {
      return database.value(
          "json_serialize_plan(" + SqlText.literal(query) + "::varchar, optimize := false)");
    } finally {
      createViews(false);
    }
  }

  /// Returns whether a field that the statement names has JSON numbers that a cast can round.
  boolean hasJsonFractions() {
    return fields().stream()
        .filter(each -> isQueried(each.field().name()))
        .anyMatch(each -> each.content().isJson() && each.content() != ColumnContentKind.MIXED);
  }

  /// Returns whether the statement computes in floating point with values that are stored as exact
  /// decimals.
  boolean isRounded() {
    return !approximated.isEmpty();
  }

  /// Returns the folded names of the fields whose numbers no `DECIMAL` holds.
  List<String> floatFields() {
    return fields().stream()
        .filter(each -> each.content() == ColumnContentKind.FLOATS)
        .map(each -> SqlIdentifiers.fold(each.field().name()))
        .toList();
  }

  boolean hasDecimals() {
    return fields().stream().anyMatch(each -> each.scalar().isDecimal());
  }

  private SqlType typeOf(Field column) {
    return column
        .type()
        .withScalars(
            scalar -> {
              String temporal = scalar.content().temporalType();
              if (temporal != null && hasTemporalTypes && isConvertible(column)) {
                return new Scalar(temporal, ColumnContentKind.PLAIN);
              }
              if (approximated.contains(scalar.content())) {
                return new Scalar("DOUBLE", ColumnContentKind.FLOATS);
              }
              if (scalar.isDecimal() && scalar.scale() < commonScale && isQueried(column.name())) {
                int integerDigits = scalar.precision() - scalar.scale();
                return new Scalar(
                    DecimalPrecision.decimal(integerDigits, commonScale), ColumnContentKind.PLAIN);
              }
              return scalar;
            });
  }

  /// Keys and the columns that the statement does not name always keep their strings.
  private boolean isConvertible(Field column) {
    return isQueried(column.name()) && !Set.of("_key", "_sort").contains(column.name());
  }

  /// Returns the paths of the ISO 8601 strings that [#typeOf] can convert.
  private List<String> temporalPaths() {
    List<Located> fields = new ArrayList<>();
    files.forEach(
        (table, file) -> {
          var columns = new LinkedHashMap<>(file.columns().fields());
          columns.values().removeIf(column -> !isConvertible(column));
          collect(table, new Struct(columns), fields);
        });
    return fields.stream()
        .filter(each -> each.content().temporalType() != null)
        .map(Located::path)
        .toList();
  }

  private static String viewOf(String table) {
    return "memory.main." + SqlIdentifiers.quote(table);
  }

  /// Changes the views so that a statement that failed with this error may succeed: an empty table
  /// gets the column that the statement expects, decimals whose product overflows become doubles,
  /// decimals that would be rounded to each other's scale get the largest, and ISO 8601 strings
  /// that [ImplicitCasts] did not reach become dates and times.
  ///
  /// @return whether the statement is worth retrying
  boolean adaptTo(String error) throws SQLException {
    Matcher column = MISSING_COLUMN.matcher(error);
    boolean isAdapted = false;
    if (column.find()) {
      isAdapted = files.values().stream().anyMatch(file -> file.assumeColumn(column.group(1)));
    } else if (isDecimalOverflow(error)) {
      isAdapted =
          approximate(ColumnContentKind.PRINTED_FLOATS)
              || approximate(ColumnContentKind.LONG_FRACTIONS);
    } else if (commonScale == 0 && error.startsWith(LossyCasts.ROUNDS_DECIMAL)) {
      commonScale =
          fields().stream()
              .filter(each -> each.scalar().isDecimal() && isQueried(each.field().name()))
              .mapToInt(each -> each.scalar().scale())
              .max()
              .orElse(0);
      isAdapted = commonScale > 0;
    } else if (!hasTemporalTypes && STRING_AS_TIME.matcher(error).lookingAt()) {
      hasTemporalTypes = !temporalPaths().isEmpty();
      isAdapted = hasTemporalTypes;
    }
    if (isAdapted) {
      createViews(false);
    }
    return isAdapted;
  }

  private boolean approximate(ColumnContentKind content) {
    return fields().stream().anyMatch(each -> each.content() == content)
        && approximated.add(content);
  }

  static boolean isDecimalOverflow(String error) {
    return error.contains("Needed scale")
        || error.matches(
            "(?s).*(Overflow in .*DECIMAL|(Casting|not cast) value .* DECIMAL\\(38,).*");
  }

  SqlFieldInfo contents() {
    SqlFieldInfo contents = new SqlFieldInfo();
    for (Located each : fields()) {
      contents.add(
          SqlIdentifiers.fold(each.field().name()), each.content(), each.scalar().numbers());
    }
    return contents;
  }

  /// Returns the new names of renamed fields, by their exact spelling. A spelling is omitted if it
  /// could also mean another field.
  Map<String, String> renamedSpellings() {
    Map<String, Set<String>> names = new HashMap<>();
    for (Located each : fields()) {
      names.computeIfAbsent(each.source().text(), _ -> new HashSet<>()).add(each.field().name());
    }
    Map<String, String> renamed = new HashMap<>();
    names.forEach(
        (spelling, columns) -> {
          if (columns.size() == 1 && !columns.contains(spelling)) {
            renamed.put(spelling, columns.iterator().next());
          }
        });
    return renamed;
  }

  /// Returns warnings about columns whose name or type the author of the statement may not expect.
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    files.forEach(
        (table, file) -> {
          if (file.isEmpty() && file.columns().fields().size() > 1) {
            warnings.add("table " + table + " is empty, so its columns are taken from the query");
          }
        });
    if (hasTemporalTypes) {
      warnings.add(
          "this query needs the strings of "
              + String.join(", ", temporalPaths())
              + " as dates or times, so they are not shown in their stored form");
    }
    List<Located> fields = fields();
    for (Located each : fields) {
      String warning = isQueried(each.field().name()) ? typeWarning(each) : null;
      if (warning != null) {
        warnings.add(each.path() + " " + warning);
      }
    }
    for (Located each : fields) {
      if (each.source().equals(TableSchema.EXTRA)) {
        warnings.add(each.path() + " holds the table's rare fields that the query does not name");
      } else if (!each.source().text().equals(each.field().name())) {
        warnings.add(renameWarning(each));
      }
    }
    return warnings.stream().map(Text::visible).toList();
  }

  private boolean isQueried(String name) {
    return queriedNames.contains(name);
  }

  private static String renameWarning(Located renamed) {
    String name = renamed.source().text();
    String cause =
        renamed.source().repeats() > 0
            ? "a document repeats the name"
            : name.isEmpty() || name.indexOf('\0') >= 0
                ? "the name is not valid in SQL"
                : "another column has that name, ignoring case";
    return "field " + Json.write(name) + " is renamed to " + renamed.path() + ": " + cause;
  }

  private @Nullable String typeWarning(Located field) {
    return switch (field.content()) {
      case MIXED, MIXED_FRACTIONS ->
          "has values of several types, so its type is JSON; arithmetic and aggregates such as sum"
              + " treat the values that are not numbers as NULL";
      case HUGE_NUMBERS -> "has numbers that no numeric type holds exactly, so its type is JSON";
      case WIDE -> "has too many distinct field names, so its type is JSON";
      case FLOATS -> "needs more than 38 digits, so its type is DOUBLE and arithmetic is rounded";
      case LONG_FRACTIONS, PRINTED_FLOATS ->
          approximated.contains(field.content())
              ? "overflows DECIMAL in this query, so its type is DOUBLE and arithmetic is rounded"
              : null;
      case PLAIN, NULLS, DATES, TIMES, TIMESTAMPS, INSTANTS, NANO_TIMESTAMPS, NANO_INSTANTS -> null;
    };
  }

  private List<Located> fields() {
    List<Located> fields = new ArrayList<>();
    files.forEach((table, file) -> collect(table, file.columns(), fields));
    return fields;
  }

  private static void collect(String path, SqlType type, List<Located> fields) {
    switch (type) {
      case Scalar _ -> {}
      case ListOf(SqlType element) -> collect(path + "[]", element, fields);
      case MapOf(_, SqlType value) -> collect(path + "[]", value, fields);
      case Struct struct ->
          struct
              .fields()
              .forEach(
                  (source, field) -> {
                    fields.add(new Located(path + "." + field.name(), source, field));
                    collect(path + "." + field.name(), field.type(), fields);
                  });
    }
  }

  @Override
  public void close() throws SQLException, IOException {
    for (Map.Entry<String, DuckDbTableFile> each : files.entrySet()) {
      each.getValue().close();
      database.execute("drop " + kind() + " if exists " + viewOf(each.getKey()));
    }
  }
}

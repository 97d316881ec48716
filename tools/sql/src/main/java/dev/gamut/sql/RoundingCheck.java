package dev.gamut.sql;

import dev.gamut.schema.SqlIdentifiers;
import dev.gamut.sql.SqlText.Token;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Determines whether the statements of a session can round numbers without a cast that requests
/// it. A statement with fractions counts as exact only if its plan shows that.
final class RoundingCheck {
  private static final String TOO_MANY_DIGITS =
      "the result is rounded, because it needs more than 38 digits; to accept that, cast an operand"
          + " to DOUBLE";
  private static final String LOSSY_CAST =
      "the result can be rounded; cast the numbers that it combines to one type";
  private static final String UNCHECKED =
      "the result can be rounded, because the statement cannot be analyzed; copy its other inputs"
          + " into temporary tables first";

  /// The sources of decimals other than Gamut's tables.
  private static final Pattern FRACTIONS =
      Pattern.compile("(?i)\\.\\d|\\b(dec|decimal|numeric|attach)\\b|parquet");

  private final DuckDb database;
  private final SqlParser parser;
  private final SqlExpressionExtractor evaluated = new SqlExpressionExtractor();
  private final InlinedDefinitions definitions = new InlinedDefinitions();

  /// For each temporary table or variable, the names that derive from
  /// [DuckDbTableViews#floatFields].
  private final Map<String, Set<String>> storedFloats = new HashMap<>();

  private boolean hasStoredFractions;
  private boolean hasStoredJsonFractions;

  /// Whether a view or macro may contain casts, which [LossyCasts] would take for DuckDB's own.
  private boolean hasStoredCasts;

  RoundingCheck(DuckDb database, SqlParser parser) {
    this.database = database;
    this.parser = parser;
  }

  /// Returns why the result of a statement can be rounded, or null if it is exact.
  ///
  /// @throws SQLException if it is a plain query of decimal fields that would be rounded
  @Nullable String check(SqlStatement statement, DuckDbTableViews loaded) throws SQLException {
    boolean hasExactCasts = !hasFractions(statement, loaded) || checkPlainQuery(statement, loaded);
    String sql = evaluated.of(statement);
    if (sql.isEmpty()) {
      return null;
    }
    String inlined = definitions.inline(sql);
    if (loaded.isRounded() || floatArithmetic(inlined, loaded).isFound()) {
      return TOO_MANY_DIGITS;
    }
    boolean hasFloats =
        !loaded.floatFields().isEmpty() || !storedFloats.values().stream().allMatch(Set::isEmpty);
    if (hasFloats && QueryFunctionCalls.hasHiddenInput(inlined)) {
      return UNCHECKED;
    }
    return hasExactCasts
        ? null
        : checkCasts(Stream.of(inlined, sql, statement.sql()).distinct().toList(), loaded);
  }

  /// Records a statement that has succeeded.
  void record(SqlStatement statement, DuckDbTableViews loaded) {
    if (statement.isQuery()) {
      return;
    }
    recordFloats(statement, loaded);
    evaluated.record(statement);
    definitions.record(statement);
    hasStoredFractions = hasFractions(statement, loaded);
    hasStoredJsonFractions |= loaded.hasJsonFractions();
    hasStoredCasts |= statement.sql().matches("(?is)create.*(view|macro|function).*(::|cast).*");
  }

  private void recordFloats(SqlStatement statement, DuckDbTableViews loaded) {
    List<Token> tokens = SqlText.tokens(statement.sql());
    int rename = SqlStatement.find(tokens, 0, "rename");
    if (statement.created() != null) {
      String sql = definitions.inline(evaluated.of(statement));
      storedFloats.put(statement.created(), floatArithmetic(sql, loaded).names());
    } else if (tokens.getFirst().is("set") && tokens.get(1).is("variable")) {
      String name = SqlIdentifiers.fold(tokens.get(2).text());
      String sql =
          definitions.inline(evaluated.of(statement) + " as " + SqlIdentifiers.quote(name));
      storedFloats.put(name, floatArithmetic(sql, loaded).names());
    } else if (tokens.getFirst().is("alter") && rename < tokens.size()) {
      String table = SqlIdentifiers.fold(tokens.get(rename - 1).text());
      String from = SqlIdentifiers.fold(tokens.get(tokens.size() - 3).text());
      String to = SqlIdentifiers.fold(tokens.getLast().text());
      Set<String> columns = storedFloats.computeIfAbsent(table, _ -> new HashSet<>());
      if (rename + 3 == tokens.size()) {
        storedFloats.put(to, columns);
      } else if (columns.contains(from)) {
        columns.add(to);
      }
    }
  }

  private boolean hasFractions(SqlStatement statement, DuckDbTableViews loaded) {
    return hasStoredFractions
        || loaded.hasDecimals()
        || loaded.hasJsonFractions()
        || FRACTIONS.matcher(statement.sql()).find();
  }

  private FloatArithmetic floatArithmetic(String sql, DuckDbTableViews loaded) {
    Set<String> floats = new HashSet<>(loaded.floatFields());
    List<Token> tokens = SqlText.tokens(sql);
    for (Token token : tokens) {
      floats.addAll(storedFloats.getOrDefault(SqlIdentifiers.fold(token.text()), Set.of()));
    }
    JsonNode tree = parser.parseQuery(floats.isEmpty() ? "" : sql);
    return new FloatArithmetic(tree, tokens, floats, definitions.macroNames());
  }

  /// Rejects the queries that release 0.5.0 rejects. All others return their result.
  ///
  /// @return whether the statement was checked
  private boolean checkPlainQuery(SqlStatement statement, DuckDbTableViews loaded)
      throws SQLException {
    boolean isPlain = !hasStoredCasts && (loaded.hasDecimals() || loaded.hasJsonFractions());
    JsonNode tree = parser.parseQuery(isPlain ? statement.query() : "");
    if (tree.isMissingNode()) {
      return false;
    }
    JsonNode plan = SqlParser.read(loaded.planOf(statement.query()));
    LossyCasts.reject(tree, plan, loaded.hasJsonFractions());
    return !plan.path("error").asBoolean() && !hasStoredJsonFractions;
  }

  /// Checks the first form of a statement for which DuckDB returns a plan.
  private @Nullable String checkCasts(List<String> forms, DuckDbTableViews loaded)
      throws SQLException {
    if (PipedQueryAnalysis.isReadBy(forms.getFirst())) {
      return PipedQueryAnalysis.isExact(parser.parseQuery(forms.getFirst())) ? null : UNCHECKED;
    }
    for (String form : forms) {
      JsonNode casts;
      JsonNode plan;
      try (SqlFilePlaceholders files = new SqlFilePlaceholders(database)) {
        String sql = files.substitute(PivotColumns.resolve(database, form));
        casts = parser.explicitCasts(sql);
        plan = SqlParser.read(loaded.planOf(sql));
      }
      try {
        LossyCasts.reject(casts, plan, hasStoredJsonFractions || loaded.hasJsonFractions());
      } catch (SQLException rounding) {
        return loaded.adaptTo(SqlErrors.message(rounding)) ? checkCasts(forms, loaded) : LOSSY_CAST;
      }
      if (!plan.path("error").asBoolean()) {
        return null;
      }
    }
    return UNCHECKED;
  }
}

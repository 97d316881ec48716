package dev.gamut.cli.sql;

import dev.gamut.cli.sql.SqlText.Token;
import dev.gamut.schema.Identifiers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Derives a `SELECT` with the expressions that a statement evaluates, because DuckDB serializes
/// the syntax of no other statement. The result is only analyzed, and is not always valid.
final class EvaluatedQueries {
  private final Map<String, String> prepared = new HashMap<>();

  /// Records a statement that has succeeded.
  void record(Statement statement) {
    List<Token> tokens = SqlText.tokens(statement.sql());
    if (tokens.getFirst().is("prepare") && statement.created() != null) {
      prepared.put(statement.created(), from(statement.sql(), tokens, first(tokens, 0, "as") + 1));
    }
  }

  /// Returns the query of a statement, or an empty string if it evaluates nothing.
  String of(Statement statement) {
    if (!statement.query().isEmpty()) {
      return statement.query();
    }
    String sql = statement.sql();
    List<Token> tokens = SqlText.tokens(sql);
    return switch (Identifiers.fold(tokens.getFirst().text())) {
      case "insert" -> {
        int start = first(tokens, 0, "with", "select", "from", "values", "pivot", "unpivot");
        yield start < tokens.size() ? from(sql, tokens, start) : sql;
      }
      case "set" -> "select " + from(sql, tokens, first(tokens, 0, "=", "to") + 1);
      case "execute" -> {
        String body = prepared.get(Identifiers.fold(tokens.get(1).text()));
        String list = from(sql, tokens, 3).replaceFirst("\\)$", "");
        yield body == null ? sql : of(Statement.of(bind(body, SqlText.split(list, ","))));
      }
      case "update", "delete", "merge" -> sql;
      default -> "";
    };
  }

  /// Removes the `ON` clauses of `PIVOT`, whose columns depend on the data.
  static String withoutPivotColumns(String query) {
    String result = query;
    List<Token> tokens = SqlText.tokens(query);
    for (int i = 0; i < tokens.size(); i++) {
      if (tokens.get(i).is("pivot") || tokens.get(i).is("pivot_wider")) {
        int on = first(tokens, i, "on", ")");
        if (on < tokens.size() && tokens.get(on).is("on")) {
          int end = first(tokens, on, "using", "group", "order", "limit", ")");
          boolean hasAggregate = end < tokens.size() && tokens.get(end).is("using");
          result =
              result.substring(0, tokens.get(on).start())
                  + (hasAggregate ? "" : "using count(*) ")
                  + from(result, tokens, end);
          tokens = SqlText.tokens(result);
        }
      }
    }
    return result;
  }

  private static String bind(String sql, List<String> arguments) {
    StringBuilder bound = new StringBuilder();
    int copied = 0;
    int next = 0;
    for (Token token : SqlText.tokens(sql)) {
      boolean isNumbered = !token.isQuoted() && token.text().matches("\\$[1-9]\\d{0,5}");
      if (isNumbered || token.is("?")) {
        int index = isNumbered ? Integer.parseInt(token.text().substring(1)) - 1 : next++;
        if (index < arguments.size()) {
          bound.append(sql, copied, token.start()).append("(" + arguments.get(index) + ")");
          copied = token.end();
        }
      }
    }
    return bound.append(sql, copied, sql.length()).toString();
  }

  private static int first(List<Token> tokens, int from, String... words) {
    return Stream.of(words)
        .mapToInt(word -> Statement.find(tokens, from, word))
        .min()
        .orElseThrow();
  }

  private static String from(String sql, List<Token> tokens, int index) {
    return index < tokens.size() ? sql.substring(tokens.get(index).start()) : "";
  }
}

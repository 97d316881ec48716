package dev.gamut.sql;

import static dev.gamut.sql.SqlStatement.findFirst;

import dev.gamut.schema.SqlIdentifiers;
import dev.gamut.sql.SqlText.Token;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Derives a `SELECT` with the expressions that a statement evaluates, because DuckDB serializes
/// the syntax of no other statement. The result is only analyzed, and is not always valid.
final class SqlExpressionExtractor {
  private final Map<String, String> prepared = new HashMap<>();

  /// Records a statement that has succeeded.
  void record(SqlStatement statement) {
    List<Token> tokens = SqlText.tokens(statement.sql());
    if (tokens.getFirst().is("prepare") && statement.created() != null) {
      prepared.put(
          statement.created(), from(statement.sql(), tokens, findFirst(tokens, 0, "as") + 1));
    }
  }

  /// Returns the query of a statement, or else the statement, or an empty string if it evaluates
  /// nothing.
  String of(SqlStatement statement) {
    String sql = statement.sql();
    List<Token> tokens = SqlText.tokens(sql);
    String query = statement.query();
    return switch (SqlIdentifiers.fold(tokens.getFirst().text())) {
      case "describe", "desc", "show", "explain" -> "";
      case "create" -> findFirst(tokens, 0, "view") < findFirst(tokens, 0, "as") ? "" : query;
      case "insert" -> {
        int start = findFirst(tokens, 0, "with", "select", "from", "values", "pivot", "unpivot");
        yield start < tokens.size() ? from(sql, tokens, start) : sql;
      }
      case "copy" -> {
        int to = findFirst(tokens, 0, "to");
        yield query.isEmpty() && to < findFirst(tokens, 0, "from")
            ? "from "
                + sql.substring(
                    tokens.get(1).start(), tokens.get(findFirst(tokens, 1, "(", "to") - 1).end())
            : query;
      }
      case "set" ->
          tokens.get(1).is("variable")
              ? "select " + from(sql, tokens, findFirst(tokens, 0, "=", "to") + 1)
              : "";
      case "execute" -> {
        String body = prepared.get(SqlIdentifiers.fold(tokens.get(1).text()));
        yield body == null
            ? sql
            : of(
                SqlStatement.of(
                    SqlParameterSubstitution.bindPrepared(
                        body, SqlParameterSubstitution.list(sql, tokens, 2))));
      }
      case "call" -> "from " + from(sql, tokens, 1);
      case "update", "delete", "merge" -> sql;
      default -> query;
    };
  }

  private static String from(String sql, List<Token> tokens, int index) {
    return index < tokens.size() ? sql.substring(tokens.get(index).start()) : "";
  }
}

package dev.gamut.sql;

import dev.gamut.schema.SqlIdentifiers;
import dev.gamut.sql.SqlText.Token;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// Fixes the columns of `PIVOT`, because DuckDB has no plan for a query whose columns depend on the
/// data. When it binds such a query, it creates an enum type with the values of each `ON` column.
final class PivotColumns {
  private PivotColumns() {}

  /// Returns the query with `IN` and its enum type after each such column.
  static String resolve(DuckDb database, String query) throws SQLException {
    List<Token> tokens = SqlText.tokens(query);
    List<Integer> clauses = new ArrayList<>();
    for (int i = 0; i < tokens.size(); i++) {
      if (tokens.get(i).is("pivot") || tokens.get(i).is("pivot_wider")) {
        clauses.add(lastOn(tokens, i));
      }
    }
    clauses.removeIf(on -> !tokens.get(on).is("on"));
    if (clauses.isEmpty()) {
      return query;
    }
    List<String> types = createTypes(database, query);
    StringBuilder result = new StringBuilder();
    int copied = 0;
    for (int on : clauses.stream().sorted().toList()) {
      int end =
          SqlStatement.findFirst(tokens, on, "using", "group", "order", "limit", "union", ")");
      for (int from = on + 1; from < end && !types.isEmpty(); ) {
        int next = Math.min(end, SqlStatement.find(tokens, from, ","));
        int in = Math.min(next, SqlStatement.find(tokens, from, "in"));
        boolean isDynamic =
            in == next || (in + 2 < next && SqlStatement.startsQuery(tokens.get(in + 2)));
        if (isDynamic && tokens.get(from).start() >= copied) {
          result.append(query, copied, tokens.get(in - 1).end());
          result.append(" in ").append(SqlIdentifiers.quote(types.removeFirst()));
          copied = tokens.get(next - 1).end();
        }
        from = next + 1;
      }
    }
    return result.append(query, copied, query.length()).toString();
  }

  /// Skips the `ON` clauses of joins. Returns the given index if no `ON` follows it.
  private static int lastOn(List<Token> tokens, int index) {
    int next = SqlStatement.findFirst(tokens, index + 1, "on", ")", "union");
    return next < tokens.size() && tokens.get(next).is("on") ? lastOn(tokens, next) : index;
  }

  private static List<String> createTypes(DuckDb database, String query) throws SQLException {
    String last = database.value("max(type_oid) from duckdb_types()");
    try {
      database.execute("describe from (\n" + query + "\n)");
    } catch (SQLException _) {
      // The statement itself reports the error.
      return List.of();
    }
    String created =
        "select type_name from duckdb_types() where starts_with(type_name, '__pivot_enum')"
            + (" and type_oid > " + last + " order by type_oid");
    return new ArrayList<>(database.query(created).rows().stream().map(List::getFirst).toList());
  }
}

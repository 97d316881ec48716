package dev.gamut.sql;

import dev.gamut.base.NameSuggestions;
import dev.gamut.schema.SqlIdentifiers;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Turns DuckDB's errors into messages with a remedy.
final class SqlErrors {
  private static final Pattern MISSING_TABLE =
      Pattern.compile("Table with name (.+?) does not exist");
  private static final Pattern LINE = Pattern.compile("(?m)^LINE (\\d{1,9}):");

  private SqlErrors() {}

  /// Returns DuckDB's message without the preamble of the JDBC driver.
  static String message(SQLException error) {
    return String.valueOf(error.getMessage())
        .replaceFirst("(?s)^Invalid Input Error: Attempting.*?\nError: ", "");
  }

  /// Returns the name of the table that DuckDB did not find, or null for any other error.
  static @Nullable String missingTable(SQLException error) {
    Matcher matcher = MISSING_TABLE.matcher(message(error));
    return matcher.find() ? matcher.group(1) : null;
  }

  /// Corrects the line number in an error of [SqlQueryResult#of].
  static SQLException ofSubquery(SQLException error) {
    String message =
        LINE.matcher(message(error))
            .replaceAll(line -> "LINE " + Math.max(1, Integer.parseInt(line.group(1)) - 1) + ":");
    return new SQLException(message, error);
  }

  static QueryException readOnly() {
    return QueryException.usage(
        "`gamut sql` is read-only, and the statement writes",
        "Change data with `gamut put`, `delete` or `import`, and tables with `gamut table`. For"
            + " intermediate results, use `create temp table`.");
  }

  static QueryException explain(SQLException error, String statement, List<String> tables) {
    String message = CastMacros.hide(message(error));
    String missing = missingTable(error);
    if (missing != null) {
      return QueryException.refused(
          "there is no table " + missing + NameSuggestions.hint(missing, tables),
          tables.isEmpty()
              ? "There are no tables."
              : "The tables are " + String.join(", ", tables) + ".");
    }
    if (message.matches("(?s).*(Can only \\w+ .*base table|is not an? table).*")
        || (message.contains("syntax error")
            && message.matches("(?si).*near \"(insert|update|delete|merge)\".*"))) {
      return readOnly();
    }
    return QueryException.usage(message, remedy(message, statement, tables));
  }

  private static String remedy(String message, String statement, List<String> tables) {
    for (String table : tables) {
      String unquoted = "(?is).*(?<![\\w\"'-])" + Pattern.quote(table) + "(?![\\w\"'-]).*";
      if (message.contains("syntax error") && table.contains("-") && statement.matches(unquoted)) {
        return "Put the table name in double quotes: " + SqlIdentifiers.quote(table) + ".";
      }
    }
    if (message.startsWith(LossyCasts.ROUNDS_DECIMAL)) {
      return "Cast the values that CASE, UNION or a function combines to one type, as in"
          + " sum(total)::decimal(38, 4).";
    }
    if (message.contains(LossyCasts.ROUNDS_JSON) || message.contains("(JSON")) {
      return "Cast the field explicitly, as in try_cast(rating as decimal(38, 4)).";
    }
    if (DuckDbTableViews.isDecimalOverflow(message)) {
      return "A DECIMAL has at most 38 digits. Cast an operand to a smaller scale or to DOUBLE.";
    }
    if (message.matches("(?s).*(No function matches|Cannot compare|Cannot mix).*VARCHAR.*")) {
      return "Strings are VARCHAR. Cast them to use them as other types, as in"
          + " created::timestamptz. `describe TABLE` lists the types of the columns.";
    }
    return "`describe TABLE` lists the columns of a table. The SQL dialect is DuckDB's:"
        + " https://duckdb.org/docs";
  }
}

package dev.gamut.sql;

import dev.gamut.schema.SqlIdentifiers;
import dev.gamut.sql.SqlText.Token;
import java.sql.SQLException;
import java.util.List;

/// Empty tables with the columns of a query's CSV and JSON files, because DuckDB cannot serialize a
/// plan that reads such files. Closing drops the tables.
final class SqlFilePlaceholders implements AutoCloseable {
  private static final String SCHEMA = "memory.gamut_file_";
  private static final List<String> BEFORE_TABLE =
      List.of("from", "join", "using", "pivot", "unpivot", "summarize");

  private final DuckDb database;
  private int count;

  SqlFilePlaceholders(DuckDb database) {
    this.database = database;
  }

  /// Returns the query with tables in place of its files. Each has the default alias of its file.
  String substitute(String query) throws SQLException {
    StringBuilder result = new StringBuilder();
    List<Token> tokens = SqlText.tokens(query);
    int copied = 0;
    for (int i = 1; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      int last = lastOfFile(tokens, i);
      if (last < tokens.size() && token.start() >= copied) {
        String schema = SCHEMA + count++;
        String table =
            schema + "." + SqlIdentifiers.quote(token.text().replaceAll(".*/|\\..*", ""));
        int end = tokens.get(last).end();
        database.execute("create schema " + schema);
        try {
          database.execute(
              "create table "
                  + table
                  + " as from "
                  + query.substring(token.start(), end)
                  + " limit 0");
          result.append(query, copied, token.start()).append(' ').append(table);
          copied = end;
        } catch (SQLException _) {
          // The text is not a file, or the query itself reports the error.
        }
      }
    }
    return result.append(query, copied, query.length()).toString();
  }

  /// Returns the last token of the file that starts at an index, or the number of tokens.
  private static int lastOfFile(List<Token> tokens, int index) {
    Token token = tokens.get(index);
    if (token.isQuoted()) {
      boolean isFile =
          token.text().matches("(?i).*\\.(csv|tsv|jsonl?|ndjson)(\\.gz|\\.zst)?")
              && isTable(tokens, index);
      return isFile ? index : tokens.size();
    }
    return token.text().matches("(?i)read_(csv|json|ndjson)\\w*")
        ? SqlStatement.find(tokens, index + 2, ")")
        : tokens.size();
  }

  /// Returns whether a token is at the position of a table, also in a comma-separated list.
  private static boolean isTable(List<Token> tokens, int index) {
    if (index > 1 && tokens.get(index - 1).is("(")) {
      return isTable(tokens, index - 1);
    }
    if (!tokens.get(index - 1).is(",")) {
      return BEFORE_TABLE.stream().anyMatch(tokens.get(index - 1)::is);
    }
    for (int i = index - 1, depth = 0; i >= 0 && depth >= 0; i--) {
      Token token = tokens.get(i);
      if (depth == 0 && (token.is("from") || token.is("select") || token.is("by"))) {
        return token.is("from");
      }
      depth += token.is(")") || token.is("]") ? 1 : token.is("(") || token.is("[") ? -1 : 0;
    }
    return false;
  }

  @Override
  public void close() throws SQLException {
    for (int i = 0; i < count; i++) {
      database.execute("drop schema " + SCHEMA + i + " cascade");
    }
  }
}

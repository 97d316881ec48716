package dev.gamut.sql;

import dev.gamut.schema.SqlIdentifiers;
import dev.gamut.sql.SqlText.Token;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One SQL statement, divided around the query that it is or contains.
///
/// @param query empty if there is none that can be rewritten by itself
/// @param created the folded name of the table, view, macro or prepared statement that it defines
record SqlStatement(String prefix, String query, String suffix, @Nullable String created) {
  /// The first words of statements that can be subqueries.
  private static final Set<String> QUERIES =
      Set.of(
          "select",
          "from",
          "with",
          "values",
          "table",
          "(",
          "pivot",
          "unpivot",
          "pivot_wider",
          "pivot_longer",
          "describe",
          "desc",
          "show",
          "summarize");

  static SqlStatement of(String sql) {
    List<Token> tokens = SqlText.tokens(sql);
    Token first = tokens.getFirst();
    int start = tokens.size();
    int end = tokens.size();
    String created = null;
    if (startsQuery(first)) {
      start = 0;
    } else if (first.is("explain")) {
      start = tokens.size() > 1 && tokens.get(1).is("analyze") ? 2 : 1;
    } else if (first.is("copy") && tokens.size() > 1 && tokens.get(1).is("(")) {
      start = 2;
      end = find(tokens, start, ")");
    } else if (first.is("create") || first.is("prepare")) {
      int as = find(tokens, 0, "as");
      int name = Math.min(as, find(tokens, 0, "(")) - 1;
      created = SqlIdentifiers.fold(tokens.get(name).text());
      if (tokens.subList(0, name).stream().anyMatch(word -> word.is("table") || word.is("view"))) {
        start = as + 1;
      }
    }
    if (start >= end || !startsQuery(tokens.get(start))) {
      return new SqlStatement(sql, "", "", created);
    }
    int from = tokens.get(start).start();
    int to = tokens.get(end - 1).end();
    return new SqlStatement(
        sql.substring(0, from), sql.substring(from, to), sql.substring(to), created);
  }

  static boolean startsQuery(Token token) {
    return QUERIES.contains(SqlIdentifiers.fold(token.text()));
  }

  /// Returns the index of a word outside parentheses, or the number of tokens.
  static int find(List<Token> tokens, int from, String word) {
    int depth = 0;
    for (int i = from; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      if (depth == 0 && token.is(word)) {
        return i;
      }
      depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
    }
    return tokens.size();
  }

  /// Returns the lowest index that [#find] returns for some words.
  static int findFirst(List<Token> tokens, int from, String... words) {
    return Stream.of(words).mapToInt(word -> find(tokens, from, word)).min().orElseThrow();
  }

  boolean isQuery() {
    return prefix.isEmpty();
  }

  String sql() {
    return prefix + query + suffix;
  }

  SqlStatement withQuery(String other) {
    return new SqlStatement(prefix, other, suffix, created);
  }
}

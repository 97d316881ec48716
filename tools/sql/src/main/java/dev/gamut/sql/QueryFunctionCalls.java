package dev.gamut.sql;

import dev.gamut.sql.SqlText.Token;
import java.util.List;
import java.util.stream.IntStream;

/// Handles calls of DuckDB's table function `query`, whose argument is the text of a subquery.
final class QueryFunctionCalls {
  private QueryFunctionCalls() {}

  /// Replaces each call whose argument is a literal with the subquery.
  static String inline(String sql) {
    List<Token> tokens = SqlText.tokens(sql);
    for (int i = 0; i + 3 < tokens.size(); i++) {
      Token argument = tokens.get(i + 2);
      if (isCall(tokens, i) && argument.isQuoted() && tokens.get(i + 3).is(")")) {
        return inline(
            sql.substring(0, tokens.get(i).start())
                + ("(" + String.join(" ", SqlText.split(argument.text(), ";")) + ")")
                + sql.substring(tokens.get(i + 3).end()));
      }
    }
    return sql;
  }

  static boolean areIn(String sql) {
    List<Token> tokens = SqlText.tokens(sql);
    return IntStream.range(0, tokens.size() - 1).anyMatch(i -> isCall(tokens, i));
  }

  private static boolean isCall(List<Token> tokens, int index) {
    return index > 0
        && tokens.get(index).is("query")
        && tokens.get(index + 1).is("(")
        && List.of("from", "join", ",").stream().anyMatch(tokens.get(index - 1)::is);
  }
}

package dev.gamut.sql;

import dev.gamut.sql.SqlText.Token;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Handles calls of the DuckDB functions whose argument is the text of a subquery, or a name.
final class QueryFunctionCalls {
  /// The tokens after which `query(` begins an alias or a common table expression.
  private static final List<String> BEFORE_DEFINED_NAME = List.of("with", "recursive", "as", ")");

  /// Arguments such as `['a', 'b'], true`, with each literal reduced to one quotation mark.
  private static final String LITERAL_NAMES = "(?i)('|\\['(,')*+])(,(true|false))?";

  private QueryFunctionCalls() {}

  /// Replaces each call whose argument is a literal with the subquery.
  static String inline(String sql) {
    List<Token> tokens = SqlText.tokens(sql);
    for (int i = 0; i + 3 < tokens.size(); i++) {
      Token argument = tokens.get(i + 2);
      if (isCall(tokens, i) && hasLiteralArgument(tokens, i)) {
        return inline(
            sql.substring(0, tokens.get(i).start())
                + ("(" + String.join(" ", SqlText.split(argument.text(), ";")) + ")")
                + sql.substring(tokens.get(i + 3).end()));
      }
    }
    return sql;
  }

  /// Returns whether a statement reads a subquery, table or variable that its text does not show.
  static boolean hasHiddenInput(String sql) {
    List<Token> tokens = SqlText.tokens(sql);
    return IntStream.range(1, tokens.size() - 3)
        .filter(i -> tokens.get(i + 1).is("("))
        .anyMatch(
            i ->
                tokens.get(i).is("query")
                    ? BEFORE_DEFINED_NAME.stream().noneMatch(tokens.get(i - 1)::is)
                    : (tokens.get(i).is("getvariable") || tokens.get(i).is("query_table"))
                        && !hasOnlyLiteralNames(tokens, i));
  }

  private static boolean hasOnlyLiteralNames(List<Token> tokens, int index) {
    return tokens.stream()
        .skip(index + 2L)
        .takeWhile(token -> !token.is(")"))
        .map(token -> token.isQuoted() ? "'" : token.text())
        .collect(Collectors.joining())
        .matches(LITERAL_NAMES);
  }

  private static boolean hasLiteralArgument(List<Token> tokens, int index) {
    return tokens.get(index + 2).isQuoted() && tokens.get(index + 3).is(")");
  }

  private static boolean isCall(List<Token> tokens, int index) {
    return index > 0
        && tokens.get(index).is("query")
        && tokens.get(index + 1).is("(")
        && List.of("from", "join", ",").stream().anyMatch(tokens.get(index - 1)::is);
  }
}

package dev.gamut.sql;

import dev.gamut.schema.SqlIdentifiers;
import dev.gamut.sql.SqlText.Token;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Replaces the parameters in the text of a prepared statement or macro with their arguments.
final class SqlParameterSubstitution {
  private static final Pattern NAMED = Pattern.compile("(?sU)\"?(\\w+)\"?\\s*(?::=|=>)(.*)");

  private SqlParameterSubstitution() {}

  /// Returns the elements of the list whose opening parenthesis is at an index.
  static List<String> list(String sql, List<Token> tokens, int open) {
    int close = SqlStatement.find(tokens, open + 1, ")");
    return close < tokens.size()
        ? SqlText.split(sql.substring(tokens.get(open).end(), tokens.get(close).start()), ",")
        : List.of();
  }

  static String bindPrepared(String sql, List<String> arguments) {
    Map<String, String> values = named("$", arguments);
    for (int i = 0; i < arguments.size(); i++) {
      values.put("$" + (i + 1), arguments.get(i));
    }
    return bind(sql, values);
  }

  static String bindMacro(String body, List<String> parameters, List<String> arguments) {
    Map<String, String> values = named("", parameters);
    for (int i = 0; i < Math.min(parameters.size(), arguments.size()); i++) {
      if (!NAMED.matcher(arguments.get(i)).matches()) {
        Token name = SqlText.tokens(parameters.get(i)).getFirst();
        values.put(SqlIdentifiers.fold(name.text()), arguments.get(i));
      }
    }
    values.putAll(named("", arguments));
    return bind(body, values);
  }

  private static Map<String, String> named(String prefix, List<String> elements) {
    Map<String, String> values = new HashMap<>();
    for (String element : elements) {
      Matcher named = NAMED.matcher(element);
      if (named.matches()) {
        values.put(prefix + SqlIdentifiers.fold(named.group(1)), named.group(2));
      }
    }
    return values;
  }

  private static String bind(String sql, Map<String, String> values) {
    StringBuilder bound = new StringBuilder();
    int copied = 0;
    int position = 0;
    boolean isLabel = false;
    for (Token token : SqlText.tokens(sql)) {
      String value =
          values.get(token.is("?") ? "$" + ++position : SqlIdentifiers.fold(token.text()));
      if (value != null && !isLabel && (!token.isQuoted() || sql.charAt(token.start()) == '"')) {
        bound.append(sql, copied, token.start()).append("(" + value + ")");
        copied = token.end();
      }
      isLabel = token.is(".") || token.is("as");
    }
    return bound.append(sql, copied, sql.length()).toString();
  }
}

package dev.gamut.sql;

import dev.gamut.schema.SqlIdentifiers;
import dev.gamut.sql.SqlText.Token;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Copies the views and macros of a session into a statement, so that its text has all casts, files
/// and arithmetic. The result is only analyzed, and is not always valid.
final class InlinedDefinitions {
  private static final Set<String> DEFAULT_QUALIFIERS = Set.of("memory", "temp", "main");

  private final Map<String, Definition> views = new HashMap<>();
  private final Map<String, Definition> macros = new HashMap<>();

  /// @param parameters of a macro, or the column names of a view
  private record Definition(List<String> parameters, String body) {}

  Set<String> macroNames() {
    return macros.keySet();
  }

  /// Records a statement that has succeeded.
  void record(SqlStatement statement) {
    String sql = statement.sql();
    List<Token> tokens = SqlText.tokens(sql);
    if (tokens.getFirst().is("drop")) {
      tokens.forEach(token -> views.remove(SqlIdentifiers.fold(token.text())));
    }
    int rename = SqlStatement.find(tokens, 0, "rename");
    if (tokens.getFirst().is("alter") && rename + 3 == tokens.size()) {
      Definition view = views.remove(SqlIdentifiers.fold(tokens.get(rename - 1).text()));
      views.compute(SqlIdentifiers.fold(tokens.getLast().text()), (_, _) -> view);
    }
    String name = statement.created();
    int as = SqlStatement.find(tokens, 0, "as");
    int kind = SqlStatement.findFirst(tokens, 0, "view", "macro", "function");
    if (name == null || kind > as || as + 1 >= tokens.size()) {
      views.remove(name);
      return;
    }
    Map<String, Definition> all = tokens.get(kind).is("view") ? views : macros;
    int open = SqlStatement.find(tokens, 0, "(");
    int body = !tokens.get(kind).is("view") && tokens.get(as + 1).is("table") ? as + 2 : as + 1;
    if (!tokens.get(kind + 1).is("if") || !all.containsKey(name)) {
      all.put(
          name,
          new Definition(
              open < as ? SqlParameterSubstitution.list(sql, tokens, open) : List.of(),
              sql.substring(tokens.get(body).start())));
    }
  }

  String inline(String sql) {
    return inline(sql, Set.of());
  }

  /// @param enclosing the definitions that are being inlined, whose names mean something else here
  private String inline(String sql, Set<String> enclosing) {
    String expanded = QueryFunctionCalls.inline(expandMacros(sql, enclosing));
    List<Token> tokens = SqlText.tokens(expanded);
    StringBuilder result = new StringBuilder(expanded);
    Map<String, String> tables = new LinkedHashMap<>();
    for (int i = 0; i < tokens.size(); i++) {
      String name = SqlIdentifiers.fold(tokens.get(i).text());
      Definition view = enclosing.contains(name) ? null : views.get(name);
      if (view != null) {
        tables.computeIfAbsent(name, _ -> commonTable(name, view, enclosing));
        int start = tokens.get(startOfName(tokens, i)).start();
        result.replace(start, tokens.get(i).start(), " ".repeat(tokens.get(i).start() - start));
      }
    }
    if (tables.isEmpty()) {
      return expanded;
    }
    return "with "
        + String.join(", ", tables.values())
        + (SqlStatement.startsQuery(tokens.getFirst()) ? " from (" + result + ")" : " " + result);
  }

  private static int startOfName(List<Token> tokens, int index) {
    return index >= 2
            && tokens.get(index - 1).is(".")
            && DEFAULT_QUALIFIERS.contains(SqlIdentifiers.fold(tokens.get(index - 2).text()))
        ? startOfName(tokens, index - 2)
        : index;
  }

  private String commonTable(String name, Definition view, Set<String> enclosing) {
    return SqlIdentifiers.quote(name)
        + (view.parameters().isEmpty() ? "" : "(" + String.join(", ", view.parameters()) + ")")
        + (" as (" + inline(view.body(), with(enclosing, name)) + ")");
  }

  private String expandMacros(String sql, Set<String> enclosing) {
    List<Token> tokens = SqlText.tokens(sql);
    StringBuilder result = new StringBuilder();
    int copied = 0;
    for (int i = 0; i + 1 < tokens.size(); i++) {
      String name = SqlIdentifiers.fold(tokens.get(i).text());
      Definition macro = enclosing.contains(name) ? null : macros.get(name);
      if (macro == null
          || tokens.get(i).start() < copied
          || !tokens.get(i + 1).is("(")
          || (i > 0 && tokens.get(i - 1).is("."))) {
        continue;
      }
      List<String> arguments =
          SqlParameterSubstitution.list(sql, tokens, i + 1).stream()
              .map(each -> expandMacros(each, enclosing))
              .toList();
      String body = expandMacros(macro.body(), with(enclosing, name));
      result.append(sql, copied, tokens.get(i).start());
      result.append(
          "(" + SqlParameterSubstitution.bindMacro(body, macro.parameters(), arguments) + ")");
      copied = tokens.get(Math.min(tokens.size() - 1, SqlStatement.find(tokens, i + 2, ")"))).end();
    }
    return result.append(sql, copied, sql.length()).toString();
  }

  private static Set<String> with(Set<String> names, String name) {
    Set<String> all = new HashSet<>(names);
    all.add(name);
    return all;
  }
}

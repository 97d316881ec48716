package dev.gamut.sql;

import dev.gamut.schema.SqlIdentifiers;
import dev.gamut.sql.SqlText.Token;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// The field names that a statement may refer to. They come from its tokens, because the tables are
/// read before DuckDB can bind it.
final class SqlReferencedFields {
  private static final Set<String> STAR_FILTERS = Set.of("like", "ilike", "glob", "similar", "not");

  private final Set<String> words = new HashSet<>();
  private final Set<String> expanded = new HashSet<>();
  private final List<Pattern> patterns = new ArrayList<>();
  private boolean hasUnknownFilter;

  /// @param statements the statement, and the definitions of the views and macros that it uses
  SqlReferencedFields(Collection<List<Token>> statements) {
    statements.forEach(this::add);
  }

  private void add(List<Token> tokens) {
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      List<Token> rest = tokens.subList(i + 1, tokens.size());
      words.add(SqlIdentifiers.fold(token.text()));
      if (rest.size() < 2) {
        continue;
      }
      if (rest.get(0).is(".") && rest.get(1).is("*")) {
        expanded.add(SqlIdentifiers.fold(token.text()));
      } else if (token.is("unnest") && rest.get(0).is("(")) {
        addUnnested(rest.subList(1, rest.size()));
      } else if (token.is("columns") && rest.get(0).is("(")) {
        addFilter(rest.subList(1, rest.size()));
      } else if (token.is("*")) {
        hasUnknownFilter |= STAR_FILTERS.stream().anyMatch(rest.get(0)::is);
      }
    }
  }

  /// Adds the last name of a path such as `cart.items`, if that is the whole argument.
  ///
  /// @param argument the tokens after `unnest(`
  private void addUnnested(List<Token> argument) {
    int next = 1;
    while (next < argument.size() && argument.get(next).is(".")) {
      next += 2;
    }
    if (next < argument.size() && (argument.get(next).is(")") || argument.get(next).is(","))) {
      expanded.add(SqlIdentifiers.fold(argument.get(next - 1).text()));
    }
  }

  /// @param argument the tokens after `columns(`
  private void addFilter(List<Token> argument) {
    Token first = argument.getFirst();
    if (first.isQuoted() && argument.size() > 1 && argument.get(1).is(")")) {
      try {
        patterns.add(Pattern.compile(first.text()));
      } catch (PatternSyntaxException _) {
        hasUnknownFilter = true;
      }
    } else {
      hasUnknownFilter |= !first.is("*") && !first.is("[");
    }
  }

  /// Returns whether the statement has this word, or a `columns` expression that matches it.
  boolean contains(String name) {
    return words.contains(SqlIdentifiers.fold(name))
        || patterns.stream().anyMatch(pattern -> pattern.matcher(name).find());
  }

  boolean hasWord(String word) {
    return words.contains(word);
  }

  /// Returns whether the statement turns the members of this field into columns, as `name.*` does.
  boolean expands(String name) {
    return expanded.contains(SqlIdentifiers.fold(name));
  }

  /// Returns whether the statement selects columns by a condition that only DuckDB can evaluate.
  boolean hasUnknownFilter() {
    return hasUnknownFilter;
  }
}

package dev.gamut.sql;

import dev.gamut.schema.SqlIdentifiers;
import dev.gamut.sql.SqlText.Token;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/// Finds sums, differences and products of fields that are `DOUBLE` because no `DECIMAL` holds
/// them. Their values are exact, but such results are not. A cast accepts the rounding.
final class FloatArithmetic {
  private static final Set<String> ARITHMETIC =
      Set.of(
          "+",
          "-",
          "*",
          "%",
          "add",
          "subtract",
          "multiply",
          "sum",
          "product",
          "list_sum",
          "fsum",
          "sumkahan",
          "kahan_sum",
          "list_product",
          "list_aggregate",
          "list_aggr",
          "array_aggregate",
          "array_aggr",
          "aggregate");

  private final JsonNode tree;
  private final List<Token> tokens;
  private final Set<String> floats;
  private final Set<String> arithmetic = new HashSet<>(ARITHMETIC);

  /// @param tree the statement as `json_serialize_sql` returns it, or a missing node
  /// @param fields the folded names of those fields
  /// @param macros the functions of the session, which may contain arithmetic
  FloatArithmetic(JsonNode tree, List<Token> tokens, Set<String> fields, Set<String> macros) {
    this.tree = tree;
    this.tokens = tokens;
    this.floats = new HashSet<>(fields);
    arithmetic.addAll(macros);
    collectAliases(tree);
  }

  /// Returns the fields and their aliases.
  Set<String> names() {
    return floats;
  }

  boolean isFound() {
    if (!tree.isMissingNode()) {
      return hasArithmetic(tree);
    }
    boolean hasUncastField = false;
    boolean hasOperator = false;
    for (int i = 0; i < tokens.size(); i++) {
      String word = SqlIdentifiers.fold(tokens.get(i).text());
      boolean isCast =
          (i + 1 < tokens.size() && tokens.get(i + 1).is(":"))
              || (i >= 2 && tokens.get(i - 2).is("cast"));
      hasUncastField |= floats.contains(word) && !isCast;
      hasOperator |= arithmetic.contains(word);
    }
    return hasUncastField && hasOperator;
  }

  private void collectAliases(JsonNode node) {
    node.forEach(this::collectAliases);
    JsonNode columns = node.path(node.has("aliases") ? "aliases" : "column_name_alias");
    if (!columns.isEmpty() && (node.has("table_name") || usesFloat(node))) {
      columns.forEach(name -> floats.add(SqlIdentifiers.fold(name.asString(""))));
    }
    for (JsonNode renamed : node.path("rename_list")) {
      if (floats.contains(SqlIdentifiers.fold(renamed.path("key").path("column").asString("")))) {
        floats.add(SqlIdentifiers.fold(renamed.path("value").asString("")));
      }
    }
    // Which columns an UNPIVOT combines can depend on the schema, so any of the fields may be one.
    if (!floats.isEmpty()) {
      node.path("unpivot_names")
          .forEach(name -> floats.add(SqlIdentifiers.fold(name.asString(""))));
    }
    for (JsonNode item : node.path("select_list")) {
      if (!item.path("alias").asString("").isEmpty() && usesFloat(item)) {
        floats.add(SqlIdentifiers.fold(item.path("alias").asString("")));
      }
    }
  }

  private boolean hasArithmetic(JsonNode node) {
    String function = node.path("function_name").asString("");
    JsonNode operands = node.path("children");
    // The parser takes the x of x.add(1) for a schema.
    String receiver = SqlIdentifiers.fold(node.path("schema").asString(""));
    boolean isSign = node.path("is_operator").asBoolean(false) && operands.size() == 1;
    return (arithmetic.contains(function)
            && !isSign
            && (usesFloat(operands) || floats.contains(receiver))
            && !hasFloatCast(operands))
        || node.valueStream().anyMatch(this::hasArithmetic);
  }

  private static boolean hasFloatCast(JsonNode node) {
    return node.findValues("cast_type").stream()
        .anyMatch(type -> type.path("id").asString("").matches("DOUBLE|FLOAT"));
  }

  private boolean usesFloat(JsonNode node) {
    return switch (node.path("class").asString("")) {
      case "CAST", "COMPARISON", "BETWEEN" -> false;
      case "STAR" -> node.path("columns").asBoolean(false);
      case "COLUMN_REF" ->
          node.path("column_names")
              .valueStream()
              .anyMatch(name -> floats.contains(SqlIdentifiers.fold(name.asString())));
      default ->
          switch (node.path("function_name").asString("")) {
            case "count" -> false;
            case "getvariable" ->
                floats.contains(
                    SqlIdentifiers.fold(node.at("/children/0/value/value").asString("")));
            default -> node.valueStream().anyMatch(this::usesFloat);
          };
    };
  }
}

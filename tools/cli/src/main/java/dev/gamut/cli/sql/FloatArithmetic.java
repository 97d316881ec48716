package dev.gamut.cli.sql;

import dev.gamut.schema.Identifiers;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/// Finds sums, differences and products of fields that are `DOUBLE` because no `DECIMAL` holds
/// them. Their values are exact, but such results are not. A cast accepts the rounding.
final class FloatArithmetic {
  private static final Set<String> ARITHMETIC =
      Set.of("+", "-", "*", "%", "add", "subtract", "multiply", "sum", "product", "list_sum");

  private final Set<String> floats = new HashSet<>();

  private FloatArithmetic() {}

  /// @param tree the query as `json_serialize_sql` returns it
  /// @param fields the folded names of those fields
  static boolean isIn(JsonNode tree, List<String> fields) {
    FloatArithmetic search = new FloatArithmetic();
    search.floats.addAll(fields);
    if (search.floats.isEmpty()) {
      return false;
    }
    search.collectAliases(tree);
    return search.hasArithmetic(tree);
  }

  private void collectAliases(JsonNode node) {
    node.forEach(this::collectAliases);
    for (JsonNode item : node.path("select_list")) {
      if (usesFloat(item)) {
        floats.add(Identifiers.fold(item.path("alias").asString("")));
      }
    }
  }

  private boolean hasArithmetic(JsonNode node) {
    String function = node.path("function_name").asString("");
    JsonNode operands = node.path("children");
    boolean isSign = node.path("is_operator").asBoolean(false) && operands.size() == 1;
    return (ARITHMETIC.contains(function)
            && !isSign
            && usesFloat(operands)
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
      case "COLUMN_REF" ->
          node.path("column_names")
              .valueStream()
              .anyMatch(name -> floats.contains(Identifiers.fold(name.asString())));
      default ->
          !node.path("function_name").asString("").equals("count")
              && node.valueStream().anyMatch(this::usesFloat);
    };
  }
}

package dev.gamut.sql;

import java.math.BigInteger;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/// Finds the casts that DuckDB adds to a query and that silently round numbers.
///
/// Where `CASE`, `UNION`, `coalesce` or a list combines decimals whose integer digits and scales
/// exceed 38 digits together, DuckDB drops decimal places. It also casts a JSON number to the type
/// of the other operand, so that 9.25 equals the integer 9.
final class LossyCasts {
  /// The start of the error for a cast between decimals.
  static final String ROUNDS_DECIMAL = "the query would round a DECIMAL";

  static final String ROUNDS_JSON = "the query would round the numbers of a JSON field";

  private final Set<String> explicit = new HashSet<>();
  private final boolean hasJsonFractions;

  private LossyCasts(boolean hasJsonFractions) {
    this.hasJsonFractions = hasJsonFractions;
  }

  /// @param tree the query as `json_serialize_sql` returns it
  /// @param plan the query as `json_serialize_plan` returns it, which is without any casts if
  ///   DuckDB cannot serialize the plan
  /// @param hasJsonFractions whether a cast from JSON can lose digits
  static void reject(JsonNode tree, JsonNode plan, boolean hasJsonFractions) throws SQLException {
    LossyCasts casts = new LossyCasts(hasJsonFractions);
    casts.collectExplicit(tree);
    casts.check(plan);
  }

  private void collectExplicit(JsonNode node) {
    if (node.has("cast_type")) {
      explicit.add(idOf(node, node.get("cast_type")));
    }
    node.forEach(this::collectExplicit);
  }

  /// An added cast has the position of its operand, which can be an explicit cast to another type.
  private static String idOf(JsonNode cast, JsonNode type) {
    return cast.path("query_location") + " " + scalesOf(type);
  }

  private void check(JsonNode node) throws SQLException {
    JsonNode target = node.path("return_type");
    if (node.path("expression_class").asString("").equals("BOUND_CAST")
        && !explicit.contains(idOf(node, target))) {
      checkCast(node.at("/child/return_type"), node.at("/child/value"), target);
    }
    for (JsonNode child : node) {
      check(child);
    }
  }

  private void checkCast(JsonNode source, JsonNode constant, JsonNode target) throws SQLException {
    List<Integer> from = scalesOf(source.isMissingNode() ? constant.path("type") : source);
    List<Integer> to = scalesOf(target);
    for (int i = 0; from.size() == to.size() && i < from.size(); i++) {
      if (from.get(i) > to.get(i) && !endsWithZeros(constant, from.get(i) - to.get(i))) {
        throw new SQLException(
            ROUNDS_DECIMAL + " from " + from.get(i) + " to " + to.get(i) + " decimal places");
      }
    }
    String type = target.path("id").asString("");
    if (hasJsonFractions
        && source.at("/type_info/alias").asString("").equals("JSON")
        && type.matches("DECIMAL|.*INT(EGER)?")) {
      throw new SQLException(ROUNDS_JSON + " to " + type);
    }
  }

  /// Returns whether a decimal constant, such as `0.00`, can lose digits without changing.
  private static boolean endsWithZeros(JsonNode constant, int count) {
    JsonNode unscaled = constant.path("value");
    return unscaled.isIntegralNumber()
        && unscaled.bigIntegerValue().mod(BigInteger.TEN.pow(count)).signum() == 0;
  }

  private static List<Integer> scalesOf(JsonNode type) {
    return type.findParents("width").stream().map(each -> each.path("scale").asInt(0)).toList();
  }
}

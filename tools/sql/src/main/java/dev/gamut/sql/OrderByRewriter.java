package dev.gamut.sql;

import static dev.gamut.sql.ImplicitCasts.is;
import static dev.gamut.sql.ImplicitCasts.nameOf;

import dev.gamut.schema.SqlIdentifiers;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Brings the ORDER BY clauses of a syntax tree into a form whose keys [ImplicitCasts] can cast.
final class OrderByRewriter {
  /// `select * from (...)`, without the subquery's node.
  private static final String SELECT_ALL =
      """
      {"type": "SELECT_NODE", "cte_map": {"map": []}, "aggregate_handling": "STANDARD_HANDLING",
       "select_list": [{"class": "STAR", "type": "STAR", "exclude_list": []}],
       "from_table": {"type": "SUBQUERY", "alias": "q", "subquery": {}}}""";

  private OrderByRewriter() {}

  /// After UNION, the keys of ORDER BY cannot be expressions. If one needs a cast, the operation
  /// becomes a subquery.
  static void moveOutOfSetOperation(JsonNode node, Predicate<JsonNode> needsCast) {
    if (!node.has("setop_type") || !node.at("/modifiers/0").has("orders")) {
      return;
    }
    JsonNode first = node;
    while (first.has("left")) {
      first = first.get("left");
    }
    JsonNode modifier = node.at("/modifiers/0");
    expandAll(modifier, first.path("select_list"));
    boolean isMoved = false;
    for (JsonNode order : modifier.path("orders")) {
      JsonNode item = selectedBy(order.path("expression"), first.path("select_list"));
      if (item != null && is(item, "COLUMN_REF") && needsCast.test(item)) {
        String alias = item.path("alias").asString("");
        ObjectNode key = ((ObjectNode) order).putObject("expression");
        key.put("class", "COLUMN_REF").put("type", "COLUMN_REF");
        key.putArray("column_names").add(alias.isEmpty() ? nameOf(item) : alias);
      }
      isMoved |= needsCast.test(order.path("expression"));
    }
    if (isMoved) {
      ObjectNode operation = (ObjectNode) node.deepCopy();
      ObjectNode select = (ObjectNode) JsonMapper.shared().readTree(SELECT_ALL);
      select.set("modifiers", operation.remove("modifiers"));
      ((ObjectNode) select.at("/from_table/subquery")).set("node", operation);
      ((ObjectNode) node).removeAll().setAll(select);
    }
  }

  /// Replaces ALL with the positions of the items, if their number is known.
  static void expandAll(JsonNode modifier, JsonNode items) {
    JsonNode all = modifier.at("/orders/0");
    if (!is(all.path("expression"), "STAR")
        || !all.at("/expression/expr").isNull()
        || items.isEmpty()
        || items.toString().matches("(?si).*\"(star|unnest)\".*")) {
      return;
    }
    ArrayNode orders = ((ObjectNode) modifier).putArray("orders");
    for (int position = 1; position <= items.size(); position++) {
      ObjectNode order = (ObjectNode) all.deepCopy();
      ObjectNode key = order.putObject("expression");
      key.put("class", "CONSTANT").put("type", "VALUE_CONSTANT");
      ObjectNode value = key.putObject("value");
      value.putObject("type").put("id", "INTEGER");
      value.put("is_null", false).put("value", position);
      orders.add(order);
    }
  }

  /// Returns the item that a key of ORDER BY refers to by its position or alias, or null.
  static @Nullable JsonNode selectedBy(JsonNode key, JsonNode items) {
    int position = key.path("value").path("value").asInt(0);
    for (int i = 0; i < items.size(); i++) {
      JsonNode item = items.get(i);
      position = is(item, "STAR") ? 0 : position;
      boolean isAlias =
          key.path("column_names").size() == 1
              && nameOf(key).equals(SqlIdentifiers.fold(item.path("alias").asString("")));
      if (isAlias || position == i + 1) {
        return item;
      }
    }
    return null;
  }
}

package dev.gamut.sql;

import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/// Lets a query name a renamed field as its documents spell it. DuckDB ignores case even in quoted
/// names, so `"Total"` would read the field `total`.
final class ColumnSpellings {
  private ColumnSpellings() {}

  /// Changes the column references of a syntax tree in place, and returns whether it changed any. A
  /// spelling that the query also uses for a table or an alias is left to DuckDB.
  ///
  /// @param renamed column names by the exact spelling of their fields
  static boolean resolve(JsonNode tree, Map<String, String> renamed) {
    Map<String, String> columns = new HashMap<>(renamed);
    tree.findValues("table_name").forEach(name -> columns.remove(name.asString("")));
    tree.findValues("alias").forEach(name -> columns.remove(name.asString("")));
    boolean isChanged = false;
    for (JsonNode path : tree.findValues("column_names")) {
      for (int i = 0; i < path.size(); i++) {
        String column = columns.get(path.get(i).asString(""));
        if (column != null) {
          ((ArrayNode) path).set(i, column);
          isChanged = true;
        }
      }
    }
    return isChanged;
  }
}

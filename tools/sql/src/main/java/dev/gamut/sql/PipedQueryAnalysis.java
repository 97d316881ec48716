package dev.gamut.sql;

import dev.gamut.sql.SqlText.Token;
import java.io.File;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/// Analyzes queries that read a pipe by their syntax, because planning would consume the input.
final class PipedQueryAnalysis {
  /// The functions that never reduce the scale of a decimal operand implicitly.
  private static final Set<String> EXACT_FUNCTIONS =
      Set.of("+", "-", "*", "/", "sum", "avg", "min", "max", "count", "count_star", "round", "abs");

  private PipedQueryAnalysis() {}

  static boolean isReadBy(String sql) {
    if (sql.matches("(?s).*'/dev/(stdin|fd/).*")) {
      return true;
    }
    boolean hasReader = false;
    for (Token token : SqlText.tokens(sql)) {
      hasReader |= token.text().matches("(?i)(read|sniff)_.*|.*\\.(csv|tsv|jsonl?|ndjson).*");
      if (hasReader && token.isQuoted() && isPipe(token.text())) {
        return true;
      }
    }
    return false;
  }

  private static boolean isPipe(String path) {
    File file = new File(path);
    return file.exists() && !file.isFile() && !file.isDirectory();
  }

  /// Returns whether a query only filters and aggregates one file, so that DuckDB never has to find
  /// a common type for two decimals.
  ///
  /// @param tree the query as `json_serialize_sql` returns it, or a missing node
  static boolean isExact(JsonNode tree) {
    JsonNode select = tree.at("/statements/0/node");
    return select.at("/from_table/function/function_name").asString("").startsWith("read_")
        && select
            .propertyStream()
            .allMatch(each -> each.getKey().equals("from_table") || keepsScales(each.getValue()));
  }

  private static boolean keepsScales(JsonNode node) {
    boolean isExact =
        switch (node.path("class").asString("")) {
          case "", "STAR", "COLUMN_REF", "CONSTANT", "CAST", "CONJUNCTION" -> true;
          case "COMPARISON" -> node.at("/right/class").asString("").equals("CONSTANT");
          case "FUNCTION" -> EXACT_FUNCTIONS.contains(node.path("function_name").asString(""));
          default -> false;
        };
    return isExact && node.valueStream().allMatch(PipedQueryAnalysis::keepsScales);
  }
}

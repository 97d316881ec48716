package dev.gamut.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gamut.schema.JsonValue;
import dev.gamut.sql.SqlText.Token;
import java.sql.SQLException;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/// Obtains syntax trees from DuckDB, which serializes them only for `SELECT` statements.
record SqlParser(DuckDb database) {
  private static final JsonMapper MAPPER = JsonMapper.builder(JsonValue.FACTORY).build();

  static JsonNode read(String json) {
    return MAPPER.readTree(json);
  }

  static String write(JsonNode tree) {
    return MAPPER.writeValueAsString(tree);
  }

  /// Returns the syntax tree of a SELECT statement, and a missing node for other statements.
  JsonNode parse(String statement) throws SQLException {
    JsonNode tree =
        read(database.value("json_serialize_sql(" + SqlText.literal(statement) + "::varchar)"));
    if (tree.path("error_type").asString("").equals("parser")) {
      throw new SQLException(tree.path("error_message").asString());
    }
    return tree.path("error").asBoolean() ? MAPPER.missingNode() : tree;
  }

  /// Returns the syntax tree of a statement's query, or a missing node.
  JsonNode parseQuery(String query) {
    try {
      return query.isEmpty() ? MAPPER.missingNode() : parse(query);
    } catch (SQLException _) {
      // The statement is valid, so its options are mistaken for a part of the query: WITH NO DATA.
      return MAPPER.missingNode();
    }
  }

  /// Returns a tree that contains the casts of any statement, with their positions in its text.
  JsonNode explicitCasts(String sql) {
    JsonNode tree = parseQuery(sql);
    if (!tree.isMissingNode()) {
      return tree;
    }
    ArrayNode casts = MAPPER.createArrayNode();
    List<Token> tokens = SqlText.tokens(sql);
    for (int i = 0; i + 2 < tokens.size(); i++) {
      Token token = tokens.get(i);
      if (token.is("cast") || token.is("try_cast")) {
        casts.add(parseInPlace("select", sql, tokens, i, SqlStatement.find(tokens, i + 2, ")")));
      } else if (token.is(":") && tokens.get(i + 1).is(":")) {
        boolean hasScale = i + 3 < tokens.size() && tokens.get(i + 3).is("(");
        int last = hasScale ? SqlStatement.find(tokens, i + 4, ")") : i + 2;
        casts.add(parseInPlace("select x", sql, tokens, i, last));
      }
    }
    return casts;
  }

  /// Parses a range of tokens after a prefix, at their original byte offset.
  private JsonNode parseInPlace(
      String prefix, String sql, List<Token> tokens, int first, int last) {
    int start = tokens.get(first).start();
    int padding = sql.substring(0, start).getBytes(UTF_8).length - prefix.length();
    return last < tokens.size() && padding >= 0
        ? parseQuery(prefix + " ".repeat(padding) + sql.substring(start, tokens.get(last).end()))
        : MAPPER.missingNode();
  }
}

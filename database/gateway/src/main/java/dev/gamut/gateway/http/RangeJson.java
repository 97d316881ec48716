package dev.gamut.gateway.http;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ScanRange;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.GatewayCallRules;
import dev.gamut.gateway.GatewayRangeDelete;
import dev.gamut.gateway.TransactionRanges;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexRange;
import dev.gamut.model.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;

/// Parses the items of a JSON transaction that check or delete a range:
///
///     {"table": "bookings", "within": "room7", "sortFrom": "2027-03-01", "ifOnly": [0, 1]}
///     {"table": "users", "index": "by-email", "equal": "ann@example.com", "ifOnly": []}
///     {"table": "carts", "within": "ann", "delete": true}
final class RangeJson {
  private static final List<String> SORT_BOUNDS = List.of("sort", "sortFrom", "sortTo");

  private static final List<String> SCAN_FIELDS =
      List.of(
          """
          table prefix prefixBase64 from fromBase64 to toBase64 within withinBase64 sort sortBase64
          sortFrom sortFromBase64 sortTo sortToBase64 all where descending limit ifOnly delete
          """
              .split("\\s+"));

  private static final List<String> QUERY_FIELDS =
      List.of("table", "index", "equal", "from", "to", "where", "descending", "limit", "ifOnly");

  private RangeJson() {}

  /// Returns whether an item has no key, and a field that only a range has.
  static boolean isRange(JsonNode item, List<String> keyFields) {
    return !has(item, "key")
        && item.propertyNames().stream()
            .anyMatch(
                name ->
                    !keyFields.contains(name)
                        && (SCAN_FIELDS.contains(name) || QUERY_FIELDS.contains(name)));
  }

  static Call.Part part(JsonNode item, TransactionRanges ranges) {
    boolean isQuery = item.has("index");
    if (isQuery && item.has("delete")) {
      throw ApiException.invalid("only a range of keys can be deleted, not a range of an index");
    }
    JsonRequests.allow(item, isQuery ? QUERY_FIELDS : SCAN_FIELDS);
    String table = JsonRequests.text(item, "table");
    if (isQuery) {
      return ranges.query(table, indexRange(item), results(item));
    }
    ScanRange range = keyRange(item);
    if (!JsonRequests.flag(item, "delete")) {
      return ranges.scan(table, range, results(item));
    }
    for (String name : List.of("ifOnly", "limit", "descending")) {
      if (item.has(name)) {
        throw ApiException.invalid("'" + name + "' cannot be combined with 'delete'");
      }
    }
    for (String name : List.of("from", "sort", "sortFrom")) {
      // An unset variable would widen the range.
      Bytes _ = nonEmpty(item, name);
    }
    Bytes where = JsonRequests.document(item, "where");
    return ranges.delete(
        GatewayRangeDelete.of(
            table, range, JsonRequests.flag(item, "all"), where == null ? null : where.toUtf8()));
  }

  private static TransactionRanges.Results results(JsonNode item) {
    Bytes where = JsonRequests.document(item, "where");
    return new TransactionRanges.Results(
        where == null ? null : ApiException.reading("where: ", () -> Filter.parse(where.toUtf8())),
        JsonRequests.flag(item, "descending"),
        JsonRequests.count(item, "limit"),
        positions(item));
  }

  private static List<Integer> positions(JsonNode item) {
    Bytes json = JsonRequests.document(item, "ifOnly");
    if (json == null) {
      throw ApiException.invalid(
          "a range requires 'ifOnly', the positions of the items that it contains"
              + (item.has("index") ? "" : ", or \"delete\": true"));
    }
    List<Integer> positions = new ArrayList<>();
    try (JsonParser parser = JsonRequests.parser(json)) {
      boolean isList = parser.nextToken() == JsonToken.START_ARRAY;
      while (isList && parser.nextToken() == JsonToken.VALUE_NUMBER_INT && isPosition(parser)) {
        positions.add(parser.getIntValue());
        ApiException.require(Limit.TRANSACTION_COUNT, positions.size());
      }
      if (parser.currentToken() != JsonToken.END_ARRAY) {
        throw ApiException.invalid("'ifOnly' must be a list of positions in 'items', from 0");
      }
    }
    return positions;
  }

  private static boolean isPosition(JsonParser parser) {
    return parser.getStringLength() < 10 && parser.getIntValue() >= 0;
  }

  private static ScanRange keyRange(JsonNode item) {
    boolean isBetween = has(item, "from") || has(item, "to");
    boolean isWithin = has(item, "within");
    if (Stream.of(has(item, "prefix"), isBetween, isWithin, JsonRequests.flag(item, "all"))
            .filter(isGiven -> isGiven)
            .count()
        > 1) {
      throw ApiException.invalid(
          "specify only one of 'prefix', 'from' and 'to', 'within' or 'all'");
    }
    if (isWithin) {
      return GatewayCallRules.within(
          nonEmpty(item, "within"),
          JsonRequests.bytes(item, "sort"),
          JsonRequests.bytes(item, "sortFrom"),
          nonEmpty(item, "sortTo"));
    }
    for (String name : SORT_BOUNDS) {
      if (has(item, name)) {
        throw ApiException.invalid("'" + name + "' requires 'within'");
      }
    }
    if (isBetween) {
      return GatewayCallRules.between(JsonRequests.bytes(item, "from"), nonEmpty(item, "to"));
    }
    return has(item, "prefix")
        ? new ScanRange.Prefix(JsonRequests.bytes(item, "prefix"))
        : new ScanRange.All();
  }

  private static boolean has(JsonNode item, String name) {
    return item.has(name) || item.has(name + "Base64");
  }

  /// Returns a field that must not be empty, or no bytes if it is absent.
  private static Bytes nonEmpty(JsonNode item, String name) {
    Bytes bytes = JsonRequests.bytes(item, name);
    if (bytes.isEmpty() && has(item, name)) {
      throw ApiException.invalid("'" + name + "' is empty: specify a value or omit it");
    }
    return bytes;
  }

  private static IndexRange indexRange(JsonNode item) {
    String index = JsonRequests.text(item, "index");
    JsonNode given = item.get("equal");
    List<Object> equal = new ArrayList<>();
    if (given != null) {
      for (JsonNode each : given.isArray() ? given.values() : List.of(given)) {
        equal.add(JsonRequests.scalar("'equal'", each));
      }
    }
    Object from = bound(item, "from");
    Object to = bound(item, "to");
    return ApiException.reading(() -> IndexRange.between(index, equal, from, to));
  }

  private static @Nullable Object bound(JsonNode item, String name) {
    JsonNode given = item.get(name);
    return given == null ? null : JsonRequests.scalar("'" + name + "'", given);
  }
}

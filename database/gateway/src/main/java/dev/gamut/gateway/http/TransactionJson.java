package dev.gamut.gateway.http;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.GatewayCallRules;
import dev.gamut.gateway.TransactionRanges;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Filter;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.wire.RangeRead;
import java.util.List;
import tools.jackson.databind.JsonNode;

/// Parses the JSON transactions of the HTTP API and of `gamut transaction`. Each item has a value
/// to put, a change, `"delete": true`, or only a condition, or it is a range ([RangeJson]):
///
///     {"items": [
///       {"table": "stock", "key": "tv", "change": {"steps": [{"add": "count", "amount": -1}]}},
///       {"table": "orders", "key": "o1", "document": {"article": "tv"}, "ifAbsent": true}]}
public final class TransactionJson {
  private static final List<String> FIELDS =
      List.of(
          "table",
          "key",
          "keyBase64",
          "sort",
          "sortBase64",
          "document",
          "text",
          "base64",
          "ttl",
          "change",
          "delete",
          "ifAbsent",
          "ifPresent",
          "ifVersion",
          "ifFields");

  private TransactionJson() {}

  /// Parses a transaction. Throws an [ApiException] if it is invalid, which identifies the invalid
  /// item.
  public static Call.Transact read(byte[] json, long timeoutNanos) {
    return read(json, new TransactionRanges(_ -> null), timeoutNanos);
  }

  static Call.Transact read(byte[] json, TransactionRanges ranges, long timeoutNanos) {
    int itemsMax = Limits.TRANSACTION_KEY_COUNT_MAX + RangeRead.COUNT_MAX;
    JsonNode body =
        JsonRequests.object(json, itemsMax, "document", "change", "ifFields", "where", "ifOnly");
    JsonRequests.allow(body, List.of("items"));
    WriteTerms terms = WriteTerms.within(timeoutNanos);
    return GatewayCallRules.transaction(
        JsonRequests.list(body, "items"),
        item -> RangeJson.isRange(item, FIELDS) ? RangeJson.part(item, ranges) : part(item, terms),
        ranges,
        terms);
  }

  /// Parses the `change` field of a transaction's item. Errors from [ChangeJson] refer to "the
  /// body", so they are reworded to refer to this field.
  private static DocumentChange readChange(Bytes change) {
    try {
      return ChangeJson.read(change.toByteArray());
    } catch (ApiException e) {
      String reason = e.error().reason().replaceFirst("^the body", "'change'");
      throw new ApiException(ApiError.of(e.error().code(), reason));
    }
  }

  private static Call.Part part(JsonNode item, WriteTerms common) {
    if (!item.isObject()) {
      throw ApiException.invalid("the item is " + item + ", not an object");
    }
    JsonRequests.allow(item, FIELDS);
    String table = JsonRequests.text(item, "table");
    Key key = JsonRequests.key(item);
    Condition condition = JsonRequests.condition(item);
    Bytes fields = JsonRequests.document(item, "ifFields");
    WriteTerms terms =
        fields == null
            ? common
            : common.ifFields(
                ApiException.reading(
                    "'ifFields' is invalid: ", () -> Filter.parse(fields.toUtf8())));
    boolean isDeleted = JsonRequests.flag(item, "delete");
    Bytes change = JsonRequests.document(item, "change");
    boolean isPut = item.has("document") || item.has("text") || item.has("base64");
    if ((isPut ? 1 : 0) + (isDeleted ? 1 : 0) + (change == null ? 0 : 1) > 1) {
      throw ApiException.invalid("specify only one of a value, 'change' and 'delete'");
    }
    if (item.has("ttl") && !isPut) {
      throw ApiException.invalid("'ttl' requires a value; for a change, put it inside 'change'");
    }
    if (isPut) {
      var value = JsonRequests.kept(item, JsonRequests.value(item));
      return Call.Part.of(new Call.Put(table, key, value, condition, terms));
    }
    if (change != null) {
      DocumentChange steps = readChange(change);
      return Call.Part.of(new Call.Update(table, key, steps, condition, terms));
    }
    if (isDeleted) {
      return Call.Part.of(new Call.Delete(table, key, condition, terms));
    }
    if (fields != null) {
      throw ApiException.invalid("'ifFields' requires a value, 'change' or \"delete\": true");
    }
    if (condition instanceof Condition.Always) {
      throw ApiException.invalid(
          "the item has no operation: specify a value, 'change', \"delete\": true, or a"
              + " condition to check");
    }
    return new Call.Part(table, key, condition, null);
  }
}

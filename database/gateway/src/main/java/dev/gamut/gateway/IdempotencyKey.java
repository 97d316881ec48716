package dev.gamut.gateway;

import com.linecorp.armeria.common.RequestHeaders;
import dev.gamut.client.core.Call;
import dev.gamut.model.Catalog;
import dev.gamut.model.OperationId;
import dev.gamut.model.Table;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.RequestRules;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The `Idempotency-Key` header of HTTP (draft-ietf-httpapi-idempotency-key-header), and the gRPC
/// metadata of the same name. A write either honors it or is rejected.
///
/// The draft lets a server define the format of its keys. Here a key is an operation id, because
/// partitions deduplicate writes by client id and sequence number and store no arbitrary strings.
public final class IdempotencyKey {
  public static final String HEADER = "idempotency-key";

  /// Matches an idempotency key with or without quotes. The IETF draft specifies a quoted string,
  /// but most clients omit the quotes.
  private static final Pattern KEY =
      Pattern.compile("(\"?)([0-9a-f]{1,16}-[0-9a-f]{1,16})\\.([0-9]{1,18})\\1");

  private IdempotencyKey() {}

  /// Returns the error for a write that cannot be deduplicated, such as a schema change.
  public static ApiError unsupported() {
    return ApiError.invalid(
        "Idempotency-Key is not supported for this request, only for writes of items, batches and"
            + " transactions: send the request without it, and after an unknown outcome check the"
            + " current state before you retry. To retry a lock request safely, choose its claim"
            + " id yourself");
  }

  /// Returns the operation id in the header, or null if there is no such header.
  ///
  /// @param lowestUnfinished 0 if the caller does not specify it
  /// @throws ApiException if the key is not an operation id
  public static @Nullable OperationId parse(RequestHeaders headers, long lowestUnfinished) {
    List<String> keys = headers.getAll(HEADER);
    if (keys.isEmpty()) {
      return null;
    }
    Matcher key = KEY.matcher(keys.getFirst().strip());
    if (keys.size() > 1 || !key.matches()) {
      throw ApiException.invalid(
          "Idempotency-Key must be one operation id, because Gamut cannot deduplicate by an"
              + " arbitrary key: get a client id from POST /v1/clients (gRPC: GrantClient), number"
              + " your writes, and send CLIENT.1, CLIENT.2, ... as Idempotency-Key or"
              + " Gamut-Operation-Id (gRPC: operation_id)");
    }
    return ApiFormats.operationId(key.group(2), Long.parseLong(key.group(3)), lowestUnfinished);
  }

  /// Returns the call with the request's key as its operation id. Calls that write no items are
  /// returned unchanged.
  ///
  /// @throws ApiException if the key cannot be honored
  static Call apply(RequestHeaders headers, Call call, Catalog catalog) {
    Call unnamed = call instanceof Call.Named named ? named.write() : call;
    if (!(unnamed instanceof Call.ItemWrite write)) {
      return call;
    }
    OperationId key = parse(headers, 0);
    if (key == null) {
      return call;
    }
    if (!headers.contains(GatewayRetryDetector.HEADER)) {
      requireAccepted(catalog.table(write.table()));
      write = write.withTerms(write.terms().withIntent(RequestIntent.IDEMPOTENCY_KEY));
    }
    if (!(call instanceof Call.Named named)) {
      return new Call.Named(write, key);
    }
    OperationId other = named.operation();
    if (other.client() != key.client() || other.sequence() != key.sequence()) {
      throw ApiException.invalid(
          "Idempotency-Key differs from the request's operation id: send only one of them");
    }
    return new Call.Named(write, other, named.age());
  }

  private static void requireAccepted(@Nullable Table table) {
    RequestRules.Rejection rejection =
        table == null ? null : RequestRules.idempotencyKey(table.spec());
    if (rejection != null) {
      throw ApiException.invalid(rejection.response().message());
    }
  }
}

package dev.gamut.contract.driver;

import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// What a client observed.
///
/// @param items one for each key or mutation of the request, or for each row that was found. Keys
///   without an item share the result's status, and are absent if that is `OK`
/// @param session the session token after the call, or null if the response has none
/// @param token the result that [Request] describes for this call, or empty
/// @param discardedRows the number of rows that a read received before it failed
/// @param isIterated whether an iterator of the client chose the size of the pages
public record ContractResult(
    ContractStatus status,
    String message,
    List<Item> items,
    @Nullable String session,
    String token,
    int discardedRows,
    boolean isIterated) {
  /// The result of a request that an interface cannot express.
  public static final ContractResult UNSUPPORTED = of(ContractStatus.UNSUPPORTED, "");

  /// The result of a migration that was canceled before its cutover.
  public static final ContractResult CANCELED =
      of(ContractStatus.REJECTED, "the migration was canceled");

  /// The token of a command that reported that it reached every node.
  public static final String ALL_NODES = "on all nodes";

  /// A document or sum, and its version if that is known.
  public record Value(String text, String version) {}

  /// The delivered level, such as `bounded`, the node that served the request, and the number of
  /// replicas that responded.
  public record Receipt(String level, String node, int replicas) {}

  /// The outcome for one key. `context` is empty if the response has none. A successful put or
  /// delete has one value, with an empty text and the new version. `before` has the values that a
  /// change of a feed replaced, if the driver reports them, or the value that a write returned.
  public record Item(
      String key,
      ContractStatus status,
      List<Value> values,
      String context,
      @Nullable Receipt receipt,
      @Nullable List<Value> before) {
    /// Creates an item without replaced values.
    public Item(
        String key,
        ContractStatus status,
        List<Value> values,
        String context,
        @Nullable Receipt receipt) {
      this(key, status, values, context, receipt, null);
    }
  }

  /// Creates a result without discarded rows.
  public ContractResult(
      ContractStatus status,
      String message,
      List<Item> items,
      @Nullable String session,
      String token) {
    this(status, message, items, session, token, 0, false);
  }

  /// Returns a result without items.
  public static ContractResult of(ContractStatus status, String message) {
    return new ContractResult(status, message, List.of(), null, "");
  }

  /// Returns a success.
  public static ContractResult ok(List<Item> items, String token) {
    return new ContractResult(ContractStatus.OK, "", items, null, token);
  }

  /// Returns the success of a command, with one item for each node that it did not reach.
  public static ContractResult confirmed(List<String> unreachable) {
    return ok(
        unreachable.stream()
            .map(node -> new Item(node, ContractStatus.UNAVAILABLE, List.of(), "", null))
            .toList(),
        unreachable.isEmpty() ? ALL_NODES : "except on " + unreachable);
  }

  /// Returns a copy with a session token.
  public ContractResult inSession(@Nullable String next) {
    return new ContractResult(status, message, items, next, token, discardedRows, isIterated);
  }

  /// Returns a copy of this failure that records how many rows preceded it.
  public ContractResult afterRows(int rows) {
    return new ContractResult(status, message, items, session, token, rows, isIterated);
  }

  /// Returns a copy that records that an iterator read the rows.
  public ContractResult iterated() {
    return new ContractResult(status, message, items, session, token, discardedRows, true);
  }

  /// Returns a copy in which the status of the request and of every item is replaced.
  public ContractResult mapStatus(UnaryOperator<ContractStatus> change) {
    List<Item> changed =
        items.stream()
            .map(
                item ->
                    new Item(
                        item.key,
                        change.apply(item.status),
                        item.values,
                        item.context,
                        item.receipt,
                        item.before))
            .toList();
    return new ContractResult(
        change.apply(status), message, changed, session, token, discardedRows, isIterated);
  }

  /// Returns whether the request as a whole succeeded.
  public boolean isOk() {
    return status == ContractStatus.OK;
  }
}

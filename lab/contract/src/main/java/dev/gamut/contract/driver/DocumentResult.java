package dev.gamut.contract.driver;

import dev.gamut.base.Text;
import java.util.List;

/// What a client observed in response to a [DocumentRequest].
///
/// @param reads the rows of each read; of a transaction, those of its last attempt
/// @param deletedCount the number of documents in a deleted range, or [#NO_COUNT]
/// @param existingKey the key that a violation of the unique index names, or empty. The status of a
///   violation is `CONDITION_FAILED`
/// @param items the result of each put of a batch that succeeded as a whole
public record DocumentResult(
    ContractStatus status,
    String message,
    List<List<Row>> reads,
    long deletedCount,
    String existingKey,
    List<DocumentResult> items) {
  public static final long NO_COUNT = -1;
  public static final String BUILDING = "building";
  public static final String CONFLICTS = "conflicts";
  public static final String READY = "ready";
  public static final DocumentResult OK = of(ContractStatus.OK, "");
  public static final DocumentResult UNSUPPORTED = of(ContractStatus.UNSUPPORTED, "");

  /// A document and its key.
  public record Row(String key, ContractDocument document) {
    @Override
    public String toString() {
      return key + "=" + document;
    }
  }

  /// Returns a result without rows.
  public static DocumentResult of(ContractStatus status, String message) {
    return new DocumentResult(status, message, List.of(), NO_COUNT, "", List.of());
  }

  /// Returns the status and message of another result.
  public static DocumentResult of(ContractResult result) {
    return of(result.status(), result.message());
  }

  /// Returns a violation of the unique index.
  public static DocumentResult duplicate(String existingKey) {
    return new DocumentResult(
        ContractStatus.CONDITION_FAILED, "", List.of(), NO_COUNT, existingKey, List.of());
  }

  /// Returns the result of a batch.
  public static DocumentResult ofBatch(List<DocumentResult> items) {
    return new DocumentResult(ContractStatus.OK, "", List.of(), NO_COUNT, "", items);
  }

  /// Returns a copy with what was read and deleted.
  public DocumentResult having(List<List<Row>> rows, long deleted) {
    return new DocumentResult(status, message, List.copyOf(rows), deleted, existingKey, items);
  }

  public boolean isOk() {
    return status == ContractStatus.OK;
  }

  public boolean isDuplicate() {
    return !existingKey.isEmpty();
  }

  /// Returns whether the request was evaluated, and succeeded or failed because of the data.
  public boolean isEvaluated() {
    return isOk() || status == ContractStatus.CONDITION_FAILED;
  }

  @Override
  public String toString() {
    return (isDuplicate() ? "duplicate of " + existingKey : Text.label(status))
        + (reads.isEmpty() ? "" : " " + reads)
        + (deletedCount == NO_COUNT ? "" : " deleted " + deletedCount)
        + (items.isEmpty() ? "" : " " + items)
        + (message.isEmpty() ? "" : " " + message);
  }
}

package dev.gamut.node.request;

import dev.gamut.base.Bytes;
import dev.gamut.model.TableId;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest;

/// Selects the key that represents a request in the reports of slow requests and hot keys.
final class ReportedKeySelector {
  private ReportedKeySelector() {}

  /// Returns the encoded key of an operation, or no bytes if it has none. For a scan, this is the
  /// start key. For a transaction, it is the first key written in `table`, because a reader of the
  /// report may have no privilege on the other tables.
  static Bytes of(TableId table, Operation operation) {
    return switch (operation) {
      case Operation.Get get -> get.encodedKey();
      case Operation.Write write -> write.encodedKey();
      case Operation.Scan scan -> scan.from();
      case Operation.OfTransaction(TransactionRequest.Submitted transaction) ->
          transaction.steps().stream()
              .filter(step -> step.write() != null && step.table().equals(table))
              .map(TransactionRequest.Step::encodedKey)
              .findFirst()
              .orElse(Bytes.EMPTY);
      default -> Bytes.EMPTY;
    };
  }
}

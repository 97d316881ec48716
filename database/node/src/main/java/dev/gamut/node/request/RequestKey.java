package dev.gamut.node.request;

import dev.gamut.base.Bytes;
import dev.gamut.model.TableId;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest;

/// The key that a request is about, for people who look for what is slow or busy.
final class RequestKey {
  private RequestKey() {}

  /// The encoded key: where a scan begins, and of a transaction the first that it writes in the
  /// table. Its other tables may be closed to those who may read this one. Empty if there is none.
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

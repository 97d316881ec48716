package dev.gamut.node.strategy.replica;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.model.OperationId;
import dev.gamut.model.Receipt;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends a replica's requests to the leaders of other partitions, on any node. Callbacks run on the
/// replica's event loop.
public interface CrossPartitionSender {
  /// The error that [#send] reports if the partition's table was dropped.
  Result.Refused DROPPED =
      Result.Refused.of(Result.Reason.NOT_FOUND, "the table of the partition was dropped");

  /// Sends a request to a partition's leader, without retries. A rejection means that this attempt
  /// was not executed.
  void send(
      PartitionId partition,
      OperationId operation,
      TransactionRequest request,
      long timeoutNanos,
      Consumer<Result> done);

  /// Reads an item from a partition's leader at level `linearizable`, without retries.
  ///
  /// @param done receives the result, and a receipt unless the read was rejected
  void get(
      PartitionId partition,
      Bytes encodedKey,
      long timeoutNanos,
      BiConsumer<Result, @Nullable Receipt> done);

  /// Looks up the partition of each key of a transaction, and passes the steps, grouped by
  /// partition, to `done`.
  void locate(TransactionRequest.Submitted transaction, Consumer<Located> done);

  /// The partitions of a transaction.
  ///
  /// @param steps the steps of single keys, for each partition
  /// @param fault why the transaction is invalid; null if it is valid
  /// @param fingerprints the checksums by which a retry of the transaction is recognized; see
  ///   [TransactionRequest#fingerprints]
  /// @param inCutover the partitions that a cutover may have locked, in ascending order
  /// @param isOutdated whether a migration has replaced one of the tables
  record Located(
      SortedMap<PartitionId, List<Step>> steps,
      List<Integer> fingerprints,
      Set<PartitionId> inCutover,
      boolean isOutdated,
      Result.@Nullable Refused fault) {}
}

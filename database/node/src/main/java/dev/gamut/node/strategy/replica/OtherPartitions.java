package dev.gamut.node.strategy.replica;

import dev.gamut.base.PartitionId;
import dev.gamut.model.OperationId;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The way of a replica to the leaders of other partitions, wherever they are. Answers come on the
/// replica's loop.
public interface OtherPartitions {
  /// What [#ask] answers when the partition's table was dropped.
  Result.Refused DROPPED =
      Result.Refused.of(Result.Reason.NOT_FOUND, "the table of the partition was dropped");

  /// Asks the leader of a partition once. A refusal says that this attempt was not carried out.
  void ask(
      PartitionId partition,
      OperationId operation,
      TransactionRequest request,
      long timeoutNanos,
      Consumer<Result> done);

  /// Finds the partitions of a transaction.
  void locate(TransactionRequest.Submitted transaction, Consumer<Located> done);

  /// @param steps of each partition
  /// @param fault why there can be no such transaction; null if there can
  /// @param fingerprints see [TransactionRequest#fingerprints]
  /// @param inCutover the partitions that a cutover may have locked, in ascending order
  /// @param isOutdated whether a migration has replaced one of the tables
  record Located(
      SortedMap<PartitionId, List<Step>> steps,
      List<Integer> fingerprints,
      Set<PartitionId> inCutover,
      boolean isOutdated,
      Result.@Nullable Refused fault) {}
}

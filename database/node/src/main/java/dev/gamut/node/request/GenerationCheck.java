package dev.gamut.node.request;

import dev.gamut.model.NameGeneration;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.TableHistory;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import org.jspecify.annotations.Nullable;

/// Rejects a request that a client built from outdated table settings, or whose table is locked for
/// a drop or rename ([TableHistory.Fence]). Clients take the TTL, default consistency level and
/// quorums from a cached catalog, so that catalog must include the last alteration of each table in
/// the request.
public final class GenerationCheck {
  private static final Result.Refused LOCKED =
      Result.Refused.forNow(
          Result.Reason.RECOVERING,
          "the table is being dropped, renamed or replaced, and this node has not yet learned the"
              + " result from the catalog");

  private GenerationCheck() {}

  /// Returns why a request is rejected because a table that it addresses was altered or is locked,
  /// or null.
  public static Result.@Nullable Refused check(
      Request request, TableId table, TableHistory history) {
    if (history.fences().isEmpty()) {
      return null;
    }
    long generation = NameGeneration.ofEpoch(request.envelope().epoch());
    return switch (request.operation()) {
      case Operation.Write _, Operation.Get _, Operation.PagedRead _, Operation.ReadChanges _ ->
          check(history.fence(table), generation);
      case Operation.OfTransaction(TransactionRequest.Submitted transaction) -> {
        Result.Refused refused = null;
        for (int i = 0; i < transaction.steps().size() && refused == null; i++) {
          refused = check(history.fence(transaction.steps().get(i).table()), generation);
        }
        yield refused;
      }
      case Operation.SnapshotOperation snapshot when snapshot.step().opensView() ->
          history.fence(table).lock() != 0 ? LOCKED : null;
      default -> null;
    };
  }

  private static Result.@Nullable Refused check(TableHistory.Fence fence, long generation) {
    if (fence.lock() != 0) {
      return LOCKED;
    }
    return generation < fence.generation() ? Result.Refused.ALTERED : null;
  }
}

package dev.gamut.client.core.call;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ConsistentRead;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.Item;
import dev.gamut.model.Outcome;
import dev.gamut.wire.ConsistentReads;
import dev.gamut.wire.Result;
import java.util.Map;
import java.util.stream.IntStream;

/// Interprets the reply to one attempt at a [ConsistentRead].
final class ConsistentReadReplies {
  static final Reply.Failed NOT_UPGRADED =
      Reply.Failed.of(
          Failure.Reason.BAD_REQUEST,
          "not sent: a consistent read requires cluster version 0.6; finish the upgrade first");

  private ConsistentReadReplies() {}

  /// Returns whether a call is a consistent read that the cached catalog's cluster version lacks.
  static boolean isUnsupported(Call call, CatalogView view) {
    return ConsistentRead.includes(call)
        && !view.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  /// Returns the items, [OperationDispatcher#TABLE_DROPPED] if the catalog is outdated, or a
  /// failure. After [Failure.Reason#UNAVAILABLE], another attempt may succeed.
  static Reply of(Call.Transact read, Reply reply) {
    return switch (reply) {
      case Reply.Part(Result.Page page) -> items(read, page);
      case Reply.Written(Outcome.Aborted aborted, var unused) -> aborted(read, aborted);
      case Reply.Written unused -> unavailable("a partition did not respond in time");
      case Reply.Failed(Failure failure)
          when failure.reason() == Failure.Reason.OPERATION_ID_REUSED ->
          unavailable("an earlier attempt has not released its locks");
      default -> reply;
    };
  }

  private static Reply items(Call.Transact read, Result.Page page) {
    try {
      Map<Integer, Item> items = ConsistentReads.decode(page);
      return new Reply.Many(
          IntStream.range(0, read.parts().size())
              .<Reply>mapToObj(step -> new Reply.Read(items.get(step), null))
              .toList());
    } catch (MalformedException e) {
      return unavailable("the response is malformed: " + e.getMessage());
    }
  }

  private static Reply aborted(Call.Transact read, Outcome.Aborted aborted) {
    if (aborted.equals(Outcome.Aborted.DROPPED)) {
      return OperationDispatcher.TABLE_DROPPED;
    }
    if (aborted.equals(ConsistentReads.TOO_LARGE)) {
      return ConsistentRead.TOO_LARGE;
    }
    return unavailable(
        aborted.isCollision() ? "a key remained locked until the deadline" : read.why(aborted));
  }

  private static Reply unavailable(String why) {
    return Reply.Failed.of(Failure.Reason.UNAVAILABLE, "not read: " + why);
  }
}

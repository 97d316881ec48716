package dev.gamut.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteFailure;
import dev.gamut.model.FailureReason;
import dev.gamut.model.Outcome;
import dev.gamut.model.Refusal;
import dev.gamut.node.apply.TransactionEvaluation;
import org.junit.jupiter.api.Test;

final class ApiErrorTest {
  /// The first may succeed when it is sent again, the second will not.
  @Test
  void othersInTheWayOfATransactionAreToldFromItsConditions() {
    assertEquals(
        ApiError.of(
                Refusal.TRANSACTION_CONFLICT,
                "the transaction conflicted with concurrent writes to the same items")
            .with(WriteFailure.of(FailureReason.CONFLICT)),
        ApiError.of(new Reply.Written(Outcome.Aborted.COLLISION, null)));
    assertEquals(
        new ApiError(Refusal.CONDITION_NOT_MET, "nothing was changed: sold out", null, 2, null)
            .with(WriteFailure.of(FailureReason.OTHER)),
        ApiError.of(new Reply.Written(new Outcome.Aborted(2, "sold out"), null)));
  }

  @Test
  void aTransactionThatWritesTooMuchExceedsALimit() {
    String why = "'k' of table t: " + new TransactionEvaluation.Bounds(9, 9).tooMuchReplaced();
    assertEquals(
        new ApiError(Refusal.LIMIT_EXCEEDED, "nothing was changed: " + why, null, 1, null)
            .with(WriteFailure.of(FailureReason.SIZE)),
        ApiError.of(new Reply.Written(new Outcome.Aborted(1, why), null)));
  }
}

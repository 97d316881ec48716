package dev.gamut.client.core.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Outcome;
import dev.gamut.model.User;
import dev.gamut.wire.Result;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A node with an outdated catalog rejects a valid token.
final class UnknownUserTest {
  private static final Result NO_USER =
      Result.Refused.forNow(Result.Reason.FORBIDDEN, User.INVALID_TOKEN);
  private static final Outcome UNKNOWN = new Outcome.Unknown(Outcome.Cause.DISCONNECTED);
  private static final Result LOST = new Result.Written(UNKNOWN);
  private static final Reply APPLIED =
      new Reply.Written(new Outcome.Applied(ToyCluster.VERSION), null);

  @Test
  void theRejectionIsRetriedAfterALostAttempt() {
    assertEquals(APPLIED, put(LOST, NO_USER, ToyCluster.applied()));
  }

  @Test
  void theRejectionIsRetriedAfterAnElection() {
    Result none = ToyCluster.notLeader(0);
    assertEquals(APPLIED, put(none, none, none, none, NO_USER, ToyCluster.applied()));
  }

  @Test
  void repeatedRejectionsEndTheCall() {
    Failure failure = assertInstanceOf(Reply.Failed.class, put(NO_USER)).failure();
    assertEquals(Failure.Reason.FORBIDDEN, failure.reason());
    assertEquals(new Reply.Written(UNKNOWN, null), put(LOST, NO_USER));
  }

  /// Returns the reply to a put whose attempts have the given results. The last result repeats.
  private static Reply put(Result... results) {
    ToyCluster cluster = new ToyCluster(1);
    cluster.warm();
    Deque<Result> left = new ArrayDeque<>(List.of(results));
    for (int i = 1; i <= 3; i++) {
      ToyNode node = cluster.node(i);
      node.script =
          received -> {
            if (!cluster.aboutCatalog(node, received)) {
              received.answer(left.size() > 1 ? left.removeFirst() : left.getFirst());
            }
          };
    }
    cluster.put("k", 10_000);
    cluster.world.runMillis(3_000);
    return cluster.onlyReply();
  }
}

package dev.gamut.replication.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Version;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.RetryLookupRequest;
import dev.gamut.replication.leaderless.message.LeaderlessMessage.RetryLookupResponse;
import dev.gamut.replication.leaderless.message.WriteAttemptScope;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Node 1 looks up a retry that is confined to nodes 1 and 2, while node 3 sends its own lookups.
final class ConfinedLookupTest extends LookupFixture {
  private long lookupId;
  private boolean isExecuted;

  @ParameterizedTest
  @CsvSource({"true, 0", "true, 1000", "false, 1000"})
  void aPendingRetryIsExecutedUnlessItWasOvertaken(boolean isOvertaken, int otherLookups) {
    start(ConflictPolicy.SIBLINGS, 3);
    var site = new WriteAttemptScope(true, nodes.subList(0, 2), true, List.of());
    var retry =
        new LeaderlessEvent.LookUpRetry(
            1, KEY, Value.text("v"), NAME, 1, site, 1, 1, false, false, List.of(), 1L << 60);
    replicas.getFirst().step(retry, now());
    if (isOvertaken) {
      receive(3, new RetryLookupRequest(1, KEY, NAME, 1));
    }
    for (int i = 1; i <= otherLookups; i++) {
      receive(3, new RetryLookupRequest(1 + i, KEY, new WriteName(9, i), 1));
    }
    receive(
        2, new RetryLookupResponse(lookupId, RetryLookupResponse.Kind.NEVER_CAME, Version.NONE));
    assertEquals(!isOvertaken, isExecuted);
  }

  private void receive(int from, LeaderlessMessage message) {
    replicas.getFirst().step(new LeaderlessEvent.Received(nodes.get(from - 1), message), now());
  }

  @Override
  void execute(HomeReplica from, LeaderlessEffect effect) {
    if (effect instanceof LeaderlessEffect.Send(_, RetryLookupRequest request)) {
      lookupId = request.id();
    }
    isExecuted |= effect instanceof LeaderlessEffect.NotFound;
  }

  @Override
  void deliverMessages() {}
}

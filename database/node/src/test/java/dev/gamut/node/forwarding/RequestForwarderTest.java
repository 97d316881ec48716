package dev.gamut.node.forwarding;

import static dev.gamut.node.RelayWorld.PLACE;
import static dev.gamut.node.RelayWorld.get;
import static dev.gamut.node.RelayWorld.put;
import static dev.gamut.node.RelayWorld.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Outcome;
import dev.gamut.node.RelayWorld;
import dev.gamut.node.RelayWorld.Asked;
import dev.gamut.node.Requests;
import dev.gamut.node.request.RequestChain;
import dev.gamut.node.request.RequestCounters;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A node without a replica of a partition passes on what clients ask of it.
final class RequestForwarderTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final Result APPLIED = new Result.Written(new Outcome.Applied(Version.NONE));
  private static final Result NO_LEADER =
      Result.Refused.of(Result.Reason.NOT_LEADER, "nobody leads");
  private static final Result FORBIDDEN = Result.Refused.of(Result.Reason.FORBIDDEN, "no grant");

  private final RelayWorld world = new RelayWorld(RelayWorld.ROOMY);

  private static Result leads(int node) {
    return new Result.Refused(Result.Reason.NOT_LEADER, "", 0, new NodeId(node));
  }

  @Test
  void aReplicaIsAskedAndItsAnswerGivenBack() {
    Asked asked = world.ask(put());
    world.loop.pass(SECOND / 2);
    Request passed = world.node(1).only();
    assertEquals(new Result.Missing(), world.node(1).answer(new Result.Missing(), asked));
    assertFalse(passed.envelope().passOn(), "it is passed on once");
    assertEquals(Requests.name(7, 9, 9), passed.envelope().operation());
    assertEquals(put().operation(), passed.operation());
    assertTrue(passed.envelope().remainingNanos() <= 5 * SECOND);
    assertEquals(1, world.counts.count(RequestCounters.ForwardResult.ANSWERED));
  }

  @Test
  void theTimeLeftTravelsAndAnAgeGrows() {
    world.node(1).isSlow = true;
    world.ask(get());
    world.loop.pass(300 * MILLI);
    world.node(1).open();
    long left = world.node(1).only().envelope().remainingNanos();
    assertEquals(4_700 * MILLI, left);
    Request again = get();
    assertEquals(
        0, again.envelope().forwarded(1, 0).attempts().ageNanos(), "a first attempt stays one");
  }

  @Test
  void aHintIsFollowedAndRemembered() {
    Asked first = world.ask(put());
    world.loop.settle();
    world.node(1).answer(leads(3));
    world.node(3).answer(APPLIED);
    assertEquals(APPLIED, first.answer());
    Asked second = world.ask(put());
    world.loop.settle();
    world.node(3).answer(APPLIED);
    assertEquals(APPLIED, second.answer());
  }

  @Test
  void nodesThatNameEachOtherAreLeftToTheCaller() {
    Asked asked = world.ask(put());
    world.loop.settle();
    world.node(1).answer(leads(3));
    world.node(3).answer(leads(1));
    assertEquals(leads(1), asked.answer());
  }

  @Test
  void aReplicaHereThatNamesTheLeaderIsEnough() {
    Asked asked = world.ask(put(), leads(2));
    world.loop.settle();
    world.node(2).answer(APPLIED);
    assertEquals(APPLIED, asked.answer());
  }

  @Test
  void aLeaderThatIsOutOfReachLeavesTheRefusal() {
    world.node(2).isAccepting = false;
    Asked asked = world.ask(put(), leads(2));
    world.loop.settle();
    assertEquals(leads(2), asked.answer());
    assertEquals(leads(4), world.ask(put(), leads(4)).answer(), "itself it does not ask");
    assertEquals(leads(9), world.ask(put(), leads(9)).answer(), "nor whom it does not know");
  }

  @Test
  void aRequestIsSomebodyElsesOnceAnotherNodeHasAnsweredIt() {
    assertFalse(world.ask(put(), APPLIED).isAnsweredElsewhere());
    Asked refused = world.ask(put());
    world.loop.settle();
    world.node(1).answer(NO_LEADER);
    assertTrue(refused.isAnsweredElsewhere());
    world.node(3).isAccepting = false;
    Asked shownTheWay = world.ask(put());
    world.loop.settle();
    world.node(2).answer(leads(3));
    assertEquals(leads(3), shownTheWay.answer());
    assertFalse(shownTheWay.isAnsweredElsewhere(), "nobody else counts it as refused");
  }

  @Test
  void whoCannotDoItIsNotAskedAgainFirst() {
    Asked first = world.ask(put());
    world.loop.settle();
    world.node(1).answer(NO_LEADER);
    assertEquals(NO_LEADER, first.answer());
    Asked second = world.ask(put());
    world.loop.settle();
    world.node(2).answer(APPLIED);
    assertEquals(APPLIED, second.answer());
  }

  /// Returns a user's write that its leader, node 2, has denied.
  private Asked denied() {
    Request write = new Request(put().envelope().withPrincipal("ann"), put().operation());
    Asked asked = world.ask(write, leads(2));
    world.loop.settle();
    world.node(2).answer(FORBIDDEN);
    assertEquals(0, asked.count());
    return asked;
  }

  @Test
  void aReplicaThatHasMissedAGrantDoesNotCheckTheUserAgain() {
    Asked asked = denied();
    world.node(2).answer(world.catalogAt(1));
    assertEquals("", world.node(2).only().envelope().principal());
    world.node(2).answer(leads(3));
    assertEquals("ann", world.node(3).only().envelope().principal());
    assertEquals(APPLIED, world.node(3).answer(APPLIED, asked));
  }

  @Test
  void aReplicaWithANewerCatalogDecides() {
    Asked asked = denied();
    world.node(2).answer(world.catalogAt(3));
    assertEquals("ann", world.node(2).only().envelope().principal());
    assertEquals(FORBIDDEN, world.node(2).answer(FORBIDDEN, asked));
  }

  @Test
  void aRevocationThatThisNodeHasReceivedSinceApplies() {
    Asked asked = denied();
    world.isPermitted = false;
    world.node(2).answer(world.catalogAt(2));
    assertEquals("ann", world.node(2).only().envelope().principal());
    assertEquals(FORBIDDEN, world.node(2).answer(FORBIDDEN, asked));
  }

  @Test
  void aDeniedWriteIsNotInDoubtIfTheConnectionEnds() {
    Asked asked = denied();
    world.node(2).end();
    assertEquals(RequestForwarder.RESPONSE_LOST, asked.answer());
  }

  @Test
  void anOlderMapIsTheCallersToRenew() {
    Asked asked = world.ask(put());
    world.loop.settle();
    Result stale = Result.Refused.of(Result.Reason.STALE_EPOCH, "p10 is at epoch 3");
    world.node(1).answer(stale);
    assertEquals(stale, asked.answer());
  }

  @Test
  void aReplicaThatReportsAnotherEpochIsNotAskedAgainFirst() {
    world.ask(put());
    world.loop.settle();
    world.node(1).answer(Result.Refused.of(Result.Reason.STALE_EPOCH, "joining p10"));
    Asked retry = world.ask(put());
    world.loop.settle();
    world.node(2).answer(APPLIED);
    assertEquals(APPLIED, retry.answer());
  }

  @Test
  void whatWasNotSentGoesToAnotherReplica() {
    world.node(1).isAccepting = false;
    Asked asked = world.ask(put());
    world.loop.settle();
    world.node(2).answer(APPLIED);
    assertEquals(APPLIED, asked.answer());
  }

  @Test
  void soDoesWhatANodeThatNeverAcceptsKeepsWaiting() {
    world.node(1).isSlow = true;
    Asked asked = world.ask(put());
    world.loop.pass(1_200 * MILLI);
    world.node(2).answer(APPLIED);
    assertEquals(APPLIED, asked.answer());
    assertEquals(List.of(), world.node(1).unanswered);
  }

  @Test
  void aNodeThatAcceptsAfterItWasGivenUpGetsNothing() {
    world.node(1).isSlow = true;
    world.node(2).isSlow = true;
    Asked asked = world.ask(put());
    world.loop.pass(800 * MILLI);
    world.node(1).open();
    assertEquals(List.of(), world.node(1).unanswered);
    world.node(2).open();
    world.node(2).answer(APPLIED);
    assertEquals(APPLIED, asked.answer());
  }

  @Test
  void whenNobodyCanBeReachedNothingWasDone() {
    for (int i = 1; i <= 3; i++) {
      world.node(i).isAccepting = false;
    }
    Asked asked = world.ask(put());
    world.loop.settle();
    assertEquals(Result.Reason.NOT_REACHED, refusal(asked));
    int dialled = world.node(1).dialCount;
    assertEquals(Result.Reason.NOT_REACHED, refusal(world.ask(put())));
    assertEquals(dialled, world.node(1).dialCount, "a node that failed rests");
    world.node(2).isAccepting = true;
    world.loop.pass(SECOND);
    Asked later = world.ask(put());
    world.loop.settle();
    world.node(2).answer(APPLIED);
    assertEquals(APPLIED, later.answer());
  }

  @Test
  void anUnknownPartitionIsRejectedAsAStaleRoute() {
    Request stranger = Requests.to(new PartitionId(99)).asks(new Operation.Get(PLACE));
    assertEquals(Result.Reason.STALE_EPOCH, refusal(world.ask(stranger)));
  }

  @Test
  void whatIsPassedOnIsBounded() {
    long size = RequestChain.weigh(put());
    RelayWorld tight = new RelayWorld(3 * size);
    List<Asked> fit = List.of(tight.ask(put()), tight.ask(put()), tight.ask(put()));
    tight.loop.settle();
    assertEquals(3, tight.node(1).unanswered.size());
    assertEquals(Result.Reason.OVERLOADED, refusal(tight.ask(put())), "one past the bound");
    tight.loop.settle();
    assertEquals(3, tight.node(1).unanswered.size(), "it was not sent");
    tight.node(1).answer(APPLIED);
    assertEquals(APPLIED, fit.getFirst().answer());
    Asked next = tight.ask(put());
    tight.loop.settle();
    assertEquals(0, next.count(), "there is room again");
    assertEquals(Result.Reason.OVERLOADED, refusal(tight.ask(put())));
  }

  @Test
  void whenTheNodeStopsNothingIsLeftUnanswered() {
    world.node(2).isSlow = true;
    Asked sent = world.ask(put());
    world.loop.settle();
    Asked waiting = world.ask(put(), leads(2));
    world.forwarder.close();
    world.loop.settle();
    assertEquals(
        new Result.Written(new Outcome.Unknown(Outcome.Cause.DISCONNECTED)), sent.answer());
    assertEquals(leads(2), waiting.answer());
  }
}

package dev.gamut.client.core.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.CallExceptionPolicy;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.io.BatonSteps;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LockRequest;
import dev.gamut.model.lock.LockView;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A claim that waits for its lock while the nodes that keep the locks fail.
final class LockCallsTest {
  private static final long LEASE_MILLIS = 900;

  private final ToyCluster cluster = new ToyCluster(1);

  @BeforeEach
  void aClaimThatWaits() {
    cluster.add(LocksTable.spec().forNodes(3), 30);
    cluster.warm();
    Claim claim = new Claim(new ClaimId(1, 2), "backup", "ann", 1, LEASE_MILLIS);
    cluster.submit(new LockCall.Acquire(claim, 60 * ToyCluster.SECOND, ToyCluster.SECOND));
    cluster.world.runMillis(1);
    assertInstanceOf(LockRequest.Acquire.class, request());
    answer(LockAnswer.of(LockAnswer.State.WAITING));
    assertInstanceOf(LockRequest.Renew.class, request());
  }

  private LockRequest request() {
    return assertInstanceOf(Operation.OfLocks.class, leader().next().operation()).request();
  }

  private ToyNode leader() {
    return cluster.node(1);
  }

  private void answer(LockAnswer answer) {
    leader().next().answer(new Result.LockResult(answer));
    cluster.world.runMillis(1);
  }

  /// Nobody leads for longer than the lease, and the question is repeated.
  private void loseLeader() {
    long end = cluster.world.monotonicNanos() + 2 * LEASE_MILLIS * ToyWorld.MILLI;
    while (cluster.world.monotonicNanos() < end) {
      for (int i = 1; i <= 3; i++) {
        while (!cluster.node(i).unanswered.isEmpty()) {
          cluster.node(i).next().answer(ToyCluster.notLeader(0));
        }
      }
      cluster.world.runMillis(1);
    }
    while (leader().unanswered.isEmpty()) {
      for (int i = 2; i <= 3; i++) {
        while (!cluster.node(i).unanswered.isEmpty()) {
          cluster.node(i).next().answer(ToyCluster.notLeader(1));
        }
      }
      cluster.world.runMillis(1);
    }
  }

  @Test
  void aLockIsHandedOverWithMostOfItsLeaseLeft() {
    loseLeader();
    answer(LockAnswer.held(7));
    assertTrue(cluster.replies.isEmpty(), "handed over with a lease that may have ended");
    assertInstanceOf(LockRequest.Renew.class, request());
    long renewedNanos = cluster.world.monotonicNanos() - ToyWorld.MILLI;
    answer(LockAnswer.held(7));
    Reply.LockIs reply = assertInstanceOf(Reply.LockIs.class, cluster.onlyReply());
    assertEquals(7, reply.answer().token());
    assertTrue(reply.askedNanos() >= renewedNanos, "its lease counts from before the outage");
  }

  /// Whoever repeats its request has no new lease.
  @Test
  void theLeaseOfAClaimThatHeldItsLockCountsFromWhenItBegan() {
    LockView.Member holder =
        new LockView.Member(new ClaimId(1, 2), "ann", 7, 0, LEASE_MILLIS, LEASE_MILLIS - 300);
    LockView lock = new LockView("backup", 1, List.of(holder), List.of(), 0);
    long asked = cluster.world.monotonicNanos();
    answer(new LockAnswer(LockAnswer.State.HELD, 7, lock));
    Reply.LockIs reply = assertInstanceOf(Reply.LockIs.class, cluster.onlyReply());
    assertTrue(reply.askedNanos() <= asked - 300 * ToyWorld.MILLI, "it counts from now");
  }

  private static Claim another() {
    return new Claim(new ClaimId(3, 4), "backup", "bob", 1, LEASE_MILLIS);
  }

  /// A wait is how long to be in the queue, however slow the nodes are.
  @Test
  void aShortWaitIsLongEnoughForAFreeLock() {
    answer(LockAnswer.held(7));
    cluster.replies.clear();
    cluster.submit(new LockCall.Acquire(another(), 1, ToyCluster.SECOND));
    cluster.world.runMillis(300);
    answer(LockAnswer.held(8));
    Reply.LockIs reply = assertInstanceOf(Reply.LockIs.class, cluster.onlyReply());
    assertEquals(8, reply.answer().token());
  }

  /// Otherwise its release could end what the caller asks for next.
  @Test
  void whoHasWaitedLongEnoughHearsSoOnceItsClaimIsReleased() {
    answer(LockAnswer.held(7));
    cluster.replies.clear();
    cluster.submit(new LockCall.Acquire(another(), 1, ToyCluster.SECOND));
    cluster.world.runMillis(1);
    answer(LockAnswer.of(LockAnswer.State.WAITING));
    assertInstanceOf(LockRequest.Release.class, request());
    assertTrue(cluster.replies.isEmpty());
    answer(LockAnswer.of(LockAnswer.State.RELEASED));
    Reply.LockIs reply = assertInstanceOf(Reply.LockIs.class, cluster.onlyReply());
    assertEquals(LockAnswer.State.BUSY, reply.answer().state());
  }

  /// The caller may have been granted the lock through another node since.
  @Test
  void aClaimIsNotReleasedBecauseOfALateAnswer() {
    answer(LockAnswer.held(7));
    cluster.replies.clear();
    cluster.submit(new LockCall.Acquire(another(), 1, 10 * ToyCluster.SECOND));
    cluster.world.runMillis(1100);
    answer(LockAnswer.of(LockAnswer.State.WAITING));
    List<LockRequest> next =
        IntStream.rangeClosed(1, 3)
            .boxed()
            .flatMap(node -> cluster.node(node).unanswered.stream())
            .map(ToyNode.Received::operation)
            .filter(Operation.OfLocks.class::isInstance)
            .map(each -> ((Operation.OfLocks) each).request())
            .filter(each -> !(each instanceof LockRequest.Acquire))
            .toList();
    assertEquals(List.of(new LockRequest.Renew(another().id(), 0)), next);
  }

  @Test
  void theQuestionAfterALateAnswerHasAsMuchTimeAsARelease() {
    answer(LockAnswer.held(7));
    cluster.replies.clear();
    cluster.submit(new LockCall.Acquire(another(), 1, 1200 * ToyWorld.MILLI));
    cluster.world.runMillis(1100);
    answer(LockAnswer.of(LockAnswer.State.WAITING));
    cluster.world.runMillis(1100);
    assertEquals(List.of(), List.copyOf(cluster.replies));
  }

  /// Another request with the same claim has displaced the renewal.
  @Test
  void aRenewalThatIsAnsweredEarlyIsRepeatedAfterAPause() {
    answer(LockAnswer.of(LockAnswer.State.WAITING));
    cluster.world.runMillis(LEASE_MILLIS / 3 - 10);
    assertTrue(leader().unanswered.isEmpty(), "renewed without a pause");
    cluster.world.runMillis(10);
    assertInstanceOf(LockRequest.Renew.class, request());
  }

  @Test
  void closingTheClientEndsAWaitThatPauses() {
    answer(LockAnswer.of(LockAnswer.State.WAITING));
    cluster.core.close();
    assertInstanceOf(Reply.Failed.class, cluster.onlyReply());
  }

  /// The other request may be granted the lock just before the release.
  @Test
  void aGatewayDoesNotReleaseAClaimForWhichAnotherRequestWaits() {
    waitAtGateway(new LockView("backup", 1, List.of(), List.of(), 1));
    assertTrue(leader().unanswered.isEmpty(), "the claim is released");
    Reply.LockIs reply = assertInstanceOf(Reply.LockIs.class, cluster.onlyReply());
    assertEquals(LockAnswer.State.BUSY, reply.answer().state());
  }

  @Test
  void aGatewayReleasesAClaimForWhichNoOtherRequestWaits() {
    waitAtGateway(null);
    assertInstanceOf(LockRequest.Release.class, request());
  }

  @Test
  void aGatewayDoesNotReleaseAClaimThatOutlivedItsOwnRenewal() {
    waitAtGateway(null, 510);
    assertTrue(leader().unanswered.isEmpty(), "the claim is released");
    assertInstanceOf(Reply.LockIs.class, cluster.onlyReply());
  }

  private void waitAtGateway(@Nullable LockView renewed) {
    waitAtGateway(renewed, 100);
  }

  /// Waits to the end, with one renewal that is answered with `renewed`.
  private void waitAtGateway(@Nullable LockView renewed, long delayMillis) {
    answer(LockAnswer.held(7));
    ToyWorld world = cluster.world;
    cluster.core =
        new ClientCore(
            new ClientCore.Dependencies(
                world, world, world.entropy, world, new BatonSteps(), unused -> {}),
            ClientConfig.of(List.of("n1:7400")),
            ClientApi.GATEWAY,
            CallExceptionPolicy.ESCAPE);
    cluster.warm();
    cluster.replies.clear();
    Claim claim = new Claim(new ClaimId(3, 4), "backup", "bob", 1, 500);
    cluster.submit(new LockCall.Acquire(claim, 100 * ToyWorld.MILLI, ToyCluster.SECOND));
    world.runMillis(1);
    LockView lock = new LockView("backup", 1, List.of(), List.of(), 1);
    answer(new LockAnswer(LockAnswer.State.WAITING, 0, lock));
    world.runMillis(delayMillis);
    answer(new LockAnswer(LockAnswer.State.WAITING, 0, renewed));
  }

  /// It is made by a write, whose name does not last so long.
  @Test
  void theTableOfTheLocksIsMadeHoweverLongTheFirstClaimMayWait() {
    ToyCluster fresh = new ToyCluster(2);
    long years = TimeUnit.DAYS.toNanos(3650);
    fresh.submit(new LockCall.Acquire(another(), years, ToyCluster.SECOND));
    fresh.world.runMillis(100);
    assertInstanceOf(CatalogChange.CreateTable.class, fresh.node(1).next().operation());
  }

  @Test
  void aClaimThatEndedMeanwhileIsNotHandedOver() {
    loseLeader();
    answer(LockAnswer.held(7));
    answer(LockAnswer.of(LockAnswer.State.GONE));
    Reply.LockIs reply = assertInstanceOf(Reply.LockIs.class, cluster.onlyReply());
    assertEquals(LockAnswer.State.GONE, reply.answer().state());
  }
}

package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.LockLeaseRenewer;
import dev.gamut.io.Loop;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The timeouts of lock requests allow for a leader that is distant from its client and followers.
final class DistantLocksTest {
  private final MigratingCluster cluster = new MigratingCluster(3);
  private final Claim claim = new Claim(new ClaimId(1, 1), "lock", "app", 1, 6_000);

  private Reply.LockIs acquire() {
    cluster.setRoundTrip(11 * SECOND / 10);
    for (int i = 0; i < 8; i++) {
      var _ = cluster.call(new LockCall.ListLocks("", 1, 30 * SECOND));
      var _ = cluster.call(new Call.GetStatus(30 * SECOND));
    }
    return ThreeSites.expect(
        Reply.LockIs.class, cluster.client, new LockCall.Acquire(claim, 0, 30 * SECOND));
  }

  @Test
  void aReleaseIsConfirmed() {
    var _ = acquire();
    assertInstanceOf(
        Reply.LockIs.class, cluster.call(new LockCall.Release(claim.id(), 2 * SECOND)));
  }

  @Test
  void aForwardedWaitEndsAsBusyWheneverItsLastRenewalStarts() {
    ThreeSites sites = new ThreeSites();
    ThreeSites.expect(
        Reply.LockIs.class, sites.client, new LockCall.Acquire(longClaim(1), 0, 60 * SECOND));
    List<SimulatedApplicationClient> waiters = sites.nodes().stream().map(sites::clientOf).toList();
    sites.setRoundTrip(8 * SECOND / 10);
    sites.world.runFor(20 * SECOND);
    List<Reply> replies = new ArrayList<>();
    int count = 30;
    for (int i = 0; i < count; i++) {
      long waitNanos = 20 * SECOND + i * SECOND / 7;
      Call wait = new LockCall.Acquire(longClaim(2 + i), waitNanos, waitNanos + SECOND);
      waiters.get(i % 3).submit(wait, replies::add);
      sites.world.runFor(SECOND / 3);
    }
    // The clients have measured a lower latency than their last renewals meet.
    sites.setRoundTrip(11 * SECOND / 10);
    sites.world.runFor(40 * SECOND);
    assertEquals(count, replies.size());
    for (Reply reply : replies) {
      assertEquals(
          LockAnswer.State.BUSY,
          assertInstanceOf(Reply.LockIs.class, reply, reply::toString).answer().state());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 800})
  void aWaitEndsAsBusyIfTheLeaderFreezesNearItsEnd(long roundTripMillis) {
    long roundTripNanos = roundTripMillis * 1_000_000;
    long limitNanos = 5 * SECOND + 20 * roundTripNanos;
    cluster.setRoundTrip(roundTripNanos);
    Claim holder = new Claim(new ClaimId(1, 1), "lock", "app", 1, 3_600_000);
    ThreeSites.expect(
        Reply.LockIs.class, cluster.client, new LockCall.Acquire(holder, 0, 60 * SECOND));
    List<Reply> replies = new ArrayList<>();
    for (SimulatedMachine node : cluster.cluster.machines()) {
      cluster.world.runFor(20 * SECOND);
      int count = replies.size() + 10;
      for (int i = 0; i < 10; i++) {
        long waitNanos = limitNanos + i * SECOND / 10;
        cluster.client.submit(
            new LockCall.Acquire(longClaim(count + i), waitNanos, limitNanos), replies::add);
      }
      cluster.world.runFor(limitNanos - SECOND / 10);
      node.pause(limitNanos);
      cluster.world.runFor(limitNanos);
      assertEquals(count, replies.size());
    }
    replies.forEach(reply -> assertInstanceOf(Reply.LockIs.class, reply, reply::toString));
  }

  @Test
  void aLockIsGrantedAlthoughEveryRequestTakesMoreThanHalfOfItsLease() {
    var _ = acquire();
    Claim brief = new Claim(new ClaimId(1, 2), "other", "app", 1, 4_400);
    Call request = new LockCall.Acquire(brief, 0, 27 * SECOND);
    assertEquals(
        LockAnswer.State.HELD,
        ThreeSites.expect(Reply.LockIs.class, cluster.client, request).answer().state());
  }

  private static Claim longClaim(int number) {
    return new Claim(new ClaimId(1, number), "lock", "app", 1, 120_000);
  }

  @Test
  void aLeaseIsRetainedAlthoughARenewalTakesMoreThanAThirdOfIt() {
    long askedNanos = acquire().askedNanos();
    SimulatedProcess process = requireNonNull(cluster.client.machine().process());
    Loop loop = process.loops().getFirst();
    List<String> losses = new ArrayList<>();
    LockLeaseRenewer.Listener listener =
        new LockLeaseRenewer.Listener() {
          @Override
          public void lasts(long untilNanos) {}

          @Override
          public void lost(String why) {
            losses.add(why);
          }
        };
    loop.post(
        () ->
            new LockLeaseRenewer(cluster.client::submit, loop, process.clock(), claim, listener)
                .start(askedNanos));
    cluster.world.runFor(15 * SECOND);
    assertEquals(List.of(), losses);
  }
}

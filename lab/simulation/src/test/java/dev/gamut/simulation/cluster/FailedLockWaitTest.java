package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.DistributedLock;
import dev.gamut.client.GamutException;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FailedLockWaitTest {
  private static final Duration LEASE = Duration.ofMinutes(10);

  private final MigratingCluster cluster = new MigratingCluster(3);

  @Test
  void aWaitThatFailsDuringAnOutageIsWithdrawnAfterIt() {
    assertEquals(LockAnswer.State.HELD, tryAcquire(1));
    List<GamutException> failures = startWaiter();
    cluster.world.runFor(SECOND);
    cluster.machine(new NodeId(1)).pause(40 * SECOND);
    cluster.machine(new NodeId(2)).pause(40 * SECOND);
    assertTrue(cluster.holdsWithin(() -> !failures.isEmpty(), 20));
    cluster.world.runFor(50 * SECOND);

    var _ = cluster.call(new LockCall.Release(new ClaimId(1, 1), 5 * SECOND));
    assertEquals(LockAnswer.State.HELD, tryAcquire(2));
  }

  private LockAnswer.State tryAcquire(int number) {
    Claim claim = new Claim(new ClaimId(1, number), "lock", "app", 1, LEASE.toMillis());
    LockCall call = new LockCall.Acquire(claim, 0, 30 * SECOND);
    return ThreeSites.expect(Reply.LockIs.class, cluster.client, call).answer().state();
  }

  /// Returns the list that receives the waiter's exception.
  private List<GamutException> startWaiter() {
    SimulatedApplication app = new SimulatedApplication(cluster);
    DistributedLock lock = app.gamut.lock("lock").withLease(LEASE);
    return app.start(
        () -> assertThrows(GamutException.class, () -> lock.acquire(Duration.ofSeconds(3))));
  }
}

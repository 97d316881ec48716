package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.NodeId;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.List;
import org.junit.jupiter.api.Test;

/// With a round trip of 100 ms, each step may take seven seconds.
final class ProgressWaitTest {
  private static final long SECOND = 1_000_000_000L;

  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final ProgressWait wait;

  ProgressWaitTest() {
    SimulatedMachine near = world.addNode(new NodeId(1), 1);
    SimulatedMachine far = world.addNode(new NodeId(2), 1);
    world.network().profile(near, far, LinkProfile.remote(SECOND / 20));
    wait = new ProgressWait(world, List.of(near, far));
  }

  private long seconds() {
    return world.nowNanos() / SECOND;
  }

  @Test
  void manyTimelyStepsPass() {
    assertNull(wait.await(() -> seconds() < 70 ? "pending" : null, () -> seconds() / 7));
  }

  @Test
  void oneLateStepFails() {
    assertEquals("pending", wait.await(() -> "pending", () -> Math.min(seconds(), 20)));
    assertEquals(27, seconds());
  }

  @Test
  void endlessStepsFail() {
    assertEquals("pending", wait.await(() -> "pending", this::seconds));
  }
}

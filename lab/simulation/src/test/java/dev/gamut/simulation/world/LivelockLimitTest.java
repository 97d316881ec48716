package dev.gamut.simulation.world;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.RandomSource;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.SimulationFailure;
import dev.gamut.simulation.event.TraceEvent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A run that works endlessly without advancing simulated time fails.
@Tag("slow")
final class LivelockLimitTest {
  private final SimulatedWorld world =
      new SimulatedWorld(1, FaultMix.drawn(RandomSource.seeded(1)));
  private final SimulatedMachine client = world.addClient("c", 1);

  private void spin(int bytes) {
    world.record(TraceEvent.STREAM_RECEIVED, client, 0, bytes, 0);
    world.after(0, () -> spin(bytes));
  }

  @ParameterizedTest
  @CsvSource({"0, 10000001", "1048576, 256"})
  void anEndlessLoopFails(int bytes, int events) {
    world.enableInternalChecks();
    spin(bytes);

    String failure = assertThrows(SimulationFailure.class, () -> world.runFor(1)).toString();

    assertTrue(failure.contains("livelock: " + events + " events"), failure);
  }
}

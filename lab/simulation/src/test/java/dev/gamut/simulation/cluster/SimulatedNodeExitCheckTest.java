package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.io.Disk.SyncFailedException;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.node.NodeRemovedException;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.SimulationFailure;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SimulatedNodeExitCheckTest {
  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final SimulatedMachine member = world.addNode(new NodeId(1), 1);
  private final SimulatedMachine stranger = world.addNode(new NodeId(2), 1);
  private final SimulatedNodeExitCheck exits =
      new SimulatedNodeExitCheck(
          () -> Catalog.first(new UUID(1, 2), List.of(new Member(new NodeId(1), "n1:1", ""))));

  @Test
  void aFailedSyncExplainsOneExitOfItsOwnNode() {
    start(member);
    SyncFailedException cause = failSync(member);
    fatal(member, cause);
    assertExplained();
    member.restart();
    fatal(member, cause);
    assertUnexplained();
  }

  @Test
  void aFaultOnAnotherMachineExplainsNothing() {
    start(member);
    start(stranger);
    fatal(member, failSync(stranger));
    assertUnexplained();
  }

  @Test
  void aDiskFaultDoesNotExplainAnotherKindOfExit() {
    start(member);
    SyncFailedException _ = failSync(member);
    fatal(member, new IllegalStateException("a bug"));
    assertUnexplained();
  }

  @Test
  void onlyANodeThatIsNoMemberMayExitAsRemoved() {
    start(member);
    start(stranger);
    fatal(stranger, new NodeRemovedException("removed"));
    assertExplained();
    fatal(member, new NodeRemovedException("removed"));
    assertUnexplained();
  }

  @Test
  void aNodeMustStartOnAnUndamagedDisk() {
    member.start(
        process ->
            exits.boot(
                process,
                _ -> {
                  throw new IOException("corrupt headers");
                }));
    assertUnexplained();
  }

  private void start(SimulatedMachine machine) {
    machine.start(process -> exits.boot(process, _ -> {}));
  }

  private void fatal(SimulatedMachine machine, Throwable cause) {
    exits.fatal(Objects.requireNonNull(machine.process()), cause);
  }

  private static SyncFailedException failSync(SimulatedMachine machine) {
    machine.disk().fails(FaultKind.SYNC_FAILED, 1);
    return assertThrows(SyncFailedException.class, machine.hardware()::syncDirectory);
  }

  private void assertExplained() {
    world.runFor(1);
    assertEquals(1, world.faults().count(FaultKind.PROCESS_EXITED));
  }

  private void assertUnexplained() {
    String message =
        String.valueOf(assertThrows(SimulationFailure.class, () -> world.runFor(1)).getMessage());
    assertTrue(message.contains("unexplained exit"), message);
  }
}

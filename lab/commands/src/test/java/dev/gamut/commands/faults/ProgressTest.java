package dev.gamut.commands.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.commands.faults.workload.FaultTestFindings;
import dev.gamut.commands.faults.workload.FaultTestFindings.Violation;
import dev.gamut.commands.faults.workload.Workload.User;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// A fault test that skips work does not pass.
final class ProgressTest {
  private final FaultTestFindings findings = new FaultTestFindings(_ -> {});
  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void aRoundPerformsEveryAction() throws InterruptedException {
    new FaultTestSchedule((_, _) -> {}, findings).run(FaultTest.ACTIONS, random);
    for (FaultTestAction action : FaultTest.ACTIONS) {
      assertTrue(findings.countOf("action " + action.name()) > 0, action.name());
    }
    assertEquals(List.of(), findings.violations());
  }

  @Test
  void anActionThatCannotBeCompletedIsAViolation() throws InterruptedException {
    FaultTestSchedule.Performer failingPrune =
        (action, _) -> {
          if (action.name().equals("prune")) {
            throw new IOException("exit code 1");
          }
        };
    new FaultTestSchedule(failingPrune, findings).run(FaultTest.ACTIONS, random);
    assertEquals(
        List.of(new Violation("action-failed", "prune: exit code 1")), findings.violations());
  }

  @Test
  void anInterfaceThatAcknowledgesNoWriteIsAViolation() throws InterruptedException {
    try (FaultTestLoad load =
        new FaultTestLoad(List.of(new User("bank/grpc", _ -> false)), findings, random)) {
      load.requireProgress(Duration.ZERO);
      load.stop();
    }
    assertEquals("no-progress", findings.violations().getFirst().kind());
  }
}

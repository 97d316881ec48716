package dev.gamut.commands.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.commands.faults.ResourceUse.Resource;
import dev.gamut.commands.faults.workload.FaultTestFindings;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ResourceUseTest {
  private static List<String> violations(long... peaks) {
    ResourceUse use = new ResourceUse();
    for (long peak : peaks) {
      use.record(Resource.THREADS, peak);
      use.record(Resource.THREADS, 1);
      use.endRound();
    }
    FaultTestFindings findings = new FaultTestFindings(_ -> {});
    use.verify(findings);
    return findings.violations().stream().map(FaultTestFindings.Violation::kind).toList();
  }

  @Test
  void useThatLevelsOffAfterTheWarmUpPasses() {
    assertEquals(List.of(), violations(40, 60, 64, 62, 66, 61));
  }

  @Test
  void useThatGrowsWithEveryRoundIsALeak() {
    assertEquals(List.of("resource-leak"), violations(40, 50, 60, 70, 80, 90));
  }
}

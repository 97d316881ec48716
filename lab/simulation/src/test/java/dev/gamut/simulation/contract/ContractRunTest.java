package dev.gamut.simulation.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.contract.check.ContractReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class ContractRunTest {
  private static final int SEEDS = 36;
  private static final int CONSTRAINT_SEEDS = 8;

  @Test
  void everyGuaranteeIsExercisedAndHolds() {
    List<ContractReport> reports = new ArrayList<>();
    StringBuilder violations = new StringBuilder();
    for (ContractRun run : runs()) {
      reports.add(run.run());
      reports.getLast().violations().forEach(each -> violations.append(run.describe(each)));
    }

    assertEquals(
        "",
        violations.toString(),
        "replay with gamut lab simulate contract --seed N, or --kind constraints");
    assertEquals(List.of(), ContractReport.sum(reports).unexercised());
  }

  @Test
  void aSeedDeterminesTheRun() {
    assertEquals(
        new ContractRun(2, Map.of(), true).run(), new ContractRun(2, Map.of(), true).run());
  }

  /// Adds tables that so few random seeds may not exercise.
  private static List<ContractRun> runs() {
    List<ContractRun> runs = new ArrayList<>();
    for (int seed = 1; seed <= SEEDS; seed++) {
      runs.add(new ContractRun(seed, Map.of(), true));
    }
    for (int seed = 1; seed <= 3; seed++) {
      runs.add(
          new ContractRun(seed, Map.of("strategy", "single-leader", "acknowledge", "async"), true));
    }
    for (int seed = 1; seed <= 8; seed++) {
      runs.add(new ContractRun(seed, Map.of("conflict", "last-writer-wins"), true));
    }
    for (int seed = 1; seed <= CONSTRAINT_SEEDS; seed++) {
      runs.add(ContractRun.ofConstraints(seed, true));
    }
    return runs;
  }
}

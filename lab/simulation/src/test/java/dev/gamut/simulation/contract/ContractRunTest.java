package dev.gamut.simulation.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.contract.check.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class ContractRunTest {
  private static final int SEEDS = 36;

  @Test
  void everyGuaranteeIsExercisedAndHolds() {
    List<Report> reports = new ArrayList<>();
    StringBuilder violations = new StringBuilder();
    for (int seed = 1; seed <= SEEDS; seed++) {
      ContractRun run = new ContractRun(seed, Map.of(), true);
      reports.add(run.run());
      reports.getLast().violations().forEach(each -> violations.append(run.describe(each)));
    }

    assertEquals("", violations.toString(), "replay with gamut simulate contract --seed N");
    assertEquals(List.of(), Report.sum(reports).unexercised());
  }

  @Test
  void aSeedDeterminesTheRun() {
    assertEquals(
        new ContractRun(2, Map.of(), true).run(), new ContractRun(2, Map.of(), true).run());
  }
}

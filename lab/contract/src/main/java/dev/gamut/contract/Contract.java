package dev.gamut.contract;

import dev.gamut.contract.check.ContractChecker;
import dev.gamut.contract.check.Report;
import dev.gamut.contract.driver.Target;
import dev.gamut.contract.generator.Generator;

/// Tests a cluster against the guarantees of the manual.
public final class Contract {
  private Contract() {}

  /// Runs a random load on scratch tables, drops them, and checks what the clients observed.
  ///
  /// @throws IllegalStateException if a table cannot be created
  public static Report run(Plan plan, Target target) {
    Generator.Recording recording = new Generator(plan, target).run();
    return Report.sum(
        recording.tables().stream()
            .map(table -> ContractChecker.check(table, recording.environment()))
            .toList());
  }
}

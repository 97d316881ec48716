package dev.gamut.contract;

import dev.gamut.contract.check.ConstraintChecker;
import dev.gamut.contract.check.ContractChecker;
import dev.gamut.contract.check.ContractReport;
import dev.gamut.contract.driver.ContractTarget;
import dev.gamut.contract.generator.ConstraintLoadGenerator;
import dev.gamut.contract.generator.ContractLoadGenerator;

/// Tests a cluster against the guarantees of the manual.
public final class Contract {
  private Contract() {}

  /// Runs a random load on scratch tables, drops them, and checks what the clients observed.
  ///
  /// @throws IllegalStateException if a table cannot be created
  public static ContractReport run(ContractTestPlan plan, ContractTarget target) {
    ContractLoadGenerator.Recording recording = new ContractLoadGenerator(plan, target).run();
    return ContractReport.sum(
        recording.tables().stream()
            .map(table -> ContractChecker.check(table, recording.environment()))
            .toList());
  }

  /// Runs range transactions and writes on a scratch table with synchronous and unique indexes,
  /// drops it, and checks what the clients observed. The plan's table options are not used.
  ///
  /// @throws IllegalStateException if the table cannot be created
  public static ContractReport runConstraints(ContractTestPlan plan, ContractTarget target) {
    return ConstraintChecker.check(new ConstraintLoadGenerator(plan, target).run());
  }
}

package dev.gamut.contract;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.TableCallHistory;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/// The parameters of a run.
///
/// @param prefix the start of the name of every table and lock
/// @param tables the number of tables; strategies take turns, and 11 cover every policy
/// @param workers the number of concurrent callers for each table
/// @param durationNanos the duration of the load; convergence takes another 30 seconds
/// @param pauseNanos the mean pause of a worker between chains of calls
/// @param options table options, such as `strategy` and `conflict`, that are not drawn at random
/// @param commands the commands to run during the load
/// @param epilogue can use each table after its final reads, before it is dropped
public record ContractTestPlan(
    long seed,
    String prefix,
    int tables,
    int workers,
    long durationNanos,
    long pauseNanos,
    Map<String, String> options,
    Set<Request.Verb> commands,
    BiConsumer<TableCallHistory, ContractEnvironment> epilogue) {
  /// Creates a plan without an epilogue.
  public ContractTestPlan(
      long seed,
      String prefix,
      int tables,
      int workers,
      long durationNanos,
      long pauseNanos,
      Map<String, String> options,
      Set<Request.Verb> commands) {
    this(seed, prefix, tables, workers, durationNanos, pauseNanos, options, commands, (_, _) -> {});
  }

  /// Returns a copy with an epilogue.
  public ContractTestPlan followedBy(BiConsumer<TableCallHistory, ContractEnvironment> action) {
    return new ContractTestPlan(
        seed, prefix, tables, workers, durationNanos, pauseNanos, options, commands, action);
  }
}

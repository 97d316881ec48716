package dev.gamut.model;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.model.internal.RequestPauseLimit;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The state of the cutover of a table that is being converted: how long an attempt may lock the
/// table, and what became of earlier attempts.
///
/// The catalog stores it in the table's option `cutover`, as the components in order, separated by
/// slashes. A conversion that release 0.4.0 began has none, and a fixed budget of one second.
///
/// @param budgetMillis how long the next attempt may lock the table
/// @param limitMillis the upper bound for the budget
/// @param failedAttempts how many attempts were aborted
/// @param failedStep where the last of them stopped
/// @param acceptsLoss whether to proceed although a former leader has not reported its writes
/// @param keepReportsMillis how long the replaced table must stay for its loss reports
/// @param isLimitChosen whether the operator has set the limit; recorded from catalog format 12 on
public record Cutover(
    long budgetMillis,
    long limitMillis,
    long failedAttempts,
    Step failedStep,
    boolean acceptsLoss,
    long keepReportsMillis,
    boolean isLimitChosen) {
  static final String OPTION = "cutover";

  /// The budget of the first attempt, and the lowest limit.
  public static final Duration BUDGET_MIN = Duration.ofSeconds(1);

  /// The limit until the catalog leader replaces it with the [RequestPauseLimit], which it does not
  /// do while nodes of release 0.5.0 remain.
  public static final Duration LIMIT_DEFAULT = Duration.ofSeconds(8);

  public static final Duration LIMIT_MAX = Duration.ofMinutes(5);

  private static final long KEEP_REPORTS_MILLIS_MAX = Duration.ofDays(30).toMillis();

  /// The state when a conversion begins.
  public static final Cutover INITIAL =
      new Cutover(
          BUDGET_MIN.toMillis(), LIMIT_DEFAULT.toMillis(), 0, Step.UNKNOWN, false, 0, false);

  /// The steps of an attempt. The ordinals are part of the wire format and of the catalog.
  public enum Step {
    /// The node that ran the attempt has not reported a step.
    UNKNOWN("an unreported step"),
    BEGIN("starting the attempt"),
    LOCK("locking the table"),
    CONVERGE("synchronizing the table's replicas"),
    CATCH_UP("copying the last changes"),
    HAND_OVER("transferring write outcomes"),
    OPEN("opening the target table"),
    REPLACE("committing to the catalog"),
    REDIS_COMMIT("waiting for a large Redis command to finish");

    private final String description;

    Step(String description) {
      this.description = description;
    }

    /// Returns a phrase for messages, such as "locking the table".
    public String description() {
      return description;
    }
  }

  public Cutover {
    Invariant.require(budgetMillis <= limitMillis, "budget above the limit: %d ms", budgetMillis);
  }

  /// Returns the state of a table's cutover, or null if it has none.
  public static @Nullable Cutover of(TableSpec table) {
    String value = table.settings().more().get(OPTION);
    if (value == null) {
      return null;
    }
    String[] fields = value.split("/", -1);
    return new Cutover(
        Long.parseLong(fields[0]),
        Long.parseLong(fields[1]),
        Long.parseLong(fields[2]),
        step(Long.parseLong(fields[3])),
        fields[4].equals("1"),
        Long.parseLong(fields[5]),
        fields.length > 6);
  }

  /// Returns how long an attempt may lock a table.
  public static long budgetNanos(TableSpec table) {
    Cutover cutover = of(table);
    return (cutover == null ? INITIAL : cutover).budgetMillis * 1_000_000;
  }

  private static Step step(long ordinal) {
    return ordinal > 0 && ordinal < Step.values().length
        ? Step.values()[(int) ordinal]
        : Step.UNKNOWN;
  }

  /// Returns the specification with this state recorded in it.
  public TableSpec recordIn(TableSpec table) {
    String value =
        Text.format(
            "%d/%d/%d/%d/%d/%d",
            budgetMillis,
            limitMillis,
            failedAttempts,
            failedStep.ordinal(),
            acceptsLoss ? 1 : 0,
            keepReportsMillis);
    return table.with(table.settings().with(OPTION, isLimitChosen ? value + "/1" : value));
  }

  /// Returns the state after another attempt was aborted.
  public Cutover failed() {
    return new Cutover(
        budgetMillis,
        limitMillis,
        failedAttempts + 1,
        Step.UNKNOWN,
        acceptsLoss,
        keepReportsMillis,
        isLimitChosen);
  }

  /// Returns the state with the ordinal of the step at which the last attempt stopped.
  public Cutover failedAt(long ordinal) {
    return new Cutover(
        budgetMillis,
        limitMillis,
        failedAttempts,
        step(ordinal),
        acceptsLoss,
        keepReportsMillis,
        isLimitChosen);
  }

  /// Returns the state with a budget of at least `millis`, as far as the limit allows.
  public Cutover withBudgetAtLeast(long millis) {
    long budget = Math.clamp(millis, budgetMillis, limitMillis);
    return new Cutover(
        budget,
        limitMillis,
        failedAttempts,
        failedStep,
        acceptsLoss,
        keepReportsMillis,
        isLimitChosen);
  }

  /// Returns the state with another limit, clamped to the permitted range.
  public Cutover withLimit(long millis, boolean isChosen) {
    long limit = Math.clamp(millis, BUDGET_MIN.toMillis(), LIMIT_MAX.toMillis());
    return new Cutover(
        Math.min(budgetMillis, limit),
        limit,
        failedAttempts,
        failedStep,
        acceptsLoss,
        keepReportsMillis,
        isChosen);
  }

  /// Returns the state with another limit, unless the operator has set one. Release 0.5.0 does not
  /// record that, but no default is below the [RequestPauseLimit].
  public Cutover withDefaultLimit(long millis) {
    boolean isChosen = isLimitChosen || limitMillis < RequestPauseLimit.NANOS / 1_000_000;
    return isChosen ? this : withLimit(millis, false);
  }

  /// Returns the state in which former leaders are not waited for.
  public Cutover acceptingLoss() {
    return new Cutover(
        budgetMillis,
        limitMillis,
        failedAttempts,
        failedStep,
        true,
        keepReportsMillis,
        isLimitChosen);
  }

  /// Returns the state in which the replaced table stays for at least `millis`.
  public Cutover keepingReports(long millis) {
    long kept = Math.clamp(millis, keepReportsMillis, KEEP_REPORTS_MILLIS_MAX);
    return new Cutover(
        budgetMillis, limitMillis, failedAttempts, failedStep, acceptsLoss, kept, isLimitChosen);
  }
}

package dev.gamut.simulation.workload.table;

import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Exercises expiry concurrently with writes, by reserving seats that become free again after a
/// short time. Some reservations are extended, some are bought together in one transaction, and the
/// change feed is consumed. Items therefore expire while they are changed, and their keys are
/// reused at once.
public final class SeatUser extends LogicalProcess {
  private static final String TABLE = "seats";
  private static final int SEATS = 4;
  private static final long HELD_MILLIS_MAX = 600;

  private final TableSpec table;
  private final String name;

  /// @param like the load's table
  public SeatUser(Seat seat, TableSpec like, RandomSource entropy) {
    super(seat, entropy);
    this.table = BasicWorkload.another(TABLE, like).withChanges(Duration.ofHours(1));
    this.name = seat.process().machine().name();
  }

  public TableSpec table() {
    return table;
  }

  public void begin() {
    script(
        () -> {
          create(table);
          takeTurns(HELD_MILLIS_MAX / 4 * MILLI, this::next);
        });
  }

  /// Begins with a `k` and a digit, by which range tables are split.
  private static Key seat(int number) {
    return Key.of("k" + number + "-seat");
  }

  private Value held() {
    Value value = Value.document("{\"by\":\"" + name + "\",\"n\":0}");
    return value.expiringAfter(Duration.ofMillis(entropy.between(50, HELD_MILLIS_MAX)));
  }

  private Call.Put take(Key key) {
    WriteTerms terms = WriteTerms.within(BasicWorkload.TIMEOUT_NANOS);
    return new Call.Put(TABLE, key, held(), new Condition.Absent(), terms);
  }

  private void next() {
    int first = entropy.below(SEATS);
    if (entropy.chance(0.3)) {
      takeAll(first);
    } else if (await(take(seat(first))) instanceof Reply.Written(Outcome.Applied _, _)
        && entropy.chance(0.5)) {
      sleepUpTo(HELD_MILLIS_MAX * MILLI);
      prolong(seat(first));
    }
  }

  /// Just before the time is up, or just after.
  private void prolong(Key key) {
    WriteTerms terms = WriteTerms.within(BasicWorkload.TIMEOUT_NANOS);
    await(
        entropy.chance(0.5)
            ? new Call.Update(TABLE, key, Change.add("n", 1), new Condition.Present(), terms)
            : new Call.Put(TABLE, key, held(), new Condition.Present(), terms));
  }

  private void takeAll(int first) {
    List<Call.Part> parts = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      parts.add(Call.Part.of(take(seat((first + i) % SEATS))));
    }
    await(new Call.Transact(parts, WriteTerms.within(BasicWorkload.TIMEOUT_NANOS)));
  }
}

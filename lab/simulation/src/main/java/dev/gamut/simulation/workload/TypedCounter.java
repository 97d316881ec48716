package dev.gamut.simulation.workload;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.client.Counter;
import dev.gamut.model.Key;
import org.jspecify.annotations.Nullable;

/// Increments a shared [Counter]. Each client has three decimal digits of the total, which must lie
/// between its acknowledged increments and those that were not rejected.
final class TypedCounter extends TypedUser {
  static final String TABLE = "meters";

  private static final int BASE = 1_000;
  private static final int CLIENTS_PER_KEY = 6;

  private final Counter counter;
  private final long unit;
  private long least;
  private long most;

  TypedCounter(Setup setup, int client) {
    super(setup);
    Key key = Key.of("k1-meter" + client / CLIENTS_PER_KEY);
    counter = gamut.table(TABLE).counter(key);
    unit = Math.powExact((long) BASE, client % CLIENTS_PER_KEY);
  }

  @Override
  void takeTurn() {
    if (most == BASE - 1) {
      return;
    }
    most++;
    Status status =
        perform(
            () -> {
              long count = counter.add(unit) / unit % BASE;
              Invariant.check(count <= most, "%s", fault(count));
            });
    least += status == Status.APPLIED ? 1 : 0;
    most -= status == Status.REJECTED ? 1 : 0;
  }

  @Override
  @Nullable String finalFault() {
    long count = counter.get() / unit % BASE;
    return count >= least && count <= most ? null : fault(count);
  }

  private String fault(long count) {
    return Text.format(
        "a typed increment is applied once: %s counts %d after %d to %d increments",
        name, count, least, most);
  }
}

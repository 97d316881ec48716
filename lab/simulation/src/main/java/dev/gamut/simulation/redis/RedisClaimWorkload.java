package dev.gamut.simulation.redis;

import dev.gamut.base.Invariant;
import dev.gamut.redis.command.Job;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Clients compete for numbered rounds. Each watches a key in both databases, and writes it in one
/// if the round is not claimed in either. Two winners are a write skew or a lost update.
final class RedisClaimWorkload {
  private final Set<Long> won = new HashSet<>();
  private long round = 1;

  void compete(RedisCaller caller) {
    // Clients start together, so that their commits overlap.
    caller.sleep(500_000_000 - caller.host.wallMillis() % 500 * 1_000_000);
    long wanted = round;
    // The key is missing in every other round.
    String key = "claim:" + wanted / 2;
    List<String> tables = caller.entropy.chance(0.5) ? RedisRun.TABLES : RedisRun.TABLES.reversed();
    List<List<Job.Watched>> states = new ArrayList<>();
    for (String table : tables) {
      states.add(caller.watch(table, List.of(key)));
      RedisCaller.Answer claimed = caller.submit(table, caller.command("get " + key));
      if (states.getLast().isEmpty() || claimed.isFailure()) {
        return;
      }
      if (claimed.number() >= wanted) {
        round = Math.max(round, wanted + 1);
        return;
      }
    }
    Job claim =
        new Job.Transaction(
            states.getFirst(),
            List.of(caller.padding(), caller.command("set " + key + " " + wanted)),
            caller.foreign(tables.getLast(), states.getLast()));
    if (!caller.submit(tables.getFirst(), claim).parts().isEmpty()) {
      Invariant.check(won.add(wanted), "WATCH is serializable: round %s has two winners", wanted);
      round = Math.max(round, wanted + 1);
    }
  }
}

package dev.gamut.simulation.redis;

import dev.gamut.base.Invariant;
import dev.gamut.redis.protocol.Resp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/// Two job queues. Workers move the jobs of one to a list of finished jobs, exactly once and in
/// order. They pop those of the other, at least once.
final class Queues {
  private final Set<String> moved = new LinkedHashSet<>();
  private final Set<String> popped = new LinkedHashSet<>();
  private final Set<String> received = new HashSet<>();
  private long lastJob;
  private int redeliveries;

  int redeliveries() {
    return redeliveries;
  }

  void produce(RedisCaller caller) {
    boolean isMoved = caller.entropy.chance(0.5);
    String job = "job" + ++lastJob + "-" + caller.id;
    if (!caller.call("rpush " + (isMoved ? "moving " : "popping ") + job).isError()) {
      (isMoved ? moved : popped).add(job);
    }
  }

  /// @param timeout in seconds; 0 for none
  void move(RedisCaller caller, String timeout) {
    var _ = caller.call("blmove moving finished left right " + timeout);
  }

  void pop(RedisCaller caller, String timeout) {
    RedisCaller.Answer answer = caller.call("blpop popping " + timeout);
    if (answer.reply() instanceof Resp.Aggregate
        && answer.wasReceived()
        && !received.add(answer.strings().getLast())) {
      redeliveries++;
    }
  }

  /// Checks the queues once the workers have had time to empty them.
  void check(Function<String, RedisCaller.Answer> database) {
    Invariant.check(
        database.apply("exists moving popping").number() == 0,
        "no worker waits while its queue has jobs");
    List<String> finished = database.apply("lrange finished 0 -1").strings();
    Set<String> distinct = new HashSet<>(finished);
    Invariant.check(
        distinct.size() == finished.size(), "a command runs once: a job is finished twice");
    Invariant.check(
        distinct.containsAll(moved), "an acknowledged job is never lost from a reliable queue");
    Map<String, Long> lastOfProducer = new HashMap<>();
    for (String job : finished.stream().filter(moved::contains).toList()) {
      long number = Long.parseLong(job.substring("job".length(), job.indexOf('-')));
      Long before = lastOfProducer.put(job.substring(job.indexOf('-')), number);
      Invariant.check(before == null || before < number, "a queue keeps its order: %s", job);
    }
    List<String> lost = popped.stream().filter(job -> !received.contains(job)).toList();
    Invariant.check(lost.isEmpty(), "a popped job reaches a worker: %s", lost);
  }
}

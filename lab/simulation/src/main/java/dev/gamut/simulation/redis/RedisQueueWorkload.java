package dev.gamut.simulation.redis;

import dev.gamut.base.Invariant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/// Three job queues. Workers move the jobs of one to a list of finished jobs, exactly once and in
/// order. They pop those of a list or sorted set at least once, and read those of a stream in a
/// consumer group at most once.
final class RedisQueueWorkload {
  private final Set<String> moved = new LinkedHashSet<>();
  private final Set<String> popped = new LinkedHashSet<>();
  private final Set<String> received = new HashSet<>();
  private long lastJob;
  private int redeliveries;
  private final boolean isSorted;
  private boolean hasGroup;

  RedisQueueWorkload(boolean isSorted) {
    this.isSorted = isSorted;
  }

  int redeliveries() {
    return redeliveries;
  }

  void produce(RedisCaller caller) {
    boolean isMoved = caller.entropy.chance(0.5);
    String job = "job" + ++lastJob + "-" + caller.id;
    String push = isMoved ? "rpush moving " : isSorted ? "zadd popping 1.5 " : "rpush popping ";
    if (hasGroup && caller.entropy.chance(0.25)) {
      var _ = caller.call("xadd events * job " + job);
    } else if (!caller.call(push + job).isError()) {
      (isMoved ? moved : popped).add(job);
    }
  }

  /// @param timeout in seconds; 0 for none
  void move(RedisCaller caller, String timeout) {
    var _ = caller.call("blmove moving finished left right " + timeout);
  }

  void pop(RedisCaller caller, String timeout) {
    List<String> forms =
        isSorted
            ? List.of(
                "bzpopmin popping %", "bzpopmax idle popping %", "bzmpop % 1 popping min count 2")
            : List.of("blpop popping %", "brpop idle popping %", "blmpop % 1 popping left count 2");
    RedisCaller.Answer answer =
        caller.call(forms.get(caller.entropy.below(forms.size())).replace("%", timeout));
    for (String word : answer.strings()) {
      if (word.startsWith("job") && answer.wasReceived() && !received.add(word)) {
        redeliveries++;
      }
    }
  }

  void consume(RedisCaller caller) {
    if (!hasGroup) {
      RedisCaller.Answer created =
          caller.submit(RedisRun.TABLE, caller.command("xgroup create events workers 0 mkstream"));
      hasGroup |= !created.isFailure();
      return;
    }
    RedisCaller.Answer answer =
        caller.submit(
            RedisRun.TABLE,
            caller.command("xreadgroup group workers w count 1 block 0 streams events >"));
    List<String> entry = answer.strings();
    Invariant.check(
        entry.isEmpty() || received.add(entry.getLast()),
        "a command runs once: %s is read twice",
        entry);
  }

  boolean isDrained(Function<String, RedisCaller.Answer> database) {
    return database.apply("exists moving popping").number() == 0
        && (!hasGroup
            || database
                .apply("xpending events workers")
                .parts()
                .getFirst()
                .equals(database.apply("xlen events").reply()));
  }

  boolean isDelivered() {
    return received.containsAll(popped);
  }

  /// Checks the queues once the workers have had time to empty them.
  void check(Function<String, RedisCaller.Answer> database) {
    Invariant.check(isDrained(database), "no worker waits while its queue has jobs");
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

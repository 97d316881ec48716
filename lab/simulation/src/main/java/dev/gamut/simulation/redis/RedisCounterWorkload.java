package dev.gamut.simulation.redis;

import dev.gamut.base.Invariant;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.redis.command.Job;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Checks order within a connection, exactly-once execution and linearizability with counters, and
/// the atomicity of commits that exceed a log entry.
final class RedisCounterWorkload {
  private static final int BATCH_COUNT = 30;

  /// The connections that have a pair of counters.
  private final List<Long> owners = new ArrayList<>();

  /// Of the counter that Redis clients share with the native API: the acknowledged increments,
  /// those that may have happened, and the highest value that anyone has seen.
  private long acknowledged;

  private long attempted;
  private long seen;

  /// Returns a step that increments the connection's two counters in one pipeline.
  Runnable pipelined(RedisCaller caller) {
    owners.add(caller.id);
    long[] least = new long[2];
    long[] most = new long[2];
    return () -> {
      List<String> lines =
          IntStream.range(0, 2 * (1 + caller.entropy.below(4)))
              .mapToObj(i -> "incr " + (i % 2 == 0 ? "data:" : "ready:") + caller.id)
              .toList();
      List<RedisCaller.Answer> answers = caller.pipeline(lines);
      for (int i = 0; i < answers.size(); i++) {
        RedisCaller.Answer answer = answers.get(i);
        most[i % 2] += answer.isUnknown() || !answer.isError() ? 1 : 0;
        if (!answer.isError()) {
          long value = answer.number();
          Invariant.check(
              value > least[i % 2],
              "an acknowledged increment is never lost or reordered: %s",
              answers);
          Invariant.check(
              value <= most[i % 2],
              "a command runs once and in order: %s after at most %s",
              answers,
              most[i % 2]);
          least[i % 2] = value;
        }
      }
    };
  }

  /// Reads another connection's counters in the opposite order.
  void observe(RedisCaller caller) {
    if (owners.isEmpty()) {
      return;
    }
    long owner = owners.get(caller.entropy.below(owners.size()));
    List<RedisCaller.Answer> answers =
        caller.pipeline(List.of("get ready:" + owner, "get data:" + owner));
    if (answers.stream().noneMatch(RedisCaller.Answer::isError)) {
      Invariant.check(
          answers.getFirst().number() <= answers.getLast().number(),
          "a pipeline runs in order across keys: %s",
          answers);
    }
  }

  /// Reads or increments the shared counter.
  void share(RedisCaller caller) {
    long before = Math.max(seen, acknowledged);
    int dice = caller.entropy.below(10);
    attempted += dice < 4 ? 1 : 0;
    if (dice == 0) {
      Call add =
          new Call.Update(
              RedisRun.TABLE,
              Key.of("shared"),
              Change.add(1),
              new Condition.Always(),
              WriteTerms.within(5_000_000_000L));
      Reply reply = caller.callNative(add);
      acknowledged +=
          reply instanceof Reply.Written(Outcome outcome, _) && outcome.written() != null ? 1 : 0;
      return;
    }
    RedisCaller.Answer answer = caller.call(dice < 4 ? "incr shared" : "get shared");
    if (!answer.isError()) {
      long increment = dice < 4 ? 1 : 0;
      acknowledged += increment;
      Invariant.check(
          answer.number() >= before + increment && answer.number() <= attempted,
          "the shared counter is linearizable: %s is not from %s to %s",
          answer,
          before + increment,
          attempted);
      seen = Math.max(seen, answer.number());
    }
  }

  /// Moves a token between keys of the second database, or looks for it. A transaction must find
  /// exactly one, although a missing key has no version that it could validate.
  static void moveToken(RedisCaller caller) {
    for (int left = 2; left > 0; left--) {
      List<Job.Command> commands = new ArrayList<>();
      commands.add(caller.command("exists token:0 token:1 token:2"));
      commands.add(caller.command("exists token:created"));
      if (caller.entropy.chance(0.4)) {
        commands.add(caller.command("del token:0 token:1 token:2"));
        commands.add(caller.command("set token:" + caller.entropy.below(3) + " 1"));
        commands.add(caller.command("setnx token:created 1"));
      }
      RedisCaller.Answer answer =
          caller.submit(RedisRun.TABLES.getLast(), new Job.Transaction(List.of(), commands));
      Invariant.check(
          answer.isFailure() || answer.parts().get(0).equals(answer.parts().get(1)),
          "a transaction reads a snapshot: %s",
          answer);
    }
    RedisCaller.Answer count =
        caller.submit(
            RedisRun.TABLES.getLast(),
            caller.command("exists token:0 token:1 token:2 token:created"));
    Invariant.check(
        count.isFailure() || count.number() == 0 || count.number() == 2,
        "EXISTS reads a snapshot: %s",
        count);
  }

  /// Writes or reads a batch of keys that must always have the same value.
  void batch(RedisCaller caller) {
    boolean writes = caller.entropy.chance(0.5);
    String value = writes ? " " + caller.entropy.nextLong() : "";
    RedisCaller.Answer answer =
        caller.call(
            (writes ? "mset" : "mget")
                + IntStream.range(0, BATCH_COUNT)
                    .mapToObj(i -> " batch:" + i + value)
                    .collect(Collectors.joining()));
    List<String> values = answer.strings();
    Invariant.check(
        values.isEmpty() || Collections.frequency(values, values.getFirst()) == BATCH_COUNT,
        "a large batch is atomic: %s",
        values);
  }
}

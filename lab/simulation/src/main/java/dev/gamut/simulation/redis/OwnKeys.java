package dev.gamut.simulation.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.simulation.redis.RedisCaller.Answer;
import dev.gamut.simulation.redis.model.ModelDatabase;
import dev.gamut.simulation.redis.model.RedisCommandGenerator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Keys of one database that only one client uses, and their model. It outlives the client's node.
final class OwnKeys {
  /// A gateway sends the commands that list keys to an executor only within a transaction. A pop
  /// outside of one may be undone later, which [RedisQueueWorkload] checks.
  private static final Pattern IN_TRANSACTION =
      Pattern.compile("keys|scan|dbsize|randomkey|script|b.m?pop(min|max)?");

  final String table;
  final boolean hasExecutor;
  final ModelDatabase model;
  final RedisCommandGenerator generator;

  private final boolean hasTransactions;

  /// The jobs that may have been executed, in order.
  private final List<Job> inDoubt = new ArrayList<>();

  /// The pipeline that is running or that a crash has interrupted, and its replies by position.
  private List<Job> running = List.of();

  private final Map<Integer, Answer> received = new TreeMap<>();

  private final ArrayDeque<List<String>> history = new ArrayDeque<>();

  OwnKeys(
      String table,
      boolean hasExecutor,
      boolean hasTransactions,
      String prefix,
      RandomSource random,
      long nowMillis) {
    this.table = table;
    this.hasExecutor = hasExecutor;
    this.hasTransactions = hasTransactions;
    this.model = new ModelDatabase(nowMillis);
    this.generator = new RedisCommandGenerator(random, model, prefix, hasExecutor);
  }

  boolean isInDoubt() {
    return !inDoubt.isEmpty() || !running.isEmpty();
  }

  List<Job.Command> nextCommands(RedisCommandTable known, int count, boolean mayWrite) {
    List<Job.Command> commands = new ArrayList<>();
    // A table without transactions would reject most longer writes.
    while (commands.size() < (hasTransactions || !mayWrite ? count : 1)) {
      List<String> words = generator.next(mayWrite);
      String script = RedisCommandGenerator.scriptOf(words);
      if (script != null) {
        var _ = known.scripts().load(Bytes.utf8(script));
      }
      commands.add(RedisCaller.command(known, words));
    }
    return commands;
  }

  /// Returns a command that needs no transaction although it can have several keys.
  Job nextDivisible(RedisCommandTable known) {
    return RedisCaller.command(known, generator.nextOf(List.of("mset", "del", "mget", "exists")));
  }

  static Job jobOf(List<Job.Command> commands) {
    Job.Command first = commands.getFirst();
    return commands.size() == 1 && !IN_TRANSACTION.matcher(first.command().name()).matches()
        ? first
        : new Job.Transaction(List.of(), commands);
  }

  /// Runs a pipeline, and compares its replies with the model.
  List<Answer> run(RedisCaller caller, List<Job> jobs) {
    running = jobs;
    List<Answer> answers = caller.submit(table, jobs, received::put);
    endPipeline();
    return answers;
  }

  /// Compares the received replies with the model. Jobs from the first missing reply on are in
  /// doubt.
  private void endPipeline() {
    for (int i = 0; i < running.size(); i++) {
      Job job = running.get(i);
      Answer answer = received.get(i);
      if (answer == null) {
        inDoubt.addAll(running.subList(i, running.size()));
        break;
      }
      boolean isAborted =
          job instanceof Job.Transaction all
              && !all.watched().isEmpty()
              && answer.reply() instanceof Resp.Nil;
      if (answer.isUnknown()) {
        inDoubt.add(job);
      } else if (!answer.isFailure() && !isAborted && !needsTransactions(job, answer)) {
        compare(job, answer);
      }
    }
    running = List.of();
    received.clear();
  }

  /// Returns whether a job was rejected, as it may be, because the table has no transactions.
  boolean needsTransactions(Job job, Answer answer) {
    return !hasTransactions
        && !isDivisible(job)
        && job.keys().stream().distinct().count() > 1
        && job.commands().stream().anyMatch(it -> it.command().writes())
        && answer.errorContains("for such batches");
  }

  private static boolean isDivisible(Job job) {
    return job instanceof Job.Command only && only.command().isDivisible();
  }

  void compare(Job job, Answer answer) {
    job.commands().forEach(it -> history.add(words(it)));
    requireNone(difference(job, answer));
  }

  Job dump(RedisCommandTable known) {
    return jobOf(
        generator.keys().stream()
            .flatMap(key -> generator.dump(key).stream())
            .map(it -> RedisCaller.command(known, it))
            .toList());
  }

  private @Nullable String difference(Job job, Answer answer) {
    List<Resp> replies = job instanceof Job.Command ? List.of(answer.reply()) : answer.parts();
    String difference = replies.size() == job.commands().size() ? null : "EXEC returned " + answer;
    for (int i = 0; i < replies.size() && difference == null; i++) {
      difference = model.apply(words(job.commands().get(i)), replies.get(i));
    }
    return difference;
  }

  void requireNone(@Nullable String difference) {
    while (history.size() > 20) {
      history.removeFirst();
    }
    Invariant.check(
        difference == null,
        "acknowledged commands match the model: in %s, %s; commands, last first: %s",
        table,
        String.valueOf(difference),
        history.reversed());
  }

  private static List<String> words(Job.Command command) {
    return command.words().stream()
        .map(it -> new String(it.toByteArray(), StandardCharsets.ISO_8859_1))
        .toList();
  }

  /// Reads all keys, which must reflect a prefix of the jobs in doubt. Returns false if the read
  /// fails. If there are such jobs, the keys must not be used again, because they may still run.
  boolean verify(RedisCaller caller) {
    endPipeline();
    Job dump = dump(caller.commands);
    Answer answer = caller.submit(table, dump);
    if (answer.isFailure()) {
      return false;
    }
    if (!hasTransactions && inDoubt.stream().anyMatch(OwnKeys::isDivisible)) {
      // The command writes one key at a time.
      return true;
    }
    String difference = difference(dump, answer);
    for (int i = 0; i < inDoubt.size() && difference != null; i++) {
      inDoubt.get(i).commands().forEach(it -> model.applyUnobserved(words(it)));
      difference = model.isUndetermined() ? null : difference(dump, answer);
    }
    requireNone(difference);
    return true;
  }

  /// Follows the cursor of a scan, and checks all pages as one.
  void scan(RedisCaller caller) {
    List<String> first = generator.nextScan();
    List<String> next = new ArrayList<>(first);
    List<Resp> found = new ArrayList<>();
    do {
      Answer answer =
          caller.submit(
              table,
              new Job.Transaction(List.of(), List.of(RedisCaller.command(caller.commands, next))));
      if (answer.isFailure() || !(answer.parts().getFirst() instanceof Resp.Aggregate page)) {
        return;
      }
      found.addAll(((Resp.Aggregate) page.parts().getLast()).parts());
      next.set(first.indexOf("0"), answer.strings().getFirst());
    } while (!next.equals(first));
    requireNone(model.apply(first, Resp.array(Resp.text("0"), Resp.array(found))));
  }
}

package dev.gamut.simulation.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.optimistic.WatchedMissingKeys;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.simulation.redis.RedisCaller.Answer;
import dev.gamut.simulation.redis.model.ModelDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Sends generated commands to its own keys in two databases: alone, in pipelines, and in
/// transactions with and without `WATCH`.
final class ModelClient {
  private final List<OwnKeys> databases = new ArrayList<>();
  private final RandomSource random;
  private final boolean hasForeignWatches;
  private final Function<String, OwnKeys> newKeys;

  /// @param newKeys returns unused keys of a table
  ModelClient(RandomSource random, boolean hasForeignWatches, Function<String, OwnKeys> newKeys) {
    this.random = random;
    this.hasForeignWatches = hasForeignWatches;
    this.newKeys = newKeys;
    RedisRun.TABLES.forEach(table -> databases.add(newKeys.apply(table)));
  }

  void step(RedisCaller caller) {
    int index = random.chance(databases.getLast().hasExecutor ? 0.7 : 0.5) ? 0 : 1;
    OwnKeys keys = databases.get(index);
    OwnKeys other = databases.get(1 - index);
    int dice = random.below(100);
    if (keys.isInDoubt() || dice < 3) {
      if (keys.verify(caller) && keys.isInDoubt()) {
        databases.set(index, newKeys.apply(keys.table));
      }
    } else if (dice < 8) {
      keys.scan(caller);
    } else if (dice < 18 && !keys.hasExecutor) {
      // Such commands have their own paths without an executor.
      var _ = keys.run(caller, List.of(keys.nextDivisible(caller.commands)));
    } else if (dice < 50) {
      watch(
          caller,
          keys,
          random.chance(0.5)
                  || !hasForeignWatches
                  || other.isInDoubt()
                  || caller.progress.isReadOnly()
              ? keys
              : other);
    } else {
      pipeline(caller, keys);
    }
  }

  /// Reads all keys of a healed cluster.
  void check(RedisCaller caller) {
    databases.forEach(
        keys -> Invariant.check(keys.verify(caller), "a healed cluster serves reads"));
  }

  private boolean mayWrite(RedisCaller caller) {
    return !caller.progress.isReadOnly() && random.chance(0.8);
  }

  private void pipeline(RedisCaller caller, OwnKeys keys) {
    boolean mayWrite = mayWrite(caller);
    List<Job> jobs = new ArrayList<>();
    do {
      jobs.add(
          OwnKeys.jobOf(
              keys.nextCommands(
                  caller.commands, random.chance(0.6) ? 1 : 2 + random.below(10), mayWrite)));
    } while (random.chance(0.7)
        && !(jobs.getLast() instanceof Job.Command last && last.command().mayBlock()));
    String text =
        jobs.stream()
            .flatMap(job -> job.commands().stream())
            .flatMap(it -> it.words().stream())
            .map(Bytes::toUtf8)
            .collect(Collectors.joining(" "));
    // An unfinished staged commit prevents listing keys.
    boolean needsOnlyReads =
        caller.progress.isReadOnly()
            && keys.table.equals(RedisRun.TABLE)
            && !text.matches("(?s).*\\b(script|keys|scan|dbsize|randomkey)\\b.*")
            && (caller.progress.phase == RedisRunProgress.Phase.DETACHED
                || !text.matches("(?s).*(eval|block).*"));
    Answer last = keys.run(caller, jobs).getLast();
    Invariant.check(
        !(needsOnlyReads && caller.progress.isReadOnly() && last.isFailure()),
        "reads need no write quorum: %s %s",
        text,
        last);
  }

  /// Watches keys, runs commands that may change them, and then runs a transaction. A gateway also
  /// checks other databases before the transaction, so their changes here are the later ones.
  private void watch(RedisCaller caller, OwnKeys keys, OwnKeys watched) {
    Job between =
        OwnKeys.jobOf(watched.nextCommands(caller.commands, 1 + random.below(2), mayWrite(caller)));
    List<String> names =
        watched.generator.keys().stream()
            .filter(it -> random.chance(between.keys().contains(Bytes.utf8(it)) ? 0.9 : 0.2))
            .toList();
    List<Job.Command> commands =
        keys.nextCommands(caller.commands, 1 + random.below(6), mayWrite(caller));
    // A table without transactions accepts a write only if it has no other watched key.
    String ownKey =
        keys.generator.keys().stream()
            .filter(it -> commands.getFirst().keys().contains(Bytes.utf8(it)))
            .findFirst()
            .orElse(keys.generator.keys().getFirst());
    boolean isOwn = keys.equals(watched);
    List<Job.Watched> states = names.isEmpty() ? List.of() : caller.watch(watched.table, names);
    List<Job.Watched> own = isOwn ? states : caller.watch(keys.table, List.of(ownKey));
    watched.model.watch(names);
    WatchedMissingKeys missing = new WatchedMissingKeys();
    if (states.isEmpty()
        || own.isEmpty()
        || !caller.track(missing, watched.table, states)
        || watched.run(caller, List.of(between)).getFirst().isFailure()) {
      return;
    }
    ModelDatabase.KeyChange change = watched.model.endWatch();
    String table = watched.table;
    if (!isOwn
        && random.chance(0.2)
        && states.stream().anyMatch(it -> !it.version().equals(Version.NONE))) {
      // As if the watched table had been dropped.
      table = "dropped";
      change = ModelDatabase.KeyChange.WRITTEN;
    }

    caller.sleep(random.below(RedisRun.SECOND / 3));
    Optional<Resp> early = caller.check(missing);
    if (early.isPresent()) {
      Answer answer = new Answer(early.get(), true);
      watched.requireNone(
          (answer.reply() instanceof Resp.Nil ? change.isWrite() : answer.isFailure())
              ? null
              : Text.format("EXEC returned %s after change %s of %s", answer, change, states));
      return;
    }
    Job.Transaction exec =
        new Job.Transaction(own, commands, isOwn ? List.of() : caller.foreign(table, states));
    watched.requireNone(execute(caller, keys, exec, change));
  }

  /// Returns how the reply contradicts the change of the watched keys, or null.
  private static @Nullable String execute(
      RedisCaller caller, OwnKeys keys, Job.Transaction exec, ModelDatabase.KeyChange change) {
    boolean isOwn = exec.foreign().isEmpty();
    List<Job.Watched> own = exec.watched();
    Answer answer = keys.run(caller, List.of(exec)).getFirst();
    boolean isAborted = answer.reply() instanceof Resp.Nil;
    boolean isAllowed =
        answer.isFailure()
            || keys.needsTransactions(exec, answer)
            || switch (change) {
              case NONE -> !isAborted;
              case GROUPS -> !isAborted || (isOwn && !hasSameExecutor(caller, keys, own));
              case REVERTED, WRITTEN -> isAborted;
            };
    return isAllowed
        ? null
        : Text.format(
            "EXEC in %s returned %s after change %s of %s",
            keys.table, answer, change, isOwn ? own : exec.foreign());
  }

  /// Returns whether the executor that tracks some watched keys is still running. The marks of each
  /// executor count from a random number.
  private static boolean hasSameExecutor(
      RedisCaller caller, OwnKeys keys, List<Job.Watched> states) {
    long mark = states.stream().mapToLong(Job.Watched::mark).max().orElseThrow();
    return mark != 0
        && caller.watch(keys.table, List.of("missing")).stream()
            .anyMatch(it -> Math.abs(it.mark() - mark) < Integer.MAX_VALUE);
  }
}

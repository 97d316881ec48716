package dev.gamut.gateway.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.Version;
import dev.gamut.redis.command.ForeignWatch;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.LuaScriptCommands;
import dev.gamut.redis.command.RedisCommand;
import dev.gamut.redis.lua.LuaScript;
import dev.gamut.redis.optimistic.WatchedMissingKeys;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The transaction of a connection: the keys that it watches, and its commands since `MULTI`.
final class RedisMultiTransaction {
  private static final long SIZE_MAX = 2L * RespReader.COMMAND_SIZE_MAX;

  /// By table, and then by key.
  private final Map<String, Map<Bytes, Job.Watched>> watched = new LinkedHashMap<>();

  private final List<Job.Command> queued = new ArrayList<>();
  final DeferredCommands deferred = new DeferredCommands();
  final FailedRedisWatches failedWatches = new FailedRedisWatches();

  /// The scripts that the queued commands keep in memory.
  private final Set<LuaScript> scripts = Collections.newSetFromMap(new IdentityHashMap<>(1));

  /// The keys of other tables that `EXEC` has found unchanged so far.
  private final List<ForeignWatch> foreign = new ArrayList<>();

  private final WatchedMissingKeys missing = new WatchedMissingKeys();
  private boolean isOpen;
  private boolean isSpoiled;
  private long size;

  boolean isOpen() {
    return isOpen;
  }

  /// Returns what it takes in memory.
  long size() {
    return size;
  }

  void open() {
    isOpen = true;
  }

  /// A command was rejected, so `EXEC` does nothing.
  void spoil() {
    isSpoiled |= isOpen;
  }

  private void grow(long bytes) {
    RedisError.require(
        size + bytes <= SIZE_MAX, "the commands of a transaction are limited to 16 MiB in Gamut");
    size += bytes;
  }

  void queue(Job.Command command, RespReader.Received received) {
    LuaScript script = LuaScriptCommands.pinnedTo(command);
    grow(
        received.size()
            + (script != null && scripts.add(script) ? LuaScriptCommands.sizeOf(script) : 0));
    queued.add(command);
  }

  /// Replaces the reply of the last queued command with that of a deferred one.
  void defer(DeferredCommands.Command command) {
    deferred.add(queued.size() - 1, command);
  }

  /// @param isUnnoticed whether the client has continued without the reply
  void watch(
      RedisJobRouter router,
      String table,
      RespReader.Received received,
      BooleanSupplier isUnnoticed,
      Consumer<Resp> done) {
    // Keys beyond the limit cannot be retained, not even as failed.
    isSpoiled |= size + received.size() > SIZE_MAX;
    grow(received.size());
    List<Bytes> keys = new RedisArguments(received.words()).rest();
    Consumer<Resp> failed =
        error -> {
          failedWatches.add(table, keys, isUnnoticed.getAsBoolean());
          done.accept(error);
        };
    Consumer<Resp> replied =
        reply -> {
          if (reply instanceof Resp.Bulk(Bytes versions)) {
            track(router, table, Job.Watch.result(versions.copy()), failed, done);
          } else {
            failed.accept(reply);
          }
        };
    try {
      keys.forEach(RedisCommand::requireValid);
      router.submit(table, new Job.Watch(keys), received.size(), replied);
    } catch (RedisError rejected) {
      replied.accept(rejected.answer());
    }
  }

  private void track(
      RedisJobRouter router,
      String table,
      List<Job.Watched> states,
      Consumer<Resp> failed,
      Consumer<Resp> done) {
    router.track(
        missing,
        table,
        states,
        error -> {
          if (error == null) {
            states.forEach(each -> addWatched(table, each));
            done.accept(Resp.OK);
          } else {
            failed.accept(error);
          }
        });
  }

  private void addWatched(String table, Job.Watched state) {
    failedWatches.remove(table, state.key());
    watched.computeIfAbsent(table, _ -> new LinkedHashMap<>()).putIfAbsent(state.key(), state);
  }

  private static boolean isMissing(Job.Watched state) {
    return state.version().equals(Version.NONE);
  }

  /// Returns whether `EXEC` takes further requests: for missing keys, or those of another table.
  boolean takesSeveralSteps(String table) {
    return !missing.isEmpty() || spansTables(table);
  }

  private boolean spansTables(String table) {
    return watched.size() > (watched.containsKey(table) ? 1 : 0);
  }

  void exec(RedisJobRouter router, String table, Consumer<Resp> done) {
    if (isSpoiled) {
      throw new RedisError("EXECABORT Transaction discarded because of previous errors.");
    }
    if (failedWatches.isReliedOn()) {
      throw new RedisError(
          "EXECABORT Transaction discarded because WATCH failed: repeat it from WATCH");
    }
    router.check(
        missing,
        reply -> {
          if (reply == null) {
            commit(router, table, done);
          } else {
            done.accept(reply);
          }
        });
  }

  private void commit(RedisJobRouter router, String table, Consumer<Resp> done) {
    if (spansTables(table) && foreign.isEmpty() && canCheckAfterward(table)) {
      Job own = new Job.Transaction(takeWatched(table), queued);
      router.submit(table, own, size, reply -> checkAfterward(router, reply, done));
      return;
    }
    String next =
        watched.keySet().stream().filter(each -> !each.equals(table)).findFirst().orElse(table);
    List<Job.Watched> keys = takeWatched(next);
    if (next.equals(table)) {
      router.submit(table, new Job.Transaction(keys, queued, foreign), size, done);
    } else {
      if (router.supportsForeignWatches()) {
        keys.forEach(
            each ->
                foreign.add(
                    new ForeignWatch(next, each.key(), each.version(), each.streamDigest())));
      }
      router.submit(
          next,
          new Job.Transaction(keys, List.of()),
          size,
          reply -> {
            if (reply instanceof Resp.Aggregate) {
              commit(router, table, done);
            } else {
              done.accept(reply);
            }
          });
    }
  }

  private List<Job.Watched> takeWatched(String table) {
    Map<Bytes, Job.Watched> keys = watched.remove(table);
    return keys == null ? List.of() : List.copyOf(keys.values());
  }

  /// Returns whether the transaction has no effects, and the watched keys of other tables have
  /// versions. It then needs no two-phase commit, and thus no write quorum.
  private boolean canCheckAfterward(String table) {
    return queued.stream()
            .map(Job.Command::command)
            .noneMatch(each -> each.writes() || each.isScript() || each.name().equals("script"))
        && watched.entrySet().stream()
            .filter(each -> !each.getKey().equals(table))
            .flatMap(each -> each.getValue().values().stream())
            .noneMatch(RedisMultiTransaction::isMissing);
  }

  private void checkAfterward(RedisJobRouter router, Resp result, Consumer<Resp> done) {
    if (watched.isEmpty() || !(result instanceof Resp.Aggregate)) {
      done.accept(result);
      return;
    }
    String next = watched.keySet().iterator().next();
    router.submit(
        next,
        new Job.Transaction(takeWatched(next), List.of()),
        size,
        reply -> checkAfterward(router, reply instanceof Resp.Aggregate ? result : reply, done));
  }
}

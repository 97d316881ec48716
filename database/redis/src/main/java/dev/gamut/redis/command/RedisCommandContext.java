package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.protocol.AttemptAborted;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.redis.protocol.RespCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The context of one job in an attempt: the keyspace, and what commands need beside it.
public final class RedisCommandContext {
  private final RedisKeyspace keys;
  private final RedisCommandTable commands;
  private final Environment environment;

  /// The error for commands that write; null if the user may write.
  private final @Nullable RedisError writeDenial;

  private final List<PubSubMessage> published = new ArrayList<>(0);
  private @Nullable Bytes readyKey;

  /// What the executor knows beside the stored items.
  public interface Environment {
    /// For a database without an executor.
    Environment NONE = new Environment() {};

    /// Returns how many subscribers would receive a message.
    default long receivers(PubSubMessage message) {
      return 0;
    }

    /// Starts tracking the changes of a key, and returns a mark for [#stateSince]; 0 if changes are
    /// not tracked.
    default long mark(Bytes key) {
      return 0;
    }

    /// Returns whether a key has changed since it was marked.
    default WatchState stateSince(Bytes key, long mark) {
      return mark == 0 ? WatchState.UNCHANGED : WatchState.UNKNOWN;
    }
  }

  /// @param writeDenial the error for commands that write; null if the user may write
  public RedisCommandContext(
      RedisKeyspace keys,
      RedisCommandTable commands,
      Environment environment,
      @Nullable RedisError writeDenial) {
    this.keys = keys;
    this.commands = commands;
    this.environment = environment;
    this.writeDenial = writeDenial;
  }

  RedisKeyspace keys() {
    return keys;
  }

  RedisCommandTable commands() {
    return commands;
  }

  Environment environment() {
    return environment;
  }

  /// Returns the messages to deliver after the commit.
  public List<PubSubMessage> published() {
    return published;
  }

  /// Makes a blocked command that runs again take its element from this key.
  public void wakeBy(Bytes key) {
    readyKey = key;
  }

  /// Returns which of its keys a blocking command tries.
  List<Bytes> candidates(List<Bytes> all) {
    return readyKey == null ? all : List.of(readyKey);
  }

  /// Runs a job, and returns its reply.
  ///
  /// @throws AttemptAborted if the job has effects, and no client could receive its reply
  public Resp run(Job job) {
    long before = keys.changeCount();
    Resp reply = job.run(this);
    if ((keys.changeCount() != before || !published.isEmpty()) && RespCodec.mayBeTooLarge(reply)) {
      throw new AttemptAborted("would reply with more than 16 MiB: request less data");
    }
    return reply;
  }

  /// Runs a command, and returns its reply or error.
  ///
  /// @throws WouldBlock if it has to wait
  Resp run(RedisCommand command, List<Bytes> words) {
    try {
      if (writeDenial != null && command.writes() && !command.isScript()) {
        throw writeDenial;
      }
      if (command.needsExecutor()) {
        keys.requireExecutor(command.name().toUpperCase(Locale.ROOT));
      }
      List<Bytes> named = command.keys().of(words);
      named.forEach(RedisCommand::requireValid);
      if (named.size() > 1 && !command.replaces()) {
        keys.prefetch(named);
      }
      return command.body().run(this, new RedisArguments(words));
    } catch (RedisError rejected) {
      return rejected.answer();
    }
  }

  /// Runs a command of a transaction or script, where a blocking command replies like its
  /// non-blocking form.
  Resp runNested(RedisCommand command, List<Bytes> words) {
    try {
      keys.checkTime();
      return run(command, words);
    } catch (WouldBlock blocked) {
      return command.keys().equals(RedisCommand.Keys.TWO) ? Resp.NIL : Resp.NIL_ARRAY;
    }
  }
}

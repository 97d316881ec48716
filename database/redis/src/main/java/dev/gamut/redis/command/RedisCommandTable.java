package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.redis.protocol.Resp;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// All commands that work on a database, by their lowercase names. Thread-safe.
public final class RedisCommandTable {
  private final Map<String, RedisCommand> commands = new LinkedHashMap<>();
  private final LuaScriptCommands scripts = new LuaScriptCommands();

  /// Whether the commands that are being added need an executor.
  private boolean needsExecutor;

  /// The implementation of a command that needs only the keyspace.
  interface KeyBody {
    /// @throws RedisError before anything is changed
    Resp run(RedisKeyspace keys, RedisArguments arguments);
  }

  public RedisCommandTable() {
    StringCommands.addTo(this);
    SubstringCommands.addTo(this);
    BitCommands.addTo(this);
    KeyCommands.addTo(this);
    HashCommands.addTo(this);
    SetCommands.addTo(this);
    SortedSetCommands.addTo(this);
    SortedSetRanges.addTo(this);
    SortedSetAlgebra.addTo(this);
    scripts.addTo(this);
    read("ping", -1, Keys.NONE, (_, in) -> ping(in));
    read("echo", 2, Keys.NONE, (_, in) -> Resp.of(in.next()));
    read("time", 1, Keys.NONE, (keys, _) -> time(keys.nowMillis()));
    read("unwatch", 1, Keys.NONE, (_, _) -> Resp.OK);
    needsExecutor = true;
    ListCommands.addTo(this);
    BlockingCommands.addTo(this);
    StreamCommands.addTo(this);
    StreamRead.addTo(this);
    StreamInfo.addTo(this);
    StreamGroupCommands.addTo(this);
    StreamClaim.addTo(this);
    SortCommand.addTo(this);
    KeyListCommands.addTo(this);
    add("publish", 3, true, Keys.NONE, (execution, in) -> publish(execution, in, false));
    add("spublish", 3, true, Keys.NONE, (execution, in) -> publish(execution, in, true));
  }

  /// Implements `PING`.
  public static Resp ping(RedisArguments in) {
    if (in.left() > 1) {
      throw RedisError.arity("ping");
    }
    return in.hasNext() ? Resp.of(in.next()) : new Resp.Status("PONG");
  }

  /// Returns the reply to `TIME`.
  public static Resp time(long millis) {
    return Resp.array(
        Resp.of(RedisNumbers.bytes(millis / 1_000)),
        Resp.of(RedisNumbers.bytes(millis % 1_000 * 1_000)));
  }

  private static Resp publish(RedisCommandContext execution, RedisArguments in, boolean isSharded) {
    PubSubMessage message =
        new PubSubMessage(
            execution.keys().database().table().name(), in.next(), in.next(), isSharded);
    if (PubSubMessage.isOfSentinel(message.channel())) {
      throw RedisError.of(
          "channel "
              + message.channel().toUtf8()
              + " is reserved for Sentinel events: use another name");
    }
    execution.keys().charge(200L + message.channel().length() + message.payload().length());
    execution.published().add(message);
    return Resp.of(execution.environment().receivers(message));
  }

  void read(String name, int arity, Keys keys, KeyBody body) {
    add(name, arity, false, keys, (execution, in) -> body.run(execution.keys(), in));
  }

  void write(String name, int arity, Keys keys, KeyBody body) {
    add(name, arity, true, keys, (execution, in) -> body.run(execution.keys(), in));
  }

  void add(String name, int arity, boolean writes, Keys keys, RedisCommand.Body body) {
    commands.put(name, new RedisCommand(name, arity, writes, needsExecutor, keys, body));
  }

  public LuaScriptCommands scripts() {
    return scripts;
  }

  public Collection<RedisCommand> all() {
    return commands.values();
  }

  /// Returns the command with a lowercase name, or null.
  public @Nullable RedisCommand named(String name) {
    return commands.get(name);
  }

  /// Returns the job that runs these words.
  ///
  /// @throws RedisError if the command is unknown or has the wrong number of arguments
  public Job.Command job(List<Bytes> words) {
    String name = RedisArguments.word(words.getFirst());
    RedisCommand command = commands.get(name);
    if (command == null) {
      throw UnsupportedCommands.refusal(name, words);
    }
    RedisCommand.requireArity(name, command.arity(), words);
    return new Job.Command(command, words);
  }
}

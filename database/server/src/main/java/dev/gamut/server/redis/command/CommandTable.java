package dev.gamut.server.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.model.Value;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// All commands that work on keys, by their names in small letters. Thread-safe.
public final class CommandTable {
  private final Map<String, RedisCommand> commands = new LinkedHashMap<>();
  private final Scripts scripts = new Scripts(this);

  public CommandTable() {
    StringCommands.addTo(this);
    StringParts.addTo(this);
    KeyCommands.addTo(this);
    HashCommands.addTo(this);
    SetCommands.addTo(this);
    SortedSetCommands.addTo(this);
    SortedSetRanges.addTo(this);
    SortedSetAlgebra.addTo(this);
    scripts.addTo(this);
    read("ping", -1, RedisCommand.Keys.NONE, (_, arguments) -> ping(arguments));
    read("echo", 2, RedisCommand.Keys.NONE, (_, arguments) -> Resp.of(arguments.next()));
    read("time", 1, RedisCommand.Keys.NONE, (keys, _) -> time(keys.nowMillis()));
  }

  private static Resp ping(Arguments arguments) {
    if (arguments.left() > 1) {
      throw RedisError.arity("ping");
    }
    return arguments.hasNext() ? Resp.of(arguments.next()) : new Resp.Status("PONG");
  }

  private static Resp time(long millis) {
    return Resp.array(
        Resp.of(Numbers.bytes(millis / 1_000)), Resp.of(Numbers.bytes(millis % 1_000 * 1_000)));
  }

  void read(String name, int arity, RedisCommand.Keys keys, RedisCommand.Body body) {
    commands.put(name, new RedisCommand(name, arity, false, keys, body));
  }

  void write(String name, int arity, RedisCommand.Keys keys, RedisCommand.Body body) {
    commands.put(name, new RedisCommand(name, arity, true, keys, body));
  }

  /// Does the part of a command that later commands of a pipeline depend on, when it arrives.
  public void prepare(RedisCommand command, List<Bytes> words) {
    scripts.prepare(command.name(), words);
  }

  public Collection<RedisCommand> all() {
    return commands.values();
  }

  public @Nullable RedisCommand named(String name) {
    return commands.get(name);
  }

  /// @throws RedisError if there is no such command, or not with so many words
  public RedisCommand of(String name, List<Bytes> words) {
    RedisCommand command = commands.get(name);
    if (command == null) {
      throw NotOffered.refusal(name, words);
    }
    RedisCommand.requireArity(name, command.arity(), words);
    return command;
  }

  /// The type of an item, as `TYPE` says it.
  public static String typeOf(Value stored) {
    return ItemFormat.read(stored).type();
  }
}

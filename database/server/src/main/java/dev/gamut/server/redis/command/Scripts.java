package dev.gamut.server.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.server.redis.command.RedisCommand.Keys;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// `EVAL` and the scripts that this node knows by their SHA-1. Thread-safe: a script that one
/// connection loads can be run by connections on other threads.
final class Scripts {
  private static final int SIZE_MAX = 256 << 10;

  /// Of all that are kept. Clients send a script again that was forgotten.
  private static final int TOTAL_SIZE_MAX = 2 << 20;

  /// What a compiled script takes beside its text, about.
  private static final int OVERHEAD = 1 << 10;

  private final CommandTable commands;

  /// The one that was used last at the end.
  private final LinkedHashMap<String, Known> known = new LinkedHashMap<>(16, 0.75f, true);

  private long totalSize;

  private record Known(String name, LuaScript script, int size) {}

  Scripts(CommandTable commands) {
    this.commands = commands;
  }

  void addTo(CommandTable table) {
    Keys declared = new Keys(0, 0, 0, 2);
    table.write("eval", -3, declared, (keys, in) -> run(load(in.next()).script(), keys, in, true));
    table.write("evalsha", -3, declared, (keys, in) -> run(find(in.nextWord()), keys, in, true));
    table.read(
        "eval_ro", -3, declared, (keys, in) -> run(load(in.next()).script(), keys, in, false));
    table.read("evalsha_ro", -3, declared, (keys, in) -> run(find(in.nextWord()), keys, in, false));
    table.read("script", -2, Keys.NONE, (_, in) -> manage(in));
  }

  static String sha1(Bytes text) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-1").digest(text.toByteArray()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-1", e);
    }
  }

  /// Caches the script of an `EVAL` on arrival, so that an `EVALSHA` later in the same pipeline
  /// finds it even while the `EVAL` still waits for its keys.
  void prepare(String command, List<Bytes> words) {
    if (command.equals("eval") || command.equals("eval_ro")) {
      try {
        var _ = load(words.get(1));
      } catch (RedisError _) {
        // The command reports the error when it runs.
      }
    }
  }

  private Known load(Bytes text) {
    RedisError.require(text.length() <= SIZE_MAX, "a script is limited to 256 KiB");
    String name = sha1(text);
    LuaScript found = find(name);
    LuaScript script = found == null ? LuaScript.compile(text) : found;
    Known loaded = new Known(name, script, text.length() + OVERHEAD);
    add(loaded);
    return loaded;
  }

  private synchronized boolean isKnown(String name) {
    return known.containsKey(name);
  }

  private synchronized @Nullable LuaScript find(String name) {
    Known found = known.get(name);
    return found == null ? null : found.script();
  }

  private synchronized void add(Known script) {
    if (known.putIfAbsent(script.name(), script) == null) {
      totalSize += script.size();
      while (totalSize > TOTAL_SIZE_MAX) {
        totalSize -= known.pollFirstEntry().getValue().size();
      }
    }
  }

  private synchronized void flush() {
    known.clear();
    totalSize = 0;
  }

  private Resp manage(Arguments in) {
    String subcommand = in.nextWord();
    return switch (subcommand) {
      case "load" -> Resp.text(load(in.next()).name());
      case "exists" ->
          Resp.array(
              in.rest().stream().map(name -> Resp.of(isKnown(Arguments.word(name)))).toList());
      case "flush" -> {
        flush();
        yield Resp.OK;
      }
      case "kill" -> throw new RedisError("NOTBUSY No scripts in execution right now.");
      default -> throw NotOffered.subcommand("script", subcommand);
    };
  }

  private Resp run(@Nullable LuaScript script, Keyspace keys, Arguments in, boolean isWritingCall) {
    long count = in.nextInteger();
    RedisError.require(count >= 0, "Number of keys can't be negative");
    RedisError.require(count <= in.left(), "Number of keys can't be greater than number of args");
    if (script == null) {
      throw new RedisError("NOSCRIPT No matching script. Please use EVAL.");
    }
    boolean mayWrite = script.mayWrite(!isWritingCall);
    List<Bytes> declared = in.next(count);
    keys.requireRead();
    Set<Bytes> allowed = new HashSet<>(declared);
    return script.run(declared, in.rest(), words -> call(words, keys, allowed, mayWrite));
  }

  private Resp call(List<Bytes> words, Keyspace keys, Set<Bytes> allowed, boolean mayWrite) {
    try {
      String name = Arguments.word(words.getFirst());
      RedisCommand command = commands.of(name, words);
      RedisError.require(
          !name.startsWith("eval") && !name.equals("script"),
          "This Redis command is not allowed from script");
      RedisError.require(
          mayWrite || !command.writes(), "Write commands are not allowed from read-only scripts.");
      for (Bytes key : command.keys().of(words)) {
        if (!allowed.contains(key)) {
          throw RedisError.of(
              "the script accesses the key '" + key + "', which is not declared: add it to KEYS");
        }
      }
      return command.answer(keys, words);
    } catch (RedisError refused) {
      return refused.answer();
    }
  }
}

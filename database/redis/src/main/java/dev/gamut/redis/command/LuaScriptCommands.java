package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.lua.LuaScript;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The commands that load and run Lua scripts. Thread-safe.
public final class LuaScriptCommands {
  private static final int SIZE_MAX = 256 << 10;

  /// About what a compiled script takes beside its text.
  private static final int OVERHEAD = 1 << 10;

  private static final Set<String> NOT_IN_SCRIPTS =
      Set.of(
          "script",
          "multi",
          "exec",
          "discard",
          "watch",
          "unwatch",
          "subscribe",
          "psubscribe",
          "ssubscribe",
          "auth",
          "hello",
          "client",
          "config",
          "wait",
          "select",
          "flushdb",
          "flushall",
          "info",
          "pubsub");

  private final ScriptCache cache = new ScriptCache();

  LuaScriptCommands() {}

  void addTo(RedisCommandTable table) {
    Keys declared = Keys.COUNTED_SECOND;
    table.add("eval", -3, true, declared, (of, in) -> run(load(in.next()), of, in, false));
    table.add(
        "evalsha", -3, true, declared, (of, in) -> run(cache.find(in.nextWord()), of, in, false));
    table.add("eval_ro", -3, false, declared, (of, in) -> run(load(in.next()), of, in, true));
    table.add(
        "evalsha_ro",
        -3,
        false,
        declared,
        (of, in) -> run(cache.find(in.nextWord()), of, in, true));
    table.read("script", -2, Keys.NONE, (_, in) -> manage(in));
  }

  /// Caches the script of an `EVAL` or `SCRIPT LOAD` on arrival, so that a later `EVALSHA` of the
  /// connection finds it wherever and whenever that command runs.
  ///
  /// @return the command to submit, see [#pin]
  public Job.Command prepare(Job.Command job) {
    String name = job.command().name();
    boolean isLoad =
        name.equals("script")
            && job.words().size() == 3
            && RedisArguments.word(job.words().get(1)).equals("load");
    if (isLoad || name.equals("eval") || name.equals("eval_ro")) {
      try {
        var _ = load(job.words().get(isLoad ? 2 : 1));
      } catch (RedisError _) {
        // The command reports the error when it runs.
      }
    }
    return pinCommand(job, cache::find);
  }

  /// An `EVALSHA` that keeps its script, whatever a cache evicts before it runs. Otherwise the
  /// other commands of its transaction would be applied without it.
  private record Pinned(LuaScript script, boolean isReadOnlyCall) implements RedisCommand.Body {
    @Override
    public Resp run(RedisCommandContext execution, RedisArguments in) {
      var _ = in.next();
      return LuaScriptCommands.run(script, execution, in, isReadOnlyCall);
    }
  }

  /// Returns a job in which each `EVALSHA` keeps the script that `known` has under its name.
  public static Job pin(Job job, Function<String, @Nullable LuaScript> known) {
    return switch (job) {
      case Job.Command command -> pinCommand(command, known);
      case Job.Watch watch -> watch;
      case Job.Transaction all ->
          new Job.Transaction(
              all.watched(),
              all.commands().stream().map(each -> pinCommand(each, known)).toList(),
              all.foreign());
    };
  }

  private static Job.Command pinCommand(
      Job.Command job, Function<String, @Nullable LuaScript> known) {
    RedisCommand command = job.command();
    LuaScript script =
        command.name().startsWith("evalsha")
            ? known.apply(RedisArguments.word(job.words().get(1)))
            : null;
    return script == null
        ? job
        : new Job.Command(command.withBody(new Pinned(script, !command.writes())), job.words());
  }

  /// Returns the script that a command keeps, or null.
  public static @Nullable LuaScript pinnedTo(Job.Command job) {
    return job.command().body() instanceof Pinned pinned ? pinned.script() : null;
  }

  /// Returns about the memory that a script takes.
  public static int sizeOf(LuaScript script) {
    return script.text().length() + OVERHEAD;
  }

  /// Compiles and caches a script.
  ///
  /// @throws RedisError if it is invalid
  public LuaScript load(Bytes text) {
    LuaScript script = compile(text);
    cache.add(script);
    return script;
  }

  /// Compiles a script, without adding it to the cache.
  ///
  /// @throws RedisError if it is invalid
  public LuaScript compile(Bytes text) {
    RedisError.require(text.length() <= SIZE_MAX, "a script is limited to 256 KiB");
    LuaScript script = cache.find(LuaScript.sha1(text));
    return script == null ? LuaScript.compile(text) : script;
  }

  public ScriptCache cache() {
    return cache;
  }

  /// Empties the cache.
  public void flush() {
    cache.flush();
  }

  /// Implements `SCRIPT` for this node's cache.
  public Resp manage(RedisArguments in) {
    String subcommand = in.nextWord();
    return switch (subcommand) {
      case "load" -> {
        if (in.left() != 1) {
          throw RedisError.arity("script|load");
        }
        yield Resp.text(load(in.next()).name());
      }
      case "exists" ->
          Resp.array(
              in.rest().stream()
                  .map(name -> Resp.of(cache.find(RedisArguments.word(name)) != null))
                  .toList());
      case "flush" -> {
        var _ = in.take("sync") || in.take("async");
        RedisError.require(!in.hasNext(), "SCRIPT FLUSH only support SYNC|ASYNC option");
        flush();
        yield Resp.OK;
      }
      case "kill" -> throw new RedisError("NOTBUSY No scripts in execution right now.");
      default -> throw UnsupportedCommands.subcommand("script", subcommand);
    };
  }

  private static Resp run(
      @Nullable LuaScript script,
      RedisCommandContext execution,
      RedisArguments in,
      boolean isReadOnlyCall) {
    long count = in.nextInteger();
    RedisError.require(count >= 0, "Number of keys can't be negative");
    RedisError.require(count <= in.left(), "Number of keys can't be greater than number of args");
    if (script == null) {
      throw new RedisError("NOSCRIPT No matching script. Please use EVAL.");
    }
    boolean mayWrite = script.mayWrite(isReadOnlyCall);
    List<Bytes> declared = in.next(count);
    Set<Bytes> isDeclared = new HashSet<>(declared);
    execution.keys().prefetch(declared);
    execution.keys().source().beginScript();
    return script.run(
        execution.keys(),
        declared,
        in.rest(),
        words -> call(words, execution, isDeclared, mayWrite));
  }

  private static Resp call(
      List<Bytes> words, RedisCommandContext execution, Set<Bytes> declared, boolean mayWrite) {
    try {
      String name = RedisArguments.word(words.getFirst());
      RedisError.require(
          !name.startsWith("eval") && !NOT_IN_SCRIPTS.contains(name),
          "This Redis command is not allowed from script");
      RedisCommand command = execution.commands().named(name);
      if (command == null) {
        throw RedisError.of(
            "Unknown Redis command called from script: "
                + UnsupportedCommands.refusal(name, words).getMessage());
      }
      RedisError.require(
          command.arity() < 0 ? words.size() >= -command.arity() : words.size() == command.arity(),
          "Wrong number of args calling Redis command from script");
      RedisError.require(
          mayWrite || !command.writes() || name.endsWith("publish"),
          "Write commands are not allowed from read-only scripts.");
      for (Bytes key : command.keys().of(words)) {
        if (!declared.contains(key)) {
          execution.keys().requireExecutor("the key '" + key + "' (add it to KEYS)");
        }
      }
      return execution.runNested(command, words);
    } catch (RedisError rejected) {
      return rejected.answer();
    }
  }
}

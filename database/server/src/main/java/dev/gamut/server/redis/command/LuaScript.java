package dev.gamut.server.redis.command;

import static java.util.stream.Collectors.joining;

import dev.gamut.base.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Globals;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.compiler.LuaC;

/// A compiled Lua script, and how its values and the answers of commands become each other.
/// Immutable: several threads may run it concurrently.
final class LuaScript {
  private static final int DEPTH_MAX = 32;
  private static final int ANSWER_PART_COUNT_MAX = 500_000;

  private static final String NO_WRITES = "no-writes";

  /// The other flags concern eviction, replicas and Redis Cluster, and have no effect in Gamut.
  private static final Set<String> FLAGS =
      Set.of(NO_WRITES, "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

  private static final List<String> LOG_LEVELS = List.of("DEBUG", "VERBOSE", "NOTICE", "WARNING");

  private final Prototype code;

  /// From the shebang line; null if the script has none.
  private final @Nullable Set<String> flags;

  static {
    LuaLibrary.initialize();
  }

  private LuaScript(Prototype code, @Nullable Set<String> flags) {
    this.code = code;
    this.flags = flags;
  }

  /// Returns whether the script may call commands that write.
  ///
  /// @param isReadOnlyCall whether it was called by `EVAL_RO` or `EVALSHA_RO`
  boolean mayWrite(boolean isReadOnlyCall) {
    if (flags == null) {
      return !isReadOnlyCall;
    }
    boolean writes = !flags.contains(NO_WRITES);
    RedisError.require(
        !writes || !isReadOnlyCall, "Can not execute a script with write flag using *_ro command.");
    return writes;
  }

  private static @Nullable Set<String> flags(Bytes text) {
    if (text.length() < 2 || text.get(0) != '#' || text.get(1) != '!') {
      return null;
    }
    String source = text.toUtf8();
    RedisError.require(source.contains("\n"), "Invalid script shebang");
    List<String> words = List.of(source.substring(0, source.indexOf('\n')).split("\\s+"));
    RedisError.require(
        words.getFirst().equals("#!lua"),
        "Unexpected engine in script shebang: " + words.getFirst());
    Set<String> flags = new HashSet<>();
    for (String option : words.subList(1, words.size())) {
      RedisError.require(option.startsWith("flags="), "Unknown lua shebang option: " + option);
      String list = option.substring("flags=".length());
      for (String flag : list.isEmpty() ? List.<String>of() : List.of(list.split(",", -1))) {
        RedisError.require(FLAGS.contains(flag), "Unexpected flag in script shebang: " + flag);
        flags.add(flag);
      }
    }
    return flags;
  }

  static LuaScript compile(Bytes text) {
    Set<String> flags = flags(text);
    try {
      return new LuaScript(
          LuaC.instance.compile(
              new ByteArrayInputStream(text.array(), text.offset(), text.length()), "user_script"),
          flags);
    } catch (IOException | RuntimeException e) {
      throw RedisError.of("Error compiling script: " + e.getMessage());
    }
  }

  /// @param commands answers what the script calls
  /// @throws AttemptAborted if it takes too much
  Resp run(List<Bytes> keys, List<Bytes> arguments, Function<List<Bytes>, Resp> commands) {
    Prototype own = withOwnConstants(code);
    Set<String> missed = new LinkedHashSet<>();
    Globals globals = LuaLibrary.globals(missed::add);
    LuaBudget budget = new LuaBudget();
    globals.debuglib = budget;
    globals.set("KEYS", toLua(Resp.strings(Resp.Shape.ARRAY, keys)));
    globals.set("ARGV", toLua(Resp.strings(Resp.Shape.ARRAY, arguments)));
    Function<Varargs, Resp> call = in -> budget.ofCommand(() -> commands.apply(words(in)));
    globals.set("redis", redis(call));
    try {
      return new Answer().of(new LuaClosure(own, globals).invoke().arg1(), 0);
    } catch (LuaError e) {
      LuaValue thrown = e.getMessageObject();
      return thrown != null && thrown.istable() && thrown.rawget("err").isstring()
          ? new Resp.Fault(thrown.rawget("err").tojstring())
          : new Resp.Fault("ERR " + String.valueOf(e.getMessage()).strip() + hints(missed));
    } catch (StackOverflowError _) {
      throw new AttemptAborted("has too many nested calls");
    }
  }

  /// Copies a function and those within it for one run, because [LuaOperands] replaces constants.
  private static Prototype withOwnConstants(Prototype function) {
    Prototype copy = new Prototype();
    copy.k = function.k.clone();
    copy.p = Arrays.stream(function.p).map(LuaScript::withOwnConstants).toArray(Prototype[]::new);
    copy.code = function.code;
    copy.lineinfo = function.lineinfo;
    copy.locvars = function.locvars;
    copy.upvalues = function.upvalues;
    copy.source = function.source;
    copy.linedefined = function.linedefined;
    copy.lastlinedefined = function.lastlinedefined;
    copy.numparams = function.numparams;
    copy.is_vararg = function.is_vararg;
    copy.maxstacksize = function.maxstacksize;
    return copy;
  }

  private static String hints(Set<String> missed) {
    return missed.stream().map(name -> "; " + LuaLibrary.undefined(name)).collect(joining());
  }

  private static LuaValue redis(Function<Varargs, Resp> call) {
    LuaTable redis = new LuaTable();
    redis.set("pcall", LuaLibrary.function(in -> toLua(call.apply(in))));
    redis.set(
        "call",
        LuaLibrary.function(
            in -> {
              Resp answer = call.apply(in);
              if (answer instanceof Resp.Fault) {
                throw new LuaError(toLua(answer));
              }
              return toLua(answer);
            }));
    redis.set("error_reply", LuaLibrary.function("s", in -> tagged("err", in.checkjstring(1))));
    redis.set("status_reply", LuaLibrary.function("s", in -> tagged("ok", in.checkjstring(1))));
    redis.set(
        "sha1hex",
        LuaLibrary.function("s", in -> LuaValue.valueOf(Scripts.sha1(bytes(in.checkstring(1))))));
    redis.set("replicate_commands", LuaLibrary.function(_ -> LuaValue.TRUE));
    redis.set("log", LuaLibrary.function(_ -> LuaValue.NONE));
    LOG_LEVELS.forEach(level -> redis.set("LOG_" + level, LOG_LEVELS.indexOf(level)));
    return LuaLibrary.strict(redis, "redis.");
  }

  private static LuaValue tagged(String tag, String text) {
    return LuaValue.tableOf(new LuaValue[] {LuaValue.valueOf(tag), LuaValue.valueOf(text)});
  }

  private static Bytes bytes(LuaString text) {
    return Bytes.wrap(text.m_bytes, text.m_offset, text.m_length);
  }

  private static List<Bytes> words(Varargs in) {
    List<Bytes> words = new ArrayList<>();
    long size = 0;
    for (int i = 1; i <= Math.max(1, in.narg()); i++) {
      words.add(
          switch (in.arg(i)) {
            case LuaString text -> bytes(text);
            case LuaNumber number -> Bytes.utf8(Numbers.text(number.todouble()));
            default ->
                throw new LuaError("Lua redis lib command arguments must be strings or integers");
          });
      size += words.getLast().length();
    }
    LuaBudget.requireSize(size);
    return words;
  }

  /// As a client of RESP2 sees it.
  private static LuaValue toLua(Resp answer) {
    return switch (answer) {
      case Resp.Status(String text) -> tagged("ok", text);
      case Resp.Fault(String text) -> tagged("err", text);
      case Resp.Int(long value) -> LuaValue.valueOf((double) value);
      case Resp.Real(double value) -> LuaValue.valueOf(Numbers.text(value));
      case Resp.Bulk(Bytes bytes) ->
          LuaString.valueUsing(bytes.array(), bytes.offset(), bytes.length());
      case Resp.Nil _ -> LuaValue.FALSE;
      case Resp.Aggregate(_, List<Resp> parts) ->
          LuaValue.listOf(parts.stream().map(LuaScript::toLua).toArray(LuaValue[]::new));
    };
  }

  /// What a script returns. A table may hold itself, or another one many times.
  private static final class Answer {
    private int parts;
    private long lineSize;

    Resp of(LuaValue value, int depth) {
      if (depth > DEPTH_MAX || ++parts > ANSWER_PART_COUNT_MAX) {
        throw new AttemptAborted("returned too large a result");
      }
      return switch (value) {
        case LuaString text -> Resp.of(bytes(text));
        case LuaNumber number -> Resp.of(number.tolong());
        case LuaTable table -> ofTable(table, depth);
        default -> value.equals(LuaValue.TRUE) ? Resp.of(1) : Resp.NIL;
      };
    }

    /// Unlike other strings, these are copied.
    private String line(LuaValue text) {
      lineSize += text.checkstring().length();
      LuaBudget.requireSize(lineSize);
      return text.tojstring();
    }

    private Resp ofTable(LuaTable table, int depth) {
      if (table.rawget("err") instanceof LuaString) {
        return new Resp.Fault(line(table.rawget("err")));
      }
      if (table.rawget("ok") instanceof LuaString) {
        return new Resp.Status(line(table.rawget("ok")));
      }
      List<Resp> all = new ArrayList<>();
      for (int i = 1; !table.rawget(i).isnil(); i++) {
        all.add(of(table.rawget(i), depth + 1));
      }
      return Resp.array(all);
    }
  }
}

package dev.gamut.redis.lua;

import dev.gamut.base.Bytes;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.protocol.AttemptAborted;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Globals;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.compiler.LuaC;

/// A compiled Lua script. Immutable: several threads may run it concurrently.
public final class LuaScript {
  private static final String NO_WRITES = "no-writes";

  /// The other flags concern eviction, replicas and Redis Cluster, and have no effect in Gamut.
  private static final Set<String> FLAGS =
      Set.of(NO_WRITES, "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

  private final Bytes text;
  private final String name;

  private final Prototype code;

  /// From the shebang line; null if the script has none.
  private final @Nullable Set<String> flags;

  static {
    LuaLibrary.initialize();
  }

  private LuaScript(Bytes text, Prototype code, @Nullable Set<String> flags) {
    this.text = text;
    this.name = sha1(text);
    this.code = code;
    this.flags = flags;
  }

  /// Returns the source code.
  public Bytes text() {
    return text;
  }

  /// Returns the SHA-1 digest of the source code, by which `EVALSHA` names the script.
  public String name() {
    return name;
  }

  /// Returns a SHA-1 digest in hexadecimal.
  public static String sha1(Bytes text) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-1").digest(text.toByteArray()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-1", e);
    }
  }

  /// Returns whether the script may call commands that write.
  ///
  /// @param isReadOnlyCall whether it was called by `EVAL_RO` or `EVALSHA_RO`
  public boolean mayWrite(boolean isReadOnlyCall) {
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

  /// Compiles a script, or throws a [RedisError] that says why it is invalid.
  public static LuaScript compile(Bytes text) {
    Set<String> flags = flags(text);
    try {
      return new LuaScript(
          text.unshared(),
          LuaC.instance.compile(
              new ByteArrayInputStream(text.array(), text.offset(), text.length()), "user_script"),
          flags);
    } catch (IOException | RuntimeException e) {
      throw RedisError.of("Error compiling script: " + e.getMessage());
    }
  }

  /// Runs the script, and returns its result as a reply.
  ///
  /// @param commands executes what the script calls
  /// @throws AttemptAborted if it takes too much time or memory
  public Resp run(
      RedisKeyspace keyspace,
      List<Bytes> keys,
      List<Bytes> arguments,
      Function<List<Bytes>, Resp> commands) {
    Globals globals = LuaLibrary.globals(keyspace.random());
    LuaBudget budget = new LuaBudget(keyspace, globals);
    globals.debuglib = budget;
    LuaRedis redis = new LuaRedis(words -> budget.ofCommand(() -> commands.apply(words)));
    globals.rawset("KEYS", LuaRedis.strings(keys));
    globals.rawset("ARGV", LuaRedis.strings(arguments));
    globals.rawset("redis", redis.library());
    try {
      return redis.toReply(new LuaClosure(withOwnConstants(code), globals).invoke().arg1());
    } catch (LuaError e) {
      LuaValue thrown = e.getMessageObject();
      String message =
          thrown != null && thrown.istable() && thrown.rawget("err").isstring()
              ? thrown.rawget("err").tojstring()
              : "ERR " + LuaLibrary.message(e);
      return new Resp.Fault(message);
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
}

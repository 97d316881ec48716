package dev.gamut.redis.lua;

import dev.gamut.base.Bytes;
import dev.gamut.redis.protocol.AttemptAborted;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.redis.protocol.RespCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.luaj.vm2.LuaBoolean;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/// The `redis` library of one run of a script, and the conversions between replies and Lua values.
final class LuaRedis {
  private static final int DEPTH_MAX = 32;
  private static final int PART_COUNT_MAX = 500_000;
  private static final List<String> LOG_LEVELS = List.of("DEBUG", "VERBOSE", "NOTICE", "WARNING");
  private static final List<String> REPLICATION_MODES = List.of("NONE", "AOF", "REPLICA", "ALL");

  private final Function<List<Bytes>, Resp> commands;

  /// The protocol version in which the script sees replies.
  private boolean isResp3;

  /// Of the result so far. A table may contain itself, or another one many times.
  private int parts;

  private long lineSize;
  private long bulkSize;

  LuaRedis(Function<List<Bytes>, Resp> commands) {
    this.commands = commands;
  }

  LuaValue library() {
    LuaTable redis = new LuaTable();
    redis.set("pcall", LuaLibrary.function(in -> toLua(commands.apply(words(in)))));
    redis.set("call", LuaLibrary.function(this::call));
    redis.set("error_reply", LuaLibrary.function("s", LuaRedis::errorReply));
    redis.set("status_reply", LuaLibrary.function("s", in -> tagged("ok", in.checkstring(1))));
    redis.set("sha1hex", LuaLibrary.function("s", LuaRedis::sha1));
    redis.set("setresp", LuaLibrary.function("i", this::setProtocol));
    redis.set("replicate_commands", LuaLibrary.function(_ -> LuaValue.TRUE));
    redis.set("set_repl", LuaLibrary.function("i", LuaRedis::setReplication));
    redis.set("log", LuaLibrary.function(_ -> LuaValue.NONE));
    redis.set("REDIS_VERSION", "7.0.15");
    redis.set("REDIS_VERSION_NUM", 0x07_00_0f);
    for (int i = 0; i < LOG_LEVELS.size(); i++) {
      redis.set("LOG_" + LOG_LEVELS.get(i), i);
      redis.set("REPL_" + REPLICATION_MODES.get(i), i);
    }
    return redis;
  }

  private LuaValue call(Varargs in) {
    Resp reply = commands.apply(words(in));
    if (reply instanceof Resp.Fault) {
      throw new LuaError(toLua(reply));
    }
    return toLua(reply);
  }

  private static LuaValue errorReply(Varargs in) {
    String text = in.checkjstring(1).replaceFirst("^-", "");
    return tagged("err", LuaValue.valueOf(text.contains(" ") ? text : "ERR " + text));
  }

  private static LuaValue sha1(Varargs in) {
    if (in.narg() != 1) {
      throw new LuaError("wrong number of arguments");
    }
    return LuaValue.valueOf(LuaScript.sha1(bytes(in.checkstring(1))));
  }

  private LuaValue setProtocol(Varargs in) {
    int version = in.checkint(1);
    if (version != 2 && version != 3) {
      throw new LuaError("RESP version must be 2 or 3.");
    }
    isResp3 = version == 3;
    return LuaValue.NONE;
  }

  private static LuaValue setReplication(Varargs in) {
    if (in.checkint(1) != REPLICATION_MODES.indexOf("ALL")) {
      throw new LuaError("Gamut replicates every write, so only redis.REPL_ALL is supported");
    }
    return LuaValue.NONE;
  }

  private static LuaValue tagged(String tag, LuaValue value) {
    return LuaValue.tableOf(new LuaValue[] {LuaValue.valueOf(tag), value});
  }

  static Bytes bytes(LuaString text) {
    return Bytes.wrap(text.m_bytes, text.m_offset, text.m_length);
  }

  /// Outside the script, a string counts with its length, so it must not retain a larger array.
  private static Bytes detached(LuaString text) {
    return text.m_length == text.m_bytes.length ? bytes(text) : bytes(text).copy();
  }

  static LuaString string(Bytes bytes) {
    return LuaString.valueUsing(bytes.array(), bytes.offset(), bytes.length());
  }

  static LuaValue strings(List<Bytes> all) {
    return LuaValue.listOf(all.stream().map(LuaRedis::string).toArray(LuaValue[]::new));
  }

  private static List<Bytes> words(Varargs in) {
    if (in.narg() == 0) {
      throw new LuaError("Please specify at least one argument for this redis lib call");
    }
    List<Bytes> words = new ArrayList<>(in.narg());
    long size = 0;
    for (int i = 1; i <= in.narg(); i++) {
      words.add(
          switch (in.arg(i)) {
            case LuaString text -> detached(text);
            case LuaNumber number -> Bytes.utf8(RedisNumbers.text(number.todouble()));
            default ->
                throw new LuaError("Lua redis lib command arguments must be strings or integers");
          });
      size += words.getLast().length();
      if (size > LuaBudget.STRING_SIZE_MAX) {
        throw new AttemptAborted("passed more than 4 MiB of arguments to one command");
      }
    }
    return words;
  }

  private LuaValue toLua(Resp reply) {
    return switch (reply) {
      case Resp.Status(String text) -> tagged("ok", LuaValue.valueOf(text));
      case Resp.Fault(String text) -> tagged("err", LuaValue.valueOf(text));
      case Resp.Int(long value) -> LuaValue.valueOf((double) value);
      case Resp.Real(double value) ->
          isResp3
              ? tagged("double", LuaValue.valueOf(value))
              : LuaValue.valueOf(RedisNumbers.text(value));
      case Resp.Bool(boolean value) ->
          isResp3 ? LuaValue.valueOf(value) : LuaValue.valueOf(value ? 1 : 0);
      case Resp.Bulk(Bytes bytes) -> string(bytes);
      case Resp.Nil _ -> isResp3 ? LuaValue.NIL : LuaValue.FALSE;
      case Resp.Aggregate(Resp.Shape shape, List<Resp> all) -> toLua(shape, all);
    };
  }

  private LuaValue toLua(Resp.Shape shape, List<Resp> all) {
    LuaTable table = new LuaTable();
    if (isResp3 && shape == Resp.Shape.SET) {
      all.forEach(member -> table.set(toLua(member), LuaValue.TRUE));
      return tagged("set", table);
    }
    if (isResp3 && (shape == Resp.Shape.MAP || shape == Resp.Shape.KEYED)) {
      for (int i = 0; i < all.size(); i += 2) {
        table.set(toLua(all.get(i)), toLua(all.get(i + 1)));
      }
      return tagged("map", table);
    }
    int step = shape == Resp.Shape.KEYED || (isResp3 && shape == Resp.Shape.PAIRS) ? 2 : 1;
    table.presize(all.size() / step);
    for (int i = 0; i < all.size(); i += step) {
      table.rawset(
          i / step + 1,
          step == 1 ? toLua(all.get(i)) : toLua(Resp.Shape.ARRAY, all.subList(i, i + 2)));
    }
    return table;
  }

  /// Converts what a script returns.
  Resp toReply(LuaValue value) {
    return toReply(value, 0);
  }

  private Resp toReply(LuaValue value, int depth) {
    if (depth > DEPTH_MAX || ++parts > PART_COUNT_MAX) {
      throw new AttemptAborted("returned too large a result");
    }
    return switch (value) {
      case LuaString text -> bulk(text);
      case LuaNumber number -> Resp.of(number.tolong());
      case LuaTable table -> toReply(table, depth);
      case LuaBoolean flag when isResp3 -> new Resp.Bool(flag.toboolean());
      default -> value.equals(LuaValue.TRUE) ? Resp.of(1) : Resp.NIL;
    };
  }

  /// A result can repeat a string any number of times. Copying ends once it is too large to send.
  private Resp bulk(LuaString text) {
    bulkSize += text.length();
    return Resp.of(bulkSize > RespCodec.REPLY_SIZE_MAX ? bytes(text) : detached(text));
  }

  /// Unlike other strings, these are always copied.
  private String line(LuaString text) {
    lineSize += text.length();
    LuaBudget.requireSize(lineSize);
    return text.tojstring();
  }

  private Resp toReply(LuaTable table, int depth) {
    if (table.rawget("err") instanceof LuaString text) {
      return new Resp.Fault(line(text));
    }
    if (table.rawget("ok") instanceof LuaString text) {
      return new Resp.Status(line(text));
    }
    if (table.rawget("big_number") instanceof LuaString text) {
      return bulk(text);
    }
    if (table.rawget("verbatim_string") instanceof LuaTable verbatim
        && verbatim.rawget("string") instanceof LuaString text) {
      return bulk(text);
    }
    if (table.rawget("double") instanceof LuaNumber number) {
      return new Resp.Real(number.todouble());
    }
    List<Resp> all = new ArrayList<>();
    if (table.rawget("map") instanceof LuaTable map) {
      for (LuaValue key : map.keys()) {
        all.add(toReply(key, depth + 1));
        all.add(toReply(map.rawget(key), depth + 1));
      }
      return Resp.map(all);
    }
    if (table.rawget("set") instanceof LuaTable set) {
      for (LuaValue key : set.keys()) {
        all.add(toReply(key, depth + 1));
      }
      return new Resp.Aggregate(Resp.Shape.SET, all);
    }
    for (int i = 1; !table.rawget(i).isnil(); i++) {
      all.add(toReply(table.rawget(i), depth + 1));
    }
    return Resp.array(all);
  }
}

package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.model.Value;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.ListValue;
import dev.gamut.redis.data.RedisItemFormat;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.RedisValue;
import dev.gamut.redis.data.SortedSetValue;
import dev.gamut.redis.data.StreamValue;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.redis.protocol.Resp;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Commands for keys of any type, and for their ends.
final class KeyCommands {
  private KeyCommands() {}

  static void addTo(RedisCommandTable table) {
    table.write("del", -2, Keys.ALL, (keys, in) -> count(in.rest(), keys::delete));
    table.write("unlink", -2, Keys.ALL, (keys, in) -> count(in.rest(), keys::delete));
    table.read(
        "exists", -2, Keys.ALL, (keys, in) -> count(in.rest(), key -> keys.slot(key).exists()));
    table.read(
        "touch", -2, Keys.ALL, (keys, in) -> count(in.rest(), key -> keys.slot(key).exists()));
    table.read("type", 2, Keys.ONE, KeyCommands::type);
    table.read("object", 3, Keys.SECOND, KeyCommands::encoding);
    table.read("memory", -2, Keys.SECOND, KeyCommands::size);
    table.write("rename", 3, Keys.TWO, (keys, in) -> rename(keys, in, true) ? Resp.OK : Resp.NIL);
    table.write("renamenx", 3, Keys.TWO, (keys, in) -> Resp.of(rename(keys, in, false)));
    table.write("copy", -3, Keys.TWO, KeyCommands::copy);
    table.write("expire", -3, Keys.ONE, (keys, in) -> expire(keys, in, RedisExpiryOption.EX));
    table.write("pexpire", -3, Keys.ONE, (keys, in) -> expire(keys, in, RedisExpiryOption.PX));
    table.write("expireat", -3, Keys.ONE, (keys, in) -> expire(keys, in, RedisExpiryOption.EXAT));
    table.write("pexpireat", -3, Keys.ONE, (keys, in) -> expire(keys, in, RedisExpiryOption.PXAT));
    table.write("persist", 2, Keys.ONE, (keys, in) -> Resp.of(keys.persist(in.next())));
    table.read("ttl", 2, Keys.ONE, (keys, in) -> end(keys, in.next(), RedisExpiryOption.EX));
    table.read("pttl", 2, Keys.ONE, (keys, in) -> end(keys, in.next(), RedisExpiryOption.PX));
    table.read(
        "expiretime", 2, Keys.ONE, (keys, in) -> end(keys, in.next(), RedisExpiryOption.EXAT));
    table.read(
        "pexpiretime", 2, Keys.ONE, (keys, in) -> end(keys, in.next(), RedisExpiryOption.PXAT));
  }

  /// For how many words something was done, or holds.
  static Resp count(List<Bytes> words, Predicate<Bytes> counts) {
    long count = 0;
    for (Bytes word : words) {
      count += counts.test(word) ? 1 : 0;
    }
    return Resp.of(count);
  }

  private static Resp type(RedisKeyspace keys, RedisArguments in) {
    RedisValue value = keys.get(in.next());
    return new Resp.Status(value == null ? "none" : value.type());
  }

  /// Each type has one form here: the names are those of the general forms in Redis.
  private static Resp encoding(RedisKeyspace keys, RedisArguments in) {
    if (in.take("refcount")) {
      return keys.slot(in.next()).exists() ? Resp.of(1) : Resp.NIL;
    }
    if (!in.take("encoding")) {
      throw UnsupportedCommands.subcommand("object", in.nextWord());
    }
    return switch (keys.get(in.next())) {
      case null -> Resp.NIL;
      case RedisValue.Scalar(Value held) ->
          Resp.text(RedisNumbers.integerOrNull(held.bytes()) == null ? "raw" : "int");
      case RedisValue.Hash _, RedisValue.Members _ -> Resp.text("hashtable");
      case SortedSetValue _ -> Resp.text("skiplist");
      case ListValue _ -> Resp.text("quicklist");
      case StreamValue _ -> Resp.text("stream");
    };
  }

  /// Bytes of the key and its item before compression, without the elements of a large collection.
  private static Resp size(RedisKeyspace keys, RedisArguments in) {
    if (!in.take("usage")) {
      throw UnsupportedCommands.subcommand("memory", in.nextWord());
    }
    Bytes key = in.next();
    RedisValue value = keys.get(key);
    return value == null ? Resp.NIL : Resp.of((long) key.length() + RedisItemFormat.sizeOf(value));
  }

  private static boolean rename(RedisKeyspace keys, RedisArguments in, boolean replaces) {
    Bytes from = in.next();
    Bytes to = in.next();
    RedisError.require(keys.get(from) != null, "no such key");
    if (from.equals(to)) {
      return replaces;
    }
    return transfer(keys, from, to, replaces, value -> value) && keys.delete(from);
  }

  private static Resp copy(RedisKeyspace keys, RedisArguments in) {
    Bytes from = in.next();
    Bytes to = in.next();
    boolean replaces = in.take("replace");
    RedisError.require(
        !in.take("db"),
        "COPY between databases is not supported in Gamut: read the key from one and write"
            + " it to the other");
    in.end();
    RedisError.require(!from.equals(to), "source and destination objects are the same");
    return Resp.of(transfer(keys, from, to, replaces, keys::copyOf));
  }

  private static boolean transfer(
      RedisKeyspace keys, Bytes from, Bytes to, boolean replaces, UnaryOperator<RedisValue> how) {
    RedisValue value = keys.get(from);
    if (value == null || (!replaces && keys.get(to) != null)) {
      return false;
    }
    if (value.elements() != null) {
      keys.requireExecutor("moving or copying a large collection");
    }
    // Reading the old value lets its elements be deleted at once.
    var _ = keys.slot(to).exists();
    keys.slot(to).replace(how.apply(value), keys.slot(from).deadline());
    return true;
  }

  private static Resp expire(RedisKeyspace keys, RedisArguments in, RedisExpiryOption expiry) {
    Bytes key = in.next();
    Bytes time = in.next();
    Set<String> flags = expiryFlags(in);
    long wanted = expiry.deadline(RedisNumbers.integer(time, RedisNumbers.NO_INTEGER), keys, in);
    RedisValue value = keys.get(key);
    long now = keys.slot(key).deadline();
    boolean isLeft =
        value == null
            || (flags.contains("nx") && now != 0)
            || (flags.contains("xx") && now == 0)
            || (flags.contains("gt") && (now == 0 || wanted <= now))
            || (flags.contains("lt") && now != 0 && wanted >= now);
    if (!isLeft) {
      keys.replace(key, value, wanted);
    }
    return Resp.of(!isLeft);
  }

  private static Set<String> expiryFlags(RedisArguments in) {
    Set<String> flags = new HashSet<>();
    for (Bytes option : in.rest()) {
      String flag = RedisArguments.word(option);
      RedisError.require(
          List.of("nx", "xx", "gt", "lt").contains(flag), "Unsupported option " + option);
      flags.add(flag);
    }
    RedisError.require(
        !flags.contains("nx") || flags.size() == 1,
        "NX and XX, GT or LT options at the same time are not compatible");
    RedisError.require(
        !flags.containsAll(List.of("gt", "lt")),
        "GT and LT options at the same time are not compatible");
    return flags;
  }

  private static Resp end(RedisKeyspace keys, Bytes key, RedisExpiryOption form) {
    if (!keys.slot(key).exists()) {
      return Resp.of(-2);
    }
    long deadline = keys.slot(key).deadline();
    return Resp.of(deadline == 0 ? -1 : form.of(deadline, keys.nowMillis()));
  }
}

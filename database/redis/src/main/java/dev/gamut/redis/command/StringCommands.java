package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.model.Value;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.RedisValue;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.redis.protocol.Resp;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Commands for whole strings, and for numbers.
final class StringCommands {
  private StringCommands() {}

  static void addTo(RedisCommandTable table) {
    table.read("get", 2, Keys.ONE, (keys, in) -> Resp.of(keys.string(in.next())));
    table.read("mget", -2, Keys.ALL, StringCommands::getMany);
    table.write("set", -3, Keys.ONE, StringCommands::set);
    table.write("setex", 4, Keys.ONE, (keys, in) -> setExpiring(keys, in, RedisExpiryOption.EX));
    table.write("psetex", 4, Keys.ONE, (keys, in) -> setExpiring(keys, in, RedisExpiryOption.PX));
    table.write("setnx", 3, Keys.ONE, (keys, in) -> Resp.of(setMany(keys, in, true)));
    table.write("msetnx", -3, Keys.PAIRS, (keys, in) -> Resp.of(setMany(keys, in, true)));
    table.write(
        "mset", -3, Keys.PAIRS, (keys, in) -> setMany(keys, in, false) ? Resp.OK : Resp.NIL);
    table.write("getset", 3, Keys.ONE, StringCommands::getAndSet);
    table.write("getdel", 2, Keys.ONE, StringCommands::getAndDelete);
    table.write("getex", -2, Keys.ONE, StringCommands::getAndExpire);
    table.write("incr", 2, Keys.ONE, (keys, in) -> add(keys, in.next(), 1));
    table.write("decr", 2, Keys.ONE, (keys, in) -> add(keys, in.next(), -1));
    table.write("incrby", 3, Keys.ONE, (keys, in) -> add(keys, in.next(), in.nextInteger()));
    table.write(
        "decrby", 3, Keys.ONE, (keys, in) -> add(keys, in.next(), negated(in.nextInteger())));
    table.write("incrbyfloat", 3, Keys.ONE, StringCommands::addDecimal);
  }

  private static Resp getMany(RedisKeyspace keys, RedisArguments in) {
    return Resp.array(
        in.rest().stream()
            .map(
                key ->
                    keys.get(key) instanceof RedisValue.Scalar(Value held)
                        ? Resp.of(held.bytes())
                        : Resp.NIL)
            .toList());
  }

  /// The options of `SET` and `GETEX`.
  private static final class Options {
    private final Set<String> flags = new HashSet<>();
    private @Nullable RedisExpiryOption expiry;
    private Bytes time = Bytes.EMPTY;

    /// @param noExpiry the flag that does not go with a time
    Options(RedisArguments in, String noExpiry, List<String> others) {
      while (in.hasNext()) {
        String option = in.nextWord();
        RedisExpiryOption named = RedisExpiryOption.named(option);
        if (named == null) {
          RedisError.requireSyntax(option.equals(noExpiry) || others.contains(option));
          flags.add(option);
        } else {
          RedisError.requireSyntax(expiry == null || expiry == named);
          expiry = named;
          time = in.next();
        }
      }
      RedisError.requireSyntax(!(has("nx") && has("xx")) && !(has(noExpiry) && expiry != null));
    }

    boolean has(String flag) {
      return flags.contains(flag);
    }

    /// 0 for none.
    long deadline(RedisKeyspace keys, RedisArguments in) {
      return expiry == null ? 0 : expiry.positiveDeadline(time, keys, in);
    }
  }

  private static Resp set(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    RedisValue value = RedisValue.Scalar.of(in.next());
    Options options = new Options(in, "keepttl", List.of("nx", "xx", "get"));
    long deadline = options.deadline(keys, in);
    Resp answer = options.has("get") ? Resp.of(keys.string(key)) : Resp.OK;
    if ((options.has("nx") && keys.get(key) != null)
        || (options.has("xx") && keys.get(key) == null)) {
      return options.has("get") ? answer : Resp.NIL;
    }
    if (options.has("keepttl")) {
      keys.update(key, value);
    } else if (deadline == 0) {
      keys.replace(key, value);
    } else {
      keys.replace(key, value, deadline);
    }
    return answer;
  }

  private static Resp setExpiring(RedisKeyspace keys, RedisArguments in, RedisExpiryOption expiry) {
    Bytes key = in.next();
    long deadline = expiry.positiveDeadline(in.next(), keys, in);
    keys.replace(key, RedisValue.Scalar.of(in.next()), deadline);
    return Resp.OK;
  }

  /// Whether they were set.
  private static boolean setMany(RedisKeyspace keys, RedisArguments in, boolean ifAbsent) {
    in.requirePairs();
    List<Bytes> pairs = in.rest();
    for (int i = 0; ifAbsent && i < pairs.size(); i += 2) {
      if (keys.get(pairs.get(i)) != null) {
        return false;
      }
    }
    for (int i = 0; i < pairs.size(); i += 2) {
      keys.replace(pairs.get(i), RedisValue.Scalar.of(pairs.get(i + 1)));
    }
    return true;
  }

  private static Resp getAndSet(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    Bytes old = keys.string(key);
    keys.replace(key, RedisValue.Scalar.of(in.next()));
    return Resp.of(old);
  }

  private static Resp getAndDelete(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    Bytes old = keys.string(key);
    keys.delete(key);
    return Resp.of(old);
  }

  private static Resp getAndExpire(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    Options options = new Options(in, "persist", List.of());
    Bytes held = keys.string(key);
    long deadline = held == null ? 0 : options.deadline(keys, in);
    if (deadline != 0) {
      keys.replace(key, keys.get(key), deadline);
    } else if (options.has("persist")) {
      keys.persist(key);
    }
    return Resp.of(held);
  }

  private static long negated(long amount) {
    RedisError.require(amount != Long.MIN_VALUE, "decrement would overflow");
    return -amount;
  }

  private static Resp add(RedisKeyspace keys, Bytes key, long amount) {
    Bytes held = keys.string(key);
    long sum =
        RedisNumbers.sum(
            held == null ? 0 : RedisNumbers.integer(held, RedisNumbers.NO_INTEGER), amount);
    keys.update(key, RedisNumbers.bytes(sum));
    return Resp.of(sum);
  }

  private static Resp addDecimal(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    Bytes held = keys.string(key);
    BigDecimal before =
        held == null ? BigDecimal.ZERO : RedisNumbers.decimal(held, RedisNumbers.NO_FLOAT);
    Bytes sum = RedisNumbers.sum(before, RedisNumbers.decimal(in.next(), RedisNumbers.NO_FLOAT));
    keys.update(key, sum);
    return Resp.of(sum);
  }
}

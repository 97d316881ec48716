package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.RedisDictionary;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.RedisValue;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.redis.protocol.Resp;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Commands for hashes.
final class HashCommands {
  private HashCommands() {}

  static void addTo(RedisCommandTable table) {
    table.write("hset", -4, Keys.ONE, (keys, in) -> Resp.of(set(keys, in)));
    table.write("hmset", -4, Keys.ONE, HashCommands::setMany);
    table.write("hsetnx", 4, Keys.ONE, HashCommands::setIfAbsent);
    table.write("hdel", -3, Keys.ONE, HashCommands::delete);
    table.write("hincrby", 4, Keys.ONE, HashCommands::add);
    table.write("hincrbyfloat", 4, Keys.ONE, HashCommands::addDecimal);
    table.read("hget", 3, Keys.ONE, (keys, in) -> Resp.of(fields(keys, in).get(in.next())));
    table.read("hmget", -3, Keys.ONE, HashCommands::getMany);
    table.read("hlen", 2, Keys.ONE, (keys, in) -> Resp.of(fields(keys, in).size()));
    table.read("hexists", 3, Keys.ONE, (keys, in) -> Resp.of(fields(keys, in).contains(in.next())));
    table.read(
        "hstrlen",
        3,
        Keys.ONE,
        (keys, in) ->
            Resp.of(
                Objects.requireNonNullElse(fields(keys, in).get(in.next()), Bytes.EMPTY).length()));
    table.read(
        "hkeys",
        2,
        Keys.ONE,
        (keys, in) -> Resp.strings(Resp.Shape.ARRAY, fields(keys, in).fields()));
    table.read(
        "hvals",
        2,
        Keys.ONE,
        (keys, in) ->
            Resp.strings(
                Resp.Shape.ARRAY,
                fields(keys, in).entries().stream().map(Map.Entry::getValue).toList()));
    table.read(
        "hgetall", 2, Keys.ONE, (keys, in) -> pairs(Resp.Shape.MAP, fields(keys, in).entries()));
    table.read("hrandfield", -2, Keys.ONE, HashCommands::pick);
    table.read("hscan", -3, Keys.ONE, HashCommands::scan);
  }

  private static RedisDictionary fields(RedisKeyspace keys, RedisArguments in) {
    return keys.hash(in.next()).fields();
  }

  private static Resp pairs(Resp.Shape shape, Collection<Map.Entry<Bytes, Bytes>> fields) {
    return Resp.strings(
        shape, fields.stream().flatMap(each -> Stream.of(each.getKey(), each.getValue())).toList());
  }

  /// Returns how many fields are new.
  private static long set(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    in.requirePairs();
    RedisValue.Hash hash = keys.hash(key);
    long before = hash.size();
    List<Bytes> pairs = in.rest();
    hash.fields()
        .prefetch(IntStream.range(0, pairs.size() / 2).mapToObj(i -> pairs.get(2 * i)).toList());
    for (int i = 0; i < pairs.size(); i += 2) {
      hash.fields().put(pairs.get(i), pairs.get(i + 1));
    }
    keys.update(key, hash);
    return hash.fields().size() - before;
  }

  private static Resp setMany(RedisKeyspace keys, RedisArguments in) {
    var _ = set(keys, in);
    return Resp.OK;
  }

  private static Resp setIfAbsent(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    RedisValue.Hash hash = keys.hash(key);
    Bytes field = in.next();
    boolean isNew = !hash.fields().contains(field);
    if (isNew) {
      hash.fields().put(field, in.next());
      keys.update(key, hash);
    }
    return Resp.of(isNew);
  }

  private static Resp delete(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    RedisValue.Hash hash = keys.hash(key);
    long before = hash.size();
    List<Bytes> fields = in.rest();
    hash.fields().prefetch(fields);
    fields.forEach(hash.fields()::remove);
    if (hash.fields().size() < before) {
      keys.update(key, hash);
    }
    return Resp.of(before - hash.fields().size());
  }

  private static Resp add(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    Bytes field = in.next();
    long amount = in.nextInteger();
    RedisValue.Hash hash = keys.hash(key);
    Bytes held = hash.fields().get(field);
    long sum =
        RedisNumbers.sum(
            held == null ? 0 : RedisNumbers.integer(held, "hash value is not an integer"), amount);
    hash.fields().put(field, RedisNumbers.bytes(sum));
    keys.update(key, hash);
    return Resp.of(sum);
  }

  private static Resp addDecimal(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    Bytes field = in.next();
    Bytes said = in.next();
    RedisError.require(
        Double.isFinite(RedisNumbers.real(said, RedisNumbers.NO_FLOAT)),
        "value is NaN or Infinity");
    BigDecimal amount = RedisNumbers.decimal(said, RedisNumbers.NO_FLOAT);
    RedisValue.Hash hash = keys.hash(key);
    Bytes held = hash.fields().get(field);
    Bytes sum =
        RedisNumbers.sum(
            held == null
                ? BigDecimal.ZERO
                : RedisNumbers.decimal(held, "hash value is not a float"),
            amount);
    hash.fields().put(field, sum);
    keys.update(key, hash);
    return Resp.of(sum);
  }

  private static Resp getMany(RedisKeyspace keys, RedisArguments in) {
    RedisDictionary fields = fields(keys, in);
    List<Bytes> wanted = in.rest();
    fields.prefetch(wanted);
    return Resp.array(wanted.stream().map(field -> Resp.of(fields.get(field))).toList());
  }

  private static Resp pick(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    if (!in.hasNext()) {
      return RandomElementSelector.one(keys, keys.hash(key).fields());
    }
    long count = RandomElementSelector.count(in);
    boolean withValues = in.take("withvalues");
    in.end();
    List<Map.Entry<Bytes, Bytes>> picked =
        RandomElementSelector.of(keys, keys.hash(key).fields(), count);
    return withValues
        ? pairs(Resp.Shape.PAIRS, picked)
        : Resp.strings(Resp.Shape.ARRAY, picked.stream().map(Map.Entry::getKey).toList());
  }

  private static Resp scan(RedisKeyspace keys, RedisArguments in) {
    RedisDictionary fields = fields(keys, in);
    return ScanOptions.read(in).scan(fields::scan, true);
  }
}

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
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Commands for sets.
final class SetCommands {
  /// The default of `set-max-intset-entries` in Redis.
  private static final int SORTED_COUNT_MAX = 512;

  private SetCommands() {}

  /// Computes members from sets.
  private interface Operator {
    Collection<Bytes> apply(List<RedisDictionary> sets);
  }

  static void addTo(RedisCommandTable table) {
    table.write("sadd", -3, Keys.ONE, (keys, in) -> change(keys, in, true));
    table.write("srem", -3, Keys.ONE, (keys, in) -> change(keys, in, false));
    table.write("spop", -2, Keys.ONE, SetCommands::pop);
    table.write("smove", 4, Keys.TWO, SetCommands::move);
    table.read("smembers", 2, Keys.ONE, (keys, in) -> reply(members(keys, in).fields()));
    table.read("scard", 2, Keys.ONE, (keys, in) -> Resp.of(members(keys, in).size()));
    table.read(
        "sismember", 3, Keys.ONE, (keys, in) -> Resp.of(members(keys, in).contains(in.next())));
    table.read("smismember", -3, Keys.ONE, SetCommands::containsEach);
    table.read("srandmember", -2, Keys.ONE, SetCommands::pick);
    table.read("sscan", -3, Keys.ONE, SetCommands::scan);
    table.read("sintercard", -3, Keys.COUNTED, SetCommands::countCommon);
    addOperator(table, "sinter", SetCommands::intersection);
    addOperator(table, "sunion", SetCommands::union);
    addOperator(
        table, "sdiff", sets -> filter(sets.getFirst(), sets.subList(1, sets.size()), false));
  }

  private static void addOperator(RedisCommandTable table, String name, Operator operator) {
    table.read(name, -2, Keys.ALL, (keys, in) -> reply(operator.apply(sets(keys, in.rest()))));
    table.write(
        name + "store",
        -3,
        Keys.ALL,
        (keys, in) -> {
          Bytes destination = in.next();
          Collection<Bytes> members = operator.apply(sets(keys, in.rest()));
          keys.replace(destination, RedisValue.Members.of(members));
          return Resp.of(members.size());
        });
  }

  private static Resp reply(Collection<Bytes> members) {
    return Resp.strings(Resp.Shape.SET, inReplyOrder(members));
  }

  /// Sorts a small set of integers, as Redis does.
  private static Collection<Bytes> inReplyOrder(Collection<Bytes> members) {
    if (members.size() > SORTED_COUNT_MAX) {
      return members;
    }
    Map<Long, Bytes> sorted = new TreeMap<>();
    for (Bytes member : members) {
      Long number = RedisNumbers.integerOrNull(member);
      if (number == null) {
        return members;
      }
      sorted.put(number, member);
    }
    return sorted.values();
  }

  private static RedisDictionary.Page inReplyOrder(RedisDictionary.Page page) {
    List<Bytes> members = page.entries().stream().map(Map.Entry::getKey).toList();
    return new RedisDictionary.Page(
        inReplyOrder(members).stream().map(each -> Map.entry(each, Bytes.EMPTY)).toList(),
        page.cursor());
  }

  private static List<RedisDictionary> sets(RedisKeyspace keys, List<Bytes> names) {
    return names.stream().map(name -> keys.set(name).members()).toList();
  }

  private static Collection<Bytes> union(List<RedisDictionary> sets) {
    Set<Bytes> members = new LinkedHashSet<>();
    sets.stream().distinct().forEach(set -> members.addAll(set.fields()));
    return members;
  }

  private static Collection<Bytes> intersection(List<RedisDictionary> sets) {
    RedisDictionary smallest =
        Collections.min(sets, Comparator.comparingLong(RedisDictionary::size));
    return filter(smallest, sets.stream().filter(set -> !set.equals(smallest)).toList(), true);
  }

  /// Returns the members of one set that all others have, or that none has.
  private static List<Bytes> filter(
      RedisDictionary first, List<RedisDictionary> others, boolean areCommon) {
    List<Bytes> members = new ArrayList<>(first.fields());
    for (RedisDictionary other : new LinkedHashSet<>(others)) {
      other.prefetch(members);
      members.removeIf(member -> other.contains(member) != areCommon);
    }
    return members;
  }

  private static RedisDictionary members(RedisKeyspace keys, RedisArguments in) {
    return keys.set(in.next()).members();
  }

  private static Resp change(RedisKeyspace keys, RedisArguments in, boolean adds) {
    Bytes key = in.next();
    RedisValue.Members set = keys.set(key);
    long before = set.size();
    List<Bytes> members = in.rest();
    set.members().prefetch(members);
    for (Bytes member : members) {
      if (!adds) {
        set.members().remove(member);
      } else if (!set.members().contains(member)) {
        set.members().put(member, Bytes.EMPTY);
      }
    }
    if (set.size() != before) {
      keys.update(key, set);
    }
    return Resp.of(Math.abs(set.size() - before));
  }

  private static List<Bytes> picks(RedisKeyspace keys, RedisValue.Members set, long count) {
    return RandomElementSelector.of(keys, set.members(), count).stream()
        .map(Map.Entry::getKey)
        .toList();
  }

  private static Resp pop(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    boolean isCounted = in.hasNext();
    long count = isCounted ? in.nextAtLeast(0, "value is out of range, must be positive") : 1;
    in.end();
    RedisValue.Members set = keys.set(key);
    List<Bytes> picked = picks(keys, set, count);
    if (!picked.isEmpty()) {
      set.members().prefetch(picked);
      picked.forEach(set.members()::remove);
      keys.update(key, set);
    }
    return isCounted
        ? Resp.strings(Resp.Shape.SET, picked)
        : Resp.of(picked.isEmpty() ? null : picked.getFirst());
  }

  private static Resp move(RedisKeyspace keys, RedisArguments in) {
    Bytes from = in.next();
    Bytes to = in.next();
    Bytes member = in.next();
    RedisValue.Members source = keys.set(from);
    if (source.isEmpty()) {
      return Resp.of(false);
    }
    RedisValue.Members destination = keys.set(to);
    boolean isThere = source.members().contains(member);
    if (isThere && !from.equals(to)) {
      source.members().remove(member);
      keys.update(from, source);
      if (!destination.members().contains(member)) {
        destination.members().put(member, Bytes.EMPTY);
        keys.update(to, destination);
      }
    }
    return Resp.of(isThere);
  }

  private static Resp containsEach(RedisKeyspace keys, RedisArguments in) {
    RedisDictionary members = members(keys, in);
    List<Bytes> wanted = in.rest();
    members.prefetch(wanted);
    return Resp.array(wanted.stream().map(each -> Resp.of(members.contains(each))).toList());
  }

  private static Resp pick(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    if (!in.hasNext()) {
      return RandomElementSelector.one(keys, keys.set(key).members());
    }
    long count = RandomElementSelector.count(in);
    in.end();
    return Resp.strings(Resp.Shape.ARRAY, picks(keys, keys.set(key), count));
  }

  private static Resp scan(RedisKeyspace keys, RedisArguments in) {
    RedisDictionary members = members(keys, in);
    return ScanOptions.read(in)
        .scan((cursor, count) -> inReplyOrder(members.scan(cursor, count)), false);
  }

  private static Resp countCommon(RedisKeyspace keys, RedisArguments in) {
    long count = in.nextAtLeast(1, "numkeys should be greater than 0");
    RedisError.require(count <= in.left(), "Number of keys can't be greater than number of args");
    List<Bytes> names = in.next(count);
    long limit = limit(in);
    return Resp.of(Math.min(limit, intersection(sets(keys, names)).size()));
  }

  /// Reads the end of `SINTERCARD` and `ZINTERCARD`.
  static long limit(RedisArguments in) {
    long limit = 0;
    while (in.take("limit")) {
      limit = in.nextAtLeast(0, "LIMIT can't be negative");
    }
    in.end();
    return limit == 0 ? Long.MAX_VALUE : limit;
  }
}

package dev.gamut.redis.command;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.ListValue;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.List;

/// The non-blocking commands for lists.
final class ListCommands {
  /// A search reads this many positions at a time.
  private static final Limit SEARCH_COUNT = new Limit("redis.list-search-count", 1_024, 1, 4);

  private ListCommands() {}

  static void addTo(RedisCommandTable table) {
    for (boolean isRight : List.of(false, true)) {
      String side = isRight ? "r" : "l";
      table.write(
          side + "push",
          -3,
          Keys.ONE,
          (keys, in) -> Resp.of(push(keys, in.next(), isRight, in.rest())));
      table.write(side + "pushx", -3, Keys.ONE, (keys, in) -> pushIfExists(keys, in, isRight));
      table.write(side + "pop", -2, Keys.ONE, (keys, in) -> pop(keys, in, isRight));
    }
    table.write(
        "lmpop",
        -4,
        Keys.COUNTED,
        (keys, in) -> popFirstOf(keys, MultiPopArguments.read(in, "left", "right")));
    table.write(
        "rpoplpush", 3, Keys.TWO, (keys, in) -> move(keys, in.next(), in.next(), true, false));
    table.write(
        "lmove",
        5,
        Keys.TWO,
        (keys, in) -> move(keys, in.next(), in.next(), isRight(in), isRight(in)));
    table.write("lset", 4, Keys.ONE, ListCommands::set);
    table.write("linsert", 5, Keys.ONE, ListCommands::insert);
    table.write("lrem", 4, Keys.ONE, ListCommands::remove);
    table.write("ltrim", 4, Keys.ONE, ListCommands::trim);
    table.read("llen", 2, Keys.ONE, (keys, in) -> Resp.of(keys.list(in.next()).size()));
    table.read("lindex", 3, Keys.ONE, ListCommands::get);
    table.read("lrange", 4, Keys.ONE, ListCommands::range);
    table.read("lpos", -3, Keys.ONE, ListCommands::positions);
  }

  static boolean isRight(RedisArguments in) {
    boolean isRight = in.take("right");
    RedisError.requireSyntax(isRight || in.take("left"));
    return isRight;
  }

  private static long push(RedisKeyspace keys, Bytes key, boolean isRight, List<Bytes> values) {
    ListValue list = keys.list(key);
    list.insert(isRight ? list.size() : 0, isRight ? values : values.reversed());
    keys.update(key, list);
    return list.size();
  }

  private static Resp pushIfExists(RedisKeyspace keys, RedisArguments in, boolean isRight) {
    Bytes key = in.next();
    return Resp.of(keys.list(key).isEmpty() ? 0 : push(keys, key, isRight, in.rest()));
  }

  /// Removes and returns elements from one end, the outermost first.
  static List<Bytes> take(RedisKeyspace keys, Bytes key, boolean isRight, long count) {
    ListValue list = keys.list(key);
    RankRange ranks = new RankRange(0, list.size()).limit(0, count, isRight);
    List<Bytes> taken = list.range(ranks.from(), ranks.to());
    if (!taken.isEmpty()) {
      list.removeRange(ranks.from(), ranks.to());
      keys.update(key, list);
    }
    return isRight ? taken.reversed() : taken;
  }

  private static Resp pop(RedisKeyspace keys, RedisArguments in, boolean isRight) {
    Bytes key = in.next();
    if (in.left() > 1) {
      throw RedisError.arity(in.command());
    }
    boolean isCounted = in.hasNext();
    long count = isCounted ? in.nextAtLeast(0, "value is out of range, must be positive") : 1;
    if (keys.list(key).isEmpty()) {
      return isCounted ? Resp.NIL_ARRAY : Resp.NIL;
    }
    List<Bytes> taken = take(keys, key, isRight, count);
    return isCounted ? Resp.strings(Resp.Shape.ARRAY, taken) : Resp.of(taken.getFirst());
  }

  static Resp popFirstOf(RedisKeyspace keys, MultiPopArguments pop) {
    for (Bytes key : pop.keys()) {
      List<Bytes> taken = take(keys, key, pop.isFromEnd(), pop.count());
      if (!taken.isEmpty()) {
        return Resp.array(Resp.of(key), Resp.strings(Resp.Shape.ARRAY, taken));
      }
    }
    return Resp.NIL_ARRAY;
  }

  static Resp move(
      RedisKeyspace keys, Bytes from, Bytes to, boolean isFromRight, boolean isToRight) {
    ListValue source = keys.list(from);
    if (source.isEmpty()) {
      return Resp.NIL;
    }
    long index = isFromRight ? source.size() - 1 : 0;
    List<Bytes> moved = source.range(index, index + 1);
    // Pushing first keeps the expiration time of a list that is rotated.
    push(keys, to, isToRight, moved);

    var _ = take(keys, from, isFromRight, 1);
    return Resp.of(moved.getFirst());
  }

  /// Returns the position of an index that may count from the end, or -1 if it is out of range.
  private static long position(ListValue list, RedisArguments in) {
    long index = in.nextInteger();
    long position = index < 0 ? list.size() + index : index;
    return position >= 0 && position < list.size() ? position : -1;
  }

  private static Resp get(RedisKeyspace keys, RedisArguments in) {
    ListValue list = keys.list(in.next());
    long position = list.isEmpty() ? -1 : position(list, in);
    return position < 0 ? Resp.NIL : Resp.of(list.range(position, position + 1).getFirst());
  }

  private static Resp set(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    ListValue list = keys.list(key);
    RedisError.require(!list.isEmpty(), "no such key");
    long position = position(list, in);
    RedisError.require(position >= 0, "index out of range");
    list.insert(position + 1, in.rest());
    list.removeRange(position, position + 1);
    keys.update(key, list);
    return Resp.OK;
  }

  private static Resp range(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    RankRange ranks = RankRange.of(in.nextInteger(), in.nextInteger(), keys.list(key).size());
    return Resp.strings(Resp.Shape.ARRAY, keys.list(key).range(ranks.from(), ranks.to()));
  }

  private static Resp trim(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    RankRange kept = RankRange.of(in.nextInteger(), in.nextInteger(), keys.list(key).size());
    ListValue list = keys.list(key);
    if (kept.size() == 0) {
      keys.delete(key);
    } else {
      list.removeRange(kept.to(), list.size());
      list.removeRange(0, kept.from());
      keys.update(key, list);
    }
    return Resp.OK;
  }

  /// Returns the positions of up to `count` elements that equal a value, in the order of the
  /// search.
  ///
  /// @param length how many elements to compare at most
  private static List<Long> search(
      ListValue list, Bytes value, boolean isFromEnd, long count, long length) {
    RankRange all = new RankRange(0, list.size()).limit(0, length, isFromEnd);
    List<Long> found = new ArrayList<>();
    for (long offset = 0;
        offset < all.size() && found.size() < count;
        offset += SEARCH_COUNT.getInt()) {
      RankRange part = all.limit(offset, SEARCH_COUNT.getInt(), isFromEnd);
      List<Long> positions = list.indexesOf(value, part.from(), part.to());
      found.addAll(isFromEnd ? positions.reversed() : positions);
    }
    return found.subList(0, (int) Math.min(count, found.size()));
  }

  private static Resp insert(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    boolean isAfter = in.take("after");
    RedisError.requireSyntax(isAfter || in.take("before"));
    ListValue list = keys.list(key);
    List<Long> pivot = search(list, in.next(), false, 1, list.size());
    if (pivot.isEmpty()) {
      return Resp.of(list.isEmpty() ? 0 : -1);
    }
    list.insert(pivot.getFirst() + (isAfter ? 1 : 0), in.rest());
    keys.update(key, list);
    return Resp.of(list.size());
  }

  private static Resp remove(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    long count = Math.max(in.nextInteger(), -Long.MAX_VALUE);
    ListValue list = keys.list(key);
    List<Long> found =
        search(list, in.next(), count < 0, count == 0 ? list.size() : Math.abs(count), list.size());
    (count < 0 ? found : found.reversed())
        .forEach(position -> list.removeRange(position, position + 1));
    if (!found.isEmpty()) {
      keys.update(key, list);
    }
    return Resp.of(found.size());
  }

  private static Resp positions(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    Bytes value = in.next();
    long rank = 1;
    long count = -1;
    long length = 0;
    while (in.hasNext()) {
      RedisError.requireSyntax(in.left() > 1);
      switch (in.nextWord()) {
        case "rank" -> rank = rank(in);
        case "count" -> count = in.nextAtLeast(0, "COUNT can't be negative");
        case "maxlen" -> length = in.nextAtLeast(0, "MAXLEN can't be negative");
        default -> throw RedisError.syntax();
      }
    }
    ListValue list = keys.list(key);
    long skipped = Math.min(Math.abs(rank) - 1, list.size());
    long wanted = count == 0 ? list.size() : Math.min(Math.abs(count), list.size());
    List<Resp> found =
        search(list, value, rank < 0, skipped + wanted, length == 0 ? list.size() : length).stream()
            .skip(skipped)
            .map(position -> Resp.of(position.longValue()))
            .toList();
    return count >= 0 ? Resp.array(found) : found.isEmpty() ? Resp.NIL : found.getFirst();
  }

  private static long rank(RedisArguments in) {
    long rank = in.nextInteger();
    RedisError.require(
        rank != Long.MIN_VALUE,
        "value is out of range, value must between -9223372036854775807 and 9223372036854775807");
    RedisError.require(
        rank != 0,
        "RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use"
            + " negative to start from the end of the list");
    return rank;
  }
}

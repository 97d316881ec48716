package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.ScoredMember;
import dev.gamut.redis.data.SortedSetValue;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Commands for single members of sorted sets, and for their first and last ones.
final class SortedSetCommands {
  private static final List<String> FLAGS = List.of("nx", "xx", "gt", "lt", "ch", "incr");

  private SortedSetCommands() {}

  static void addTo(RedisCommandTable table) {
    table.write("zadd", -4, Keys.ONE, (keys, in) -> add(keys, in.next(), flags(in), in));
    table.write("zincrby", 4, Keys.ONE, (keys, in) -> add(keys, in.next(), Set.of("incr"), in));
    table.write("zrem", -3, Keys.ONE, SortedSetCommands::remove);
    table.write("zpopmin", -2, Keys.ONE, (keys, in) -> pop(keys, in, false));
    table.write("zpopmax", -2, Keys.ONE, (keys, in) -> pop(keys, in, true));
    table.write(
        "zmpop",
        -4,
        Keys.COUNTED,
        (keys, in) -> popFirstOf(keys, MultiPopArguments.read(in, "min", "max")));
    table.read("zcard", 2, Keys.ONE, (keys, in) -> Resp.of(keys.sortedSet(in.next()).size()));
    table.read("zscore", 3, Keys.ONE, (keys, in) -> score(keys.sortedSet(in.next()), in.next()));
    table.read("zmscore", -3, Keys.ONE, SortedSetCommands::scores);
    table.read(
        "zrank", 3, Keys.ONE, (keys, in) -> rank(keys.sortedSet(in.next()), in.next(), false));
    table.read(
        "zrevrank", 3, Keys.ONE, (keys, in) -> rank(keys.sortedSet(in.next()), in.next(), true));
    table.read("zrandmember", -2, Keys.ONE, SortedSetCommands::pick);
    table.read("zscan", -3, Keys.ONE, SortedSetCommands::scan);
  }

  private static Set<String> flags(RedisArguments in) {
    Set<String> flags = new HashSet<>();
    for (int before = -1; before != in.left(); ) {
      before = in.left();
      FLAGS.stream().filter(in::take).forEach(flags::add);
    }
    RedisError.requireSyntax(in.hasNext() && in.left() % 2 == 0);
    RedisError.require(
        !flags.containsAll(List.of("nx", "xx")),
        "XX and NX options at the same time are not compatible");
    RedisError.require(
        Stream.of("nx", "gt", "lt").filter(flags::contains).count() <= 1,
        "GT, LT, and/or NX options at the same time are not compatible");
    RedisError.require(
        !flags.contains("incr") || in.left() == 2,
        "INCR option supports a single increment-element pair");
    return flags;
  }

  private static Resp add(RedisKeyspace keys, Bytes key, Set<String> flags, RedisArguments in) {
    List<ScoredMember> said = new ArrayList<>();
    while (in.hasNext()) {
      double score = RedisNumbers.real(in.next(), RedisNumbers.NO_FLOAT);
      said.add(new ScoredMember(in.next(), score));
    }
    SortedSetValue set = keys.sortedSet(key);
    set.prefetchForUpdate(said.stream().map(ScoredMember::member).toList(), said);
    long before = set.size();
    int changed = 0;
    Resp last = Resp.NIL;
    for (ScoredMember each : said) {
      Double old = set.score(each.member());
      Double score = scoreAfter(old, each.score(), flags);
      if (score != null) {
        if (old == null || old.doubleValue() != score) {
          changed++;
          set.put(new ScoredMember(each.member(), score));
        }
        last = new Resp.Real(score);
      }
    }
    if (changed > 0) {
      keys.update(key, set);
    }
    return flags.contains("incr")
        ? last
        : Resp.of(flags.contains("ch") ? changed : set.size() - before);
  }

  /// Null where the flags leave the member as it is.
  private static @Nullable Double scoreAfter(@Nullable Double old, double said, Set<String> flags) {
    if (flags.contains(old == null ? "xx" : "nx")) {
      return null;
    }
    if (old == null) {
      return said;
    }
    double score = flags.contains("incr") ? old + said : said;
    RedisError.require(!Double.isNaN(score), "resulting score is not a number (NaN)");
    boolean isLeft =
        (flags.contains("gt") && score <= old) || (flags.contains("lt") && score >= old);
    return isLeft ? null : score;
  }

  private static Resp remove(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    SortedSetValue set = keys.sortedSet(key);
    long before = set.size();
    List<Bytes> members = in.rest();
    set.prefetchForUpdate(members, List.of());
    members.forEach(set::remove);
    if (set.size() < before) {
      keys.update(key, set);
    }
    return Resp.of(before - set.size());
  }

  /// Removes and returns the members with the lowest or highest scores.
  static List<ScoredMember> take(RedisKeyspace keys, Bytes key, boolean isGreatest, long count) {
    SortedSetValue set = keys.sortedSet(key);
    long taken = Math.min(count, set.size());
    long from = isGreatest ? set.size() - taken : 0;
    List<ScoredMember> found = set.range(from, from + taken);
    if (taken > 0) {
      set.removeRange(from, from + taken);
      keys.update(key, set);
    }
    return isGreatest ? found.reversed() : found;
  }

  private static Resp pop(RedisKeyspace keys, RedisArguments in, boolean isGreatest) {
    Bytes key = in.next();
    boolean isCounted = in.hasNext();
    long count = isCounted ? in.nextAtLeast(0, "value is out of range, must be positive") : 1;
    in.end();
    List<ScoredMember> taken = take(keys, key, isGreatest, count);
    return isCounted || taken.isEmpty()
        ? ScoredMember.answer(taken, true)
        : taken.getFirst().answer();
  }

  static Resp popFirstOf(RedisKeyspace keys, MultiPopArguments pop) {
    for (Bytes name : pop.keys()) {
      List<ScoredMember> taken = take(keys, name, pop.isFromEnd(), pop.count());
      if (!taken.isEmpty()) {
        return Resp.array(
            Resp.of(name), Resp.array(taken.stream().map(each -> each.answer()).toList()));
      }
    }
    return Resp.NIL_ARRAY;
  }

  private static Resp score(SortedSetValue set, Bytes member) {
    Double score = set.score(member);
    return score == null ? Resp.NIL : new Resp.Real(score);
  }

  private static Resp scores(RedisKeyspace keys, RedisArguments in) {
    SortedSetValue set = keys.sortedSet(in.next());
    List<Bytes> members = in.rest();
    set.prefetch(members);
    return Resp.array(members.stream().map(member -> score(set, member)).toList());
  }

  private static Resp rank(SortedSetValue set, Bytes member, boolean isReversed) {
    Double score = set.score(member);
    if (score == null) {
      return Resp.NIL;
    }
    long rank = set.rank(new ScoredMember(member, score));
    return Resp.of(isReversed ? set.size() - 1 - rank : rank);
  }

  private static List<ScoredMember> picks(RedisKeyspace keys, Bytes key, long count) {
    SortedSetValue set = keys.sortedSet(key);
    keys.charge(100 * Math.min(set.size(), Math.abs(count)));
    return RandomElementSelector.ranks(keys.random(), set.size(), count).stream()
        .map(rank -> set.range(rank, rank + 1).getFirst())
        .toList();
  }

  private static Resp pick(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    if (!in.hasNext()) {
      return picks(keys, key, 1).stream()
          .map(each -> Resp.of(each.member()))
          .findAny()
          .orElse(Resp.NIL);
    }
    long count = RandomElementSelector.count(in);
    boolean withScores = in.take("withscores");
    in.end();
    return ScoredMember.answer(picks(keys, key, count), withScores);
  }

  private static Resp scan(RedisKeyspace keys, RedisArguments in) {
    SortedSetValue set = keys.sortedSet(in.next());
    return ScanOptions.read(in).scan(set::scan, true);
  }
}

package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.ScoredMember;
import dev.gamut.redis.data.SortedSetValue;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.redis.protocol.Resp;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Commands for ranges of sorted sets: by rank, by score, or by the bytes of members.
final class SortedSetRanges {
  /// Short results are released soon, so they do not count toward the memory of an attempt.
  private static final int UNCHARGED_COUNT = 1_000;

  private enum By {
    RANK,
    SCORE,
    LEX
  }

  /// Finds a range in a sorted set.
  private interface Range {
    RankRange of(SortedSetValue set);
  }

  /// What a command says beside its two ends.
  private static final class Options {
    /// Null until it is said.
    private @Nullable By by;

    private boolean isReversed;
    private boolean withScores;
    private boolean isLimited;
    private long offset;
    private long count = -1;

    Options(@Nullable By by, boolean isReversed) {
      this.by = by;
      this.isReversed = isReversed;
    }

    By read(RedisArguments in, boolean stores) {
      boolean isGeneral = by == null;
      while (in.hasNext()) {
        if (!stores && in.take("withscores")) {
          withScores = true;
        } else if (in.left() >= 3 && in.take("limit")) {
          isLimited = true;
          offset = in.nextInteger();
          count = in.nextInteger();
        } else if (isGeneral && !isReversed && in.take("rev")) {
          isReversed = true;
        } else if (by == null && in.take("bylex")) {
          by = By.LEX;
        } else {
          RedisError.requireSyntax(by == null && in.take("byscore"));
          by = By.SCORE;
        }
      }
      By found = by == null ? By.RANK : by;
      RedisError.require(
          !isLimited || found != By.RANK,
          "syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
      RedisError.require(
          !withScores || found != By.LEX,
          "syntax error, WITHSCORES not supported in combination with BYLEX");
      return found;
    }
  }

  private SortedSetRanges() {}

  static void addTo(RedisCommandTable table) {
    table.read("zrange", -4, Keys.ONE, (keys, in) -> read(keys, in, new Options(null, false)));
    table.read("zrevrange", -4, Keys.ONE, (keys, in) -> read(keys, in, new Options(By.RANK, true)));
    table.write("zrangestore", -5, Keys.TWO, SortedSetRanges::store);
    table.write("zremrangebyrank", 4, Keys.ONE, (keys, in) -> remove(keys, in, By.RANK));
    for (By by : List.of(By.SCORE, By.LEX)) {
      String end = "rangeby" + Text.label(by);
      table.read("z" + end, -4, Keys.ONE, (keys, in) -> read(keys, in, new Options(by, false)));
      table.read("zrev" + end, -4, Keys.ONE, (keys, in) -> read(keys, in, new Options(by, true)));
      table.write("zrem" + end, 4, Keys.ONE, (keys, in) -> remove(keys, in, by));
    }
    table.read(
        "zcount",
        4,
        Keys.ONE,
        (keys, in) -> Resp.of(between(keys, in.next(), in, By.SCORE).size()));
    table.read(
        "zlexcount",
        4,
        Keys.ONE,
        (keys, in) -> Resp.of(between(keys, in.next(), in, By.LEX).size()));
  }

  private static Resp read(RedisKeyspace keys, RedisArguments in, Options options) {
    List<ScoredMember> found = select(keys, in, options, false);
    return ScoredMember.answer(found, options.withScores);
  }

  private static Resp store(RedisKeyspace keys, RedisArguments in) {
    Bytes destination = in.next();
    List<ScoredMember> found = select(keys, in, new Options(null, false), true);
    keys.replace(destination, SortedSetValue.of(found));
    return Resp.of(found.size());
  }

  private static Resp remove(RedisKeyspace keys, RedisArguments in, By by) {
    Bytes key = in.next();
    RankRange ranks = between(keys, key, in, by);
    SortedSetValue set = keys.sortedSet(key);
    if (ranks.size() == set.size()) {
      keys.delete(key);
    } else if (ranks.size() > 0) {
      set.removeRange(ranks.from(), ranks.to());
      keys.update(key, set);
    }
    return Resp.of(ranks.size());
  }

  private static RankRange between(RedisKeyspace keys, Bytes key, RedisArguments in, By by) {
    return range(by, in.next(), in.next()).of(keys.sortedSet(key));
  }

  private static List<ScoredMember> select(
      RedisKeyspace keys, RedisArguments in, Options options, boolean stores) {
    Bytes key = in.next();
    Bytes first = in.next();
    Bytes last = in.next();
    By by = options.read(in, stores);
    Range range =
        options.isReversed && by != By.RANK ? range(by, last, first) : range(by, first, last);
    SortedSetValue set = keys.sortedSet(key);
    RankRange ranks = range.of(set);
    if (options.isReversed && by == By.RANK) {
      ranks = new RankRange(set.size() - ranks.to(), set.size() - ranks.from());
    }
    ranks =
        ranks.limit(
            options.offset < 0 ? ranks.size() : options.offset,
            options.count < 0 ? ranks.size() : options.count,
            options.isReversed);
    keys.charge(100 * Math.max(0, ranks.size() - UNCHARGED_COUNT));
    List<ScoredMember> found = set.range(ranks.from(), ranks.to());
    return options.isReversed ? found.reversed() : found;
  }

  private static Range range(By by, Bytes least, Bytes most) {
    if (by == By.RANK) {
      long first = RedisNumbers.integer(least, RedisNumbers.NO_INTEGER);
      long last = RedisNumbers.integer(most, RedisNumbers.NO_INTEGER);
      return set -> RankRange.of(first, last, set.size());
    }
    ToLongFunction<SortedSetValue> from =
        by == By.SCORE ? scoreEnd(least, false) : lexEnd(least, false);
    ToLongFunction<SortedSetValue> to = by == By.SCORE ? scoreEnd(most, true) : lexEnd(most, true);
    return set -> new RankRange(from.applyAsLong(set), to.applyAsLong(set));
  }

  /// Returns a function that finds the rank at which a range starts or ends.
  private static ToLongFunction<SortedSetValue> scoreEnd(Bytes word, boolean isUpper) {
    boolean isOpen = !word.isEmpty() && word.get(0) == '(';
    double end =
        RedisNumbers.real(word.slice(isOpen ? 1 : 0, word.length()), "min or max is not a float");
    return set -> set.countBelow(end, isUpper != isOpen);
  }

  private static ToLongFunction<SortedSetValue> lexEnd(Bytes word, boolean isUpper) {
    int first = word.isEmpty() ? 0 : word.get(0);
    if (word.length() == 1 && (first == '-' || first == '+')) {
      return set -> first == '-' ? 0 : set.size();
    }
    RedisError.require(first == '(' || first == '[', "min or max not valid string range item");
    return set -> set.countBelow(word.slice(1, word.length()), isUpper != (first == '('));
  }
}

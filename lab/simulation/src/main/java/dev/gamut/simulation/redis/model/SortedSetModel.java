package dev.gamut.simulation.redis.model;

import static dev.gamut.simulation.redis.model.RedisReplyMatcher.NIL;
import static dev.gamut.simulation.redis.model.RedisReplyMatcher.orNil;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Models the commands for sorted sets, except for ranges. Adding 0.0 turns -0 into 0.
final class SortedSetModel {
  private static final String SOURCES =
      "(<ZSET | SET> | 2 ZSET ZSET weights (-1 | 0 | 2) COUNT) [aggregate (sum | min | max)]";

  private SortedSetModel() {}

  static void addTo(CommandModels all) {
    all.grow(
        "zadd ZSET {SCORE MEMBER}; zadd LEX {0 MEMBER};"
            + " zadd ZSET (nx | [xx] [gt | lt]) [ch] ({SCORE MEMBER} | incr SCORE MEMBER)",
        SortedSetModel::add);
    all.write("zincrby ZSET SCORE MEMBER", SortedSetModel::add);
    all.write("zrem ZSET {MEMBER}", c -> SetModel.remove(set(c).scores, c.from(2)));
    all.write(
        "zpopmin/zpopmax ZSET [COUNT]", c -> pop(c, c.word(1), c.size() > 2 ? c.number(2) : 1));
    all.write("zmpop <ZSET> (min | max) [count POSITIVE]", c -> popFirst(c, c.counted(1)));
    all.read("zcard ZSET", c -> set(c).scores.size());
    all.read("zscore ZSET MEMBER", c -> orNil(set(c).scores.get(c.word(2))));
    all.read(
        "zmscore ZSET {MEMBER}",
        c -> c.from(2).stream().map(it -> orNil(set(c).scores.get(it))).toList());
    all.read(
        "zrank/zrevrank ZSET MEMBER",
        c -> {
          int rank =
              (c.nameHas("rev") ? set(c).ranked().reversed() : set(c).ranked()).indexOf(c.word(2));
          return rank < 0 ? NIL : rank;
        });
    all.read(
        "zrandmember ZSET [INDEX [withscores]]",
        c ->
            c.has("withscores")
                ? RedisReplyMatcher.sample(pairs(set(c), set(c).ranked()), 2, c.number(2))
                : SetModel.sample(c, set(c).ranked()));
    all.read(
        "zscan ZSET 0 [match GLOB] [count POSITIVE]",
        c -> RedisReplyMatcher.page(pairs(set(c), c.matching(set(c).ranked())), 2));
    all.read(
        "zunion/zinter " + SOURCES + " [withscores]; zdiff <ZSET | SET> [withscores]",
        SortedSetModel::combine);
    all.read("zintercard <ZSET | SET> [limit COUNT]", SortedSetModel::combine);
    all.write(
        "zunionstore/zinterstore ZSET " + SOURCES + "; zdiffstore ZSET <ZSET | SET>",
        SortedSetModel::combine);
  }

  static void addBlockingTo(CommandModels all) {
    all.write(
        "bzpopmin/bzpopmax {ZSET} 0.02", c -> popFirst(c, c.words().subList(1, c.size() - 1)));
    all.write("bzmpop 0.02 <ZSET> (min | max) [count POSITIVE]", c -> popFirst(c, c.counted(2)));
  }

  private static ModelValue set(ModelCommandInvocation c) {
    return c.open(c.word(1), "zset");
  }

  static double parse(String score) {
    return Double.parseDouble(score.replace("inf", "Infinity"));
  }

  private static List<String> pairs(ModelValue set, List<String> members) {
    return members.stream()
        .flatMap(it -> Stream.of(it, RedisReplyMatcher.format(set.score(it))))
        .toList();
  }

  /// Returns or stores some members of a set.
  static Object output(ModelCommandInvocation c, ModelValue set, List<String> members) {
    if (!c.nameHas("store")) {
      return c.has("withscores") ? pairs(set, members) : members;
    }
    ModelValue target = c.replace(c.word(1), "zset");
    members.forEach(it -> target.scores.put(it, set.score(it)));
    return members.size();
  }

  private static Object add(ModelCommandInvocation c) {
    Map<String, Double> scores = set(c).scores;
    boolean increments = c.has("incr") || c.nameHas("incr");
    int count = 0;
    Object last = NIL;
    int first = 2 + (int) Stream.of("nx", "xx", "gt", "lt", "ch", "incr").filter(c::has).count();
    for (int i = first; i < c.size(); i += 2) {
      Double old = scores.get(c.word(i + 1));
      double score = parse(c.word(i)) + (increments && old != null ? old : 0.0);
      if (c.has(old == null ? "xx" : "nx")
          || (old != null && ((c.has("gt") && score <= old) || (c.has("lt") && score >= old)))) {
        continue;
      }
      c.require(!Double.isNaN(score));
      last = score;
      if (old == null || old != score) {
        c.touch(c.word(1), "zset").scores.put(c.word(i + 1), score);
        count += old == null || c.has("ch") ? 1 : 0;
      }
    }
    return increments ? last : count;
  }

  private static List<String> pop(ModelCommandInvocation c, String key, long count) {
    ModelValue set = c.open(key, "zset");
    List<String> members =
        (c.nameHas("max") || c.has("max") ? set.ranked().reversed() : set.ranked())
            .stream().limit(count).toList();
    List<String> popped = pairs(set, members);
    members.forEach(set.scores::remove);
    return popped;
  }

  private static Object popFirst(ModelCommandInvocation c, List<String> keys) {
    for (String key : keys) {
      List<String> popped = pop(c, key, c.option("count", 1));
      if (!popped.isEmpty()) {
        return c.nameHas("mpop")
            ? List.of(key, RedisReplyMatcher.rows(popped, 2))
            : List.of(key, popped.get(0), popped.get(1));
      }
    }
    return NIL;
  }

  private static Object combine(ModelCommandInvocation c) {
    List<ModelValue> sets =
        c.counted(c.nameHas("store") ? 2 : 1).stream()
            .map(key -> c.open(key, c.typeOf(key).equals("set") ? "set" : "zset"))
            .toList();
    ModelValue result = new ModelValue("zset");
    for (String member : SetModel.combineMembers(c, sets)) {
      for (int i = 0; i < sets.size(); i++) {
        Double score = sets.get(i).scores.get(member);
        if (score != null) {
          double weight = c.has("weights") ? parse(c.word(c.after("weights") + i)) : 1;
          result.scores.merge(
              member,
              zeroIfNan(score * weight),
              (a, b) ->
                  c.has("min") ? Math.min(a, b) : c.has("max") ? Math.max(a, b) : zeroIfNan(a + b));
        }
      }
    }
    return c.nameHas("card")
        ? Math.min(c.maximum("limit"), result.scores.size())
        : output(c, result, result.ranked());
  }

  private static double zeroIfNan(double score) {
    return Double.isNaN(score) ? 0 : score + 0.0;
  }
}

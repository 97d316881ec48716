package dev.gamut.simulation.redis.model;

import java.util.List;

/// Models the commands for ranges of sorted sets. Lexicographic ranges are defined only for equal
/// scores, so they have a key of their own.
final class SortedSetRangeModel {
  private static final String RANKS = " ZSET INDEX INDEX";
  private static final String SCORES = " ZSET BOUND BOUND";
  private static final String MEMBERS =
      " LEX (LEXBOUND LEXBOUND | (- | +) LEXBOUND | LEXBOUND (- | +))";
  private static final String LIMIT = " [limit COUNT INDEX]";

  private SortedSetRangeModel() {}

  static void addTo(CommandModels all) {
    for (String form :
        List.of(
            "zrange" + RANKS + " [rev] [withscores]",
            "zrange" + SCORES + " byscore [rev] [withscores]" + LIMIT,
            "zrange" + MEMBERS + " bylex [rev]" + LIMIT,
            "zrevrange" + RANKS + " [withscores]",
            "zrangebyscore/zrevrangebyscore" + SCORES + " [withscores]" + LIMIT,
            "zrangebylex/zrevrangebylex" + MEMBERS + LIMIT,
            "zcount" + SCORES,
            "zlexcount" + MEMBERS)) {
      all.read(form, SortedSetRangeModel::run);
    }
    for (String form :
        List.of(
            "zrangestore ZSET (" + RANKS + "|" + SCORES + " byscore |" + MEMBERS + " bylex) [rev]",
            "zremrangebyrank" + RANKS,
            "zremrangebyscore" + SCORES,
            "zremrangebylex" + MEMBERS)) {
      all.write(form, SortedSetRangeModel::run);
    }
  }

  private static Object run(ModelCommandInvocation c) {
    int at = c.nameHas("store") ? 3 : 2;
    ModelValue set = c.open(c.word(at - 1), "zset");
    int sign = c.nameHas("rev") || c.has("rev") ? -1 : 1;
    List<String> all = sign < 0 ? set.ranked().reversed() : set.ranked();
    boolean isLex = c.nameHas("lex") || c.has("bylex");
    List<String> found =
        isLex || c.nameHas("score") || c.has("byscore") || c.nameHas("count")
            ? c.limited(
                all.stream()
                    .filter(
                        it ->
                            isWithin(set, it, c.word(at), sign, isLex)
                                && isWithin(set, it, c.word(at + 1), -sign, isLex))
                    .toList())
            : c.slice(all, at);
    if (c.nameHas("zrem")) {
      return SetModel.remove(set.scores, found);
    }
    return c.nameHas("count") ? found.size() : SortedSetModel.output(c, set, found);
  }

  /// @param sign 1 for a lower bound, -1 for an upper bound
  private static boolean isWithin(
      ModelValue set, String member, String bound, int sign, boolean isLex) {
    int order =
        switch (bound) {
          case "-" -> 1;
          case "+" -> -1;
          default ->
              isLex
                  ? member.compareTo(bound.substring(1))
                  : Double.compare(set.score(member), SortedSetModel.parse(bound.replace("(", "")));
        };
    return order == 0 ? !bound.startsWith("(") : order * sign > 0;
  }
}

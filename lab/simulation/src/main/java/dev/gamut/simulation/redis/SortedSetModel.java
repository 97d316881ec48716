package dev.gamut.simulation.redis;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// One connection's sorted set, compared with a model after every change. The set outgrows a
/// document, and is renamed, deleted and expired.
final class SortedSetModel {
  private final RedisCaller caller;
  private final Map<String, Integer> scores = new TreeMap<>();
  private String key;
  private int names;

  SortedSetModel(RedisCaller caller) {
    this.caller = caller;
    this.key = nextKey();
  }

  private String nextKey() {
    return "zset:" + caller.id + ":" + names++;
  }

  void step() {
    RandomSource entropy = caller.entropy;
    int dice = entropy.below(100);
    String member =
        (entropy.chance(0.3) ? "a-long-member-that-is-abbreviated-in-the-tree-pages-" : "m")
            + entropy.below(30);
    String old = key;
    String line;
    if (dice < 70) {
      scores.put(member, entropy.below(5));
      line = "zadd " + key + " " + scores.get(member) + " " + member;
    } else if (dice < 92 || scores.isEmpty()) {
      scores.remove(member);
      line = "zrem " + key + " " + member;
    } else if (dice < 97) {
      key = nextKey();
      line = "rename " + old + " " + key;
    } else {
      abandon();
      line = dice < 99 ? "del " + old : "pexpire " + old + " 50";
    }
    List<RedisCaller.Answer> answers = caller.pipeline(List.of(line, "zrange " + key + " 0 -1"));
    if (answers.getFirst().isError()) {
      abandon();
    } else if (!answers.getLast().isError()) {
      List<String> expected =
          scores.keySet().stream().sorted(Comparator.comparing(scores::get)).toList();
      Invariant.check(
          answers.getLast().strings().equals(expected),
          "a sorted set keeps its acknowledged members: %s instead of %s",
          answers.getLast().strings(),
          expected);
    }
  }

  private void abandon() {
    scores.clear();
    key = nextKey();
  }
}

package dev.gamut.simulation.redis.model;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Models the commands for sets.
final class SetModel {
  private SetModel() {}

  static void addTo(CommandModels all) {
    all.grow("sadd SET {MEMBER}", c -> add(c.open(c.word(1), "set"), c.from(2)));
    all.write("srem SET {MEMBER}", c -> remove(c.open(c.word(1), "set").scores, c.from(2)));
    all.write(
        "spop SET [COUNT]",
        c -> {
          Object expected = sample(c, members(c));
          members(c)
              .removeIf(
                  it ->
                      c.observe() instanceof List<?> popped
                          ? popped.contains(it)
                          : c.observe().equals(it));
          return expected;
        });
    all.write("smove/smove SET SET MEMBER", SetModel::move);
    all.read("smembers SET", c -> reply(members(c)));
    all.read("scard SET", c -> members(c).size());
    all.read("sismember SET MEMBER", c -> members(c).contains(c.word(2)));
    all.read("smismember SET {MEMBER}", c -> c.from(2).stream().map(members(c)::contains).toList());
    all.read("srandmember SET [INDEX]", c -> sample(c, members(c)));
    all.read(
        "sscan SET 0 [match GLOB] [count POSITIVE]",
        c -> RedisReplyMatcher.page(c.matching(members(c)), 1));
    all.read("sinter/sunion/sdiff {SET}", c -> reply(combine(c, c.from(1))));
    all.read(
        "sintercard <SET> [limit COUNT]",
        c -> Math.min(c.maximum("limit"), combine(c, c.counted(1)).size()));
    all.write(
        "sinterstore/sunionstore/sdiffstore SET {SET}",
        c -> {
          Set<String> result = combine(c, c.from(2));
          return add(c.replace(c.word(1), "set"), result);
        });
  }

  private static Set<String> members(ModelCommandInvocation c) {
    return c.open(c.word(1), "set").scores.keySet();
  }

  private static int add(ModelValue set, Collection<String> members) {
    int before = set.scores.size();
    members.forEach(it -> set.scores.put(it, 1.0));
    return set.scores.size() - before;
  }

  static int remove(Map<String, ?> collection, List<String> members) {
    int before = collection.size();
    members.forEach(collection::remove);
    return before - collection.size();
  }

  static Object sample(ModelCommandInvocation c, Collection<String> members) {
    return c.size() > 2
        ? RedisReplyMatcher.sample(members, 1, c.number(2))
        : RedisReplyMatcher.oneOf(members);
  }

  private static Object reply(Set<String> members) {
    return members.stream().allMatch(StringModel::isInteger)
        ? members.stream().sorted(Comparator.comparingLong(Long::parseLong)).toList()
        : RedisReplyMatcher.unordered(members, 1);
  }

  private static Object move(ModelCommandInvocation c) {
    if (members(c).isEmpty()) {
      return false;
    }
    ModelValue target = c.open(c.word(2), "set");
    boolean isMoved = members(c).remove(c.word(3));
    if (isMoved) {
      target.scores.put(c.word(3), 1.0);
    }
    return isMoved;
  }

  private static Set<String> combine(ModelCommandInvocation c, List<String> keys) {
    return combineMembers(c, keys.stream().map(key -> c.open(key, "set")).toList());
  }

  /// Returns the union, intersection or difference that the command's name selects.
  static Set<String> combineMembers(ModelCommandInvocation c, List<ModelValue> sets) {
    Set<String> result = new TreeSet<>(sets.getFirst().scores.keySet());
    for (ModelValue other : sets.subList(1, sets.size())) {
      if (c.nameHas("union")) {
        result.addAll(other.scores.keySet());
      } else {
        result.removeIf(it -> other.scores.containsKey(it) == c.nameHas("diff"));
      }
    }
    return result;
  }
}

package dev.gamut.simulation.redis.model;

import static dev.gamut.simulation.redis.model.RedisReplyMatcher.OK;
import static dev.gamut.simulation.redis.model.RedisReplyMatcher.orNil;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Models the commands for hashes.
final class HashModel {
  private HashModel() {}

  static void addTo(CommandModels all) {
    all.grow("hset HASH {MEMBER VALUE}", HashModel::set);
    all.write("hmset HASH {MEMBER VALUE}", HashModel::set);
    all.write("hsetnx HASH MEMBER VALUE", c -> fields(c).putIfAbsent(c.word(2), c.word(3)) == null);
    all.write("hdel HASH {MEMBER}", c -> SetModel.remove(fields(c), c.from(2)));
    all.write(
        "hincrby HASH MEMBER AMOUNT; hincrbyfloat HASH MEMBER DECIMAL",
        c -> {
          Object old = orNil(fields(c).get(c.word(2)));
          Object sum =
              c.nameHas("float")
                  ? StringModel.addDecimal(c, old)
                  : StringModel.add(c, old, c.number(3));
          c.touch(c.word(1), "hash").fields.put(c.word(2), sum.toString());
          return sum;
        });
    all.read("hget HASH MEMBER", c -> orNil(fields(c).get(c.word(2))));
    all.read(
        "hmget HASH {MEMBER}",
        c -> c.from(2).stream().map(it -> orNil(fields(c).get(it))).toList());
    all.read("hlen HASH", c -> fields(c).size());
    all.read("hexists HASH MEMBER", c -> fields(c).containsKey(c.word(2)));
    all.read("hstrlen HASH MEMBER", c -> fields(c).getOrDefault(c.word(2), "").length());
    all.read("hkeys HASH", c -> RedisReplyMatcher.unordered(fields(c).keySet(), 1));
    all.read("hvals HASH", c -> RedisReplyMatcher.unordered(fields(c).values(), 1));
    all.read("hgetall HASH", c -> RedisReplyMatcher.unordered(pairs(c), 2));
    all.read(
        "hrandfield HASH [INDEX [withvalues]]",
        c ->
            c.has("withvalues")
                ? RedisReplyMatcher.sample(pairs(c), 2, c.number(2))
                : SetModel.sample(c, fields(c).keySet()));
    all.read(
        "hscan HASH 0 [match GLOB] [count POSITIVE]", c -> RedisReplyMatcher.page(pairs(c), 2));
  }

  private static Map<String, String> fields(ModelCommandInvocation c) {
    return c.open(c.word(1), "hash").fields;
  }

  private static List<String> pairs(ModelCommandInvocation c) {
    return c.matching(fields(c).keySet()).stream()
        .flatMap(it -> Stream.of(it, fields(c).getOrDefault(it, "")))
        .toList();
  }

  private static Object set(ModelCommandInvocation c) {
    int before = fields(c).size();
    for (int i = 2; i < c.size(); i += 2) {
      c.touch(c.word(1), "hash").fields.put(c.word(i), c.word(i + 1));
    }
    return c.nameHas("hmset") ? OK : fields(c).size() - before;
  }
}

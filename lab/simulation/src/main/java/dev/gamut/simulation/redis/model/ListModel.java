package dev.gamut.simulation.redis.model;

import static dev.gamut.simulation.redis.model.RedisReplyMatcher.NIL;
import static dev.gamut.simulation.redis.model.RedisReplyMatcher.OK;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Models the commands for lists. No other client writes the keys, so a blocked command times out.
final class ListModel {
  private static final String SIDE = " (left | right)";

  private ListModel() {}

  static void addTo(CommandModels all) {
    all.grow("lpush/rpush LIST {MEMBER}", ListModel::push);
    all.write("lpushx/rpushx LIST {MEMBER}", c -> list(c).isEmpty() ? 0 : push(c));
    all.write(
        "lpop/rpop LIST [COUNT]",
        c ->
            list(c).isEmpty()
                ? NIL
                : c.size() > 2 ? pop(c, c.word(1), c.number(2)) : pop(c, c.word(1), 1).getFirst());
    all.write("blpop/brpop {LIST} 0.02", c -> popFirst(c, c.words().subList(1, c.size() - 1)));
    all.write("lmpop <LIST>" + SIDE + " [count POSITIVE]", c -> popFirst(c, c.counted(1)));
    all.write("blmpop 0.02 <LIST>" + SIDE + " [count POSITIVE]", c -> popFirst(c, c.counted(2)));
    all.write("rpoplpush LIST LIST; brpoplpush LIST LIST 0.02", c -> move(c, "right", "left"));
    all.write(
        "lmove LIST LIST" + SIDE + SIDE + "; blmove LIST LIST" + SIDE + SIDE + " 0.02",
        c -> move(c, c.word(3), c.word(4)));
    all.write(
        "lset LIST INDEX MEMBER",
        c -> {
          c.require(position(c) >= 0);
          c.touch(c.word(1), "list").list.set(position(c), c.word(3));
          return OK;
        });
    all.write("linsert LIST (before | after) MEMBER MEMBER", ListModel::insert);
    all.write("lrem LIST INDEX MEMBER", ListModel::remove);
    all.write("ltrim LIST (COUNT | INDEX) (-1 | INDEX)", ListModel::trim);
    all.read("llen LIST", c -> list(c).size());
    all.read("lindex LIST INDEX", c -> position(c) < 0 ? NIL : list(c).get(position(c)));
    all.read("lrange LIST INDEX INDEX", c -> c.slice(list(c), 2));
    all.read(
        "lpos LIST MEMBER [rank (1 | 2 | -1 | -2)] [count COUNT] [maxlen OFFSET]",
        ListModel::search);
  }

  private static List<String> list(ModelCommandInvocation c) {
    return c.open(c.word(1), "list").list;
  }

  private static int position(ModelCommandInvocation c) {
    long index = c.index(2, list(c).size());
    return index < list(c).size() ? (int) index : -1;
  }

  private static Object push(ModelCommandInvocation c) {
    c.from(2).forEach(c.nameHas("rpush") ? list(c)::addLast : list(c)::addFirst);
    return list(c).size();
  }

  private static List<String> pop(ModelCommandInvocation c, String key, long count) {
    List<String> list = c.open(key, "list").list;
    List<String> popped = new ArrayList<>();
    while (popped.size() < count && !list.isEmpty()) {
      popped.add(c.nameHas("rpop") || c.has("right") ? list.removeLast() : list.removeFirst());
    }
    return popped;
  }

  private static Object popFirst(ModelCommandInvocation c, List<String> keys) {
    for (String key : keys) {
      List<String> popped = pop(c, key, c.option("count", 1));
      if (!popped.isEmpty()) {
        return List.of(key, c.nameHas("mpop") ? popped : popped.getFirst());
      }
    }
    return NIL;
  }

  private static Object move(ModelCommandInvocation c, String from, String to) {
    if (list(c).isEmpty()) {
      return NIL;
    }
    List<String> target = c.touch(c.word(2), "list").list;
    String element = from.equals("left") ? list(c).removeFirst() : list(c).removeLast();
    target.add(to.equals("left") ? 0 : target.size(), element);
    return element;
  }

  private static Object insert(ModelCommandInvocation c) {
    int pivot = list(c).indexOf(c.word(3));
    if (pivot >= 0) {
      list(c).add(pivot + (c.has("after") ? 1 : 0), c.word(4));
    }
    return pivot >= 0 || list(c).isEmpty() ? list(c).size() : -1;
  }

  private static Object remove(ModelCommandInvocation c) {
    List<String> list = c.number(2) < 0 ? list(c).reversed() : list(c);
    int count = 0;
    while ((c.number(2) == 0 || count < Math.abs(c.number(2))) && list.remove(c.word(3))) {
      count++;
    }
    return count;
  }

  private static Object trim(ModelCommandInvocation c) {
    if (!list(c).isEmpty()) {
      List<String> kept = c.slice(list(c), 2);
      c.touch(c.word(1), "list").list.clear();
      list(c).addAll(kept);
    }
    return OK;
  }

  private static Object search(ModelCommandInvocation c) {
    List<String> list = list(c);
    long rank = c.option("rank", 1);
    List<Integer> found =
        IntStream.range(0, list.size())
            .map(i -> rank < 0 ? list.size() - 1 - i : i)
            .limit(c.maximum("maxlen"))
            .filter(i -> list.get(i).equals(c.word(2)))
            .skip(Math.abs(rank) - 1)
            .limit(c.maximum("count"))
            .boxed()
            .toList();
    return c.has("count") ? found : RedisReplyMatcher.firstOrNil(found);
  }
}

package dev.gamut.simulation.redis.model;

import static dev.gamut.simulation.redis.model.RedisReplyMatcher.NIL;
import static dev.gamut.simulation.redis.model.RedisReplyMatcher.orNil;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Models `SORT`.
final class SortModel {
  private static final String SOURCE =
      " ((LIST | SET | ZSET) [alpha [by LOOKUP]] | LIST by nosort)"
          + " [asc | desc] [limit COUNT INDEX]";

  private SortModel() {}

  static void addTo(CommandModels all) {
    all.read("sort_ro" + SOURCE + " [get LOOKUP] [get #]", SortModel::sort);
    all.write("sort" + SOURCE + " [store LIST]", SortModel::sort);
  }

  private static Object sort(ModelCommandInvocation c) {
    String type = c.typeOf(c.word(1));
    List<String> all =
        new ArrayList<>(
            type.endsWith("set")
                ? c.open(c.word(1), type).ranked()
                : c.open(c.word(1), "list").list);
    if (c.has("alpha")) {
      String by = c.has("by") ? c.word(c.after("by")) : "#";
      Collections.sort(all);
      all.sort(Comparator.comparing(it -> lookUp(c, by, it) instanceof String text ? text : ""));
    } else if (!c.has("nosort")) {
      c.require(all.stream().allMatch(it -> it.matches("-?\\d*")));
      Collections.sort(all);
      all.sort(Comparator.comparingLong(it -> it.isEmpty() ? 0 : Long.parseLong(it)));
    }
    List<String> sorted = c.limited(c.has("desc") ? all.reversed() : all);
    if (c.has("store")) {
      c.replace(c.words().getLast(), "list").list.addAll(sorted);
      return sorted.size();
    }
    List<String> patterns =
        IntStream.range(2, c.size())
            .filter(i -> c.word(i - 1).equals("get"))
            .mapToObj(c::word)
            .toList();
    return patterns.isEmpty()
        ? sorted
        : sorted.stream().flatMap(it -> patterns.stream().map(by -> lookUp(c, by, it))).toList();
  }

  private static Object lookUp(ModelCommandInvocation c, String pattern, String element) {
    String[] parts = pattern.split("->", 2);
    ModelValue value = c.find(parts[0].replace("*", element));
    if (value == null) {
      return pattern.equals("#") ? element : NIL;
    }
    return parts.length == 2
        ? orNil(value.fields.get(parts[1]))
        : value.type.equals("string") ? value.text : NIL;
  }
}

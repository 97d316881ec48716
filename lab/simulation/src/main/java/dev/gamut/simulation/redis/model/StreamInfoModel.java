package dev.gamut.simulation.redis.model;

import static dev.gamut.simulation.redis.model.ModelStream.formatId;
import static dev.gamut.simulation.redis.model.RedisReplyMatcher.NIL;

import dev.gamut.simulation.redis.model.ModelStream.Delivery;
import dev.gamut.simulation.redis.model.ModelStream.Group;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Models `XPENDING` and `XINFO`.
final class StreamInfoModel {
  private StreamInfoModel() {}

  static void addTo(CommandModels all) {
    all.read(
        "xpending STREAM GROUP;"
            + " xpending STREAM GROUP [idle 1000000] (- | IDBOUND) (+ | IDBOUND) COUNT [CONSUMER]",
        StreamInfoModel::pending);
    all.read(
        "xinfo stream STREAM [full [count COUNT]]; xinfo (groups STREAM | consumers STREAM GROUP)",
        StreamInfoModel::info);
  }

  private static Object pending(ModelCommandInvocation c) {
    Group group = StreamGroupModel.group(c, c.word(1), c.word(2));
    if (c.size() == 3) {
      return group.pending.isEmpty()
          ? List.of(0, NIL, NIL, NIL)
          : List.of(
              group.pending.size(),
              formatId(group.pending.firstKey()),
              formatId(group.pending.lastKey()),
              group.consumers.stream()
                  .filter(it -> !group.pendingOf(it).isEmpty())
                  .map(it -> List.of(it, Integer.toString(group.pendingOf(it).size())))
                  .toList());
    }
    int at = c.has("idle") ? 5 : 3;
    return ModelStream.range(group.pending, c.word(at), c.word(at + 1)).values().stream()
        .filter(it -> it.idleMillis() >= c.option("idle", 0))
        .filter(it -> c.size() == at + 3 || c.has(it.consumer()))
        .limit(c.number(at + 2))
        .map(
            it ->
                List.of(
                    formatId(it.id()),
                    it.consumer(),
                    RedisReplyMatcher.aboutMillis(it.idleMillis()),
                    it.count()))
        .toList();
  }

  private static Object info(ModelCommandInvocation c) {
    c.require(c.exists(c.word(2)));
    ModelStream stream = StreamModel.stream(c, c.word(2));
    if (c.has("consumers")) {
      return consumers(c, StreamGroupModel.group(c, c.word(2), c.word(3)));
    }
    List<Object> groups = new ArrayList<>();
    stream.groups.forEach((name, group) -> groups.add(group(c, stream, name, group)));
    List<Object> entries = stream.entries.keySet().stream().map(stream::entry).toList();
    List<Object> info = new ArrayList<>(List.of("length", entries.size()));
    Collections.addAll(info, "radix-tree-keys", 0, "radix-tree-nodes", 0);
    Collections.addAll(info, "last-generated-id", formatId(stream.last));
    Collections.addAll(info, "max-deleted-entry-id", formatId(stream.maxDeleted));
    Collections.addAll(info, "entries-added", stream.added);
    Collections.addAll(info, "recorded-first-entry-id", formatId(stream.first()));
    if (c.has("full")) {
      Collections.addAll(info, "entries", limit(c, entries).toList(), "groups", groups);
    } else {
      Collections.addAll(
          info, "groups", groups.size(), "first-entry", RedisReplyMatcher.firstOrNil(entries));
      Collections.addAll(info, "last-entry", RedisReplyMatcher.firstOrNil(entries.reversed()));
    }
    return c.has("groups") ? groups : info;
  }

  private static Object group(
      ModelCommandInvocation c, ModelStream stream, String name, Group group) {
    List<Object> info = new ArrayList<>(List.of("name", name));
    if (!c.has("full")) {
      Collections.addAll(
          info, "consumers", group.consumers.size(), "pending", group.pending.size());
    }
    long read =
        stream.added > 0 && stream.isCounted(group, group.last)
            ? group.entriesRead
            : stream.addedUpTo(group.last);
    Collections.addAll(info, "last-delivered-id", formatId(group.last));
    Collections.addAll(info, "entries-read", group.entriesRead < 0 ? NIL : group.entriesRead);
    Collections.addAll(info, "lag", read < 0 ? NIL : stream.added - read);
    if (c.has("full")) {
      Collections.addAll(info, "pel-count", group.pending.size(), "pending");
      info.add(
          limit(c, group.pending.values())
              .map(it -> List.of(formatId(it.id()), it.consumer(), deliveredAt(c, it), it.count()))
              .toList());
      Collections.addAll(info, "consumers", consumers(c, group));
    }
    return info;
  }

  private static Object consumers(ModelCommandInvocation c, Group group) {
    List<Object> all = new ArrayList<>();
    for (String name : group.consumers) {
      List<Delivery> owned = group.pendingOf(name);
      Object now = RedisReplyMatcher.aboutMillis(c.db().nowMillis);
      Object pending =
          limit(c, owned)
              .map(it -> List.of(formatId(it.id()), deliveredAt(c, it), it.count()))
              .toList();
      all.add(
          c.has("full")
              ? List.of(
                  "name", name, "seen-time", now, "pel-count", owned.size(), "pending", pending)
              : List.of(
                  "name", name, "pending", owned.size(), "idle", RedisReplyMatcher.aboutMillis(0)));
    }
    return all;
  }

  private static Object deliveredAt(ModelCommandInvocation c, Delivery delivery) {
    return RedisReplyMatcher.aboutMillis(c.db().nowMillis - delivery.idleMillis());
  }

  private static <T> Stream<T> limit(ModelCommandInvocation c, Collection<T> all) {
    return all.stream().limit(c.has("count") ? c.maximum("count") : 10);
  }
}

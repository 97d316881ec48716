package dev.gamut.simulation.redis.model;

import static dev.gamut.simulation.redis.model.ModelStream.formatId;
import static dev.gamut.simulation.redis.model.ModelStream.parseId;
import static dev.gamut.simulation.redis.model.RedisReplyMatcher.NIL;
import static dev.gamut.simulation.redis.model.RedisReplyMatcher.OK;

import dev.gamut.simulation.redis.model.ModelStream.Delivery;
import dev.gamut.simulation.redis.model.ModelStream.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Models the commands that change consumer groups. An entry counts as idle only after `XCLAIM` has
/// set its idle time.
final class StreamGroupModel {
  private StreamGroupModel() {}

  static void addTo(CommandModels all) {
    all.grow(
        "xgroup create STREAM GROUP (0 | $ | ID) [mkstream] [entriesread COUNT]",
        StreamGroupModel::manage);
    all.write(
        "xgroup (setid STREAM GROUP (0 | $ | ID) [entriesread COUNT] | destroy STREAM GROUP);"
            + " xgroup (createconsumer | delconsumer) STREAM GROUP CONSUMER",
        StreamGroupModel::manage);
    all.grow(
        "xreadgroup group GROUP CONSUMER [count COUNT] [block 20] [[noack]]"
            + " streams STREAM (NEW | NEW | (0 | ID))",
        StreamGroupModel::read);
    all.write("xack STREAM GROUP {ID}", StreamGroupModel::acknowledge);
    all.write(
        "xclaim/xclaim STREAM GROUP CONSUMER (0 | 1000000) {ID} [idle 5000000 | time ATMILLIS]"
            + " [retrycount COUNT] [force] [justid] [lastid ID]",
        StreamGroupModel::claimNamed);
    all.write(
        "xautoclaim STREAM GROUP CONSUMER (0 | 1000000) (- | IDBOUND) [count POSITIVE] [justid]",
        StreamGroupModel::claimNext);
  }

  static Group group(ModelCommandInvocation c, String key, String name) {
    Group group = StreamModel.stream(c, key).groups.get(name);
    if (group == null) {
      throw new ModelCommandInvocation.Rejected("NOGROUP");
    }
    return group;
  }

  private static Group update(ModelCommandInvocation c, String key, String name) {
    Group group = group(c, key, name);
    c.db().regrouped.add(key);
    return group;
  }

  private static Object manage(ModelCommandInvocation c) {
    c.require(c.exists(c.word(2)) || c.has("mkstream"));
    ModelStream stream = c.open(c.word(2), "stream").stream;
    if (c.has("destroy") && !stream.groups.containsKey(c.word(3))) {
      return 0;
    }
    if (c.has("create") && stream.groups.putIfAbsent(c.word(3), new Group()) != null) {
      throw new ModelCommandInvocation.Rejected("BUSYGROUP");
    }
    Group group = update(c, c.word(2), c.word(3));
    return switch (c.word(1)) {
      case "destroy" -> stream.groups.remove(c.word(3)) != null;
      case "createconsumer" -> group.consumers.add(c.word(4));
      case "delconsumer" -> {
        List<Delivery> owned = group.pendingOf(c.word(4));
        group.pending.values().removeAll(owned);
        group.consumers.remove(c.word(4));
        yield owned.size();
      }
      default -> {
        group.last = c.has("$") ? stream.last : parseId(c.word(4));
        group.entriesRead = c.option("entriesread", -1);
        yield OK;
      }
    };
  }

  private static Object read(ModelCommandInvocation c) {
    String key = c.word(c.after("streams"));
    String consumer = c.word(3);
    ModelStream stream = StreamModel.stream(c, key);
    Group group = update(c, key, c.word(2));
    Stream<Long> all =
        c.has(">")
            ? stream.entries.tailMap(group.last, false).keySet().stream()
            : group.pendingOf(consumer).stream()
                .map(Delivery::id)
                .filter(id -> id > parseId(c.words().getLast()));
    List<Long> ids = all.limit(c.maximum("count")).toList();
    if (ids.isEmpty() && c.has(">")) {
      return NIL;
    }
    group.consumers.add(consumer);
    for (long id : ids) {
      if (c.has(">")) {
        group.entriesRead =
            stream.isCounted(group, id) ? group.entriesRead + 1 : stream.addedUpTo(id);
        group.last = id;
        if (!c.has("noack")) {
          group.deliver(id, consumer, 0, 1);
        }
      } else if (stream.entries.containsKey(id)) {
        group.deliver(id, consumer, 0, Objects.requireNonNull(group.pending.get(id)).count() + 1);
      }
    }
    return List.of(List.of(key, ids.stream().map(stream::entry).toList()));
  }

  private static Object acknowledge(ModelCommandInvocation c) {
    if (!StreamModel.stream(c, c.word(1)).groups.containsKey(c.word(2))) {
      return 0;
    }
    Group group = update(c, c.word(1), c.word(2));
    int before = group.pending.size();
    c.from(3).forEach(id -> group.pending.remove(parseId(id)));
    return before - group.pending.size();
  }

  private static Object claimNamed(ModelCommandInvocation c) {
    Group group = update(c, c.word(1), c.word(2));
    group.last = Math.max(group.last, c.has("lastid") ? parseId(c.words().getLast()) : 0);
    List<Object> claimed = new ArrayList<>();
    c.from(5).stream()
        .takeWhile(it -> Character.isDigit(it.charAt(0)))
        .forEach(id -> claim(c, group, parseId(id), claimed, new ArrayList<>()));
    return claimed;
  }

  private static Object claimNext(ModelCommandInvocation c) {
    Group group = update(c, c.word(1), c.word(2));
    List<Object> claimed = new ArrayList<>();
    List<Object> deleted = new ArrayList<>();
    long count = c.option("count", 100);
    Long id = group.pending.ceilingKey(parseId(c.word(5)));
    for (int i = 0; id != null && i < 10 * count && claimed.size() + deleted.size() < count; i++) {
      claim(c, group, id, claimed, deleted);
      id = group.pending.higherKey(id);
    }
    return List.of(formatId(id == null ? 0 : id), claimed, deleted);
  }

  private static void claim(
      ModelCommandInvocation c, Group group, long id, List<Object> claimed, List<Object> deleted) {
    ModelStream stream = StreamModel.stream(c, c.word(1));
    Delivery old = group.pending.get(id);
    if (!stream.entries.containsKey(id)) {
      group.pending.remove(id);
      deleted.add(formatId(id));
    } else if (old == null ? c.has("force") : old.idleMillis() >= c.number(4)) {
      long count = (old == null ? 1 : old.count()) + (c.has("justid") ? 0 : 1);
      group.deliver(id, c.word(3), c.option("idle", 0), c.option("retrycount", count));
      claimed.add(c.has("justid") ? formatId(id) : stream.entry(id));
    }
  }
}

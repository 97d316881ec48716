package dev.gamut.simulation.redis.model;

import static dev.gamut.simulation.redis.model.ModelStream.formatId;
import static dev.gamut.simulation.redis.model.ModelStream.parseId;
import static dev.gamut.simulation.redis.model.RedisReplyMatcher.NIL;
import static dev.gamut.simulation.redis.model.RedisReplyMatcher.OK;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Models the commands for the entries of streams.
final class StreamModel {
  private static final String TRIM =
      "(maxlen [=] OFFSET | minid ID | (maxlen ~ COUNT | minid ~ ID) [limit COUNT])";

  private StreamModel() {}

  static void addTo(CommandModels all) {
    all.grow(
        "xadd STREAM (NEXTID | NEXTMILLIS | *) field VALUE; xadd STREAM NEXTID field VALUE",
        StreamModel::add);
    all.write(
        "xadd STREAM [nomkstream] " + TRIM + " (NEXTID | ID) field VALUE {MEMBER MEMBER}",
        StreamModel::add);
    all.write("xtrim STREAM " + TRIM, c -> trim(c, stream(c, c.word(1))));
    all.write("xdel STREAM ID [ID]", StreamModel::delete);
    all.write(
        "xsetid STREAM (NEXTMILLIS | ID) [entriesadded OFFSET] [maxdeletedid ID]",
        StreamModel::setId);
    all.read("xlen STREAM", c -> stream(c, c.word(1)).entries.size());
    all.read(
        "xrange STREAM (- | IDBOUND) (+ | IDBOUND) [count POSITIVE];"
            + " xrevrange STREAM (+ | IDBOUND) (- | IDBOUND) [count POSITIVE]",
        c -> {
          ModelStream stream = stream(c, c.word(1));
          Set<Long> ids =
              c.nameHas("rev")
                  ? ModelStream.range(stream.entries, c.word(3), c.word(2)).descendingKeySet()
                  : ModelStream.range(stream.entries, c.word(2), c.word(3)).keySet();
          return ids.stream().limit(c.maximum("count")).map(stream::entry).toList();
        });
    all.read(
        "xread/xread [count COUNT] [block 20] streams (STREAM | STREAM STREAM 0) (ID | $)",
        StreamModel::read);
  }

  /// Returns a stream, or an empty one that belongs to no key.
  static ModelStream stream(ModelCommandInvocation c, String key) {
    ModelValue value = c.find(key, "stream");
    return value == null ? new ModelStream() : value.stream;
  }

  private static Object add(ModelCommandInvocation c) {
    long last = stream(c, c.word(1)).last;
    if (c.has("nomkstream") && !c.exists(c.word(1))) {
      return NIL;
    }
    String given = c.word(c.after("field") - 2);
    long id = parseId(given.replace("*", "0"));
    if (given.equals("*")) {
      long millis = c.observe() instanceof String it ? parseId(it) / ModelStream.SEQUENCES : 0;
      long now = c.db().nowMillis;
      id =
          Math.max(
              last + 1,
              Math.clamp(
                      millis,
                      now - RedisReplyMatcher.SLACK_MILLIS,
                      now + RedisReplyMatcher.SLACK_MILLIS)
                  * ModelStream.SEQUENCES);
    } else if (given.endsWith("*") && id / ModelStream.SEQUENCES == last / ModelStream.SEQUENCES) {
      id = last + 1;
    }
    c.require(id > last);
    ModelStream stream = c.open(c.word(1), "stream").stream;
    stream.entries.put(id, c.from(c.after("field") - 1));
    stream.last = id;
    stream.added++;
    var _ = trim(c, stream);
    return formatId(id);
  }

  private static int trim(ModelCommandInvocation c, ModelStream stream) {
    int skip = c.has("~") || c.has("=") ? 1 : 0;
    long length = c.has("maxlen") ? c.number(c.after("maxlen") + skip) : Long.MAX_VALUE;
    long min = c.has("minid") ? parseId(c.word(c.after("minid") + skip)) : 0;
    int count = 0;
    while (count < c.maximum("limit")
        && (stream.entries.size() > length || stream.first() < min)
        && stream.entries.pollFirstEntry() != null) {
      count++;
    }
    return count;
  }

  private static Object delete(ModelCommandInvocation c) {
    ModelStream stream = stream(c, c.word(1));
    int before = stream.entries.size();
    for (String id : c.from(2)) {
      if (stream.entries.remove(parseId(id)) != null) {
        stream.maxDeleted = Math.max(stream.maxDeleted, parseId(id));
      }
    }
    return before - stream.entries.size();
  }

  private static Object setId(ModelCommandInvocation c) {
    long last = parseId(c.word(2));
    long deleted = c.has("maxdeletedid") ? parseId(c.words().getLast()) : 0;
    c.require(deleted <= last);
    ModelStream stream = stream(c, c.word(1));
    long added = c.option("entriesadded", stream.added);
    c.require(
        c.exists(c.word(1))
            && stream.entries.higherKey(last) == null
            && added >= stream.entries.size());
    c.touch(c.word(1), "stream").stream.last = last;
    stream.added = added;
    stream.maxDeleted = deleted == 0 ? stream.maxDeleted : deleted;
    return OK;
  }

  private static Object read(ModelCommandInvocation c) {
    List<String> words = c.from(c.after("streams"));
    List<Object> found = new ArrayList<>();
    for (int i = 0; i < words.size() / 2; i++) {
      ModelStream stream = stream(c, words.get(i));
      String after = words.get(words.size() / 2 + i);
      Set<Long> ids =
          stream.entries.tailMap(after.equals("$") ? stream.last : parseId(after), false).keySet();
      if (!ids.isEmpty()) {
        found.add(
            List.of(
                words.get(i), ids.stream().limit(c.maximum("count")).map(stream::entry).toList()));
      }
    }
    return found.isEmpty() ? NIL : found;
  }
}

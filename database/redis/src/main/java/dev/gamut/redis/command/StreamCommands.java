package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.StreamId;
import dev.gamut.redis.data.StreamValue;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Commands that add, remove and list the entries of streams.
final class StreamCommands {
  private static final String TOO_SMALL =
      "The ID specified in XADD is equal or smaller than the target stream top item";

  private StreamCommands() {}

  static void addTo(RedisCommandTable table) {
    table.write("xadd", -5, Keys.ONE, StreamCommands::add);
    table.write("xtrim", -4, Keys.ONE, StreamCommands::trim);
    table.write("xdel", -3, Keys.ONE, StreamCommands::delete);
    table.write("xsetid", -3, Keys.ONE, StreamCommands::setId);
    table.read(
        "xlen",
        2,
        Keys.ONE,
        (keys, in) -> {
          StreamValue stream = keys.stream(in.next());
          return Resp.of(stream == null ? 0 : stream.size());
        });
    table.read("xrange", -4, Keys.ONE, (keys, in) -> range(keys, in, false));
    table.read("xrevrange", -4, Keys.ONE, (keys, in) -> range(keys, in, true));
  }

  private static Resp add(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    StreamTrim trim = new StreamTrim();
    boolean creates = true;
    for (int before = -1; before != in.left(); ) {
      before = in.left();
      creates &= trim.take(in) || !in.take("nomkstream");
    }
    if (!in.hasNext()) {
      throw RedisError.arity("xadd");
    }
    String text = in.nextWord();
    boolean isSequenceChosen = text.endsWith("-*");
    StreamId given =
        text.equals("*")
            ? null
            : StreamId.parse(isSequenceChosen ? text.replace("*", "0") : text, 0);
    trim.validate();
    if (!in.hasNext()) {
      throw RedisError.arity("xadd");
    }
    in.requirePairs();
    RedisError.require(
        isSequenceChosen || !StreamId.MIN.equals(given),
        "The ID specified in XADD must be greater than 0-0");
    StreamValue stream = keys.stream(key);
    if (stream == null && !creates) {
      return Resp.NIL;
    }
    StreamId id =
        nextId(
            stream == null ? StreamId.MIN : stream.counters().last(),
            given,
            isSequenceChosen,
            keys.nowMillis());
    stream = stream == null ? keys.newStream() : stream;
    stream.add(new StreamValue.Entry(id, in.rest()));
    var _ = trim.apply(stream);
    keys.update(key, stream);
    return id.reply();
  }

  private static StreamId nextId(
      StreamId last, @Nullable StreamId given, boolean isSequenceChosen, long nowMillis) {
    RedisError.require(
        !last.equals(StreamId.MAX),
        "The stream has exhausted the last possible ID, unable to add more items");
    if (given == null) {
      StreamId now = new StreamId(nowMillis, 0);
      return now.isAfter(last) ? now : last.next();
    }
    StreamId id =
        isSequenceChosen && given.millis() == last.millis()
            ? new StreamId(last.millis(), last.sequence() + 1)
            : given;
    RedisError.require(id.isAfter(last), TOO_SMALL);
    return id;
  }

  private static Resp trim(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    StreamTrim trim = new StreamTrim();
    while (in.hasNext()) {
      RedisError.requireSyntax(trim.take(in));
    }
    trim.validate();
    RedisError.require(
        trim.isRequested(), "syntax error, XTRIM must be called with a trimming strategy");
    StreamValue stream = keys.stream(key);
    long count = stream == null ? 0 : trim.apply(stream);
    if (stream != null && count > 0) {
      keys.update(key, stream);
    }
    return Resp.of(count);
  }

  static List<StreamId> ids(List<Bytes> words) {
    return words.stream().map(word -> StreamId.parse(RedisArguments.word(word), 0)).toList();
  }

  private static Resp delete(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    StreamValue stream = keys.stream(key);
    if (stream == null) {
      return Resp.of(0);
    }
    long before = stream.size();
    for (StreamId id : ids(in.rest())) {
      long rank = stream.countBelow(id, false);
      if (rank < stream.size() && stream.idAt(rank).equals(id)) {
        stream.removeRange(rank, rank + 1);
        StreamValue.Counters old = stream.counters();
        if (id.isAfter(old.maxDeleted())) {
          stream.setCounters(new StreamValue.Counters(old.last(), old.added(), id));
        }
      }
    }
    if (stream.size() < before) {
      keys.update(key, stream);
    }
    return Resp.of(before - stream.size());
  }

  private static Resp setId(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    StreamId last = StreamId.parse(in.nextWord(), 0);
    long added = -1;
    StreamId maxDeleted = StreamId.MIN;
    while (in.hasNext()) {
      if (in.take("entriesadded")) {
        added = in.nextInteger();
        RedisError.require(added >= 0, "entries_added must be positive");
      } else {
        RedisError.requireSyntax(in.take("maxdeletedid"));
        maxDeleted = StreamId.parse(in.nextWord(), 0);
        RedisError.require(
            !maxDeleted.isAfter(last),
            "The ID specified in XSETID is smaller than the provided max_deleted_entry_id");
      }
    }
    StreamValue stream = keys.stream(key);
    if (stream == null) {
      throw RedisError.of("no such key");
    }
    StreamValue.Counters old = stream.counters();

    RedisError.require(
        stream.size() == 0 || !stream.idAt(stream.size() - 1).isAfter(last),
        "The ID specified in XSETID is smaller than the target stream top item");
    RedisError.require(
        added < 0 || added >= stream.size(),
        "The entries_added specified in XSETID is smaller than the target stream length");
    stream.setCounters(
        new StreamValue.Counters(
            last,
            added < 0 ? old.added() : added,
            maxDeleted.equals(StreamId.MIN) ? old.maxDeleted() : maxDeleted));
    keys.update(key, stream);
    return Resp.OK;
  }

  /// Parses an end of a range, which is exclusive if it starts with `(`, as an inclusive ID.
  static StreamId bound(String text, boolean isUpper) {
    long sequence = isUpper ? -1 : 0;
    if (text.length() < 2 || !text.startsWith("(")) {
      return StreamId.parseBound(text, sequence);
    }
    StreamId id = StreamId.parse(text.substring(1), sequence);
    RedisError.require(
        !id.equals(isUpper ? StreamId.MIN : StreamId.MAX),
        "invalid " + (isUpper ? "end" : "start") + " ID for the interval");
    return isUpper ? id.previous() : id.next();
  }

  private static Resp range(RedisKeyspace keys, RedisArguments in, boolean isReversed) {
    Bytes key = in.next();
    String first = in.nextWord();
    String second = in.nextWord();
    StreamId from = bound(isReversed ? second : first, false);
    StreamId to = bound(isReversed ? first : second, true);
    long count = Long.MAX_VALUE;
    while (in.hasNext()) {
      RedisError.requireSyntax(in.take("count"));
      count = Math.max(0, in.nextInteger());
    }
    StreamValue stream = keys.stream(key);
    if (stream == null || count == 0) {
      return stream == null ? Resp.array() : Resp.NIL_ARRAY;
    }
    RankRange ranks =
        new RankRange(stream.countBelow(from, false), stream.countBelow(to, true))
            .limit(0, count, isReversed);
    List<StreamValue.Entry> found = stream.range(ranks.from(), ranks.to());
    return reply(isReversed ? found.reversed() : found);
  }

  static Resp reply(List<StreamValue.Entry> entries) {
    return Resp.array(entries.stream().map(StreamValue.Entry::reply).toList());
  }
}

package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.StreamConsumerGroup;
import dev.gamut.redis.data.StreamId;
import dev.gamut.redis.data.StreamValue;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/// `XINFO`, and the read counters from which the lag of a consumer group follows.
final class StreamInfo {
  private static final int FULL_COUNT = 10;

  private final List<Resp> parts = new ArrayList<>();

  private StreamInfo() {}

  static void addTo(RedisCommandTable table) {
    table.read("xinfo", -2, Keys.SECOND, StreamInfo::run);
  }

  /// Returns whether `XDEL` may have removed an entry at or after an ID.
  static boolean hasDeletionsFrom(StreamValue stream, StreamId id) {
    StreamId deleted = stream.counters().maxDeleted();
    return stream.size() > 0
        && !deleted.equals(StreamId.MIN)
        && !stream.firstId().isAfter(deleted)
        && !id.isAfter(deleted);
  }

  /// Returns how many entries were added up to an ID, or [StreamConsumerGroup#UNKNOWN].
  static long entriesUpTo(StreamValue stream, StreamId id) {
    StreamValue.Counters counters = stream.counters();
    if (counters.added() == 0
        || id.equals(counters.last())
        || (stream.size() == 0 && !id.isAfter(counters.last()))) {
      return counters.added();
    }
    StreamId first = stream.firstId();
    if (id.isAfter(first) || hasDeletionsFrom(stream, first)) {
      return StreamConsumerGroup.UNKNOWN;
    }
    return counters.added() - stream.size() + (id.equals(first) ? 1 : 0);
  }

  private static Resp lag(StreamValue stream, StreamConsumerGroup group) {
    long added = stream.counters().added();
    boolean isCounted =
        added > 0
            && group.entriesRead() != StreamConsumerGroup.UNKNOWN
            && !hasDeletionsFrom(stream, group.lastDelivered());
    long read = isCounted ? group.entriesRead() : entriesUpTo(stream, group.lastDelivered());
    return read == StreamConsumerGroup.UNKNOWN ? Resp.NIL : Resp.of(added - read);
  }

  private static Resp run(RedisKeyspace keys, RedisArguments in) {
    String subcommand = in.nextWord();
    int arity =
        switch (subcommand) {
          case "stream" -> -3;
          case "groups" -> 3;
          case "consumers" -> 4;
          default -> throw UnsupportedCommands.subcommand("xinfo", subcommand);
        };
    RedisCommand.requireArity("xinfo|" + subcommand, arity, in.words());
    Bytes key = in.next();
    StreamValue stream = keys.stream(key);
    if (stream == null) {
      throw RedisError.of("no such key");
    }
    return switch (subcommand) {
      case "stream" -> stream(stream, in);
      case "groups" ->
          each(
              stream.groups().values(),
              group ->
                  new StreamInfo()
                      .put("name", Resp.of(group.name()))
                      .put("consumers", group.members().size())
                      .put("pending", group.pendingCount())
                      .putPosition(stream, group)
                      .reply());
      default ->
          each(
              StreamGroupCommands.require(stream, key, in.next()).members(),
              member ->
                  new StreamInfo()
                      .put("name", Resp.of(member.name()))
                      .put("pending", member.pendingCount())
                      .put("idle", Math.max(0, keys.nowMillis() - member.seenMillis()))
                      .reply());
    };
  }

  private static Resp stream(StreamValue stream, RedisArguments in) {
    boolean isFull = in.take("full");
    long given = isFull && in.take("count") ? in.nextInteger() : FULL_COUNT;
    in.end();
    long size = stream.size();
    // Clients expect the sizes of the radix tree, which Gamut does not have.
    StreamInfo info =
        new StreamInfo()
            .put("length", size)
            .put("radix-tree-keys", 0)
            .put("radix-tree-nodes", 0)
            .put("last-generated-id", stream.counters().last().reply())
            .put("max-deleted-entry-id", stream.counters().maxDeleted().reply())
            .put("entries-added", stream.counters().added())
            .put("recorded-first-entry-id", stream.firstId().reply());
    if (!isFull) {
      return info.put("groups", stream.groups().size())
          .put("first-entry", size == 0 ? Resp.NIL : stream.range(0, 1).getFirst().reply())
          .put("last-entry", size == 0 ? Resp.NIL : stream.range(size - 1, size).getFirst().reply())
          .reply();
    }
    long count = given == 0 ? Long.MAX_VALUE : given < 0 ? FULL_COUNT : given;
    return info.put("entries", StreamCommands.reply(stream.range(0, Math.min(size, count))))
        .put("groups", each(stream.groups().values(), group -> fullGroup(stream, group, count)))
        .reply();
  }

  private static Resp fullGroup(StreamValue stream, StreamConsumerGroup group, long count) {
    return new StreamInfo()
        .put("name", Resp.of(group.name()))
        .putPosition(stream, group)
        .put("pel-count", group.pendingCount())
        .put(
            "pending",
            each(
                group.find(StreamId.MIN, StreamId.MAX, count, _ -> true),
                it ->
                    Resp.array(
                        it.id().reply(),
                        Resp.of(it.owner().name()),
                        Resp.of(it.millis()),
                        Resp.of(it.count()))))
        .put("consumers", each(group.members(), member -> fullConsumer(group, member, count)))
        .reply();
  }

  private static Resp fullConsumer(
      StreamConsumerGroup group, StreamConsumerGroup.Member member, long count) {
    List<StreamConsumerGroup.Delivery> pending =
        group.find(
            StreamId.MIN,
            StreamId.MAX,
            Math.min(count, member.pendingCount()),
            it -> it.owner().equals(member));
    return new StreamInfo()
        .put("name", Resp.of(member.name()))
        .put("seen-time", member.seenMillis())
        .put("pel-count", member.pendingCount())
        .put(
            "pending",
            each(
                pending,
                it -> Resp.array(it.id().reply(), Resp.of(it.millis()), Resp.of(it.count()))))
        .reply();
  }

  private static <T> Resp each(Collection<T> all, Function<T, Resp> reply) {
    return Resp.array(all.stream().map(reply).toList());
  }

  private StreamInfo putPosition(StreamValue stream, StreamConsumerGroup group) {
    return put("last-delivered-id", group.lastDelivered().reply())
        .put(
            "entries-read",
            group.entriesRead() == StreamConsumerGroup.UNKNOWN
                ? Resp.NIL
                : Resp.of(group.entriesRead()))
        .put("lag", lag(stream, group));
  }

  private StreamInfo put(String name, long value) {
    return put(name, Resp.of(value));
  }

  private StreamInfo put(String name, Resp value) {
    parts.add(Resp.text(name));
    parts.add(value);
    return this;
  }

  private Resp reply() {
    return Resp.map(parts);
  }
}

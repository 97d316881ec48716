package dev.gamut.redis.command;

import static java.util.Objects.requireNonNull;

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
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// One execution of `XREAD` or `XREADGROUP`.
final class StreamRead {
  private final RedisKeyspace keys;
  private final boolean isOfGroup;
  private long count = Long.MAX_VALUE;

  /// -1 if it does not block.
  private long timeoutMillis = -1;

  private @Nullable Bytes groupName;
  private Bytes consumerName = Bytes.EMPTY;
  private boolean needsAcknowledgment = true;

  private StreamRead(RedisKeyspace keys, boolean isOfGroup) {
    this.keys = keys;
    this.isOfGroup = isOfGroup;
  }

  static void addTo(RedisCommandTable table) {
    table.read("xread", -4, Keys.NONE, (keys, in) -> new StreamRead(keys, false).run(in));
    table.write("xreadgroup", -7, Keys.NONE, (keys, in) -> new StreamRead(keys, true).run(in));
  }

  private void readOptions(RedisArguments in) {
    while (in.left() < 2 || !in.take("streams")) {
      String option = in.nextWord();
      RedisError.require(
          isOfGroup || !List.of("group", "noack").contains(option),
          "The "
              + option.toUpperCase(Locale.ROOT)
              + " option is only supported by XREADGROUP. You called XREAD instead.");
      switch (option) {
        case "count" -> {
          long given = in.nextInteger();
          count = given > 0 ? given : Long.MAX_VALUE;
        }
        case "block" -> {
          timeoutMillis = in.nextInteger("timeout is not an integer or out of range");
          RedisError.require(timeoutMillis >= 0, "timeout is negative");
          RedisError.require(timeoutMillis < 1L << 62, "timeout is out of range");
        }
        case "group" -> {
          groupName = in.next();
          consumerName = in.next();
        }
        case "noack" -> needsAcknowledgment = false;
        default -> throw RedisError.syntax();
      }
    }
    RedisError.require(
        in.left() % 2 == 0,
        "Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.");
    RedisError.require(!isOfGroup || groupName != null, "Missing GROUP option for XREADGROUP");
  }

  private Resp run(RedisArguments in) {
    readOptions(in);
    List<Bytes> names = in.next(in.left() / 2);
    names.forEach(RedisCommand::requireValid);
    keys.prefetch(names);
    List<@Nullable StreamId> after = new ArrayList<>();
    for (Bytes name : names) {
      after.add(position(name, in.nextWord()));
    }
    List<Resp> found = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      Resp entries = read(names.get(i), after.get(i));
      if (entries != null) {
        found.addAll(List.of(Resp.of(names.get(i)), entries));
      }
    }
    if (!found.isEmpty() || timeoutMillis < 0) {
      return found.isEmpty() ? Resp.NIL_ARRAY : new Resp.Aggregate(Resp.Shape.KEYED, found);
    }
    List<Bytes> words = new ArrayList<>(in.words().subList(0, in.words().size() - names.size()));
    after.forEach(id -> words.add(Bytes.utf8(id == null ? ">" : id.toString())));
    throw new WouldBlock(new WouldBlock.Wait(names, "stream", timeoutMillis, words));
  }

  /// Returns the ID after which a stream is read, or null for the entries that are new to the
  /// group.
  private @Nullable StreamId position(Bytes name, String text) {
    StreamValue stream = keys.stream(name);
    if (groupName != null && (stream == null || !stream.groups().containsKey(groupName))) {
      throw new RedisError(
          "NOGROUP No such key '"
              + name
              + "' or consumer group '"
              + groupName
              + "' in XREADGROUP with GROUP option");
    }
    if (text.equals("$")) {
      RedisError.require(
          !isOfGroup,
          "The $ ID is meaningless in the context of XREADGROUP: use > for new entries, or an ID"
              + " for this consumer's history");
      return stream == null ? StreamId.MIN : stream.counters().last();
    }
    if (text.equals(">")) {
      RedisError.require(
          isOfGroup,
          "The > ID can be specified only when calling XREADGROUP using the GROUP <group>"
              + " <consumer> option.");
      return null;
    }
    return StreamId.parse(text, 0);
  }

  private List<StreamValue.Entry> entriesAfter(StreamValue stream, StreamId id) {
    RankRange ranks =
        new RankRange(stream.countBelow(id, true), stream.size()).limit(0, count, false);
    return stream.range(ranks.from(), ranks.to());
  }

  /// Returns the entries of one stream, or null if the reply omits it.
  private @Nullable Resp read(Bytes name, @Nullable StreamId after) {
    StreamValue stream = keys.stream(name);
    if (stream == null) {
      return null;
    }
    if (groupName == null) {
      List<StreamValue.Entry> entries = entriesAfter(stream, requireNonNull(after));
      return entries.isEmpty() ? null : StreamCommands.reply(entries);
    }
    StreamConsumerGroup group = requireNonNull(stream.groups().get(groupName));
    List<StreamValue.Entry> entries =
        after == null ? entriesAfter(stream, group.lastDelivered()) : List.of();
    if (after == null && entries.isEmpty()) {
      return null;
    }
    StreamConsumerGroup.Member member = group.touch(consumerName, keys.nowMillis());
    entries.forEach(entry -> deliver(stream, group, member, entry.id()));
    Resp reply =
        after == null ? StreamCommands.reply(entries) : history(stream, group, member, after);
    keys.slot(name).updateGroups(stream);
    return reply;
  }

  private void deliver(
      StreamValue stream,
      StreamConsumerGroup group,
      StreamConsumerGroup.Member member,
      StreamId id) {
    boolean isCounted =
        group.entriesRead() != StreamConsumerGroup.UNKNOWN
            && !StreamInfo.hasDeletionsFrom(stream, id);
    group.moveTo(id, isCounted ? group.entriesRead() + 1 : StreamInfo.entriesUpTo(stream, id));
    if (needsAcknowledgment) {
      group.deliver(new StreamConsumerGroup.Delivery(id, member, keys.nowMillis(), 1));
    }
  }

  private Resp history(
      StreamValue stream,
      StreamConsumerGroup group,
      StreamConsumerGroup.Member member,
      StreamId after) {
    List<Resp> replies = new ArrayList<>();
    long wanted = after.equals(StreamId.MAX) ? 0 : Math.min(count, member.pendingCount());
    for (StreamConsumerGroup.Delivery each :
        group.find(after.next(), StreamId.MAX, wanted, it -> it.owner().equals(member))) {
      StreamValue.Entry entry = stream.get(each.id());
      replies.add(entry == null ? Resp.array(each.id().reply(), Resp.NIL_ARRAY) : entry.reply());
      if (entry != null) {
        group.deliver(
            new StreamConsumerGroup.Delivery(
                each.id(), member, keys.nowMillis(), each.count() + 1));
      }
    }
    return Resp.array(replies);
  }
}

package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.StreamConsumerGroup;
import dev.gamut.redis.data.StreamId;
import dev.gamut.redis.data.StreamValue;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One execution of `XCLAIM` or `XAUTOCLAIM`, which give pending entries to another consumer.
final class StreamClaim {
  private static final Pattern ID = Pattern.compile("\\d+(-\\d+)?");

  /// `XAUTOCLAIM` examines at most this many pending entries for each that it may claim.
  private static final int ATTEMPTS_PER_ENTRY = 10;

  private final RedisKeyspace keys;
  private final StreamGroupCommands.Target target;
  private final StreamConsumerGroup group;
  private final Bytes consumer;
  private final long idleMinMillis;
  private final List<Resp> claimed = new ArrayList<>();
  private final List<Resp> deleted = new ArrayList<>();
  private long deliveryMillis;

  /// -1 to count this delivery.
  private long deliveryCount = -1;

  private boolean isIdOnly;

  private StreamClaim(RedisKeyspace keys, RedisArguments in) {
    this.keys = keys;
    this.target = StreamGroupCommands.Target.read(keys, in);
    this.group = target.group();
    this.consumer = in.next();
    this.idleMinMillis =
        in.nextInteger(
            "Invalid min-idle-time argument for " + in.command().toUpperCase(Locale.ROOT));
    this.deliveryMillis = keys.nowMillis();
  }

  static void addTo(RedisCommandTable table) {
    table.write("xclaim", -6, Keys.ONE, (keys, in) -> new StreamClaim(keys, in).claimNamed(in));
    table.write("xautoclaim", -6, Keys.ONE, (keys, in) -> new StreamClaim(keys, in).claimNext(in));
  }

  private Resp claimNamed(RedisArguments in) {
    List<Bytes> rest = in.words().subList(in.words().size() - in.left(), in.words().size());
    List<StreamId> ids =
        StreamCommands.ids(
            in.next(
                rest.stream()
                    .takeWhile(word -> ID.matcher(RedisArguments.word(word)).matches())
                    .count()));
    boolean isForced = false;
    StreamId last = StreamId.MIN;
    while (in.hasNext()) {
      String option = in.nextWord();
      switch (option) {
        case "force" -> isForced = true;
        case "justid" -> isIdOnly = true;
        case "idle" ->
            deliveryMillis =
                keys.nowMillis() - in.nextInteger("Invalid IDLE option argument for XCLAIM");
        case "time" -> deliveryMillis = in.nextInteger("Invalid TIME option argument for XCLAIM");
        case "retrycount" ->
            deliveryCount = in.nextInteger("Invalid RETRYCOUNT option argument for XCLAIM");
        case "lastid" -> last = StreamId.parse(in.nextWord(), 0);
        default -> throw RedisError.of("Unrecognized XCLAIM option '" + Text.visible(option) + "'");
      }
    }
    deliveryMillis =
        deliveryMillis < 0 ? keys.nowMillis() : Math.min(deliveryMillis, keys.nowMillis());
    boolean isMoved = last.isAfter(group.lastDelivered());
    if (isMoved) {
      group.moveTo(last, group.entriesRead());
    }
    for (StreamId id : ids) {
      StreamConsumerGroup.Delivery pending = group.pending(id);
      if (pending != null || isForced) {
        claim(id, pending);
      }
    }
    save(isMoved);
    return Resp.array(claimed);
  }

  private Resp claimNext(RedisArguments in) {
    StreamId next = StreamCommands.bound(in.nextWord(), false);
    long count = 100;
    while (in.hasNext()) {
      if (in.take("count")) {
        count = in.nextAtLeast(1, "COUNT must be > 0");
        RedisError.require(count <= Long.MAX_VALUE / 16, "COUNT must be > 0");
      } else {
        RedisError.requireSyntax(in.take("justid"));
        isIdOnly = true;
      }
    }
    long attempts = count * ATTEMPTS_PER_ENTRY;
    Iterator<StreamConsumerGroup.Delivery> pending =
        group.find(next, StreamId.MAX, attempts + 1, _ -> true).iterator();
    for (;
        attempts > 0 && claimed.size() + deleted.size() < count && pending.hasNext();
        attempts--) {
      StreamConsumerGroup.Delivery each = pending.next();
      claim(each.id(), each);
    }
    save(false);
    return Resp.array(
        (pending.hasNext() ? pending.next().id() : StreamId.MIN).reply(),
        Resp.array(claimed),
        Resp.array(deleted));
  }

  /// @param pending null to add the entry to the pending ones
  private void claim(StreamId id, StreamConsumerGroup.@Nullable Delivery pending) {
    StreamValue.Entry entry = target.stream().get(id);
    if (entry == null) {
      if (group.acknowledge(id)) {
        deleted.add(id.reply());
      }
    } else if (pending == null
        || Math.max(0, keys.nowMillis() - pending.millis()) >= idleMinMillis) {
      long count =
          deliveryCount >= 0
              ? deliveryCount
              : (pending == null ? 1 : pending.count()) + (isIdOnly ? 0 : 1);
      group.deliver(
          new StreamConsumerGroup.Delivery(
              id, group.touch(consumer, keys.nowMillis()), deliveryMillis, count));
      claimed.add(isIdOnly ? id.reply() : entry.reply());
    }
  }

  private void save(boolean isMoved) {
    if (isMoved || !claimed.isEmpty() || !deleted.isEmpty()) {
      target.save(keys);
    }
  }
}

package dev.gamut.redis.command;

import dev.gamut.base.Bytes;
import dev.gamut.redis.command.RedisCommand.Keys;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.data.StreamConsumerGroup;
import dev.gamut.redis.data.StreamId;
import dev.gamut.redis.data.StreamValue;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.redis.protocol.Resp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `XGROUP`, `XACK` and `XPENDING`.
final class StreamGroupCommands {
  private StreamGroupCommands() {}

  /// A consumer group with its stream.
  record Target(Bytes key, StreamValue stream, StreamConsumerGroup group) {
    /// Reads a key and a group name.
    ///
    /// @throws RedisError if either does not exist
    static Target read(RedisKeyspace keys, RedisArguments in) {
      Bytes key = in.next();
      Bytes name = in.next();
      StreamValue stream = keys.stream(key);
      StreamConsumerGroup group = stream == null ? null : stream.groups().get(name);
      if (stream == null || group == null) {
        throw new RedisError("NOGROUP No such key '" + key + "' or consumer group '" + name + "'");
      }
      return new Target(key, stream, group);
    }

    void save(RedisKeyspace keys) {
      keys.slot(key).updateGroups(stream);
    }
  }

  static void addTo(RedisCommandTable table) {
    table.write("xgroup", -2, Keys.SECOND, StreamGroupCommands::manage);
    table.write("xack", -4, Keys.ONE, StreamGroupCommands::acknowledge);
    table.read("xpending", -3, Keys.ONE, StreamGroupCommands::pending);
  }

  static StreamConsumerGroup require(StreamValue stream, Bytes key, Bytes name) {
    StreamConsumerGroup group = stream.groups().get(name);
    if (group == null) {
      throw new RedisError(
          "NOGROUP No such consumer group '" + name + "' for key name '" + key + "'");
    }
    return group;
  }

  private static Resp manage(RedisKeyspace keys, RedisArguments in) {
    String subcommand = in.nextWord();
    int arity =
        switch (subcommand) {
          case "create", "setid" -> -5;
          case "destroy" -> 4;
          case "createconsumer", "delconsumer" -> 5;
          default -> throw UnsupportedCommands.subcommand("xgroup", subcommand);
        };
    RedisCommand.requireArity("xgroup|" + subcommand, arity, in.words());
    Bytes key = in.next();
    Bytes name = in.next();
    if (arity < 0) {
      return position(keys, in, key, name, subcommand.equals("create"));
    }
    StreamValue stream = existing(keys.stream(key));
    if (subcommand.equals("destroy") && !stream.groups().containsKey(name)) {
      return Resp.of(0);
    }
    StreamConsumerGroup group = require(stream, key, name);
    long result = 1;
    if (subcommand.equals("destroy")) {
      group.clear();
      stream.groups().remove(name);
    } else {
      Bytes consumer = in.next();
      StreamConsumerGroup.Member member = group.member(consumer);
      if ((member == null) != subcommand.equals("createconsumer")) {
        return Resp.of(0);
      }
      if (member == null) {
        group.touch(consumer, keys.nowMillis());
      } else {
        result = member.pendingCount();
        group.remove(member);
      }
    }
    new Target(key, stream, group).save(keys);
    return Resp.of(result);
  }

  private static StreamValue existing(@Nullable StreamValue stream) {
    if (stream == null) {
      throw RedisError.of(
          "The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to"
              + " use the MKSTREAM option to create an empty stream automatically.");
    }
    return stream;
  }

  /// Implements `XGROUP CREATE` and `XGROUP SETID`.
  private static Resp position(
      RedisKeyspace keys, RedisArguments in, Bytes key, Bytes name, boolean creates) {
    String text = in.nextWord();
    boolean makesStream = false;
    long entriesRead = StreamConsumerGroup.UNKNOWN;
    while (in.hasNext()) {
      if (creates && in.take("mkstream")) {
        makesStream = true;
      } else {
        RedisError.requireSyntax(in.take("entriesread"));
        entriesRead = in.nextInteger();
        RedisError.require(
            entriesRead >= StreamConsumerGroup.UNKNOWN,
            "value for ENTRIESREAD must be positive or -1");
      }
    }
    StreamValue found = keys.stream(key);
    StreamValue stream = found == null && makesStream ? keys.newStream() : existing(found);
    StreamConsumerGroup group = creates ? null : require(stream, key, name);
    StreamId id =
        text.equals("$")
            ? stream.counters().last()
            : creates ? StreamId.parse(text, 0) : StreamId.parseBound(text, 0);
    if (group == null) {
      if (stream.groups().containsKey(name)) {
        throw new RedisError("BUSYGROUP Consumer Group name already exists");
      }
      group = stream.addGroup(name);
    }
    group.moveTo(id, entriesRead);
    new Target(key, stream, group).save(keys);
    return Resp.OK;
  }

  private static Resp acknowledge(RedisKeyspace keys, RedisArguments in) {
    Bytes key = in.next();
    StreamValue stream = keys.stream(key);
    StreamConsumerGroup group = stream == null ? null : stream.groups().get(in.next());
    if (stream == null || group == null) {
      return Resp.of(0);
    }
    long count = StreamCommands.ids(in.rest()).stream().filter(group::acknowledge).count();
    if (count > 0) {
      new Target(key, stream, group).save(keys);
    }
    return Resp.of(count);
  }

  private static Resp pending(RedisKeyspace keys, RedisArguments in) {
    RedisArguments options = new RedisArguments(in.words().subList(2, in.words().size()));
    if (!options.hasNext()) {
      return summary(Target.read(keys, in).group());
    }
    RedisError.requireSyntax(options.left() >= 3 && options.left() <= 6);
    long idleMin = options.take("idle") ? options.nextInteger() : Long.MIN_VALUE;
    String first = options.nextWord();
    String last = options.nextWord();
    long count = options.nextInteger();
    StreamId from = StreamCommands.bound(first, false);
    StreamId to = StreamCommands.bound(last, true);
    Bytes consumer = options.hasNext() ? options.next() : null;
    long now = keys.nowMillis();
    List<StreamConsumerGroup.Delivery> found =
        Target.read(keys, in)
            .group()
            .find(
                from,
                to,
                count,
                each ->
                    Math.max(0, now - each.millis()) >= idleMin
                        && (consumer == null || each.owner().name().equals(consumer)));
    return Resp.array(
        found.stream()
            .map(
                each ->
                    Resp.array(
                        each.id().reply(),
                        Resp.of(each.owner().name()),
                        Resp.of(Math.max(0, now - each.millis())),
                        Resp.of(each.count())))
            .toList());
  }

  private static Resp summary(StreamConsumerGroup group) {
    long count = group.pendingCount();
    if (count == 0) {
      return Resp.array(Resp.of(0), Resp.NIL, Resp.NIL, Resp.NIL_ARRAY);
    }
    List<Resp> consumers =
        group.members().stream()
            .filter(each -> each.pendingCount() > 0)
            .map(
                each ->
                    Resp.array(
                        Resp.of(each.name()), Resp.of(RedisNumbers.bytes(each.pendingCount()))))
            .toList();
    return Resp.array(
        Resp.of(count),
        group.pendingAt(0).id().reply(),
        group.pendingAt(count - 1).id().reply(),
        Resp.array(consumers));
  }
}

package dev.gamut.gateway.redis;

import dev.gamut.base.Bytes;
import dev.gamut.model.Limits;
import dev.gamut.model.Right;
import dev.gamut.redis.RedisPrivilegeErrors;
import dev.gamut.redis.cluster.PubSubBroker;
import dev.gamut.redis.cluster.PubSubSubscriptions;
import dev.gamut.redis.cluster.PubSubTopic;
import dev.gamut.redis.command.PubSubMessage;
import dev.gamut.redis.command.UnsupportedCommands;
import dev.gamut.redis.protocol.RedisArguments;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisGlobPattern;
import dev.gamut.redis.protocol.Resp;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The subscriptions of one connection, and the commands that change or inspect subscriptions.
/// Confined to the connection's event loop, except for the methods of [PubSubBroker.Subscriber].
final class PubSubCommands implements PubSubBroker.Subscriber {
  static final Map<String, Integer> ARITIES =
      Map.of(
          "subscribe",
          -2,
          "psubscribe",
          -2,
          "ssubscribe",
          -2,
          "unsubscribe",
          -1,
          "punsubscribe",
          -1,
          "sunsubscribe",
          -1,
          "pubsub",
          -2);

  /// What a subscription takes on every node, beside its name.
  private static final int TOPIC_OVERHEAD = 600;

  private final RedisGatewayState shared;
  private final RedisSession session;
  private final RedisConnection connection;
  private final Set<PubSubTopic> topics = new LinkedHashSet<>();
  private int shardCount;
  private long size;

  PubSubCommands(RedisGatewayState shared, RedisSession session, RedisConnection connection) {
    this.shared = shared;
    this.session = session;
    this.connection = connection;
  }

  boolean isSubscribed() {
    return !topics.isEmpty();
  }

  /// Returns what the subscriptions take in memory.
  long size() {
    return size;
  }

  void run(RedisArguments in, Consumer<Resp> done) {
    String name = in.command();
    boolean isRemoval = name.endsWith("unsubscribe");
    PubSubTopic.Kind kind =
        name.startsWith("p")
            ? PubSubTopic.Kind.PATTERN
            : name.startsWith("ss") || name.startsWith("sun")
                ? PubSubTopic.Kind.SHARD_CHANNEL
                : PubSubTopic.Kind.CHANNEL;
    if (name.equals("pubsub")) {
      requireReader();
      done.accept(inspect(in));
      return;
    }
    List<PubSubTopic> named = in.rest().stream().map(each -> new PubSubTopic(kind, each)).toList();
    if (isRemoval) {
      List<PubSubTopic> removed =
          named.isEmpty() ? topics.stream().filter(each -> each.kind() == kind).toList() : named;
      Resp reply =
          removed.isEmpty() ? confirmation(name, kind, null) : change(name, removed, false);
      shared.onService(
          () ->
              shared
                  .service
                  .broker()
                  .unsubscribe(this, removed, () -> session.onOwnLoop(() -> done.accept(reply))));
      return;
    }
    // Sentinel events belong to no table.
    if (!named.stream().allMatch(PubSubCommands::isOfSentinel)) {
      requireReader();
    }
    named.forEach(
        each ->
            RedisError.require(
                each.name().length() <= Limits.KEY_SIZE_MAX,
                "a channel or pattern is limited to 4,096 bytes in Gamut"));
    Resp reply = change(name, named, true);
    String principal = session.principal();
    shared.onService(
        () ->
            shared
                .service
                .broker()
                .subscribe(
                    this, principal, named, () -> session.onOwnLoop(() -> done.accept(reply))));
  }

  private static boolean isOfSentinel(PubSubTopic topic) {
    return PubSubMessage.isOfSentinel(topic.name());
  }

  private void requireReader() {
    if (!session.mayRead(session.table())) {
      throw RedisPrivilegeErrors.denial(session.principal(), Right.READ, session.table());
    }
  }

  private Resp change(String command, List<PubSubTopic> changed, boolean adds) {

    List<Resp> replies = new ArrayList<>();
    for (PubSubTopic topic : changed) {
      if (adds ? topics.add(topic) : topics.remove(topic)) {
        int sign = adds ? 1 : -1;
        size += (long) sign * (TOPIC_OVERHEAD + topic.name().length());
        shardCount += topic.kind() == PubSubTopic.Kind.SHARD_CHANNEL ? sign : 0;
      }
      replies.add(confirmation(command, topic.kind(), topic.name()));
    }
    count();
    return new Resp.Aggregate(Resp.Shape.REPLIES, replies);
  }

  private void count() {
    if (session.isSubscribed != isSubscribed()) {
      session.isSubscribed = isSubscribed();
      shared.counters.subscribers.addAndGet(isSubscribed() ? 1 : -1);
    }
  }

  private Resp confirmation(String command, PubSubTopic.Kind kind, @Nullable Bytes name) {
    return new Resp.Aggregate(
        Resp.Shape.PUSH,
        List.of(
            Resp.text(command),
            Resp.of(name),
            Resp.of(
                kind == PubSubTopic.Kind.SHARD_CHANNEL ? shardCount : topics.size() - shardCount)));
  }

  /// Removes all subscriptions.
  void clear(Runnable done) {
    List<PubSubTopic> all = List.copyOf(topics);
    topics.clear();
    count();
    shardCount = 0;
    size = 0;
    if (all.isEmpty()) {
      done.run();
    } else {
      shared.onService(
          () -> shared.service.broker().unsubscribe(this, all, () -> session.onOwnLoop(done)));
    }
  }

  private Resp inspect(RedisArguments in) {
    PubSubSubscriptions all = shared.service.subscriptions();
    String subcommand = in.nextWord();
    PubSubTopic.Kind kind =
        subcommand.startsWith("shard") ? PubSubTopic.Kind.SHARD_CHANNEL : PubSubTopic.Kind.CHANNEL;
    return switch (subcommand) {
      case "channels", "shardchannels" -> {
        RedisGlobPattern pattern =
            in.hasNext() ? new RedisGlobPattern(in.next()) : RedisGlobPattern.ALL;
        yield Resp.strings(
            Resp.Shape.ARRAY,
            all.names(kind, session.table()).stream().filter(pattern::matches).toList());
      }
      case "numsub", "shardnumsub" ->
          Resp.array(
              in.rest().stream()
                  .flatMap(
                      name ->
                          Stream.of(
                              Resp.of(name),
                              Resp.of(all.count(new PubSubTopic(kind, name), session.table()))))
                  .toList());
      case "numpat" -> Resp.of(all.names(PubSubTopic.Kind.PATTERN, session.table()).size());
      default -> throw UnsupportedCommands.subcommand("pubsub", subcommand);
    };
  }

  @Override
  public void deliver(PubSubTopic topic, PubSubMessage message) {
    session.onOwnLoop(
        () -> {
          if (!session.isSignedIn()) {
            connection.close();
          } else if (topics.contains(topic)
              && (message.table().isEmpty() || session.mayRead(message.table()))) {
            List<Resp> parts = new ArrayList<>(4);
            parts.add(
                Resp.text(
                    topic.kind() == PubSubTopic.Kind.PATTERN
                        ? "pmessage"
                        : message.isSharded() ? "smessage" : "message"));
            if (topic.kind() == PubSubTopic.Kind.PATTERN) {
              parts.add(Resp.of(topic.name()));
            }
            parts.add(Resp.of(message.channel()));
            connection.push(parts, message.payload());
          }
        });
  }

  @Override
  public void interrupted() {
    session.onOwnLoop(
        () -> {
          if (!topics.stream().allMatch(PubSubCommands::isOfSentinel)) {
            connection.end();
          }
        });
  }
}

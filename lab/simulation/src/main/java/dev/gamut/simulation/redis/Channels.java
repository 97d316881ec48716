package dev.gamut.simulation.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.cluster.PubSubBroker;
import dev.gamut.redis.cluster.PubSubTopic;
import dev.gamut.redis.command.PubSubMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/// A script publishes consecutive numbers. A subscriber receives each once, and misses none unless
/// it is told so.
final class Channels {
  private static final String SCRIPT =
      "redis.call('publish','news',redis.call('incr','published'))";

  private final List<Listener> listeners = new ArrayList<>();

  private static final class Listener implements PubSubBroker.Subscriber {
    final RedisCaller caller;
    final NavigableSet<Long> received = new TreeSet<>();
    boolean isSubscribed;
    boolean isInterrupted;

    Listener(RedisCaller caller) {
      this.caller = caller;
    }

    @Override
    public void deliver(PubSubTopic topic, PubSubMessage message) {
      if (isSubscribed) {
        Invariant.check(
            received.add(Long.parseLong(message.payload().toUtf8())),
            "a command runs once: a message is delivered twice");
      }
    }

    @Override
    public void interrupted() {
      isInterrupted = true;
    }
  }

  void publish(RedisCaller caller) {
    var _ = caller.call("eval " + SCRIPT + " 0");
  }

  /// Returns a step that subscribes again after an interruption.
  Runnable subscriber(RedisCaller caller) {
    List<PubSubTopic> topics = List.of(new PubSubTopic(PubSubTopic.Kind.PATTERN, Bytes.utf8("n*")));
    PubSubBroker broker = caller.service.broker();
    Listener[] current = new Listener[1];
    return () -> {
      if (current[0] == null || current[0].isInterrupted) {
        if (current[0] != null) {
          broker.unsubscribe(current[0], topics, () -> {});
        }
        Listener next = new Listener(caller);
        current[0] = next;
        listeners.add(next);
        broker.subscribe(next, RedisHost.NODE, topics, () -> next.isSubscribed = true);
      }
    };
  }

  void check(long published) {
    for (Listener each : listeners) {
      if (each.caller.host.isAlive() && !each.isInterrupted && !each.received.isEmpty()) {
        Invariant.check(
            published - each.received.first() + 1 == each.received.size(),
            "a connected subscriber misses no message: %s of those from %s to %s",
            each.received.size(),
            each.received.first(),
            published);
      }
    }
  }
}

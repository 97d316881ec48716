package dev.gamut.redis.cluster;

import dev.gamut.base.NodeId;
import dev.gamut.model.Right;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.PubSubMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Delivers pub/sub messages, which are not logged. Every node announces its subscriptions to all
/// others, and an executor's node sends each message, after its commit, to those that want it.
///
/// A Redis client learns of missed messages only by losing its connection. So a node disconnects
/// its subscribers when it loses or cannot reach an executor, and when it regains a node that has
/// published meanwhile. See also [ExecutorMonitor].
public final class PubSubBroker {
  /// A node that is this far behind is cut off, so that messages do not pile up for it.
  private static final long BACKLOG_BYTES_MAX = 32 << 20;

  private static final long REPEAT_NANOS = 30_000_000_000L;

  final PubSubSubscriptions subscriptions;

  private final RedisHost host;
  private final Peers peers;
  private final PubSubTopicMap<Map<Subscriber, Subscription>> local = new PubSubTopicMap<>();
  private final Map<String, Event> events = new LinkedHashMap<>();
  private @Nullable Long publishedNanos;

  private record Subscription(String principal, long sinceNanos) {}

  private record Event(PubSubMessage message, long nanos) {}

  /// A connection with subscriptions. Its methods are called on the service's loop.
  public interface Subscriber {
    /// Receives a message for one of its topics.
    void deliver(PubSubTopic topic, PubSubMessage message);

    /// It may have missed messages.
    void interrupted();
  }

  PubSubBroker(RedisHost host, Peers peers) {
    this.host = host;
    this.peers = peers;
    this.subscriptions = new PubSubSubscriptions(host);
  }

  /// Adds subscriptions. Once `done` runs, they receive what any node publishes.
  public void subscribe(
      Subscriber subscriber, String principal, List<PubSubTopic> topics, Runnable done) {
    for (PubSubTopic topic : topics) {
      if (local
              .of(topic.kind())
              .computeIfAbsent(topic, _ -> new LinkedHashMap<>(2))
              .putIfAbsent(subscriber, new Subscription(principal, host.nanos()))
          == null) {
        announce(new RedisPeerMessage.Subscribed(topic, principal, true));
      }
    }
    peers.syncAll(
        () -> {
          done.run();
          repeatEvents(subscriber, topics);
        });
  }

  /// Publishes a Sentinel event about a master.
  void announce(String master, PubSubMessage event) {
    events.put(master, new Event(event, host.nanos()));
    deliver(event);
  }

  /// A Sentinel client that subscribes to a pattern is disconnected by the failover that it awaits.
  private void repeatEvents(Subscriber subscriber, List<PubSubTopic> topics) {
    events.values().removeIf(each -> host.nanos() - each.nanos() > REPEAT_NANOS);
    List<Runnable> deliveries = new ArrayList<>();
    for (Event event : events.values()) {
      local.forEachMatch(
          event.message(),
          (topic, _) -> {
            if (topic.kind() == PubSubTopic.Kind.PATTERN && topics.contains(topic)) {
              deliveries.add(() -> subscriber.deliver(topic, event.message()));
            }
          });
    }
    deliveries.forEach(Runnable::run);
  }

  /// Removes subscriptions. Once `done` runs, no node counts them.
  public void unsubscribe(Subscriber subscriber, List<PubSubTopic> topics, Runnable done) {
    for (PubSubTopic topic : topics) {
      local
          .of(topic.kind())
          .computeIfPresent(
              topic,
              (_, subscribers) -> {
                Subscription removed = subscribers.remove(subscriber);
                if (removed != null) {
                  announce(new RedisPeerMessage.Subscribed(topic, removed.principal(), false));
                }
                return subscribers.isEmpty() ? null : subscribers;
              });
    }
    peers.syncAll(done);
  }

  private void announce(RedisPeerMessage.Subscribed change) {
    subscriptions.change(host.self(), change);
    peers.broadcast(change);
  }

  void publish(PubSubMessage message) {
    publishedNanos = host.nanos();
    for (NodeId node : subscriptions.nodes(message)) {
      peers.send(node, new RedisPeerMessage.Publish(message));
      peers.limitBacklog(node, BACKLOG_BYTES_MAX);
    }
  }

  /// Passes a message to this node's subscribers. One without a table comes from the node itself.
  void deliver(PubSubMessage message) {
    List<Runnable> deliveries = new ArrayList<>();
    local.forEachMatch(
        message,
        (topic, subscribers) ->
            subscribers.forEach(
                (subscriber, subscription) -> {
                  if (message.table().isEmpty()
                      || host.may(subscription.principal(), Right.READ, message.table())) {
                    deliveries.add(() -> subscriber.deliver(topic, message));
                  }
                }));
    // A subscriber may unsubscribe while it receives a message.
    deliveries.forEach(Runnable::run);
  }

  long quietNanos() {
    return publishedNanos == null ? Long.MAX_VALUE : host.nanos() - publishedNanos;
  }

  void established(NodeId peer, long downNanos) {
    Set<Subscriber> exposed = new LinkedHashSet<>();
    local.forEach(
        (topic, subscribers) ->
            subscribers.forEach(
                (subscriber, subscription) -> {
                  peers.send(
                      peer, new RedisPeerMessage.Subscribed(topic, subscription.principal(), true));
                  exposed.add(subscriber);
                }));
    long sinceNanos = host.nanos() - downNanos;
    peers.sync(
        peer,
        quietNanos -> {
          if (quietNanos <= host.nanos() - sinceNanos) {
            exposed.forEach(Subscriber::interrupted);
          }
        });
  }

  void broken(NodeId peer) {
    subscriptions.removeAll(peer);
  }

  /// Tells this node's subscribers that they may have missed messages.
  void interrupt() {
    interruptSubscribedBy(host.nanos());
  }

  /// Interrupts only the subscribers that already had a subscription at a time.
  void interruptSubscribedBy(long nanos) {
    Set<Subscriber> all = new LinkedHashSet<>();
    local.forEach(
        (_, subscribers) ->
            subscribers.forEach(
                (subscriber, subscription) -> {
                  if (subscription.sinceNanos() - nanos <= 0) {
                    all.add(subscriber);
                  }
                }));
    all.forEach(Subscriber::interrupted);
  }
}

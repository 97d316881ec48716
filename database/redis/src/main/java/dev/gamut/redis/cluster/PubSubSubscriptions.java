package dev.gamut.redis.cluster;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.model.Right;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.PubSubMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// How many subscribers each topic has in the whole cluster, by node and user. Only those who may
/// read a publisher's table count for it. Thread-safe.
public final class PubSubSubscriptions {
  private final RedisHost host;
  private final PubSubTopicMap<Map<Owner, Integer>> topics = new PubSubTopicMap<>();

  private record Owner(NodeId node, String principal) {}

  PubSubSubscriptions(RedisHost host) {
    this.host = host;
  }

  synchronized void change(NodeId node, RedisPeerMessage.Subscribed change) {
    Map<PubSubTopic, Map<Owner, Integer>> all = topics.of(change.topic().kind());
    Map<Owner, Integer> owners = all.computeIfAbsent(change.topic(), _ -> new LinkedHashMap<>(2));
    owners.merge(
        new Owner(node, change.principal()),
        change.isAdded() ? 1 : -1,
        (old, more) -> old + more == 0 ? null : old + more);
    if (owners.isEmpty()) {
      all.remove(change.topic());
    }
  }

  synchronized void removeAll(NodeId node) {
    topics.removeIf(
        owners -> owners.keySet().removeIf(owner -> owner.node().equals(node)) && owners.isEmpty());
  }

  private long count(Map<Owner, Integer> owners, String table) {
    long count = 0;
    for (Map.Entry<Owner, Integer> each : owners.entrySet()) {
      count += host.may(each.getKey().principal(), Right.READ, table) ? each.getValue() : 0;
    }
    return count;
  }

  synchronized long receivers(PubSubMessage message) {
    long[] count = {0};
    topics.forEachMatch(message, (_, owners) -> count[0] += count(owners, message.table()));
    return count[0];
  }

  /// Returns the nodes that have subscribers for a message.
  synchronized Set<NodeId> nodes(PubSubMessage message) {
    Set<NodeId> nodes = new TreeSet<>();
    topics.forEachMatch(
        message, (_, owners) -> owners.keySet().forEach(owner -> nodes.add(owner.node())));
    return nodes;
  }

  /// Returns how many subscribers of a topic may read a table.
  public synchronized long count(PubSubTopic topic, String table) {
    return count(topics.of(topic.kind()).getOrDefault(topic, Map.of()), table);
  }

  /// Returns the topics of a kind that have a subscriber who may read a table.
  public synchronized List<Bytes> names(PubSubTopic.Kind kind, String table) {
    return topics.of(kind).entrySet().stream()
        .filter(each -> each.getKey().kind() == kind && count(each.getValue(), table) > 0)
        .map(each -> each.getKey().name())
        .toList();
  }
}

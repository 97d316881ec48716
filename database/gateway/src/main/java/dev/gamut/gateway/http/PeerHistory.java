package dev.gamut.gateway.http;

import dev.gamut.base.NodeId;
import dev.gamut.gateway.GatewayHost;
import dev.gamut.model.Member;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// When this node lost and regained its connections to the other nodes, so that the console can
/// show what happened before it was opened.
///
/// The history is sampled from local state once per second, which causes no network traffic. It is
/// kept in memory only. A node that hangs with its connections open does not appear in it.
final class PeerHistory {
  static final int EVENTS_MAX = 50;

  private final Map<NodeId, Event> latest = new HashMap<>();
  private final Deque<Event> events = new ArrayDeque<>();

  private record Event(Instant time, NodeId node, boolean isConnected) {
    Map<String, Object> toMap() {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("time", time.truncatedTo(ChronoUnit.SECONDS).toString());
      fields.put("node", node.toString());
      fields.put("event", isConnected ? "reconnected" : "disconnected");
      return fields;
    }
  }

  /// Returns a history that is updated until the executor is shut down.
  static PeerHistory of(GatewayHost node, ScheduledExecutorService executor) {
    PeerHistory history = new PeerHistory();
    var _ =
        executor.scheduleWithFixedDelay(
            () -> history.record(connections(node), Instant.now()), 0, 1, TimeUnit.SECONDS);
    return history;
  }

  private static Map<NodeId, Boolean> connections(GatewayHost node) {
    Set<String> cutSites = node.links().cutSites();
    Map<NodeId, Boolean> connections = new LinkedHashMap<>();
    for (Member member : node.catalog().members()) {
      if (!member.id().equals(node.gatewayConfig().nodeId())) {
        connections.put(
            member.id(), node.isConnectedTo(member.id()) && !cutSites.contains(member.site()));
      }
    }
    return connections;
  }

  /// Records the changes since the previous sample. A peer is tracked from its first connection.
  synchronized void record(Map<NodeId, Boolean> connections, Instant now) {
    latest.keySet().retainAll(connections.keySet());
    for (Map.Entry<NodeId, Boolean> peer : connections.entrySet()) {
      Event before = latest.get(peer.getKey());
      Event event = new Event(now, peer.getKey(), peer.getValue());
      if (before == null && event.isConnected()) {
        latest.put(event.node(), event);
      } else if (before != null && before.isConnected() != event.isConnected()) {
        latest.put(event.node(), event);
        events.addFirst(event);
      }
    }
    while (events.size() > EVENTS_MAX) {
      events.removeLast();
    }
  }

  /// Returns when the connection to a peer was lost, or null if it is connected or never was.
  synchronized @Nullable Instant disconnectedSince(NodeId peer) {
    Event event = latest.get(peer);
    return event == null || event.isConnected() ? null : event.time();
  }

  /// Returns the events as JSON objects, newest first.
  synchronized List<Map<String, Object>> toList() {
    return events.stream().map(Event::toMap).toList();
  }
}

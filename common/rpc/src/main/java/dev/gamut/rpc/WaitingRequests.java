package dev.gamut.rpc;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.model.TableId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Requests that wait for room on a channel. Those of each table stand in a line of their own, and
/// the lines take turns, so that a flooded table holds up itself alone.
///
/// As long as there is room for all, which is nearly always, they leave in the order in which they
/// came and there are no lines.
final class WaitingRequests {
  /// Bytes that leave a line before it is the next one's turn.
  private static final Limit TURN_SIZE = new Limit("rpc.turn-bytes", 16 << 10, 1, 200);

  private final ArrayDeque<ChannelRequest> arrived = new ArrayDeque<>();
  private final Map<TableId, ArrayDeque<ChannelRequest>> lines = new LinkedHashMap<>();

  /// The function that sends a request if there is room for it.
  interface Sender {
    boolean trySend(ChannelRequest request);
  }

  void add(ChannelRequest request) {
    if (lines.isEmpty()) {
      arrived.add(request);
    } else {
      line(request);
    }
  }

  private void line(ChannelRequest request) {
    lines.computeIfAbsent(request.table(), unused -> new ArrayDeque<>()).add(request);
  }

  boolean isEmpty() {
    return arrived.isEmpty() && lines.isEmpty();
  }

  /// Sends as many as there is room for.
  void send(Sender sender) {
    for (ChannelRequest next = arrived.poll(); next != null; next = arrived.poll()) {
      if (next.isWaiting() && !sender.trySend(next)) {
        line(next);
        arrived.forEach(this::line);
        arrived.clear();
      }
    }
    boolean isMoving = !lines.isEmpty();
    while (isMoving) {
      isMoving = false;
      for (TableId table : List.copyOf(lines.keySet())) {
        isMoving |= sendTurn(table, sender);
      }
    }
  }

  /// Returns whether any has left this line.
  private boolean sendTurn(TableId table, Sender sender) {
    ArrayDeque<ChannelRequest> line = lines.get(table);
    if (line == null) {
      return false;
    }
    long sent = 0;
    boolean moved = false;
    for (ChannelRequest next = line.poll(); next != null; next = line.poll()) {
      if (next.isWaiting() && (TURN_SIZE.isReachedBy(sent) || !sender.trySend(next))) {
        line.addFirst(next);
        return moved;
      }
      sent += next.size();
      moved = true;
    }
    lines.remove(table, line);
    return moved;
  }

  /// Takes out all that still wait.
  List<ChannelRequest> drain() {
    List<ChannelRequest> all = new ArrayList<>(arrived);
    lines.values().forEach(all::addAll);
    arrived.clear();
    lines.clear();
    all.removeIf(request -> !request.isWaiting());
    return all;
  }
}

package dev.gamut.rpc;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.model.TableId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The requests that wait for capacity on a channel. Each table has its own queue, and the queues
/// are served round-robin, so that an overloaded table delays only its own requests.
///
/// While all requests fit, as they nearly always do, they are sent in order of arrival and no table
/// queues exist.
final class ChannelWaitQueue {
  /// The bytes that one table's queue may send in each round.
  private static final Limit TURN_SIZE = new Limit("rpc.turn-bytes", 16 << 10, 1, 200);

  private final ArrayDeque<ChannelRequest> arrived = new ArrayDeque<>();
  private final Map<TableId, ArrayDeque<ChannelRequest>> tableQueues = new LinkedHashMap<>();

  /// Sends a request if the channel has capacity for it.
  interface Sender {
    boolean trySend(ChannelRequest request);
  }

  void add(ChannelRequest request) {
    if (tableQueues.isEmpty()) {
      arrived.add(request);
    } else {
      addToTableQueue(request);
    }
  }

  private void addToTableQueue(ChannelRequest request) {
    tableQueues.computeIfAbsent(request.table(), unused -> new ArrayDeque<>()).add(request);
  }

  boolean isEmpty() {
    return arrived.isEmpty() && tableQueues.isEmpty();
  }

  /// Sends as many requests as capacity permits.
  void send(Sender sender) {
    for (ChannelRequest next = arrived.poll(); next != null; next = arrived.poll()) {
      if (next.isWaiting() && !sender.trySend(next)) {
        addToTableQueue(next);
        arrived.forEach(this::addToTableQueue);
        arrived.clear();
      }
    }
    boolean isMoving = !tableQueues.isEmpty();
    while (isMoving) {
      isMoving = false;
      for (TableId table : List.copyOf(tableQueues.keySet())) {
        isMoving |= sendTurn(table, sender);
      }
    }
  }

  /// Serves one table's queue for one round, and returns whether any request has left it.
  private boolean sendTurn(TableId table, Sender sender) {
    ArrayDeque<ChannelRequest> queue = tableQueues.get(table);
    if (queue == null) {
      return false;
    }
    long sent = 0;
    boolean moved = false;
    for (ChannelRequest next = queue.poll(); next != null; next = queue.poll()) {
      if (next.isWaiting() && (TURN_SIZE.isReachedBy(sent) || !sender.trySend(next))) {
        queue.addFirst(next);
        return moved;
      }
      sent += next.size();
      moved = true;
    }
    tableQueues.remove(table, queue);
    return moved;
  }

  /// Removes and returns all requests that are still waiting.
  List<ChannelRequest> drain() {
    List<ChannelRequest> all = new ArrayList<>(arrived);
    tableQueues.values().forEach(all::addAll);
    arrived.clear();
    tableQueues.clear();
    all.removeIf(request -> !request.isWaiting());
    return all;
  }
}

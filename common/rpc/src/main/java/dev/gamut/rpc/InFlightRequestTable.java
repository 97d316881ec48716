package dev.gamut.rpc;

import dev.gamut.base.Buggify.Limit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The requests in flight on one connection, in an array that is indexed by the low bits of the
/// request ID. IDs increase, and an ID is skipped if a slow request still occupies its slot.
/// Matching a response therefore needs no hashing or boxing.
final class InFlightRequestTable {
  private static final Limit INITIAL_BITS = new Limit("rpc.slot-bits", 6, 0, 2);

  private @Nullable ChannelRequest[] slots = new ChannelRequest[1 << INITIAL_BITS.getInt()];
  private int count;
  private long nextId = 1;

  /// Assigns a request its ID and stores it.
  void add(ChannelRequest request) {
    if (2 * count >= slots.length) {
      grow();
    }
    while (slots[slot(nextId)] != null) {
      nextId++;
    }
    request.assignId(nextId);
    slots[slot(nextId++)] = request;
    count++;
  }

  /// Removes and returns the request with this ID, or returns null if there is none.
  @Nullable ChannelRequest remove(long requestId) {
    ChannelRequest request = slots[slot(requestId)];
    if (request == null || request.id() != requestId) {
      return null;
    }
    slots[slot(requestId)] = null;
    count--;
    return request;
  }

  int count() {
    return count;
  }

  /// Returns all requests, oldest first.
  List<ChannelRequest> all() {
    List<ChannelRequest> all = new ArrayList<>(count);
    for (ChannelRequest request : slots) {
      if (request != null) {
        all.add(request);
      }
    }
    all.sort(Comparator.comparingLong(ChannelRequest::id));
    return all;
  }

  /// Removes and returns all requests, oldest first.
  List<ChannelRequest> drain() {
    List<ChannelRequest> all = all();
    Arrays.fill(slots, null);
    count = 0;
    return all;
  }

  /// Doubles the array. IDs with different slots also differ under the wider mask, so none collide.
  private void grow() {
    @Nullable ChannelRequest[] old = slots;
    slots = new ChannelRequest[2 * old.length];
    for (ChannelRequest request : old) {
      if (request != null) {
        slots[slot(request.id())] = request;
      }
    }
  }

  private int slot(long requestId) {
    return (int) requestId & (slots.length - 1);
  }
}

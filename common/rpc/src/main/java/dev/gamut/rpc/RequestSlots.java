package dev.gamut.rpc;

import dev.gamut.base.Buggify.Limit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The requests under way on one connection, by request id: an array in which an id's low bits are
/// its slot. Ids rise, and one whose slot is still taken by a slow request is skipped, so finding
/// an answer's request needs no hashing and no boxing.
final class RequestSlots {
  private static final Limit INITIAL_BITS = new Limit("rpc.slot-bits", 6, 0, 2);

  private @Nullable ChannelRequest[] slots = new ChannelRequest[1 << INITIAL_BITS.getInt()];
  private int count;
  private long nextId = 1;

  /// Gives a request its request id and keeps it.
  void add(ChannelRequest request) {
    if (2 * count >= slots.length) {
      grow();
    }
    while (slots[slot(nextId)] != null) {
      nextId++;
    }
    request.named(nextId);
    slots[slot(nextId++)] = request;
    count++;
  }

  /// Takes out the request with this id; null when there is none any more.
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

  /// All requests, oldest first.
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

  /// Takes out all requests, oldest first.
  List<ChannelRequest> drain() {
    List<ChannelRequest> all = all();
    Arrays.fill(slots, null);
    count = 0;
    return all;
  }

  /// Ids that differ in their low bits differ in one bit more, so nothing can collide here.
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

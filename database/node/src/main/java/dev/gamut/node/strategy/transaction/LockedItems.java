package dev.gamut.node.strategy.transaction;

import dev.gamut.base.PartitionId;
import dev.gamut.model.Item;
import dev.gamut.model.Limits;
import dev.gamut.wire.ConsistentReads;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;

/// Reads the items that a [LockingRead] has locked.
///
/// A lock does not keep an item from expiring. Items with a TTL are therefore read again, until a
/// round finds that none has expired. The result is the state at the start of that round.
final class LockedItems {
  /// The number of concurrent reads, which bounds the memory for values beyond the size limit.
  private static final int IN_FLIGHT_MAX = 64;

  private final LockingRead read;
  private final Queue<LocatedStep> unread = new ArrayDeque<>();
  private final List<LocatedStep> expiring = new ArrayList<>();

  /// The existing items, by the number of their step.
  private final Map<Integer, Item> items = new TreeMap<>();

  private int inFlightCount;
  private long sizeBytes;
  private boolean isStable = true;

  /// Whether all items have been read once, and so are known to be within the size limit.
  private boolean isSizeKnown;

  private record LocatedStep(PartitionId partition, Step step) {}

  LockedItems(LockingRead read, Map<PartitionId, List<Step>> parts) {
    this.read = read;
    parts.forEach(
        (partition, steps) -> steps.forEach(step -> unread.add(new LocatedStep(partition, step))));
  }

  /// Starts the next reads, or reports the items if none remain.
  void read() {
    if (unread.isEmpty() && inFlightCount == 0) {
      if (isStable || expiring.isEmpty()) {
        read.found(ConsistentReads.encode(items));
        return;
      }
      unread.addAll(expiring);
      expiring.clear();
      isStable = true;
      isSizeKnown = true;
    }
    while (!unread.isEmpty() && (isSizeKnown || inFlightCount < IN_FLIGHT_MAX)) {
      LocatedStep next = unread.remove();
      inFlightCount++;
      read.get(next.partition(), next.step(), result -> received(next, result));
    }
  }

  private void received(LocatedStep key, Result result) {
    switch (result) {
      case Result.Found(Item item) -> found(key, item);
      case Result.Missing() -> isStable &= items.remove(key.step().number()) == null;
      default -> {
        read.fail(key.partition(), result);
        return;
      }
    }
    if (sizeBytes > Limits.TRANSACTION_SIZE_MAX) {
      read.abort(ConsistentReads.TOO_LARGE);
      return;
    }
    inFlightCount--;
    read();
  }

  private void found(LocatedStep key, Item item) {
    boolean expires = item.deadlineMillis() != Long.MAX_VALUE;
    if (expires) {
      expiring.add(key);
    }
    if (items.put(key.step().number(), item) == null) {
      sizeBytes += item.single().value().bytes().length();
      isStable &= !expires;
    }
  }
}

package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.HybridTime;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// Limits a handoff node's clock floor (the lower bound that it reports for its future timestamps)
/// while puts wait on that node.
///
/// Another attempt of such a put can be acknowledged and replaced meanwhile. The handoff node never
/// receives its marker, and a higher floor would let the replicas collect it.
public final class FloorHolds {
  private record Hold(HybridTime floor, long deadlineNanos) {}

  private final SequencedMap<Long, Hold> holds = new LinkedHashMap<>();
  private HybridTime requested = HybridTime.ZERO;
  private long lastId;

  FloorHolds() {}

  /// Holds the floor at the last requested value, until the deadline or until the result is run.
  public Runnable add(long deadlineNanos) {
    long id = ++lastId;
    holds.put(id, new Hold(requested, deadlineNanos));
    return () -> holds.remove(id);
  }

  /// Records the floor that a replica requests, and returns the one that can be logged.
  HybridTime limit(HybridTime floor, long nowNanos) {
    requested = floor;
    holds.values().removeIf(hold -> hold.deadlineNanos() < nowNanos);
    HybridTime held = holds.isEmpty() ? floor : holds.firstEntry().getValue().floor();
    return held.compareTo(floor) < 0 ? held : floor;
  }
}

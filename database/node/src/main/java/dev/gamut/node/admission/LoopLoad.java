package dev.gamut.node.admission;

/// The load of a loop and its disk: 0 when they are idle, 1 at the most that they can do without
/// delaying requests, and higher when requests wait too long.
///
/// @param working the fraction of time in which the loop works
/// @param late how long events wait for the loop, relative to the maximum delay
/// @param queue the part of `late` that is spent behind other work of this loop and not waiting for
///   a CPU; rejecting requests reduces only this part
/// @param disk how long appends wait to become durable, relative to the tolerated latency
/// @param store the pressure of the loop's store, which affects only writes; see [Backpressure]
public record LoopLoad(double working, double late, double queue, double disk, double store) {
  public static final LoopLoad NONE = new LoopLoad(0, 0, 0, 0, 0);

  /// Returns the load of the event loop itself: the higher of its utilization and its relative
  /// delay. Both matter, because a fully utilized loop need not be late, and a loop that is starved
  /// of CPU time is late although it works little.
  public double loop() {
    return Math.max(working, late);
  }

  double busy() {
    return Math.max(loop(), disk);
  }

  LoopLoad max(LoopLoad other) {
    return new LoopLoad(
        Math.max(working, other.working),
        Math.max(late, other.late),
        Math.max(queue, other.queue),
        Math.max(disk, other.disk),
        Math.max(store, other.store));
  }
}

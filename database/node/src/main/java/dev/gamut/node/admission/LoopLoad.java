package dev.gamut.node.admission;

/// How busy a loop and its disk are: 0 when they do nothing, 1 when they do as much as they can
/// without making requests wait, more when requests wait longer than they should.
///
/// @param working share of the time in which the loop works
/// @param late how long events wait for the loop, beside how long they may
/// @param queue the same, as far as they wait for other work of this loop and not for a processor
///   that others have: only that gets less when requests are refused
/// @param disk how long appends wait until they are durable, beside how long they may
/// @param store the pressure of the loop's store, which affects only writes; see [Backpressure]
public record LoopLoad(double working, double late, double queue, double disk, double store) {
  public static final LoopLoad NONE = new LoopLoad(0, 0, 0, 0, 0);

  /// A loop that works all the time need not be late, and one that shares its processor with too
  /// many others is late though it works little.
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

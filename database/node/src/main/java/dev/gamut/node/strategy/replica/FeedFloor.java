package dev.gamut.node.strategy.replica;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.model.PartitionPosition;

/// An upper bound on the writes that a reader of a convergent feed has received. After a failover,
/// the new replica's feed can have older states until it reaches this floor. Immutable.
///
/// A position stores the floor after the gaps of its frontier, which release 0.5.0 ignores: each
/// origin's last dot is one above the floor, and origin 0 has the time of the failover.
///
/// @param dots has no gaps
/// @param failoverMillis when the reader last changed replicas; 0 once the floor has been reached
public record FeedFloor(Frontier dots, long failoverMillis) {
  static final FeedFloor NONE = new FeedFloor(Frontier.EMPTY, 0);

  private static final long TIME = 0;

  /// Reads the floor of a replica's position.
  public static FeedFloor of(Bytes position) throws MalformedException {
    Frontier stored = PartitionPosition.readFrontier(position);
    Frontier dots = stored.bases();
    for (int i = 0; i < stored.originCount(); i++) {
      long origin = stored.origin(i);
      if (origin != TIME && stored.last(origin) > stored.base(origin)) {
        dots = dots.join(Frontier.ofRange(origin, 1, stored.last(origin) - 1));
      }
    }
    return new FeedFloor(dots, stored.last(TIME));
  }

  /// Encodes a later position of the same reader.
  ///
  /// @param applied has the last dots that the replica had applied at that position
  Bytes encode(PartitionPosition position, Frontier applied) {
    Frontier stored = position.seen();
    boolean isBelow = failoverMillis != 0 && !stored.reaches(dots);
    Frontier highest = isBelow ? applied.join(dots) : applied;
    for (int i = 0; i < highest.originCount(); i++) {
      long origin = highest.origin(i);
      long last = highest.last(origin);
      if (last > stored.base(origin) && last < Long.MAX_VALUE) {
        stored = stored.join(Frontier.ofRange(origin, last + 1, last + 1));
      }
    }
    return position.encode(
        isBelow ? stored.join(Frontier.ofRange(TIME, failoverMillis, failoverMillis)) : stored);
  }
}

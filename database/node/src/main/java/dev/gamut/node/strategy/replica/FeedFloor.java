package dev.gamut.node.strategy.replica;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.model.PartitionPosition;

/// An upper bound (the floor) on the writes that a change feed consumer has received. It protects a
/// consumer of a leaderless or multi-leader table that switches to another replica. Until the new
/// replica has applied all these writes, its feed can contain older values than the consumer has
/// already seen. Immutable.
///
/// For changes within the floor, the new replica therefore sends each key's current state instead.
/// If it lacks writes of the floor, that state may be outdated too, so it first writes a marker
/// that makes every replica deliver the key again.
///
/// The floor is part of the consumer's position. It is encoded as extra dots in the position's
/// frontier, after a gap, where release 0.5.0 ignores them: each origin's last dot is one above the
/// floor, and origin 0 has the time of the switch.
///
/// @param dots for each origin, all dots up to the highest that the consumer may have received
/// @param failoverMillis when the consumer last changed replicas; 0 once it has read past the floor
public record FeedFloor(Frontier dots, long failoverMillis) {
  static final FeedFloor NONE = new FeedFloor(Frontier.EMPTY, 0);

  private static final long TIME = 0;

  /// Decodes the floor, an upper bound on the writes that a consumer has received, from the
  /// consumer's position in a leaderless replica's change feed.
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

  /// Encodes a consumer's next position in the change feed. The position includes an upper bound on
  /// the writes that the consumer has received, which is this floor raised to include `applied`.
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

package dev.gamut.replication.leaderless.state;

import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.model.internal.ReplicaOrigins;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/// Assigns the dots of one process of a replica, all with the same origin.
public final class DotSequence {
  private final long owner;
  private final ToLongFunction<Frontier> originChoice;

  /// Includes the last dot of each origin that earlier processes are known to have used.
  private Frontier earlier;

  private Dot last = Dot.NONE;

  /// @param owner the origin that the catalog assigned to the replica
  /// @param originChoice receives the earlier dots before the first new one, and returns its origin
  public DotSequence(long owner, Frontier earlier, ToLongFunction<Frontier> originChoice) {
    this.owner = owner;
    this.earlier = earlier;
    this.originChoice = originChoice;
  }

  /// Adds the dots that the replica has seen at its start.
  public void begin(Frontier seen) {
    if (!Defect.FORGET_SEQUENCE_AT_RESTART.isPlanted()) {
      earlier = earlier.join(seen);
    }
  }

  Dot next() {
    long origin = last.sequence() == 0 ? originChoice.applyAsLong(earlier) : last.origin();
    last = new Dot(origin, lastSequence(origin) + 1);
    return last;
  }

  private long lastSequence(long origin) {
    return origin == last.origin() ? last.sequence() : earlier.last(origin);
  }

  /// Returns whether any process of this replica assigned a dot.
  public boolean isOwn(Dot dot) {
    return ReplicaOrigins.owner(dot.origin()) == owner;
  }

  /// Returns whether a dot has the origin that this process uses.
  public boolean isCurrent(Dot dot) {
    return dot.origin() == last.origin();
  }

  /// Returns whether this replica assigned a dot, and its disk has lost the record of that.
  public boolean isLost(Dot dot) {
    return isOwn(dot)
        && dot.sequence() > lastSequence(dot.origin())
        && !Defect.FORGET_SEQUENCE_AT_RESTART.isPlanted();
  }

  /// Returns whether a peer has [lost][#isLost] dots. This replica may then have lost
  /// acknowledgments and promises too.
  public boolean hasLostAny(Frontier ofPeer) {
    return IntStream.range(0, ofPeer.originCount())
        .mapToLong(ofPeer::origin)
        .anyMatch(origin -> isLost(new Dot(origin, ofPeer.last(origin))));
  }
}

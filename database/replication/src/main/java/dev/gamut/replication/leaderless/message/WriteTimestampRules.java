package dev.gamut.replication.leaderless.message;

import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.internal.Marker;
import java.util.List;

/// The rules for the timestamps of writes that do not depend on a replica's clock.
public final class WriteTimestampRules {
  /// The bits that are all set in the timestamp of a conditional write to a sloppy table. Other
  /// writes skip those timestamps, so a read can tell them apart for as long as they are stored.
  private static final long CONDITIONAL_BITS = 0xff;

  private WriteTimestampRules() {}

  /// Returns the next timestamp that does not identify a conditional write.
  public static HybridTime next(HybridTime after, long wallMillis) {
    HybridTime stamp = after.next(wallMillis);
    return isConditional(stamp) ? stamp.next(0) : stamp;
  }

  /// Rounds a timestamp up to one that identifies a conditional write.
  public static HybridTime asConditional(HybridTime stamp) {
    return new HybridTime(stamp.value() | CONDITIONAL_BITS);
  }

  /// Returns whether a timestamp is a result of [#asConditional].
  public static boolean isConditional(HybridTime stamp) {
    return (stamp.value() & CONDITIONAL_BITS) == CONDITIONAL_BITS;
  }

  /// Raises the timestamp of a write above those of its key, which a wrong clock can have set.
  /// Otherwise a third write could lose to the replaced value on one replica, and win against this
  /// write on another, and their merge would retain neither.
  static Write following(Item held, Write write) {
    Item.Sibling put = write.sibling();
    HybridTime latest = held.time();
    if (put.version().time().compareTo(latest) > 0) {
      return write;
    }
    Version raised = new Version(next(latest, 0), put.dot());
    List<Marker> markers =
        write.markers().stream()
            .map(
                each ->
                    each instanceof Marker.Attempt own && own.version().equals(put.version())
                        ? new Marker.Attempt(raised, own.name(), own.valueHash())
                        : each)
            .toList();
    Item.Sibling sibling = new Item.Sibling(raised, put.value(), put.name());
    return new Write(write.encodedKey(), sibling, write.context(), markers);
  }
}

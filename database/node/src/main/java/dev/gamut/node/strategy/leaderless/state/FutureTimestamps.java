package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.Markers;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.Write;
import org.jspecify.annotations.Nullable;

/// Tracks the highest timestamp that a leaderless replica has stored. If a clock was wrong, that
/// can be later than the time of the replica's log, so the log alone would not restore it after a
/// restart. In that case, the fields of this class are saved after the frontier in its state
/// record: `latest i64 · raised i64`.
public final class FutureTimestamps {
  private final ConflictPolicy policy;
  private final boolean isLastWriterWins;
  private HybridTime logTime = HybridTime.ZERO;
  private HybridTime latest = HybridTime.ZERO;
  private HybridTime saved = HybridTime.ZERO;

  /// Under last-writer-wins, a write that this replica coordinates can be stored with a higher
  /// timestamp than its log record has. This is the highest logged timestamp of any such write. A
  /// write that was logged with a later timestamp is therefore known to be stored unchanged.
  private HybridTime raised = HybridTime.ZERO;

  FutureTimestamps(ConflictPolicy policy) {
    this.policy = policy;
    this.isLastWriterWins = policy == ConflictPolicy.LAST_WRITER_WINS;
  }

  /// Returns an upper bound on the stored timestamps against which a new write could lose. In a
  /// last-writer-wins table, these are the timestamps of all values. In an add-wins table, they are
  /// those of the markers by which a session's write replaces all values up to a time.
  public HybridTime latest() {
    return latest;
  }

  /// Records the timestamp of the log entry that is about to be applied. It can be lower than the
  /// previous one, if a wrong clock has been corrected.
  public void applying(HybridTime time) {
    logTime = time;
    latest = isLastWriterWins ? later(latest, time) : latest;
  }

  void stored(Item item) {
    if (isLastWriterWins) {
      latest = later(latest, item.time());
    } else if (policy == ConflictPolicy.ADD_WINS) {
      for (Marker marker : Markers.of(item)) {
        if (marker instanceof Marker.SessionPast past) {
          latest = later(latest, Marker.SessionPast.time(past.dots()));
        }
      }
    }
  }

  void coordinated(LeaderlessLogRecord record, Write write) {
    if (isLastWriterWins && !record.time().equals(write.sibling().version().time())) {
      raised = later(raised, record.time());
    }
  }

  /// Returns whether a write may have been applied with a higher timestamp than the one in its log
  /// record. The response to a retry must not report the logged version then, because the session's
  /// next write could get a timestamp between the two, and lose to this one.
  boolean mayBeRaised(Version logged) {
    return logged.time().compareTo(raised) <= 0;
  }

  boolean needsSaving() {
    return exceedsLog() && !latest.equals(saved);
  }

  private boolean exceedsLog() {
    return latest.compareTo(isLastWriterWins ? logTime : HybridTime.ZERO) > 0;
  }

  /// Returns the state record of a frontier and these timestamps.
  Bytes save(Frontier seen) {
    ByteWriter out = new ByteWriter(64);
    seen.write(out);
    saved = exceedsLog() ? latest : HybridTime.ZERO;
    return (exceedsLog() ? out.i64(latest.value()).i64(raised.value()) : out).take();
  }

  /// Decodes a state record that [#save] has encoded: restores this object's timestamps from it,
  /// and returns the replica's frontier, which shares that record.
  Frontier load(@Nullable Bytes record) {
    try {
      ByteReader in = new ByteReader(record == null ? Bytes.EMPTY : record);
      Frontier seen = record == null ? Frontier.EMPTY : Frontier.read(in);
      boolean hasStamps = in.remaining() > 0;
      latest = new HybridTime(hasStamps ? in.i64() : 0);
      raised = new HybridTime(hasStamps ? in.i64() : 0);
      saved = latest;
      return seen;
    } catch (MalformedException e) {
      throw new IllegalStateException("the frontier of a replica cannot be read", e);
    }
  }

  private static HybridTime later(HybridTime one, HybridTime other) {
    return one.compareTo(other) >= 0 ? one : other;
  }
}

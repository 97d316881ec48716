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

/// Tracks the highest timestamp that a replica has stored, which can be later than the time of its
/// log if a clock was wrong. In that case, two values follow the frontier in its state record:
/// `latest i64 · raised i64`.
public final class FutureTimestamps {
  private final ConflictPolicy policy;
  private final boolean isLastWriterWins;
  private HybridTime logTime = HybridTime.ZERO;
  private HybridTime latest = HybridTime.ZERO;
  private HybridTime saved = HybridTime.ZERO;

  /// The highest logged timestamp of any last-writer-wins write that this replica coordinated and
  /// then stored with a higher timestamp than it had logged. Any write that was logged with a later
  /// timestamp than this was stored unchanged.
  private HybridTime raised = HybridTime.ZERO;

  FutureTimestamps(ConflictPolicy policy) {
    this.policy = policy;
    this.isLastWriterWins = policy == ConflictPolicy.LAST_WRITER_WINS;
  }

  /// Returns an upper bound of the stored timestamps that can override a write with an earlier one:
  /// those of last-writer-wins values, and of the session markers of add-wins tables.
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

  /// Loads the result of [#save], and returns its frontier.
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

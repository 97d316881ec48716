package dev.gamut.replication.leaderless.message;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The state that supplements a replica's frontier while it catches up. It is a function of the
/// log, and is stored in the same batch as the frontier.
///
/// A [LeaderlessLogRecord.PartialMerge] applies writes without adding their dots to the frontier.
/// Only the highest of these *unlisted* dots is retained for each origin, until the base reaches
/// it.
///
/// `format u8 = 1 · unlisted frontier · has position u8 · (target frontier · next key bytes)`
///
/// Applying an unlisted write again has no effect, because merging is idempotent. Sessions and
/// change feeds treat the highest unlisted dot as the last of its origin. Tombstone collection
/// waits until all replicas have every dot up to it, and the consistency check includes those dots
/// in its *after* frontier. Moves, rebuilds, gap repair and cutovers wait until all dots are
/// listed.
///
/// @param unlisted for each origin that may have unlisted dots, the highest of them
/// @param position of the latest unfinished full sync, or null
public record CatchUpState(Frontier unlisted, @Nullable FullSyncPosition position) {
  public static final CatchUpState NONE = new CatchUpState(Frontier.EMPTY, null);

  private static final int FORMAT = 1;

  /// The frontier and the sync state after a record.
  public record Step(Frontier seen, CatchUpState sync) {}

  /// Applies a record.
  ///
  /// @param seen the frontier of the record's [LeaderlessApplyResult]
  public Step apply(LeaderlessLogRecord record, Frontier seen) {
    return switch (record) {
      case LeaderlessLogRecord.PartialMerge merge -> {
        FullSyncPosition latest = merge.position() == null ? position : merge.position();
        yield new CatchUpState(raised(merge, seen), latest).resolve(seen);
      }
      case LeaderlessLogRecord.CaughtUp _ -> new CatchUpState(unlisted, null).resolve(seen);
      case LeaderlessLogRecord.AllListed _ ->
          new Step(seen.join(unlisted), new CatchUpState(Frontier.EMPTY, position));
      default -> resolve(seen);
    };
  }

  private Frontier raised(LeaderlessLogRecord.PartialMerge merge, Frontier seen) {
    Map<Long, Long> highest = new TreeMap<>();
    unlisted.forEach((origin, _, last) -> highest.put(origin, last));
    Frontier.RangeVisitor raise =
        (origin, first, last) -> {
          if (last > highest.getOrDefault(origin, 0L)
              && !seen.coversAll(Frontier.ofRange(origin, first, last))) {
            highest.put(origin, last);
          }
        };
    merge.items().forEach(item -> item.dots().forEach(raise));
    Frontier dots = Frontier.EMPTY;
    for (Map.Entry<Long, Long> entry : highest.entrySet()) {
      dots = dots.with(new Dot(entry.getKey(), entry.getValue()));
    }
    return dots;
  }

  /// Moves each origin's highest unlisted dot into the frontier once no gap precedes it, so that
  /// joining [#unlisted] to the frontier never advances a base (an origin's gapless prefix).
  private Step resolve(Frontier seen) {
    if (unlisted.isEmpty()) {
      return new Step(seen, this);
    }
    Frontier listed = seen;
    Frontier left = unlisted;
    for (int i = 0; i < unlisted.originCount(); i++) {
      long origin = unlisted.origin(i);
      if (unlisted.last(origin) <= seen.base(origin) + 1) {
        Frontier dot = Frontier.of(new Dot(origin, unlisted.last(origin)));
        listed = listed.join(dot);
        left = left.minus(dot);
      }
    }
    return new Step(listed, left.equals(unlisted) ? this : new CatchUpState(left, position));
  }

  public void write(ByteWriter out) {
    unlisted.write(out.u8(FORMAT));
    out.optional(position, present -> present.write(out));
  }

  public static CatchUpState read(ByteReader in) throws MalformedException {
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("sync state format " + format + " is not supported");
    }
    return new CatchUpState(Frontier.read(in), in.bool() ? FullSyncPosition.read(in) : null);
  }
}

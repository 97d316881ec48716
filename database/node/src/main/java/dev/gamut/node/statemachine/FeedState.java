package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the stored state of a [ChangeFeed]. It uses the earliest format that can
/// represent the state, so that older releases can read it if possible.
///
/// Fields without a type are varints:
///
///     format u8
///     · since ms                      from format 2: when this leaderless replica was created
///     · keys only u8 · values from index · start of tracking ms              from format 3
///     · has frontier u8               in format 5, which means that old values are omitted
///     · frontier                      in format 4: after which the backfill is complete, with
///                                     origin 2^63 − 1 until its transfer ends
///     · retention ms · from index · count · (last index · size · first ms · last ms)…
record FeedState(
    long sinceMillis,
    boolean isKeysOnly,
    boolean omitsOldValues,
    long valuesFrom,
    long trackedMillis,
    @Nullable Frontier backfillSince,
    long keptMillis,
    long from,
    List<Stretch> stretches) {
  private static final int FORMAT = 1;
  private static final int FORMAT_SINCE = 2;
  private static final int FORMAT_KEYS = 3;
  private static final int FORMAT_BACKFILL = 4;
  private static final int FORMAT_NEW_VALUES = 5;

  /// A group of consecutive change feed records that expire, and are deleted, together.
  record Stretch(long last, long bytes, long firstMillis, long lastMillis) {}

  private int format() {
    if (omitsOldValues) {
      return FORMAT_NEW_VALUES;
    }
    if (backfillSince != null) {
      return FORMAT_BACKFILL;
    }
    if (isKeysOnly || valuesFrom > from || trackedMillis > 0) {
      return FORMAT_KEYS;
    }
    return sinceMillis > 0 ? FORMAT_SINCE : FORMAT;
  }

  Bytes encode() {
    int format = format();
    ByteWriter out = new ByteWriter(64).u8(format);
    if (format >= FORMAT_SINCE) {
      out.varint(sinceMillis);
    }
    if (format >= FORMAT_KEYS) {
      // The earlier formats omit a `valuesFrom` below `from`, so replicas may disagree about such a
      // value. Writing the maximum gives the same bytes on all of them.
      out.bool(isKeysOnly).varint(Math.max(from, valuesFrom)).varint(trackedMillis);
    }
    if (format == FORMAT_NEW_VALUES) {
      out.bool(backfillSince != null);
    }
    if (backfillSince != null) {
      backfillSince.write(out);
    }
    out.varint(keptMillis).varint(from).varint(stretches.size());
    for (Stretch stretch : stretches) {
      out.varint(stretch.last()).varint(stretch.bytes());
      out.varint(stretch.firstMillis()).varint(stretch.lastMillis());
    }
    return out.take();
  }

  /// Decodes a stored state, or no bytes for a feed that has never started.
  static FeedState decode(Bytes encoded) throws MalformedException {
    if (encoded.isEmpty()) {
      return new FeedState(0, false, false, 0, 0, null, 0, 0, List.of());
    }
    ByteReader in = new ByteReader(encoded);
    int format = in.u8();
    if (format < FORMAT || format > FORMAT_NEW_VALUES) {
      throw new MalformedException("change feed format " + format + " is not known here");
    }
    FeedState state =
        new FeedState(
            format >= FORMAT_SINCE ? in.varint() : 0,
            format >= FORMAT_KEYS && in.bool(),
            format == FORMAT_NEW_VALUES,
            format >= FORMAT_KEYS ? in.varint() : 0,
            format >= FORMAT_KEYS ? in.varint() : 0,
            format == FORMAT_BACKFILL || (format == FORMAT_NEW_VALUES && in.bool())
                ? Frontier.read(in)
                : null,
            in.varint(),
            in.varint(),
            in.list(
                4,
                each -> new Stretch(each.varint(), each.varint(), each.varint(), each.varint())));
    in.finish();
    return state;
  }
}

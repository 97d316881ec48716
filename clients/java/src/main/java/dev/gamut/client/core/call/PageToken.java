package dev.gamut.client.core.call;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.IndexValues;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.Token;
import dev.gamut.wire.Selection;
import org.jspecify.annotations.Nullable;

/// A page token that remains valid across migrations. It wraps the token of a scan or query.
///
/// A migration can change the order of keys. The remaining items are therefore those that follow
/// two positions: one in the current order, from which the read continues, and one in the other
/// order, by which it filters. Each reordering exchanges the two. See also [ReorderedScanPage].
///
/// `16 u8 · scope i64 · table varint · hash order u8 · other position bytes · inner token`.
///
/// Release 0.5.0 cannot read that format. Until a reordering, a scan's token therefore remains in
/// format 2, and has these fields as the start of its first [EmptyScanRanges] entry. That range
/// ends at `00`, so it contains no key.
///
/// @param table the table that issued the token
/// @param order the order of that table's keys
/// @param other the first remaining position in the other order
record PageToken(TableId table, PartitionBy order, Bytes other, Bytes inner) {
  private static final int FORMAT = 16;
  private static final Bytes EMBEDDED_END = Bytes.EMPTY.successor();

  /// Returns the contents of a token, or null if it is not wrapped.
  ///
  /// @param subject identifies the index that is read, so that a token from another read of the
  ///   table is rejected; empty for a scan
  static @Nullable PageToken read(Bytes token, Table table, String subject)
      throws MalformedException {
    ByteReader in = new ByteReader(token);
    if (in.u8() != FORMAT) {
      return null;
    }
    if (in.i64() != scope(table, subject)) {
      throw new MalformedException("it belongs to another table or index, or that was re-created");
    }
    return new PageToken(
        new TableId(in.natural()),
        in.bool() ? PartitionBy.HASH : PartitionBy.RANGE,
        in.bytes(),
        in.rest());
  }

  static Bytes wrap(Bytes inner, Table table, String subject, Bytes other) {
    ByteWriter out = new ByteWriter().u8(FORMAT).i64(scope(table, subject));
    out.varint(table.id().value()).bool(table.spec().partitionBy() == PartitionBy.HASH);
    return out.bytes(other).raw(inner).take();
  }

  /// Like [#read], for a token of [#wrapScan].
  static @Nullable PageToken readScan(Bytes token, Table table, String subject)
      throws MalformedException {
    ByteReader in = new ByteReader(token);
    if (in.u8() != ScanPlan.SEARCHED) {
      return read(token, table, subject);
    }
    ByteWriter inner = new ByteWriter().u8(ScanPlan.SEARCHED).varint(in.natural()).i64(in.i64());
    int ranges = in.natural();
    Bytes start = ranges == 0 ? Bytes.EMPTY : in.bytes();
    PageToken fields =
        !start.isEmpty() && in.bytes().equals(EMBEDDED_END) ? read(start, table, subject) : null;
    if (fields == null) {
      return null;
    }
    inner.varint(ranges - 1L).raw(in.rest());
    return new PageToken(fields.table, fields.order, Bytes.EMPTY, inner.take());
  }

  /// Wraps the token of a scan, if possible in a form that release 0.5.0 can resume.
  static Bytes wrapScan(Bytes inner, Table table, String subject, Bytes other) {
    if (!other.isEmpty()) {
      return wrap(inner, table, subject, other);
    }
    try {
      ByteReader in = new ByteReader(inner);
      boolean hasRanges = in.u8() == ScanPlan.SEARCHED;
      ByteWriter out = new ByteWriter().u8(ScanPlan.SEARCHED).varint(in.varint()).i64(in.i64());
      out.varint(1 + (hasRanges ? in.varint() : 0));
      out.bytes(wrap(Bytes.EMPTY, table, subject, other)).bytes(EMBEDDED_END);
      return out.raw(in.rest()).take();
    } catch (MalformedException e) {
      throw new IllegalStateException("a scan cannot decode its own token", e);
    }
  }

  private static long scope(Table table, String subject) {
    return Token.of(Bytes.utf8(TableIdentity.of(table).table().value() + "/" + subject));
  }

  /// Encodes a key for range partitioning if its table is partitioned by hash, and vice versa.
  static Bytes inOtherOrder(Table table, Key key) {
    return key.encodedKey(
        table.spec().partitionBy() == PartitionBy.HASH ? PartitionBy.RANGE : PartitionBy.HASH);
  }

  /// Returns the index position at which a query resumes after a migration has changed the table's
  /// key order. That order affects only items with equal indexed values, so the query restarts at
  /// the first item with the values that it had reached.
  ///
  /// @param previous the position in the previous order, whose indexed values start at `offset`
  /// @param reached an earlier position in the current order; empty if there is none
  static Bytes reorderedStart(
      Bytes previous, int offset, int valueCount, Bytes reached, Selection selection) {
    int end;
    try {
      end = offset + IndexValues.end(previous.slice(offset, previous.length()), valueCount);
    } catch (IndexOutOfBoundsException truncated) {
      end = offset;
    }
    Bytes values = previous.slice(0, Math.min(end, previous.length()));
    Bytes start = selection.isDescending() ? values.prefixEnd() : values;
    return start != null && (reached.isEmpty() || selection.compare(start, reached) > 0)
        ? start
        : reached;
  }
}

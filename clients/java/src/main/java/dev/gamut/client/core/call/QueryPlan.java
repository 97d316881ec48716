package dev.gamut.client.core.call;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.Token;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.Selection;
import org.jspecify.annotations.Nullable;

/// The plan of a query on a local index: an index range, of which every partition stores a part.
///
/// A resume token is `format u8 · index varint · XXH64 of the range i64 · position of the last
/// item`, so that a token from another query or a re-created index is rejected. With a direction or
/// filter, the hash also covers these, and the token ends with a position as [Selection] defines
/// it.
///
/// A migration keeps the index but can change the table's key order, which also orders items with
/// equal entries. A position must therefore state its order; see [PageToken]. Format 2 means hash
/// order, and format 3 range order. Releases up to 0.4.0 know only format 1, which does not state
/// the order; it is still issued for hash tables that were never migrated.
record QueryPlan(TableView table, IndexSpec index, IndexRange range, Selection selection) {
  private static final int UNSTATED_ORDER = 1;
  private static final int HASH_ORDER = 2;
  private static final int RANGE_ORDER = 3;

  /// Where a page starts.
  ///
  /// @param start empty for the beginning
  /// @param other the position reached before a migration changed the key order; empty if none did.
  ///   See [PageToken]
  record Position(Bytes start, Bytes other) {}

  /// Returns the token that resumes at a position. Without a filter, it must be just after an item.
  Bytes token(Bytes next, Bytes other) {
    Bytes last = isPlain() ? next.slice(0, next.length() - 1) : next;
    int format = isHash() && !isConverted() ? UNSTATED_ORDER : statedOrder();
    ByteWriter out = new ByteWriter(24 + last.length()).u8(format).varint(index.id());
    Bytes token = out.i64(hash()).raw(last).take();
    return other.isEmpty() ? token : PageToken.wrap(token, table.table(), index.name(), other);
  }

  private boolean isPlain() {
    return selection.tokenScope().isEmpty();
  }

  private boolean isHash() {
    return table.table().spec().partitionBy() == PartitionBy.HASH;
  }

  private boolean isConverted() {
    return TableState.of(table.table()).hasPredecessor();
  }

  private int statedOrder() {
    return isHash() ? HASH_ORDER : RANGE_ORDER;
  }

  private boolean hasOrderOf(int format) throws MalformedException {
    if (format != UNSTATED_ORDER) {
      return format == statedOrder();
    }
    TableId previous = TableState.of(table.table()).predecessor();
    if (previous == null) {
      return true;
    }
    TableIdentity identity = TableIdentity.recorded(table.table().spec());
    if (identity == null
        ? !isHash() || !TableCopy.hasOrderOf(table.table(), previous)
        : identity.order() != PartitionBy.HASH) {
      throw new MalformedException("it is from release 0.4.0, and the table has been migrated");
    }
    return isHash();
  }

  private long hash() {
    Bytes to = range.to();
    ByteWriter out = new ByteWriter(64).bytes(range.from()).bool(to != null);
    return Token.of((to == null ? out : out.bytes(to)).raw(selection.tokenScope()).take());
  }

  /// Returns the position at which a query resumes. Without a token, that is its start.
  Position resume(@Nullable Bytes token) throws MalformedException {
    if (token == null) {
      return new Position(Bytes.EMPTY, Bytes.EMPTY);
    }
    PageToken wrapped = PageToken.read(token, table.table(), index.name());
    Bytes other = wrapped == null ? Bytes.EMPTY : wrapped.other();
    ByteReader in = new ByteReader(wrapped == null ? token : wrapped.inner());
    int format = in.u8();
    if (format < UNSTATED_ORDER
        || format > RANGE_ORDER
        || in.varint() != index.id()
        || in.i64() != hash()) {
      throw new MalformedException("it belongs to another query, or the index was re-created");
    }
    Bytes next = isPlain() ? in.rest().successor() : in.rest();
    return hasOrderOf(format)
        ? new Position(next, other)
        : new Position(
            PageToken.reorderedStart(next, 0, index.fields().size(), other, selection), next);
  }
}

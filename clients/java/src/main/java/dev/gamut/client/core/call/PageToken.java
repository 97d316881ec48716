package dev.gamut.client.core.call;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.IndexValues;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.Token;
import org.jspecify.annotations.Nullable;

/// A page token that remains valid across migrations. It wraps the token of a scan or query.
///
/// A migration can change the order of keys. The remaining items are therefore those that follow
/// two positions: one in the current order, from which the read continues, and one in the other
/// order, by which it filters. Each reordering exchanges the two. A scan must keep its original
/// order, so only its position in that order advances.
///
/// `16 u8 · scope i64 · table varint · hash order u8 · other position bytes · inner token`.
///
/// @param table the table that issued the token
/// @param order the order of that table's keys
/// @param other the first remaining position in the other order
record PageToken(TableId table, PartitionBy order, Bytes other, Bytes inner) {
  private static final int FORMAT = 16;

  /// Returns the contents of a token, or null if it is not wrapped.
  ///
  /// @param subject distinguishes the reads of one table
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

  private static long scope(Table table, String subject) {
    return Token.of(Bytes.utf8(TableIdentity.of(table).table().value() + "/" + subject));
  }

  /// Returns whether the gateways of all nodes accept wrapped tokens.
  static boolean isSupported(OperationDispatcher dispatcher) {
    CatalogView view = dispatcher.catalog().view();
    return view != null && view.catalog().clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  /// Encodes a key in the order that its table does not have.
  static Bytes inOtherOrder(Table table, Key key) {
    return key.place(
        table.spec().partitionBy() == PartitionBy.HASH ? PartitionBy.RANGE : PartitionBy.HASH);
  }

  /// Returns where an index is read after a reordering, which affects only the order of the items
  /// that have equal values.
  ///
  /// @param previous the position in the previous order, whose indexed values start at `offset`
  /// @param reached an earlier position in the current order; empty if there is none
  static Bytes reorderedStart(Bytes previous, int offset, int valueCount, Bytes reached) {
    int end;
    try {
      end = offset + IndexValues.end(previous.slice(offset, previous.length()), valueCount);
    } catch (IndexOutOfBoundsException truncated) {
      end = offset;
    }
    Bytes values = previous.slice(0, Math.min(end, previous.length()));
    return values.compareTo(reached) > 0 ? values : reached;
  }
}

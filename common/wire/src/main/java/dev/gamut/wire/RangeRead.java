package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A scan or index query of a transaction. The transaction commits only if no item other than the
/// listed ones matches. Each listed item is validated by its own step. Requires cluster version
/// 0.6.
///
///     span · (0 | 1 · Filter) · descending u8 · limit varint · item varint*
///     span   1 · (0 | 1 · partition key) · from · (0 | 1 · to)
///            2 · index text · field count varint · from · (0 | 1 · to)
///            3 · index text
///
/// @param filter null for all items
/// @param limit the maximum number of results; 0 for no limit. If that many items are listed, the
///   range ends with the last one
/// @param items the positions in the transaction of the items that the read returned, in the order
///   of the results
public record RangeRead(
    Span span, @Nullable Filter filter, boolean isDescending, int limit, List<Integer> items) {
  /// The maximum number of range reads in a transaction. They do not count as keys.
  public static final int COUNT_MAX = 100;

  /// The maximum number of items that the validation of one range examines in a partition.
  public static final int EXAMINED_MAX = 10_000;

  /// The reason why a range read is rejected before the cluster version is 0.6.
  public static final String UPGRADE_REQUIRED =
      "range reads in transactions require that all nodes run release 0.6.0 or later";

  public RangeRead {
    Invariant.requireGiven(span, "span");
    Invariant.require(limit >= 0, "the limit must not be negative: %d", limit);
    items = List.copyOf(items);
  }

  /// What a range read covers. It does not depend on how the table is partitioned.
  public sealed interface Span {}

  /// A range of keys.
  ///
  /// @param partitionKey the partition key of all keys in the range; null if there can be several
  /// @param from the first key, encoded in range order
  /// @param to the exclusive end, encoded in range order; null for no limit
  public record Keys(@Nullable Bytes partitionKey, Bytes from, @Nullable Bytes to) implements Span {
    public boolean contains(Key key) {
      Bytes encoded = key.encodedKey(PartitionBy.RANGE);
      return encoded.compareTo(from) >= 0 && (to == null || encoded.compareTo(to) < 0);
    }
  }

  /// A range of a local or synchronous index.
  public record Entries(IndexRange range) implements Span {
    /// Returns why a transaction cannot query this range, or null if it can.
    ///
    /// @param spec the local or synchronous index with the range's name, if there is one
    /// @param rows the table of the global index with that name, if there is one
    public @Nullable String fault(@Nullable IndexSpec spec, @Nullable Table rows) {
      String name = range.index();
      if (spec == null) {
        return rows == null
            ? Text.format("the index '%s' does not exist", name)
            : Text.format(
                "the global index '%s' is asynchronous, so a transaction cannot query it; use a"
                    + " synchronous or local index",
                name);
      }
      if (range.fieldCount() > spec.fields().size()) {
        return Text.format("the index '%s' has only %d fields", name, spec.fields().size());
      }
      SynchronousIndex index = rows == null ? null : SynchronousIndex.of(rows.spec());
      if (index != null && range.firstValue() == null) {
        return Text.format(
            "the global index '%s' requires an exact value for %s", name, spec.fields().getFirst());
      }
      // The catalog may be behind the client's, so a retry can succeed.
      return index != null && index.state() != SynchronousIndex.State.READY
          ? Outcome.Aborted.unavailable(-1, "the index '" + name + "' is not ready").why()
          : null;
    }
  }

  /// Not a read, but a step of the build of a synchronous index. The transaction writes the rows of
  /// its other keys, which must be steps without conditions and writes, and ignores duplicates.
  /// Without other keys, it commits only once every partition maintains the index.
  public record Backfill(String index) implements Span {}

  /// Returns whether the read stopped at its limit, so that later items may match too.
  public boolean isTruncated() {
    return limit > 0 && items.size() >= limit;
  }

  /// Returns whether an operation is a transaction with a range step.
  public static boolean isIn(Operation operation) {
    return operation instanceof Operation.OfTransaction(TransactionRequest.Submitted all)
        && all.steps().stream().anyMatch(step -> step.range() != null);
  }

  public Bytes encode() {
    ByteWriter out = new ByteWriter();
    switch (span) {
      case Keys(Bytes partitionKey, Bytes from, Bytes to) ->
          out.u8(1).optional(partitionKey, out::bytes).bytes(from).optional(to, out::bytes);
      case Entries(IndexRange range) ->
          out.u8(2)
              .text(range.index())
              .varint(range.fieldCount())
              .bytes(range.from())
              .optional(range.to(), out::bytes);
      case Backfill(String index) -> out.u8(3).text(index);
    }
    out.optional(filter, each -> each.write(out)).bool(isDescending).varint(limit);
    return out.list(items, item -> out.varint(item)).take();
  }

  public static RangeRead decode(Bytes encoded) throws MalformedException {
    ByteReader in = new ByteReader(encoded);
    Span span =
        switch (in.u8()) {
          case 1 -> new Keys(optional(in), in.bytes(), optional(in));
          case 2 -> new Entries(new IndexRange(in.text(), in.natural(), in.bytes(), optional(in)));
          case 3 -> new Backfill(in.text());
          default -> throw new MalformedException("unknown kind of range");
        };
    Filter filter = in.bool() ? Filter.read(in) : null;
    RangeRead read =
        new RangeRead(span, filter, in.bool(), in.natural(), in.list(1, ByteReader::natural));
    in.finish();
    return read;
  }

  static @Nullable Bytes optional(ByteReader in) throws MalformedException {
    return in.bool() ? in.bytes() : null;
  }
}

package dev.gamut.client.core;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The part of a [Call.Transact] that validates or deletes a range.
///
/// [Call.Part] is a released record, so the range travels in it as the expected value of the empty
/// key, which no item has.
///
/// @param deletes whether the transaction deletes the items that match when it commits, except
///   those that it writes explicitly. The range must then be one of keys, without a limit or items
public record RangePart(String table, RangeRead range, boolean deletes) {
  private static final Key NO_KEY = Key.of(Bytes.EMPTY);

  /// Returns the span of a scan.
  public static RangeRead.Keys spanOf(ScanRange range) {
    ScanBounds bounds = ScanBounds.of(range, PartitionBy.RANGE);
    Bytes partitionKey =
        switch (range) {
          case ScanRange.Within within -> within.partitionKey();
          case ScanRange.Sorted sorted -> sorted.partitionKey();
          default -> null;
        };
    return new RangeRead.Keys(partitionKey, bounds.from(), bounds.to());
  }

  /// Returns the part to add to a transaction.
  public Call.Part part() {
    Bytes encoded = new ByteWriter().bool(deletes).raw(range.encode()).take();
    return new Call.Part(table, NO_KEY, new Condition.ValueIs(Value.bytes(encoded)), null);
  }

  /// Returns the range that a part carries, or null if the part concerns one key.
  public static @Nullable RangePart of(Call.Part part) {
    if (!part.key().equals(NO_KEY)
        || part.write() != null
        || !(part.read() instanceof Condition.ValueIs(Value encoded))) {
      return null;
    }
    try {
      ByteReader in = new ByteReader(encoded.bytes());
      boolean deletes = in.bool();
      return new RangePart(part.table(), RangeRead.decode(in.rest()), deletes);
    } catch (MalformedException notARange) {
      return null;
    }
  }

  /// Returns whether a part modifies items: it writes a key or deletes a range.
  public static boolean modifies(Call.Part part) {
    return part.write() != null || isDelete(part);
  }

  /// Returns whether a part deletes a range.
  public static boolean isDelete(Call.Part part) {
    RangePart range = of(part);
    return range != null && range.deletes();
  }

  /// Returns whether a call is a transaction with a range.
  public static boolean isIn(Call call) {
    Call write = call instanceof Call.Named named ? named.write() : call;
    return write instanceof Call.Transact transact
        && transact.parts().stream().anyMatch(part -> of(part) != null);
  }

  /// Returns the step that is sent for this part.
  public Step step(int number, TableId id) {
    Condition always = new Condition.Always();
    Operation.Write write = deletes ? new Operation.Delete(Bytes.EMPTY, always) : null;
    return new Step(number, id, Bytes.EMPTY, always, write, range);
  }

  /// Returns an encoded key in the range's first partition, which coordinates a transaction that
  /// writes no single key.
  public Bytes firstKey(PartitionBy order) {
    if (!(range.span() instanceof RangeRead.Keys keys)) {
      return Bytes.EMPTY;
    }
    Bytes partitionKey = keys.partitionKey();
    if (partitionKey != null) {
      return Key.of(partitionKey).encodedKey(order);
    }
    return order == PartitionBy.RANGE ? keys.from() : Bytes.EMPTY;
  }

  /// Returns the partitions of a table that can contain items of the range, in key order. The list
  /// is never empty: it starts with the partition of [#firstKey].
  public List<PartitionDescriptor> partitions(Table of) {
    PartitionBy order = of.spec().partitionBy();
    int first = of.indexOf(firstKey(order));
    List<PartitionDescriptor> rest = of.partitions().subList(first, of.partitions().size());
    if (!(range.span() instanceof RangeRead.Keys keys)) {
      return rest;
    }
    if (keys.partitionKey() != null) {
      return rest.subList(0, 1);
    }
    Bytes end = order == PartitionBy.RANGE ? keys.to() : null;
    long more =
        rest.stream().skip(1).filter(each -> end == null || each.from().compareTo(end) < 0).count();
    return rest.subList(0, 1 + (int) more);
  }

  /// Describes the range in an error message.
  public String describe() {
    return switch (range.span()) {
      case RangeRead.Keys unused -> "a range of table " + table;
      case RangeRead.Entries entries ->
          "a query of the index '" + entries.range().index() + "' of table " + table;
      case RangeRead.Backfill(String index) -> "the index '" + index + "' of table " + table;
    };
  }
}

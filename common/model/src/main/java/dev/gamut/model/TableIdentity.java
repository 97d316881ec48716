package dev.gamut.model;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Identifies a table across conversions, which change its id and may change its key encoding.
///
/// Retry fingerprints are computed as if a request were addressed to the table that the identity
/// names: the first one in the chain of conversions. A request therefore keeps its fingerprint, and
/// the fingerprints of a table that was never converted are those of release 0.4.0.
///
/// A copy records the identity when it is created, as the option `identity` with the value
/// `table/order/origin`, followed by `/ttl,ttl…` if there are any. It never changes afterwards, so
/// log application may depend on it. Copies that release 0.4.0 created have none and start a new
/// chain.
///
/// A transaction's ID is not its fingerprint, but covers the current table IDs. Attempts before and
/// after a cutover have different coordinators, and a late abort of one could otherwise roll back a
/// participant that the other committed. If a table is locked or replaced, the coordinator releases
/// the participants and stores no abort, so that the client can restart under the same operation
/// ID.
///
/// @param table id of the first table
/// @param order key order of the first table
/// @param firstOrigin outcomes whose version has a lower origin were inherited in a conversion by
///   release 0.4.0, so their transaction fingerprints cannot be compared; 0 if there are none
/// @param ttls the latest times to live in the chain, in milliseconds, ending with that of this
///   table; empty if no conversion changed it. Clients add it to puts, and so to their fingerprints
public record TableIdentity(TableId table, PartitionBy order, long firstOrigin, List<Long> ttls) {
  static final String OPTION = "identity";

  private static final int TTLS_MAX = 4;

  public TableIdentity {
    ttls = List.copyOf(ttls);
  }

  public TableIdentity(TableId table, PartitionBy order, long firstOrigin) {
    this(table, order, firstOrigin, List.of());
  }

  /// Returns the recorded identity of a table, or the one that starts with it.
  public static TableIdentity of(Table table) {
    TableIdentity recorded = recorded(table.spec());
    if (recorded != null) {
      return recorded;
    }
    long firstOrigin =
        TableCopy.replaced(table.spec()) == null
            ? 0
            : table.partitions().stream().mapToLong(PartitionDescriptor::origin).min().orElse(0);
    return new TableIdentity(table.id(), table.spec().partitionBy(), firstOrigin);
  }

  /// Returns the identity that a table inherited in a conversion, or null if it has none.
  public static @Nullable TableIdentity recorded(TableSpec table) {
    String value = table.settings().more().get(OPTION);
    if (value == null) {
      return null;
    }
    String[] fields = value.split("/", -1);
    return new TableIdentity(
        new TableId(Integer.parseInt(fields[0])),
        PartitionBy.valueOf(fields[1]),
        Long.parseLong(fields[2]),
        fields.length == 3
            ? List.of()
            : Stream.of(fields[3].split(",", -1)).map(Long::valueOf).toList());
  }

  /// Returns the identity that the copy of a table with this identity inherits.
  public TableIdentity inheritedBy(TableSpec original, TableSpec copy) {
    SequencedSet<Long> all = new LinkedHashSet<>(ttls);
    all.addLast(original.ttlMillis());
    all.addLast(copy.ttlMillis());
    List<Long> latest = all.stream().skip(Math.max(0, all.size() - TTLS_MAX)).toList();
    return latest.size() == 1 ? this : new TableIdentity(table, order, firstOrigin, latest);
  }

  /// Returns the encoding that a key has in the first table.
  ///
  /// @param from key order of the table that `encodedKey` belongs to
  public Bytes translate(PartitionBy from, Bytes encodedKey) {
    return reencode(encodedKey, from, order);
  }

  /// Returns the encoding of a key in another key order. The key must have been validated.
  public static Bytes reencode(Bytes encodedKey, PartitionBy from, PartitionBy to) {
    try {
      return from == to ? encodedKey : Key.fromEncodedKey(from, encodedKey).encodedKey(to);
    } catch (MalformedException e) {
      throw new IllegalStateException("an admitted key cannot be decoded", e);
    }
  }

  /// Returns the specification with this identity recorded in it.
  public TableSpec recordIn(TableSpec spec) {
    String value = table.value() + "/" + order.name() + "/" + firstOrigin;
    if (!ttls.isEmpty()) {
      value += ttls.stream().map(String::valueOf).collect(Collectors.joining(",", "/", ""));
    }
    return spec.with(spec.settings().with(OPTION, value));
  }
}

package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.model.internal.SystemTables;
import java.util.Base64;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An index of a whole table, whose entries are the items of a table of its own: a query asks the
/// one partition that has them. The cluster writes them behind the changes of the indexed table.
/// `orders.by-customer` is the table of the index `by-customer` of `orders`.
///
/// What it is an index of is an option of that table that no caller sets: `the table's id ·
/// IndexSpec` in Base64.
///
/// @param of the table that it finds documents of
public record GlobalIndex(TableId of, IndexSpec index) {
  private static final String OPTION = "indexOf";
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_-]*\\.[a-z][a-z0-9_-]*");

  /// What the table is an index of; null for any other.
  public static @Nullable GlobalIndex of(TableSpec table) {
    String option = table.settings().more().get(OPTION);
    if (option == null) {
      return null;
    }
    try {
      ByteReader in = new ByteReader(Bytes.wrap(Base64.getDecoder().decode(option)));
      TableId of = new TableId(in.natural());
      return new GlobalIndex(of, IndexSpec.read(in).with(IndexSpec.Scope.GLOBAL));
    } catch (IllegalArgumentException | MalformedException e) {
      throw new IllegalStateException("table " + table.name() + " is an index of nothing", e);
    }
  }

  /// Returns the asynchronous or synchronous index whose rows a table stores, or null.
  public static @Nullable IndexSpec indexIn(TableSpec table) {
    GlobalIndex asynchronous = of(table);
    if (asynchronous != null) {
      return asynchronous.index();
    }
    SynchronousIndex synchronous = SynchronousIndex.of(table);
    return synchronous == null ? null : synchronous.index();
  }

  /// Returns whether a table stores the rows of an asynchronous or synchronous index.
  public static boolean isTable(TableSpec table) {
    return table.settings().more().containsKey(OPTION) || SynchronousIndex.isTable(table);
  }

  /// Whether a table of an index can be called so. The catalog takes no such table from callers.
  static boolean isName(String table) {
    return NAME.matcher(table).matches()
        && !table.equals(SystemTables.LOCKS)
        && Stream.of(table.split("\\."))
            .allMatch(name -> name.length() <= Limits.TABLE_NAME_LENGTH_MAX);
  }

  /// The name of the table of an index.
  public static String tableName(String table, String index) {
    return table + "." + index;
  }

  /// The lock of who writes such a table.
  public static String lockOf(String indexTable) {
    return "index/" + indexTable;
  }

  /// Whose rights decide what may be done to a table: for that of an index, the indexed one.
  public static String ownerOf(String table) {
    int point = table.indexOf('.');
    return point < 0 || table.equals(SystemTables.LOCKS) ? table : table.substring(0, point);
  }

  /// The table of an index that is to be made.
  ///
  /// @throws IllegalArgumentException when there cannot be one
  public static TableSpec tableFor(Table table, IndexSpec index, int nodes) {
    TableSpec spec = table.spec();
    Invariant.require(
        spec.strategy().ordersWrites(),
        "table %s is %s, but a global index requires totally ordered writes: omit the scope"
            + " to create a local index",
        spec.name(),
        spec.strategy().label());
    String fault = FollowedTables.fault(spec);
    Invariant.require(
        fault == null,
        "a global index, unlike a local index, requires the table's change feed: %s",
        String.valueOf(fault));
    Invariant.require(
        !FollowedTables.omitsOldValues(spec),
        "a global index, unlike a local index, requires old values in the table's change feed:"
            + " store them with `gamut table alter %s --change-values old-and-new`",
        spec.name());
    ByteWriter out = new ByteWriter(64).varint(table.id().value());
    index.write(out);
    TableSpec rows = emptyTableFor(table, index, nodes);
    String encoded = Base64.getEncoder().encodeToString(out.take().toByteArray());
    return rows.with(rows.settings().with(OPTION, encoded));
  }

  /// Returns the table for an index's rows, without the option that defines the index.
  static TableSpec emptyTableFor(Table table, IndexSpec index, int nodes) {
    TableSpec spec = table.spec();
    int replicas = spec.replicaCount() > 1 ? spec.replicaCount() : Math.min(3, nodes);
    TableSpec made =
        new TableSpec(
            tableName(table.name(), index.name()),
            StrategyKind.CONSENSUS,
            PartitionBy.HASH,
            Math.max(1, spec.partitionCount()),
            replicas,
            List.of());
    return made.with(new TableSettings(Level.OF_TABLE, Degradation.NONE, new TreeMap<>()));
  }
}

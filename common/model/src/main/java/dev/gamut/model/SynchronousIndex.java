package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.model.internal.SynchronousRows;
import dev.gamut.model.internal.TableState;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A global index whose rows change in the same commit as their documents. The rows are the items
/// of a separate table, which is named like that of a [GlobalIndex]; see `SynchronousRows`.
///
/// That table records the definition in the option `synchronousIndexOf`, as `format u8 = 1 ·
/// IndexSpec · unique u8 · state u8` in Base64. The indexed table is identified by its name alone,
/// so the rows remain valid when a migration replaces it.
public record SynchronousIndex(IndexSpec index, boolean isUnique, State state) {
  private static final String OPTION = "synchronousIndexOf";
  private static final int FORMAT = 1;

  /// The progress of the index's build. The ordinals are part of the format.
  public enum State {
    /// Writes maintain their rows, but the rows of older documents may be missing.
    BUILDING,
    /// All rows exist, but some documents have duplicate values or cannot be indexed.
    CONFLICTS,
    /// The index can be queried and, if it is unique, has no duplicates.
    READY;

    /// Returns the name of this state in output, such as `building`.
    public String label() {
      return Text.label(this);
    }
  }

  /// Returns a new index.
  ///
  /// @param id the catalog version that creates it
  public static SynchronousIndex building(long id, IndexSpec index, boolean isUnique) {
    return new SynchronousIndex(
        new IndexSpec(id, index.name(), index.fields(), IndexSpec.Scope.GLOBAL),
        isUnique,
        State.BUILDING);
  }

  /// Returns the table that stores a synchronous index, or null if the table has no synchronous
  /// index with that name.
  public static @Nullable Table tableOf(Catalog catalog, String table, String index) {
    Table rows = catalog.table(GlobalIndex.tableName(table, index));
    return rows != null && isTable(rows.spec()) ? rows : null;
  }

  /// Returns a table's index, or null if it has no synchronous index with that name.
  public static @Nullable SynchronousIndex find(Catalog catalog, String table, String index) {
    Table rows = tableOf(catalog, table, index);
    return rows == null ? null : of(rows.spec());
  }

  /// Returns why a table cannot have synchronous indexes, or null if it can.
  public static @Nullable String fault(TableSpec table) {
    if (TransactionTables.fault(table) == null) {
      return null;
    }
    return "a unique or synchronous index requires a consensus table, or a single-leader table"
        + " whose --acknowledge is not async, because "
        + (table.strategy() == StrategyKind.SINGLE_LEADER
            ? "a failover could lose a document and retain its index entries"
            : "a "
                + table.strategy().label()
                + " table cannot commit a document together with"
                + " its index entries");
  }

  /// Returns the index whose rows a table stores, or null for any other table.
  public static @Nullable SynchronousIndex of(TableSpec rows) {
    String option = rows.settings().more().get(OPTION);
    if (option == null) {
      return null;
    }
    try {
      ByteReader in = new ByteReader(Bytes.wrap(Base64.getDecoder().decode(option)));
      if (in.u8() != FORMAT) {
        throw new MalformedException("unknown format");
      }
      return new SynchronousIndex(
          IndexSpec.read(in).with(IndexSpec.Scope.GLOBAL),
          in.bool(),
          in.constant("index state", State.values()));
    } catch (IllegalArgumentException | MalformedException e) {
      throw new IllegalStateException("the index in table " + rows.name() + " cannot be read", e);
    }
  }

  /// Returns whether a table stores the rows of a synchronous index.
  public static boolean isTable(TableSpec table) {
    return table.settings().more().containsKey(OPTION);
  }

  /// Returns the tables of the synchronous indexes that writes to a table must maintain. The target
  /// of a migration has those of its source.
  public static List<Table> tablesOf(Catalog catalog, Table indexed) {
    TableId sourceId = TableState.of(indexed).source();
    Table source = sourceId == null ? null : catalog.table(sourceId);
    boolean isTarget = source != null && indexed.id().equals(TableState.of(source).target());
    return catalog.indexTables(source != null && isTarget ? source : indexed).stream()
        .filter(rows -> isTable(rows.spec()))
        .toList();
  }

  /// Returns the specification of a new table for this index's rows.
  ///
  /// @param nodes the number of nodes that accept replicas
  /// @throws IllegalArgumentException if the indexed table cannot support the index, with the
  ///   reason
  public TableSpec tableFor(Table indexed, int nodes) {
    String fault = fault(indexed.spec());
    if (fault != null) {
      throw new IllegalArgumentException(fault);
    }
    return recordIn(GlobalIndex.emptyTableFor(indexed, index, nodes));
  }

  /// Returns the entries of a document in ascending order.
  public Set<Bytes> entriesOf(Key key, Item document) {
    return SynchronousRows.entriesOf(index.fields(), isUnique, key, document.single().value());
  }

  /// Returns the specification of an index's table with this definition.
  public TableSpec recordIn(TableSpec rows) {
    ByteWriter out = new ByteWriter(64).u8(FORMAT);
    index.write(out);
    byte[] encoded = out.bool(isUnique).u8(state.ordinal()).take().toByteArray();
    return rows.with(rows.settings().with(OPTION, Base64.getEncoder().encodeToString(encoded)));
  }
}

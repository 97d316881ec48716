package dev.gamut.model;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Crc32c;
import dev.gamut.base.Text;
import dev.gamut.model.internal.HomeSite;
import dev.gamut.model.internal.SystemTables;
import org.jspecify.annotations.Nullable;

/// Which tables can be replaced by a copy of which kind, see [TableCopy].
public final class CopyRules {
  /// The internal option of a migration request that identifies the table it was planned for.
  static final String PLANNED_FOR = "plannedFor";

  private CopyRules() {}

  /// Why a table cannot be copied so; null when it can.
  public static @Nullable String fault(Catalog catalog, Table table, TableSpec wanted) {
    if (GlobalIndex.isTable(table.spec())
        || table.name().equals(SystemTables.LOCKS)
        || TableCopy.isCopy(table.spec())
        || TableCopy.isReplaced(table.spec())) {
      return "'" + table.name() + "' is a system table and cannot be altered";
    }
    if (TableCopy.copy(table.spec()) != null) {
      return isBeingCopied(table.name());
    }
    String planned = wanted.settings().more().get(PLANNED_FOR);
    if (planned != null && !planned.equals(fingerprint(table))) {
      return wasChanged(table);
    }
    if (TableCopy.unlocking(table.spec()) != 0) {
      return "an earlier migration of table '"
          + table.name()
          + "' is being rolled back: retry later";
    }
    if (!table.isCut()) {
      return "table '" + table.name() + "' has no items yet: drop it and create it again";
    }
    String fault = indexFault(catalog, table, wanted);
    fault = fault == null ? HomeSite.fault(catalog, wanted, table.spec()) : fault;
    return fault == null ? PlacementRules.fault(catalog, wanted) : fault;
  }

  private static @Nullable String indexFault(Catalog catalog, Table table, TableSpec wanted) {
    String name = table.name();
    if (ItemConversion.counts(wanted) && !table.indexes().isEmpty()) {
      return "counters have no fields to index: drop the indexes of '" + name + "' first";
    }
    String fault = AlterationRules.synchronousIndexFault(catalog, table, wanted);
    if (fault != null || !AlterationRules.hasAsynchronousIndex(catalog, table)) {
      return fault;
    }
    if (!wanted.strategy().ordersWrites()) {
      return Text.format(
          "a %s table does not support global indexes: drop the global indexes of '%s' first",
          wanted.strategy().label(), name);
    }
    return FollowedTables.globalIndexFault(name, wanted);
  }

  /// Returns why a migration that was planned for a table must not start, or null. Planning can
  /// scan the table, and the migration would revert settings that were changed in the meantime.
  ///
  /// @param current the table that has the name now
  public static @Nullable String changedSince(Table planned, Table current) {
    return fingerprint(planned).equals(fingerprint(current)) ? null : wasChanged(planned);
  }

  /// Returns a target that the catalog rejects if the table has [#changedSince] it was planned. Its
  /// option `plannedFor` is `table ID/signed CRC-32C of the specification`. Before
  /// [ClusterVersion#V0_6], only the caller can check this.
  public static TableSpec plannedFor(Table planned, TableSpec wanted, Catalog catalog) {
    return catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        ? wanted.with(wanted.settings().with(PLANNED_FOR, fingerprint(planned)))
        : wanted;
  }

  private static String fingerprint(Table table) {
    ByteWriter out = new ByteWriter();
    TableCopy.forNew(table.spec()).writeWithSettings(out);
    return table.id().value() + "/" + Crc32c.of(out.take());
  }

  private static String wasChanged(Table table) {
    return Text.format(
        "table '%s' was altered or replaced while its migration was being planned; start the"
            + " migration again",
        table.name());
  }

  /// Why a table is not changed otherwise meanwhile.
  public static String isBeingCopied(String table) {
    return Text.format(
        "table '%s' is being altered: check the progress with `gamut status %s`, or cancel"
            + " with `gamut table alter %s --cancel`",
        table, table, table);
  }
}

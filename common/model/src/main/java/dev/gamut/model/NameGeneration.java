package dev.gamut.model;

import java.util.List;

/// Rejects requests that were routed by a table name that has since been reassigned.
///
/// A request addresses a partition, not a name, and a renamed table keeps its partitions. A client
/// with a cached catalog would therefore keep writing to the table that used to have the name.
///
/// To prevent this, a table that receives its name by a rename or a replacing restore has the
/// internal option `generation`, a number that increases across the cluster. The catalog that nodes
/// send to clients carries its highest generation in the upper 32 bits of every partition's epoch.
/// Clients of all releases return the epoch with each request, and a node rejects a request whose
/// generation is below that of a table it addresses. Replicas see only the lower 32 bits.
///
/// An alteration or upgrade starts a generation too, which is recorded in a
/// [dev.gamut.model.internal.TableHistory.Fence].
///
/// A client that has probed the nodes before it changes a name specifies catalog format 12 in the
/// `use` field of its request. Otherwise the node probes them.
public final class NameGeneration {
  static final String OPTION = "generation";

  private static final int EPOCH_BITS = 32;

  private NameGeneration() {}

  /// Returns the generation of a table, or 0 if it has always had its name.
  public static long of(TableSpec table) {
    return TableCopy.number(table, OPTION);
  }

  /// Returns a table with another generation.
  public static TableSpec with(TableSpec table, long generation) {
    return TableCopy.with(table, OPTION, generation);
  }

  /// Returns the generation in an epoch that a client has received.
  public static long ofEpoch(long epoch) {
    return epoch >>> EPOCH_BITS;
  }

  /// Returns the partition's own epoch, without the generation.
  public static long partitionEpoch(long epoch) {
    return epoch & ((1L << EPOCH_BITS) - 1);
  }

  /// Returns the catalog as clients receive it.
  public static Catalog forClients(Catalog catalog) {
    long generation =
        catalog.tables().values().stream()
            .mapToLong(table -> latest(catalog, table))
            .max()
            .orElse(0);
    return generation == 0
        ? catalog
        : catalog.withEach(table -> table.with(table.spec(), marked(table, generation)));
  }

  /// Returns the epoch with which a node reads a partition's items on behalf of a client.
  public static long currentEpoch(Catalog catalog, PartitionDescriptor partition) {
    Table table = catalog.table(partition.table());
    return table == null ? partition.epoch() : epoch(latest(catalog, table), partition);
  }

  private static long latest(Catalog catalog, Table table) {
    return Math.max(of(table.spec()), catalog.history().fence(table.id()).generation());
  }

  private static long epoch(long generation, PartitionDescriptor partition) {
    return (generation << EPOCH_BITS) | partition.epoch();
  }

  private static List<PartitionDescriptor> marked(Table table, long generation) {
    return table.partitions().stream()
        .map(each -> each.withEpoch(epoch(generation, each)))
        .toList();
  }
}

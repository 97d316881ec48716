package dev.gamut.admin;

import dev.gamut.base.Text;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A hot partition or key, and what helps.
record HotSpotAdvice(String table, String what, HealthRemedy remedy) {
  /// A key with less leaves enough for other partitions to take over.
  private static final long KEY_PERCENT = 25;

  /// Keys in no order make it 10.
  private static final long APPENDED_PERCENT = 75;

  /// With so much load of unknown keys, the known ones do not show whether more partitions help.
  private static final long UNATTRIBUTED_PERCENT = 50;

  private static final int PARTITIONS_MIN = 8;

  private static final HealthRemedy UNKNOWN_KEYS =
      new HealthRemedy(
          "The remedy depends on the keys, which are not available here: viewing them"
              + " requires the read privilege on the table, and queries have no key",
          null);

  /// Null for a partition that is not hot, or has no more to do than the others of its table.
  ///
  /// @param ofTable requests a second to the whole table
  /// @param nodes how many there are
  /// @param dataOption see [SuggestedCommandSuffix]
  static @Nullable HotSpotAdvice of(
      HotPartition partition, long ofTable, int nodes, String dataOption) {
    if (!partition.isHot()) {
      return null;
    }
    if (GlobalIndex.isTable(partition.table().spec())) {
      return ofIndex(partition);
    }
    HotKey first = partition.keys().isEmpty() ? null : partition.keys().getFirst();
    if (first != null && first.percent() >= KEY_PERCENT) {
      return ofKey(partition.table(), first, dataOption);
    }
    Table table = partition.table();
    String name = table.name() + " " + partition.view().descriptor().id();
    if (table.spec().partitionBy() == PartitionBy.RANGE
        && partition.writes() > partition.reads() / 4
        && partition.appendedPercent() >= APPENDED_PERCENT) {
      return new HotSpotAdvice(
          table.name(),
          Text.format(
              "%s receives keys in ascending order, so all new keys go to one partition", name),
          new HealthRemedy(
              "Start keys with a value that differs between writers, such as the device id;"
                  + " or partition the table by hash if you do not need range scans",
              Text.format(
                  "gamut table alter %s --partition-by hash --partitions %d%s",
                  table.name(), Math.max(PARTITIONS_MIN, table.partitions().size()), dataOption)));
    }
    int partitions = table.partitions().size();
    boolean isUneven = partition.perSecond() * partitions >= 2 * ofTable;
    if (partitions > 1 && partitions >= nodes && !isUneven) {
      return null;
    }
    String what =
        Text.format(
            "%s receives %,d of the table's %,d requests per second",
            name, partition.perSecond(), ofTable);
    return partition.areKeysKnown() && partition.unattributedPercent() < UNATTRIBUTED_PERCENT
        ? new HotSpotAdvice(
            table.name(),
            what + ", spread over many keys",
            morePartitions(table.spec(), partitions, dataOption))
        : new HotSpotAdvice(table.name(), what, UNKNOWN_KEYS);
  }

  private static HotSpotAdvice ofIndex(HotPartition partition) {
    String name = partition.table().name();
    return new HotSpotAdvice(
        name,
        Text.format(
            "global index %s has %,d requests per second on %s",
            name, partition.perSecond(), partition.view().descriptor().id()),
        new HealthRemedy(
            "Cache the results of frequent queries, or index a field with more distinct values",
            null));
  }

  private static HealthRemedy morePartitions(TableSpec spec, int partitions, String dataOption) {
    int more = Math.clamp(2L * partitions, PARTITIONS_MIN, Limits.PARTITION_COUNT_MAX);
    return new HealthRemedy(
        "Add partitions to spread the load",
        Text.format("gamut table alter %s --partitions %d%s", spec.name(), more, dataOption));
  }

  private static HotSpotAdvice ofKey(Table table, HotKey key, String dataOption) {
    String what =
        Text.format(
            "%s %s receives %,d requests per second, %d %% of its partition",
            table.name(), key.toText(), key.load().perSecond(), key.percent());
    return new HotSpotAdvice(
        table.name(),
        what,
        !key.isOneItem()
            ? new HealthRemedy("Spread its items over several partition keys", null)
            : key.isMostlyRead() ? ofRead(table, dataOption) : ofWritten());
  }

  private static HealthRemedy ofRead(Table table, String dataOption) {
    TableSpec spec = table.spec();
    boolean isBounded =
        LevelOffer.of(spec.strategy(), spec.quorums(), Level.Kind.BOUNDED).given()
            == Level.Kind.BOUNDED;
    Level.Kind usual = table.defaultLevel().rungs().getFirst().kind();
    boolean isByLeader =
        usual == Level.Kind.OF_TABLE
            || usual == Level.Kind.LINEARIZABLE
            || usual == Level.Kind.CAUSAL;
    return isBounded && isByLeader && spec.replicaCount() > 1
        ? new HealthRemedy(
            "If reads may be up to one second stale, all replicas can serve them",
            Text.format(
                "gamut table alter %s --default-level bounded=1s%s", spec.name(), dataOption))
        : new HealthRemedy(
            "Cache the item briefly in the application instead of reading it each time", null);
  }

  private static HealthRemedy ofWritten() {
    return new HealthRemedy(
        "Shard it over several keys and read them together. A number that is only"
            + " incremented can be stored in a leaderless table with --conflict counter, where"
            + " writes do not go through one leader",
        null);
  }

  String toText() {
    return what + ".\n  " + remedy.toText();
  }

  Map<String, Object> toMap() {
    Map<String, Object> fields = remedy.toMap();
    fields.put("table", table);
    fields.put("what", what);
    return fields;
  }
}

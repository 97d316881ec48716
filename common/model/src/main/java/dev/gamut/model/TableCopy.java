package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.model.internal.PlannedSplit;
import dev.gamut.model.internal.ReplicaOrigins;
import dev.gamut.model.internal.RestoredTableSwap;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// How a table gets another strategy, or other partitions, while it is used: a copy of it is
/// filled, follows its changes, and takes its place at one moment.
///
/// What the catalog knows of this are options of the two tables that no caller sets:
///
/// | option | of | says |
/// |---|---|---|
/// | `copyOf` | the copy | the id of the table that it is a copy of |
/// | `copiedTo` | that table | the id of the copy |
/// | `switching` | that table | the number of the attempt for which its partitions are locked |
/// | `unlocking` | that table | the number of an attempt that has failed, until all are unlocked |
/// | `unlocked` | that table, if it is leaderless | the last attempt that has failed |
/// | `takesLatest` | that table | 1 if the copy may take the place although values are left over |
/// | `leftOverIn` | the copy | the id of the table for values that it has no place for |
/// | `replaces` | the copy, from when it has the place | the id of the table that had it before |
/// | `switched` | the same | the number of the attempt that succeeded |
/// | `switchedAt` | the same | when that was, in milliseconds since 1970 |
/// | `origins` | the same | the first origin that was not granted by then |
/// | `before` | the same | what the other table was like: [TableSpec#write] in base 64 |
/// | `reordered` | the same | 1 if the order of keys is another one since |
/// | `reverts` | the copy | the id of the table whose migration it reverts |
/// | `identity` | the copy | see [TableIdentity] |
/// | `cutover` | the table that is copied | see [Cutover] |
/// | `replacedBy` | the table that was replaced, while its changes are kept | the id of the copy |
/// | `until` | the same | how long that is, in milliseconds since 1970 |
///
/// The target table is named `copy_N`. From catalog format 12 on, a replaced table retains the
/// options `switched` and `origins` of the migration or restore that had filled it.
public final class TableCopy {
  private static final String COPY_OF = "copyOf";
  private static final String COPIED_TO = "copiedTo";
  private static final String SWITCHING = "switching";
  private static final String UNLOCKING = "unlocking";
  private static final String UNLOCKED = "unlocked";
  private static final String TAKES_LATEST = "takesLatest";
  private static final String LEFT_OVER_IN = "leftOverIn";
  private static final String SWITCHED_AT = "switchedAt";
  private static final String ORIGINS = "origins";
  private static final String BEFORE = "before";
  private static final String REPLACES = "replaces";
  private static final String SWITCHED = "switched";
  private static final String REORDERED = "reordered";
  private static final String REPLACED_BY = "replacedBy";
  private static final String REVERTS = "reverts";
  private static final String UNTIL = "until";

  /// For so long at least the changes of a table are kept that is copied: the copy takes them page
  /// by page.
  static final long CHANGES_MILLIS = 3_600_000;

  /// Internal options that release 0.4.0 does not know. Its backups contain them, so a table may be
  /// created with them, and they are ignored.
  public static final List<String> OPTIONS_SINCE_IDENTITY =
      Stream.concat(
              Stream.of(
                  TableIdentity.OPTION,
                  Cutover.OPTION,
                  NameGeneration.OPTION,
                  FormerNames.OPTION,
                  PlannedSplit.OPTION,
                  GuaranteedCopies.OPTION,
                  GuaranteedCopies.DISCARDED,
                  REVERTS),
              TableRestore.OPTIONS.stream())
          .toList();

  private TableCopy() {}

  /// Whether a table is a copy that has not taken the place of the other one yet.
  public static boolean isCopy(TableSpec table) {
    return has(table, COPY_OF);
  }

  /// Whether a copy has taken the place of a table, of which only the changes are left.
  public static boolean isReplaced(TableSpec table) {
    return has(table, REPLACED_BY);
  }

  /// The copy that has taken the place of a table; null for none.
  public static @Nullable TableId replacedBy(TableSpec table) {
    return table(table, REPLACED_BY);
  }

  /// Until when the changes of a replaced table are kept, in milliseconds since 1970.
  public static long until(TableSpec table) {
    return number(table, UNTIL);
  }

  /// What is left of a table whose place its copy has taken, for those who follow its changes.
  public static TableSpec replaced(TableSpec table, TableId copy, String name, long untilMillis) {
    TableSpec left = with(forNew(table).named(name), REPLACED_BY, copy.value());
    // Its replicas may apply their logs again.
    TableIdentity identity = TableIdentity.recorded(table);
    left = identity == null ? left : identity.recordIn(left);
    // These tell readers of its changes what a position of an earlier table means.
    left = NameGeneration.with(left, NameGeneration.of(table));
    left = with(left, TableRestore.RESTORED_AT, TableRestore.restoredMillis(table));
    return with(with(left, REPLACES, number(table, REPLACES)), UNTIL, untilMillis);
  }

  /// Adds to a replaced table what its lagging replicas need to know about the migration or restore
  /// that had filled it. Release 0.5.0 discards these options.
  public static TableSpec retainingInheritance(TableSpec replaced, TableSpec table) {
    TableSpec retained = with(replaced, SWITCHED, number(table, SWITCHED));
    return with(retained, ORIGINS, number(table, ORIGINS));
  }

  /// Returns the cutover attempt for which a replica must have been opened to be complete, or 0 if
  /// the table was not filled by a migration or restore.
  public static long wholeFrom(TableSpec table) {
    if (isCopy(table)) {
      return Long.MAX_VALUE;
    }
    // If the table was replaced before cluster version 0.6, the attempt's number is unknown.
    boolean wasTarget =
        isReplaced(table) && replaced(table) != null && TableRestore.restoredMillis(table) == 0;
    return Math.max(number(table, SWITCHED), wasTarget ? 1 : 0);
  }

  private static boolean has(TableSpec table, String option) {
    return table.settings().more().containsKey(option);
  }

  /// The table that this one is a copy of; null for no copy.
  public static @Nullable TableId original(TableSpec table) {
    return table(table, COPY_OF);
  }

  /// The copy that is to take the place of a table; null for none.
  public static @Nullable TableId copy(TableSpec table) {
    return table(table, COPIED_TO);
  }

  /// The table whose place this one has taken; null for none.
  public static @Nullable TableId replaced(TableSpec table) {
    return table(table, REPLACES);
  }

  /// Whether a position among the keys of a table is one of this table, too.
  ///
  /// @param id of the table that is meant
  public static boolean hasOrderOf(Table table, TableId id) {
    return table.id().equals(id)
        || (id.equals(replaced(table.spec())) && !has(table.spec(), REORDERED));
  }

  /// The attempt to switch to the copy that is under way; 0 for none.
  public static long switching(TableSpec table) {
    return number(table, SWITCHING);
  }

  /// The attempt that has failed, and whose locks are still to be taken away; 0 for none.
  public static long unlocking(TableSpec table) {
    return number(table, UNLOCKING);
  }

  /// Whether a leaderless replica that was locked for an attempt is so still. The catalog of its
  /// node may be older than that attempt.
  public static boolean isLocked(TableSpec table, long attempt) {
    return attempt > number(table, UNLOCKED);
  }

  /// Whether a partition cannot be locked at present: each leaderless replica is locked by itself.
  public static boolean isChangingReplicas(PartitionDescriptor partition) {
    PartitionDescriptor.Peers peers = partition.peers();
    return partition.isLeaderless() && (peers.move() != null || !peers.rebuilding().isEmpty());
  }

  /// Whether the copy of a table may take its place although values are left over.
  public static boolean takesLatest(TableSpec table) {
    return has(table, TAKES_LATEST);
  }

  /// The table with the values that a copy has no place for, see [ItemConversion]; null for none.
  public static @Nullable TableId leftOverIn(TableSpec copy) {
    return table(copy, LEFT_OVER_IN);
  }

  /// When a table took the place of another one, in milliseconds since 1970; 0 if it never did.
  public static long switchedMillis(TableSpec table) {
    return number(table, SWITCHED_AT);
  }

  /// Whether items that a table took over from another one may have dots of an origin.
  public static boolean mayHaveInherited(TableSpec table, long origin) {
    return ReplicaOrigins.owner(origin) < number(table, ORIGINS);
  }

  /// A table with the strategy, replicas and partitions that it had before it was last replaced by
  /// a copy; null if it never was.
  ///
  /// @throws IllegalArgumentException when its other options do not go with those
  public static @Nullable TableSpec before(TableSpec table) {
    TableSpec kind = kindBefore(table);
    TableSettings settings = forNew(table).settings();
    if (kind == null) {
      return null;
    }
    for (TableOption<?> option : TableOptions.ALL) {
      settings = option.isFor(kind.strategy()) ? settings : settings.with(option.name(), "");
    }
    return kind.named(table.name())
        .withTtl(Duration.ofMillis(table.ttlMillis()))
        .with(settings)
        .with(settings.defaultLevel());
  }

  /// Returns a target table that is marked as reverting the last migration of a table.
  public static TableSpec reverting(TableSpec wanted, TableId table) {
    return with(wanted, REVERTS, table.value());
  }

  /// Returns whether a target table reverts the last migration of a table.
  public static boolean reverts(TableSpec target, @Nullable TableId table) {
    return table != null && table.equals(table(target, REVERTS));
  }

  /// Whether a table has the place of a leaderless or multi-leader one.
  public static boolean wasLeaderless(TableSpec table) {
    TableSpec kind = kindBefore(table);
    return kind != null && kind.strategy().hasQuorums();
  }

  /// Without the keys at which a table was divided before, see [Table#withoutKeys].
  static TableSpec withoutEarlierKeys(TableSpec table) {
    TableSpec kind = kindBefore(table);
    return kind == null || kind.splitAt().isEmpty()
        ? table
        : withKindBefore(table, kind.cutAt(Table.hiddenKeys(kind.splitAt().size())));
  }

  private static TableSpec withKindBefore(TableSpec table, TableSpec kind) {
    ByteWriter out = new ByteWriter();
    kind.write(out);
    return table.with(
        table
            .settings()
            .with(BEFORE, Base64.getEncoder().encodeToString(out.take().toByteArray())));
  }

  /// Returns the strategy, replicas and partitions of a table before its last conversion, or null.
  public static @Nullable TableSpec kindBefore(TableSpec table) {
    String encoded = table.settings().more().get(BEFORE);
    try {
      return encoded == null
          ? null
          : TableSpec.read(new ByteReader(Bytes.wrap(Base64.getDecoder().decode(encoded))));
    } catch (MalformedException e) {
      throw new IllegalStateException("option " + BEFORE + " of table " + table.name(), e);
    }
  }

  private static @Nullable TableId table(TableSpec table, String option) {
    long id = number(table, option);
    return id == 0 ? null : new TableId((int) id);
  }

  public static long number(TableSpec table, String option) {
    String value = table.settings().more().get(option);
    try {
      return value == null ? 0 : Long.parseLong(value);
    } catch (NumberFormatException e) {
      throw new IllegalStateException(
          "option " + option + " of table " + table.name() + " is '" + value + "'", e);
    }
  }

  /// The table that is copied, from now on.
  public static TableSpec copiedTo(TableSpec table, TableId copy) {
    return with(table, COPIED_TO, copy.value());
  }

  /// The same without a copy.
  public static TableSpec notCopied(TableSpec table) {
    return with(with(with(table, COPIED_TO, 0), TAKES_LATEST, 0), Cutover.OPTION, 0);
  }

  /// The same, whose copy may take its place although values are left over.
  public static TableSpec takingLatest(TableSpec table) {
    return with(table, TAKES_LATEST, 1);
  }

  /// The same once the attempt that is under way has failed, if there is one.
  public static TableSpec givenUp(TableSpec table) {
    long attempt = switching(table);
    String failed = table.strategy().ordersWrites() ? UNLOCKING : UNLOCKED;
    return attempt == 0 ? table : with(switching(table, 0), failed, attempt);
  }

  /// The same while its partitions are locked for an attempt; 0 for none.
  public static TableSpec switching(TableSpec table, long attempt) {
    return with(table, SWITCHING, attempt);
  }

  /// The same once all partitions have heard that an attempt has failed.
  public static TableSpec unlocked(TableSpec table) {
    return with(table, UNLOCKING, 0);
  }

  /// A copy with a table for the values that it has no place for; null for none.
  public static TableSpec leavingOverIn(TableSpec copy, @Nullable TableId table) {
    return with(copy, LEFT_OVER_IN, table == null ? 0 : table.value());
  }

  /// The specification of a copy.
  ///
  /// @param wanted the table as it is to be
  public static TableSpec copyOf(TableId original, TableSpec wanted, String name) {
    return with(wanted.named(name), COPY_OF, original.value());
  }

  /// The copy once it has the name and the place of the other table.
  ///
  /// @param nextOrigin that the catalog grants
  public static TableSpec inPlaceOf(Table original, TableSpec copy, long millis, long nextOrigin) {
    boolean isReordered = original.spec().partitionBy() != copy.partitionBy();
    TableSpec placed = withKindBefore(copy.named(original.name()), original.spec());
    placed = RestoredTableSwap.inherit(original.spec(), placed);
    placed = with(with(placed, COPY_OF, 0), REPLACES, original.id().value());
    placed = with(with(placed, SWITCHED, switching(original.spec())), SWITCHED_AT, millis);
    return with(with(placed, ORIGINS, nextOrigin), REORDERED, isReordered ? 1 : 0);
  }

  /// Returns whether a table was converted, in this cluster or before it was backed up.
  public static boolean wasConverted(TableSpec table) {
    return has(table, BEFORE);
  }

  static long firstOwnOrigin(TableSpec table) {
    return number(table, ORIGINS);
  }

  /// Returns a staged table whose items have origins below `nextOrigin`, see [TableRestore].
  ///
  /// @param before the table before its last conversion; null if it was never converted
  static TableSpec inheriting(TableSpec staged, long nextOrigin, @Nullable TableSpec before) {
    return with(before == null ? staged : withKindBefore(staged, before), ORIGINS, nextOrigin);
  }

  /// Returns a staged table once it is published. If it has a predecessor, the option "replaces" is
  /// set to its reserved id, because clients of release 0.4.0 recognize a predecessor only by that.
  ///
  /// @param attempt for which its partitions were opened; 0 if it has none
  /// @param replaced the table that had the name until now; null for none
  static TableSpec withoutOriginal(TableSpec staged, long attempt, @Nullable TableSpec replaced) {
    // Applications that opened the replaced table must be able to open this one. Any migration
    // history allows that, and the backup's own must remain for `alter --revert`.
    TableSpec before =
        replaced == null || !isSameKind(replaced, staged) ? replaced : kindBefore(replaced);
    TableSpec spec =
        before == null || wasConverted(staged) ? staged : withKindBefore(staged, before);
    long predecessor = replaced != null || wasConverted(spec) ? number(spec, COPY_OF) : 0;
    return with(with(with(spec, COPY_OF, 0), REPLACES, predecessor), SWITCHED, attempt);
  }

  private static boolean isSameKind(TableSpec one, TableSpec other) {
    return one.strategy() == other.strategy()
        && one.partitionBy() == other.partitionBy()
        && one.partitionCount() == other.partitionCount()
        && one.splitAt().equals(other.splitAt())
        && one.quorums().equals(other.quorums());
  }

  /// A specification without what is noted here of an earlier table, a restore or a rename.
  public static TableSpec forNew(TableSpec table) {
    TableSpec left = with(with(table, NameGeneration.OPTION, 0), FormerNames.OPTION, 0);
    for (String own : TableRestore.OPTIONS) {
      left = with(left, own, 0);
    }
    for (String own :
        List.of(
            COPY_OF,
            COPIED_TO,
            SWITCHING,
            UNLOCKING,
            UNLOCKED,
            TAKES_LATEST,
            LEFT_OVER_IN,
            SWITCHED_AT,
            ORIGINS,
            BEFORE,
            REPLACES,
            SWITCHED,
            REORDERED,
            REVERTS,
            REPLACED_BY,
            TableIdentity.OPTION,
            CopyRules.PLANNED_FOR,
            PlannedSplit.OPTION,
            Cutover.OPTION,
            GuaranteedCopies.OPTION,
            GuaranteedCopies.DISCARDED,
            UNTIL)) {
      left = with(left, own, 0);
    }
    return left;
  }

  /// Returns a copy of a specification with a numeric internal option set, or removed if it is 0.
  public static TableSpec with(TableSpec table, String option, long value) {
    return with(table, option, value == 0 ? "" : Long.toString(value));
  }

  /// Returns a copy of a specification with an internal option set, or removed if it is empty.
  public static TableSpec with(TableSpec table, String option, String value) {
    return table.with(table.settings().with(option, value));
  }
}

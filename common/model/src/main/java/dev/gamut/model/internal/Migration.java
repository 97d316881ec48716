package dev.gamut.model.internal;

import dev.gamut.model.TableId;
import org.jspecify.annotations.Nullable;

/// The role of a table in an online migration, see [TableState#migration]. Immutable.
///
///     source table:  None -> Filling -> CuttingOver -> Replaced
///                               ^            |
///                               +- Unlocking +
///     target table:  Target -> None
///
/// A leaderless or multi-leader source table skips [Unlocking], because its replicas unlock
/// themselves, see [TableState#isLockedFor].
public sealed interface Migration {
  Migration NONE = new None();

  /// The table takes no part in a migration. It may be the result of an earlier one.
  record None() implements Migration {}

  /// The table serves requests while its items and changes are copied to the target table.
  record Filling(TableId target) implements Migration {}

  /// The table's partitions are being locked so that the target table can replace it.
  ///
  /// @param attempt the catalog version at which the attempt began
  record CuttingOver(TableId target, long attempt) implements Migration {}

  /// A cutover attempt has failed, and some partitions may still be locked.
  ///
  /// @param target null if the migration has been canceled
  record Unlocking(@Nullable TableId target, long attempt) implements Migration {}

  /// The target table has replaced this table, which remains for its changes and loss reports.
  ///
  /// @param untilMillis when its retention ends, in milliseconds since 1970
  record Replaced(TableId successor, long untilMillis) implements Migration {}

  /// The table is hidden while it is filled. It is the target table of a migration, the table for
  /// the values that a target table cannot hold, or a table that a restore has staged.
  ///
  /// @param source for a staged table, a reserved id that no table has
  record Target(TableId source) implements Migration {}
}

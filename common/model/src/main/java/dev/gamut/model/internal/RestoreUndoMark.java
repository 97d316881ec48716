package dev.gamut.model.internal;

import dev.gamut.base.PartitionId;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ChangeWitness;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableLineage;
import dev.gamut.model.TableSpec;
import java.util.SortedMap;
import java.util.TreeMap;

/// Invalidates the change feed positions from before `restore undo`. The table keeps its id and its
/// feed, which lacks the changes that applications saw while the restored table had its name.
///
/// The table stores the time of the undo in the internal option `undoneAt`. A later position has a
/// [ChangeWitness] with that time for partition 0, which no table has. Clients of release 0.5.0 do
/// not add that witness, so the witness of a later change is accepted as well.
public final class RestoreUndoMark {
  public static final String OPTION = "undoneAt";

  private static final PartitionId MARK = new PartitionId(0);

  private RestoreUndoMark() {}

  /// Returns when an undo last gave a table its name, in milliseconds since 1970; 0 if never.
  public static long millis(TableSpec table) {
    return TableCopy.number(table, OPTION);
  }

  /// Returns the specification of a table that gets its name back at the given time.
  public static TableSpec recordIn(TableSpec table, long millis) {
    return TableCopy.with(table, OPTION, Math.max(millis, millis(table) + 1));
  }

  /// Returns whether a position is from before the undo at the given time, which is 0 for none.
  public static boolean invalidates(ChangePosition position, long millis) {
    return millis != 0
        && !position.partitions().isEmpty()
        && position.witnesses().values().stream().allMatch(each -> each.millis() < millis);
  }

  /// Returns whether a position belongs to a lineage, and is from before its last undo.
  public static boolean invalidates(ChangePosition position, TableLineage lineage) {
    return lineage.at(position) != null && invalidates(position, millis(lineage.newest().spec()));
  }

  /// Returns the same position, valid after the undo at the given time, which is 0 for none.
  public static ChangePosition marked(ChangePosition position, long millis) {
    if (millis == 0 || position.kind() != ChangePosition.Kind.OF_TABLE) {
      return position;
    }
    SortedMap<PartitionId, ChangeWitness> witnesses = new TreeMap<>(position.witnesses());
    witnesses.merge(
        MARK,
        new ChangeWitness(0, 0, millis, 0),
        (old, mark) -> old.millis() > millis ? old : mark);
    return new ChangePosition(position.kind(), position.table(), position.partitions(), witnesses);
  }

  /// Returns the mark of a position, if any, without its other witnesses.
  public static SortedMap<PartitionId, ChangeWitness> of(ChangePosition position) {
    return position.witnesses().headMap(new PartitionId(MARK.value() + 1));
  }
}

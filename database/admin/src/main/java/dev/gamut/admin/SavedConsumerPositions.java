package dev.gamut.admin;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Reply;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Item;
import dev.gamut.model.Table;
import dev.gamut.model.TableLineage;
import dev.gamut.model.internal.RestoreUndoMark;
import dev.gamut.wire.Operation.ReadChanges;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The rows that one consumer has written for one table into the table `consumers`.
///
/// The key is the consumer's name. The sort key `TABLE/NUMBER` has the position of a partition, and
/// after a conversion `TABLE/table` identifies the generation of the table that the consumer reads.
final class SavedConsumerPositions {
  private static final Pattern SORT_KEY = Pattern.compile("(.+)/([0-9]{1,9}|table)");

  final String consumer;
  final String table;
  private final Map<Integer, Saved> partitions = new HashMap<>();
  private @Nullable ChangePosition generation;

  private record Saved(ChangePosition position, long millis) {}

  /// Where the consumer continues in one partition.
  ///
  /// @param table the generation of the table that has the partition
  /// @param after the position to read from
  /// @param savedMillis when the position was saved; 0 if never
  /// @param isCurrent false for a later generation, which the consumer has not reached
  record Cursor(Table table, int partition, Bytes after, long savedMillis, boolean isCurrent) {}

  private SavedConsumerPositions(String consumer, String table) {
    this.consumer = consumer;
    this.table = table;
  }

  /// Groups rows by table and consumer. Rows that are not positions are skipped.
  static List<SavedConsumerPositions> of(List<Reply.Row> rows) {
    Map<String, SavedConsumerPositions> all = new TreeMap<>();
    for (Reply.Row row : rows) {
      Matcher sort = SORT_KEY.matcher(row.key().sortKey().toUtf8());
      Saved saved = sort.matches() ? parse(row.item().latest().single()) : null;
      if (saved == null) {
        continue;
      }
      String consumer = row.key().partitionKey().toUtf8();
      String table = sort.group(1);
      SavedConsumerPositions positions =
          all.computeIfAbsent(
              table + '\0' + consumer, _ -> new SavedConsumerPositions(consumer, table));
      if (sort.group(2).equals("table")) {
        positions.generation = saved.position();
      } else {
        positions.partitions.put(Integer.parseInt(sort.group(2)), saved);
      }
    }
    return List.copyOf(all.values());
  }

  private static @Nullable Saved parse(Item.Sibling stored) {
    try {
      return new Saved(
          ChangePosition.parse(stored.value().bytes().toUtf8()), stored.version().time().millis());
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  private @Nullable ChangePosition resumeAt(TableLineage lineage) {
    return lineage.resumeAt(generation, partitions.values().stream().map(Saved::position).toList());
  }

  /// Returns whether the consumer was reading a generation whose changes are no longer retained.
  boolean isExpired(TableLineage lineage) {
    ChangePosition position = resumeAt(lineage);
    return (position != null && lineage.at(position) == null)
        || partitions.values().stream()
            .anyMatch(each -> RestoreUndoMark.invalidates(each.position(), lineage));
  }

  /// Returns the generation that the consumer reads, or the oldest one if it has expired.
  Table current(TableLineage lineage) {
    ChangePosition position = resumeAt(lineage);
    Table read = position == null ? null : lineage.at(position);
    return Objects.requireNonNullElse(read, lineage.oldest());
  }

  /// Returns a cursor for each partition that the consumer has yet to read to its end.
  List<Cursor> cursors(TableLineage lineage, Table current) {
    List<Cursor> cursors = new ArrayList<>();
    for (Table each : lineage.tables()) {
      int order = each.id().compareTo(current.id());
      for (int i = 0; order >= 0 && each.isCut() && i < each.partitions().size(); i++) {
        Cursor cursor =
            order > 0
                ? new Cursor(each, i, ReadChanges.FROM_START, 0, false)
                : cursor(each, i, generation != null || isExpired(lineage));
        if (cursor != null) {
          cursors.add(cursor);
        }
      }
    }
    return cursors;
  }

  /// Returns null if nothing is left to read, or if it is not known where the consumer starts.
  ///
  /// @param followsConversion whether a partition without a position is read from its start
  private @Nullable Cursor cursor(Table current, int partition, boolean followsConversion) {
    Saved saved = partitions.get(partition);
    Cursor atStart = new Cursor(current, partition, ReadChanges.FROM_START, 0, true);
    if (saved == null) {
      return followsConversion ? atStart : null;
    }
    ChangePosition position = saved.position();
    if (position.kind() != ChangePosition.Kind.OF_TABLE) {
      return position.kind() == ChangePosition.Kind.START ? atStart : null;
    }
    int order = position.table().compareTo(current.id());
    Bytes after = position.partitions().get(current.partitions().get(partition).id());
    if (order > 0) {
      return null;
    }
    // Partition ids of a lost cluster can recur in the restored one.
    return order < 0 || after == null
        ? atStart
        : new Cursor(current, partition, after, saved.millis(), true);
  }
}

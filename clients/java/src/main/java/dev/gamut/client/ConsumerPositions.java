package dev.gamut.client;

import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.TableLineage;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.internal.RestoreUndoMark;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Where a [ChangeConsumer] is in the changes of a table, as the table `consumers` has it: under
/// the consumer's name, a position for each partition with the sort key `TABLE/NUMBER`.
///
/// A copy with other partitions may take the place of the table. Then the consumer reads what is
/// left of the old one to its end, in all partitions, before any program begins with the new one:
/// so the changes of a key stay in their order. A partition that is read has a position of the new
/// table, and `TABLE/table` says which of them the consumer reads.
final class ConsumerPositions {
  private final Gamut gamut;
  private final Table positions;
  private final String consumer;
  private final String table;

  /// The table that is read at present.
  ///
  /// @param start of partitions that have no position in it
  record Stage(dev.gamut.model.Table table, ChangePosition start) {
    int partitionCount() {
      return table.partitions().size();
    }

    /// Whether a position is behind all its changes.
    boolean isOver(ChangePosition position) {
      return position.table().compareTo(table.id()) > 0;
    }
  }

  ConsumerPositions(Gamut gamut, String consumer, String table) {
    this.gamut = gamut;
    this.positions = gamut.openTable(TableSpec.consensus(ChangeConsumer.POSITIONS));
    this.consumer = consumer;
    this.table = table;
  }

  private Key key(int partition) {
    return Key.of(consumer, table + "/" + partition);
  }

  private Key stageKey() {
    return Key.of(consumer, table + "/table");
  }

  private Optional<ChangePosition> get(Key key) {
    return positions.get(key).text().map(ChangePosition::parse);
  }

  private Map<Key, ChangePosition> all() {
    Map<Key, ChangePosition> all = new LinkedHashMap<>();
    for (Row row : positions.scan(KeyRange.within(consumer, table + "/"))) {
      all.put(row.key(), ChangePosition.parse(row.text()));
    }
    return all;
  }

  /// An outdated catalog lacks the table of a later position, so only the leader's can show that a
  /// position is gone.
  private TableLineage lineage(ChangePosition wanted, Collection<ChangePosition> saved) {
    TableLineage known = gamut.table(table).lineage();
    if (known.at(wanted) != null && saved.stream().allMatch(each -> known.at(each) != null)) {
      return known;
    }
    Reply reply = gamut.call(TableBoundCall.confirmingCatalog(table, gamut.deadline().toNanos()));
    if (reply instanceof Reply.Failed(Failure why)
        && why.reason() != Failure.Reason.NO_SUCH_TABLE) {
      throw GamutException.of(why);
    }
    return gamut.table(table).lineage();
  }

  /// Finds the table in which the consumer goes on.
  ///
  /// @param from where it begins when it runs for the first time
  Stage stage(ChangePosition from) {
    Map<Key, ChangePosition> saved = all();
    TableLineage lineage = lineage(from, saved.values());
    ChangePosition noted = saved.get(stageKey());
    ChangePosition resumed = lineage.resumeAt(noted, saved.values());
    if ((resumed != null && lineage.at(resumed) == null)
        || saved.values().stream().anyMatch(each -> RestoreUndoMark.invalidates(each, lineage))) {
      throw gone();
    }
    if (noted == null && !TableLineage.hasPredecessor(lineage.newest().spec())) {
      return new Stage(lineage.newest(), from);
    }
    ChangePosition oldest = Objects.requireNonNullElse(resumed, from);
    if (lineage.isBehind(oldest)) {
      throw gone();
    }
    dev.gamut.model.Table first = Objects.requireNonNullElse(lineage.at(from), lineage.newest());
    dev.gamut.model.Table read = Objects.requireNonNullElse(lineage.at(oldest), first);
    boolean isFirst = noted == null && read.equals(first) && !lineage.isBehind(from);
    return new Stage(read, isFirst ? from : ChangePosition.of(read.id()));
  }

  private GamutException gone() {
    return new GamutException.ChangesGoneException(TableLineage.gone(table), ChangePosition.START);
  }

  /// Where a partition goes on. A position of an earlier table counts for nothing.
  ChangePosition start(Stage stage, int partition) {
    return get(key(partition))
        .filter(
            saved ->
                saved.kind() != ChangePosition.Kind.OF_TABLE
                    || saved.table().compareTo(stage.table().id()) >= 0)
        .orElse(stage.start());
  }

  /// Whether the position is saved.
  boolean save(Stage stage, int partition, ChangePosition position, HeldLock lock) {
    if (stage.isOver(position)) {
      advance(stage.table().id());
    }
    WriteOptions fenced = WriteOptions.DEFAULT.fencedBy(lock);
    return positions.put(key(partition), Value.text(position.toString()), fenced).isApplied();
  }

  /// Notes which table is read, unless a later one is.
  private void advance(TableId read) {
    ReadResult noted = positions.get(stageKey());
    Optional<ChangePosition> at = noted.text().map(ChangePosition::parse);
    if (at.isEmpty() || at.get().table().compareTo(read) < 0) {
      WriteOptions unchanged =
          at.isEmpty()
              ? WriteOptions.ifAbsent()
              : WriteOptions.ifValue(noted.value().orElseThrow());
      if (!positions
          .put(stageKey(), Value.text(ChangePosition.of(read).toString()), unchanged)
          .isApplied()) {
        advance(read);
      }
    }
  }

  /// Whether the consumer goes on in a later table, because all partitions of this one are read.
  boolean isOver(Stage stage) {
    Optional<ChangePosition> noted = get(stageKey());
    if (noted.isEmpty() || !noted.get().table().equals(stage.table().id())) {
      return noted.filter(stage::isOver).isPresent();
    }
    Map<Key, ChangePosition> saved = all();
    List<TableId> next = new ArrayList<>();
    for (int i = 0; i < stage.partitionCount(); i++) {
      ChangePosition position = saved.get(key(i));
      if (position == null || !stage.isOver(position)) {
        return false;
      }
      next.add(position.table());
    }
    advance(Collections.min(next));
    return true;
  }

  /// See [ChangeConsumer#restart].
  void restart(ChangePosition wanted) {
    ChangePosition position = resolve(wanted);
    Map<Key, ChangePosition> before = all();
    TableLineage lineage = lineage(position, before.values());
    dev.gamut.model.Table described = lineage.at(position);
    if (described == null) {
      throw new IllegalArgumentException(
          "the position does not belong to "
              + table
              + "; it is from another table, or from an earlier table with the same name");
    }
    Documents<String> saved = positions.as(Codec.text());

    // A range table has no partitions before its first items, so only the stage can be saved.
    if (!described.isCut()
        || TableLineage.hasPredecessor(lineage.newest().spec())
        || before.values().stream().anyMatch(each -> lineage.at(each) == null)) {
      before.forEach(
          (key, each) -> {
            if (wanted.partitions().isEmpty()
                || lineage.at(each) == null
                || RestoreUndoMark.invalidates(each, lineage)) {
              saved.delete(key);
            }
          });
      saved.put(stageKey(), ChangePosition.of(described.id()).toString());
    }
    List<PartitionDescriptor> partitions = described.partitions();
    for (int i = 0; i < partitions.size(); i++) {
      PartitionId id = partitions.get(i).id();
      if (position.partitions().isEmpty()) {
        saved.put(key(i), position.toString());
      } else if (position.partitions().containsKey(id)) {
        saved.put(key(i), position.of(id).toString());
      }
    }
  }

  /// Replaces [ChangePosition#NOW], which if saved would skip the changes before the next run.
  private ChangePosition resolve(ChangePosition position) {
    if (position.kind() != ChangePosition.Kind.NOW) {
      return position;
    }
    try (Changes changes = gamut.table(table).changes(position)) {
      return changes.position();
    }
  }
}

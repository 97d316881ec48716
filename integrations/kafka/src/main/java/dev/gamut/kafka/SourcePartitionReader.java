package dev.gamut.kafka;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.Changes;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Row;
import dev.gamut.client.Snapshot;
import dev.gamut.client.SnapshotSplit;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Publishes the snapshot of one partition, and then its changes.
///
/// Each offset states that the keys up to its cursor are published as of its position. A snapshot
/// does not survive a restart, so the reader takes a new one, publishes the changes that those keys
/// have had in between, and continues after the cursor. No row or change is repeated or skipped.
///
/// Without transactions, rows after the committed cursor may have been published too. A task cannot
/// determine whether its predecessor used them, so it always publishes the deletes of those keys.
final class SourcePartitionReader {
  private static final Logger LOG = LoggerFactory.getLogger(SourcePartitionReader.class);
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final int WARNING_POLLS = 30;
  private static final int WARNING_OFFSET_CHECKS = 90;

  private final Gamut gamut;
  private final SourceTaskSnapshot snapshots;
  private final Partition partition;
  private final SourceRecordBuilder events;
  private final SourceRecordQueue queue;
  private KafkaSourceOffset offset;
  private long silentPolls;

  /// @param name the name under which the table is read, also after it has been replaced
  /// @param reloadsToken whether the client picks up a replaced token
  record Partition(
      String name,
      Table table,
      int number,
      boolean reloadsToken,
      OffsetStorageReader offsets,
      PublishedSnapshotKeys published) {
    boolean hasCommittedOffset() {
      return offsets.offset(KafkaSourceOffset.sourcePartition(name, number)) != null;
    }

    PartitionId id() {
      return table.partitions().get(number).id();
    }

    Bytes encode(Key key) {
      return key.encodedKey(table.spec().partitionBy());
    }
  }

  SourcePartitionReader(
      Gamut gamut,
      SourceTaskSnapshot snapshots,
      Partition partition,
      SourceRecordBuilder events,
      SourceRecordQueue queue,
      KafkaSourceOffset offset) {
    this.gamut = gamut;
    this.snapshots = snapshots;
    this.partition = partition;
    this.events = events;
    this.queue = queue;
    this.offset = offset;
  }

  /// Returns when the table has been replaced and this partition has ended.
  void run() throws InterruptedException {
    try {
      while (offset.phase() == KafkaSourceOffset.Phase.SNAPSHOT
          && (queue.isStalled() || !trySnapshot())) {
        Thread.sleep(SourceTableFollower.PAUSE);
      }
    } finally {
      snapshots.release();
    }
    while (offset.position() != null && !tryRemainingChanges()) {
      Thread.sleep(SourceTableFollower.PAUSE);
    }
    KafkaSourceOffset.Phase last =
        offset.phase() == KafkaSourceOffset.Phase.SNAPSHOT
            ? KafkaSourceOffset.Phase.ABANDONED
            : KafkaSourceOffset.Phase.ENDED;
    if (offset.start().hasSnapshot()) {
      SourceRecord range =
          events.progress(
              last,
              PublishedSnapshotKeys.sourcePartition(
                  partition.name(), offset.table().value(), partition.number()),
              PublishedSnapshotKeys.range(partition.table(), partition.number(), offset));
      queue.add(List.of(range), 0);
    }
    advanceTo(last);
  }

  private void advanceTo(KafkaSourceOffset.Phase phase) throws InterruptedException {
    offset = offset.in(phase);
    queue.add(List.of(events.progress(offset)), 0);
  }

  /// Returns true if the snapshot is complete, or impossible because the table was replaced.
  private boolean trySnapshot() throws InterruptedException {
    Snapshot snapshot = null;
    try {
      snapshot = snapshots.get();
      ChangePosition taken = snapshot.position(partition.name());
      if (!taken.table().equals(offset.table())) {
        return true;
      }
      ChangePosition position = taken.of(partition.id());
      if (offset.position() == null) {
        offset = offset.at(position);
        advanceTo(KafkaSourceOffset.Phase.SNAPSHOT);
        awaitCommittedPosition();
      } else if (partition.table().spec().strategy().ordersWrites()) {
        publishChanges(index(position));
        offset = offset.at(position);
      }
      publishRowsInTurn(snapshot);
      return true;
    } catch (GamutException e) {
      snapshots.discard(snapshot);
      SourceTableFollower.awaitRecovery(partition.name(), e, partition.reloadsToken());
      return false;
    }
  }

  /// A restart without a position would miss the deletes of the rows that are published next.
  private void awaitCommittedPosition() throws InterruptedException {
    for (long checks = 1; !partition.hasCommittedOffset(); checks++) {
      if (checks % WARNING_OFFSET_CHECKS == 0 && !queue.isStalled()) {
        LOG.warn(
            "the snapshot of partition {} of table {} is waiting for an offset commit; check"
                + " offset.flush.interval.ms, and that no transformation drops the records of"
                + " progress.topic",
            partition.number(),
            partition.name());
      }
      Thread.sleep(SourceTableFollower.PAUSE);
    }
  }

  /// Returns true if the table was replaced and this partition has ended.
  private boolean tryRemainingChanges() throws InterruptedException {
    try {
      publishChanges(Long.MAX_VALUE);
      return true;
    } catch (GamutException e) {
      SourceTableFollower.awaitRecovery(partition.name(), e, partition.reloadsToken());
      return false;
    }
  }

  private void publishRowsInTurn(Snapshot snapshot) throws InterruptedException {
    snapshots.inTurn(
        () -> {
          publishRows(snapshot);
          advanceTo(KafkaSourceOffset.Phase.CHANGES);
        });
  }

  private void publishRows(Snapshot snapshot) throws InterruptedException {
    SnapshotSplit split = snapshot.splits(partition.name()).get(partition.number());
    try {
      Bytes cursor = offset.cursor();
      split =
          cursor.isEmpty()
              ? split
              : split.after(Key.fromEncodedKey(partition.table().spec().partitionBy(), cursor));
    } catch (MalformedException e) {
      throw new ConnectException("the offset has an invalid cursor: " + offset, e);
    }
    for (Row row : gamut.read(split)) {
      offset = offset.after(partition.encode(row.key()));
      if (!partition.published().contains(row.key())) {
        queue.add(List.of(events.row(row, offset)), size(row.siblings()));
      }
    }
  }

  /// Publishes the changes up to a log index, or to the end of a replaced table.
  private void publishChanges(long lastIndex) throws InterruptedException {
    ChangePosition from = ChangePosition.parse(requireNonNull(offset.position()));
    try (Changes changes = gamut.table(partition.name()).changes(from, partition.number())) {
      List<ChangeEvent> group = new ArrayList<>();
      while (!group.isEmpty()
          || lastIndex == Long.MAX_VALUE
          || !hasReached(changes.position(), lastIndex)) {
        changes.poll(POLL).ifPresent(group::add);
        warnIfStalled(!group.isEmpty() || changes.isCaughtUp());
        if (offset.start() == KafkaSourceOffset.Start.EARLIEST) {
          checkStart(changes.position(), group.isEmpty());
        }
        if (!group.isEmpty() && changes.isPositionExact()) {
          if (index(changes.position()) > lastIndex) {
            return;
          }
          publish(group, offset.at(changes.position()));
          group.clear();
        }
      }
    } catch (GamutException.ChangesGoneException e) {
      boolean isAtEnd = e.position().table().compareTo(offset.table()) > 0;
      if (!isAtEnd) {
        throw SourceTableFollower.changesMissed(partition.name(), String.valueOf(e.getMessage()));
      }
    } catch (GamutException.NoSuchTableException | GamutException.ClusterReplacedException e) {
      throw SourceTableFollower.explained(partition.name(), e);
    }
  }

  private void warnIfStalled(boolean hasResponded) {
    silentPolls = hasResponded ? 0 : silentPolls + 1;
    if (silentPolls > 0 && silentPolls % WARNING_POLLS == 0) {
      LOG.warn(
          "partition {} of table {} has been unavailable for {} seconds; check gamut status",
          partition.number(),
          partition.name(),
          silentPolls * POLL.toSeconds());
    }
  }

  /// Replaces "the oldest retained change" with its position, so that a later gap is detected.
  private void checkStart(ChangePosition position, boolean isIdle) throws InterruptedException {
    if (position.kind() != ChangePosition.Kind.OF_TABLE) {
      return;
    }
    if (!position.table().equals(offset.table())) {
      throw SourceTableFollower.changesMissed(
          partition.name(), "its oldest changes have just expired");
    }
    if (isIdle
        && ChangePosition.START.toString().equals(offset.position())
        && inLog(position) != null) {
      offset = offset.at(position);
      advanceTo(offset.phase());
    }
  }

  /// Publishes changes that were committed together.
  private void publish(List<ChangeEvent> group, KafkaSourceOffset next)
      throws InterruptedException {
    List<ChangeEvent> wanted =
        group.stream()
            .filter(change -> !isAheadOfSnapshot(change) || change.siblings().isEmpty())
            .toList();
    List<SourceRecord> records = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < wanted.size(); i++) {
      ChangeEvent change = wanted.get(i);
      KafkaSourceOffset after = i == wanted.size() - 1 ? next : offset.at(change.position());
      records.addAll(events.change(change, isAheadOfSnapshot(change), offset, after));
      offset = after;
      bytes +=
          (change.isBeforeOmitted() ? 0 : size(change.siblingsBefore())) + size(change.siblings());
    }
    offset = next;
    queue.add(records, bytes);
  }

  /// Returns whether the rest of the snapshot reflects a change.
  private boolean isAheadOfSnapshot(ChangeEvent change) {
    return offset.phase() == KafkaSourceOffset.Phase.SNAPSHOT
        && (offset.start() != KafkaSourceOffset.Start.RESNAPSHOT
            || partition.published().isRecorded())
        && !partition.published().contains(change.key())
        && partition.encode(change.key()).compareTo(offset.cursor()) > 0;
  }

  private boolean hasReached(ChangePosition position, long lastIndex) {
    PartitionPosition read = inLog(position);
    return read != null && read.index() >= lastIndex;
  }

  /// Returns the index of the last log entry that a position includes in whole or in part.
  private long index(ChangePosition position) {
    return requireNonNull(inLog(position)).lastRead();
  }

  private @Nullable PartitionPosition inLog(ChangePosition position) {
    Bytes encoded = position.partitions().get(partition.id());
    try {
      return encoded == null ? null : PartitionPosition.read(encoded);
    } catch (MalformedException e) {
      throw new ConnectException("invalid position " + position, e);
    }
  }

  private static long size(List<Item.Sibling> values) {
    return values.stream().mapToLong(each -> each.value().bytes().length()).sum();
  }
}

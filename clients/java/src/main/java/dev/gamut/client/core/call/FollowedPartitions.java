package dev.gamut.client.core.call;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.Operation.ReadChanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The partitions whose changes a reader follows together: all of a table, or one of them.
final class FollowedPartitions {
  private static final int PAGES_SIZE_MAX = 8 << 20;
  private static final int PAGE_SIZE_MIN = 16 << 10;
  private static final int PAGE_SIZE_MAX = 256 << 10;
  private static final RarePath SHORT_READ = new RarePath("client.feed-short-read");

  private final List<FollowedPartition> partitions = new ArrayList<>();

  /// Adds partitions of a table, to be read from a position.
  ///
  /// @param begin the position at which the reader started
  void add(
      Table table,
      List<PartitionDescriptor> followed,
      ChangePosition begin,
      ChangePosition position) {
    boolean isFromNow = begin.kind() == ChangePosition.Kind.NOW;
    boolean isBehindOther =
        position.kind() == ChangePosition.Kind.OF_TABLE && TableState.of(table).hasPredecessor();
    Bytes start =
        isFromNow
            ? ReadChanges.FROM_NOW
            : isBehindOther ? ReadChanges.FROM_FIRST : ReadChanges.FROM_START;
    for (PartitionDescriptor each : followed) {
      Bytes from = position.partitions().getOrDefault(each.id(), start);
      partitions.add(new FollowedPartition(each, from, position.witnesses().get(each.id())));
    }
  }

  /// Returns a copy, because a synchronous reply can switch the reader to another table.
  List<FollowedPartition> all() {
    return List.copyOf(partitions);
  }

  boolean contains(FollowedPartition partition) {
    return partitions.contains(partition);
  }

  /// Returns how many bytes each partition may read ahead.
  int pageSizeMax() {
    return SHORT_READ.isTaken()
        ? 1
        : Math.clamp(PAGES_SIZE_MAX / partitions.size(), PAGE_SIZE_MIN, PAGE_SIZE_MAX);
  }

  void clear() {
    partitions.clear();
  }

  /// Starts a new request for changes, so that every partition must report again whether it has
  /// any.
  void wake() {
    for (FollowedPartition partition : partitions) {
      partition.isIdle = false;
      partition.confirmation.reset();
    }
  }

  /// Returns whether the end of each feed has been confirmed since [#wake].
  boolean areConfirmed() {
    return partitions.stream().allMatch(partition -> partition.confirmation.isConfirmed());
  }

  /// Returns whether every partition has reported no more changes since [#wake].
  boolean haveNone() {
    return haveBegun() && partitions.stream().allMatch(partition -> partition.isIdle);
  }

  /// Returns whether every partition has reported its starting position.
  boolean haveBegun() {
    return partitions.stream().noneMatch(FollowedPartition::isOpening);
  }

  /// Returns whether a backup was restored, and every partition has found its resume position. All
  /// partitions are awaited, because each was restored separately.
  boolean areRestored() {
    return partitions.stream().anyMatch(FollowedPartition::isReplaced)
        && partitions.stream().noneMatch(FollowedPartition::isUnproven);
  }

  /// Returns the latest failure of some partition, or an empty string if none has failed.
  String trouble() {
    return partitions.stream()
        .flatMap(partition -> Stream.of(partition.trouble, partition.confirmation.failure()))
        .filter(trouble -> !trouble.isEmpty())
        .findFirst()
        .orElse("");
  }

  boolean havePages() {
    return partitions.stream().anyMatch(partition -> !partition.page.isEmpty());
  }

  /// Returns whether every partition has returned changes, has reported that it has none, or has
  /// failed.
  boolean haveResponded() {
    return partitions.stream()
        .allMatch(each -> !each.page.isEmpty() || each.isIdle || !each.trouble.isEmpty());
  }

  /// Adds as many changes as fit on the page. The partition with the oldest change comes first, so
  /// that none is starved, even if each page is read by a new reader.
  void fill(ChangePage page) throws MalformedException {
    record Waiting(HybridTime since, FollowedPartition partition) {}
    List<Waiting> waiting = new ArrayList<>();
    for (FollowedPartition each : partitions) {
      if (!each.page.isEmpty()) {
        waiting.add(new Waiting(ChangeRecord.decode(each.page.getFirst().record()).time(), each));
      }
    }
    waiting.sort(Comparator.comparing(Waiting::since));
    for (Waiting each : waiting) {
      page.take(each.partition());
    }
  }
}

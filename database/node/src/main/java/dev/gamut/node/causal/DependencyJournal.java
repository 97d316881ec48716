package dev.gamut.node.causal;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.node.causal.CausalDependency.Scope;
import dev.gamut.node.causal.CausalDependency.State;
import dev.gamut.node.shard.Shard;
import dev.gamut.storage.journal.JournalDiskSpace;
import dev.gamut.storage.journal.RecoveredGroup;
import dev.gamut.storage.journal.RecoveredJournal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Stores the node's causal dependencies in the journal for one event loop. They are divided into
/// pages ([DependencyPages]). Each page is the state record of a journal group, a reserved
/// partition ID without log entries. A loop's records become durable in order, so a write is never
/// logged before its dependencies. Runs on that loop.
///
/// The group's ID is 2^62 + 2^16 × page + loop, and its state is `1 u8` and up to 48 dependencies.
/// If more than 4 MiB of pages wait for a stalled or full journal, a wildcard is written instead,
/// which makes every key depend on all earlier writes after a crash.
final class DependencyJournal {
  private static final long FIRST_GROUP = 1L << 62;
  private static final long LOOPS = 1 << 16;
  private static final long PAGES = 1 << 30;

  /// An encoded page of dependencies which states that every key depends on all earlier writes. It
  /// is a safe substitute for the exact dependencies, and is written instead once too many changes
  /// have accumulated on a stalled or full disk.
  private static final Bytes UNKNOWN =
      DependencyPages.encode(
          List.of(new CausalDependency(Scope.EVERYTHING, CausalPast.UNKNOWN.dots().getFirst())));

  private final Shard shard;
  private final int unknownPage;
  private final Map<Integer, Bytes> unwritten = new TreeMap<>();

  /// For each write, the number of its causal dependencies that are not yet active for readers, or
  /// whose activation a crash could still lose.
  private final Map<WriteName, Integer> pending = new HashMap<>();

  /// The size of the pages of dependencies that were submitted to the journal since the disk
  /// stalled or became full. They remain in memory until it recovers.
  private long excessBytes;

  private boolean isUnknown;

  /// Creates the journal writer for the causal dependencies of one event loop.
  ///
  /// @param unknownPage the page number that is reserved for [#UNKNOWN], the substitute that is
  ///   written if the disk stalls or is full
  DependencyJournal(Shard shard, int unknownPage) {
    this.shard = shard;
    this.unknownPage = unknownPage;
  }

  /// Returns the journal groups in which earlier processes stored dependencies. Those processes may
  /// have had more event loops.
  static List<RecoveredGroup> groupsIn(RecoveredJournal journal) {
    return journal.groups().values().stream()
        .filter(each -> each.id().value() >= FIRST_GROUP)
        .filter(each -> each.id().value() < FIRST_GROUP + PAGES * LOOPS)
        .toList();
  }

  static int pageOf(RecoveredGroup group) {
    return (int) ((group.id().value() - FIRST_GROUP) / LOOPS);
  }

  /// At startup, writes the given pages of causal dependencies to the journal, and then deletes the
  /// records (`groups`) in which this loop stored dependencies before the restart. The first loop
  /// also deletes the records of loops that no longer exist.
  ///
  /// @param loops the current number of event loops
  void recover(List<RecoveredGroup> groups, int loops, Map<Integer, Bytes> pages) {
    pages.forEach(this::write);
    for (RecoveredGroup each : groups) {
      long owner = each.id().value() % LOOPS;
      if (shard.index() == (owner < loops ? owner : 0)) {
        shard.appender().remove(each.id());
        shard.journal().appended();
      }
    }
  }

  /// Writes to the journal the pages to which causal dependencies were added.
  void save(Map<Integer, Bytes> pages) {
    saveWhenPossible(pages);
    if (pages.isEmpty() || unwritten.isEmpty() || isUnknown) {
      return;
    }
    excessBytes += pages.values().stream().mapToLong(Bytes::length).sum();
    // Counting the earlier pages again leaves at least as much of the reserve to other records.
    if (excessBytes <= shard.appender().backlogBytesMax() / 4
        && shard.appender().canSpare(excessBytes)) {
      pages.forEach(this::write);
      unwritten.keySet().removeAll(pages.keySet());
    } else {
      isUnknown = true;
      write(unknownPage, UNKNOWN);
    }
  }

  /// Writes the given pages and all deferred ones, or defers them if the disk is stalled or full.
  void saveWhenPossible(Map<Integer, Bytes> pages) {
    unwritten.putAll(pages);
    if (shard.appender().room() == JournalDiskSpace.OPEN && shard.appender().isKeepingUp()) {
      unwritten.forEach(this::write);
      unwritten.clear();
      excessBytes = 0;
      if (isUnknown) {
        isUnknown = false;
        write(unknownPage, Bytes.EMPTY);
      }
    }
  }

  private void write(int page, Bytes content) {
    PartitionId group = new PartitionId(FIRST_GROUP + page * LOOPS + shard.index());
    if (content.isEmpty()) {
      shard.appender().remove(group);
    } else {
      shard.appender().state(group, content);
    }
    shard.journal().appended();
  }

  /// Updates the count, for each write, of its pending causal dependencies: those that readers of
  /// the write do not inherit yet. The count falls only once the removal of such a dependency is
  /// durable in the journal, so call this after saving the changes.
  void trackPending(Dependencies.Changes changes) {
    pendingIn(changes.added()).forEach(write -> pending.merge(write, 1, Integer::sum));
    List<WriteName> settled = pendingIn(changes.removed());
    if (!settled.isEmpty()) {
      shard.journal().onceDurable(() -> settled.forEach(this::settle));
    }
  }

  private void settle(WriteName write) {
    pending.computeIfPresent(write, (_, count) -> count == 1 ? null : count - 1);
  }

  private static List<WriteName> pendingIn(Set<CausalDependency> all) {
    return all.stream()
        .filter(each -> each.state() == State.PENDING)
        .map(CausalDependency::write)
        .toList();
  }

  boolean hasPending() {
    return !pending.isEmpty();
  }

  boolean isPending(WriteName write) {
    return pending.containsKey(write);
  }
}

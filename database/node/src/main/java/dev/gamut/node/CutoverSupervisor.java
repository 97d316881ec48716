package dev.gamut.node;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Cutover;
import dev.gamut.model.Member;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.RequestPauseLimit;
import dev.gamut.model.internal.TableHistory;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.catalog.ReplacedTableRelocation;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.MigrationStep;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Supervises the cutovers of online migrations ([dev.gamut.model.TableCopy]) on the catalog
/// leader. A migration's worker can stop at any time, and must not leave the table's partitions
/// locked. A cutover attempt that takes too long is first marked as failed in the catalog, and then
/// its locks are released. Runs on the first loop.
final class CutoverSupervisor {
  private static final long TIMEOUT_NANOS = 1_000_000_000;
  private static final long PAUSE_NANOS = 50_000_000;

  /// The number of round trips between the catalog entry that starts a cutover attempt and the
  /// locking of its first partition. They are added to the attempt's time limit, which counts from
  /// that entry.
  private static final int ROUND_TRIPS_BEFORE_LOCK = 2;

  /// How far the default time limit of a cutover may fall below its ideal value, derived from
  /// [RequestPauseLimit], before it is updated. The tolerance keeps the catalog from changing with
  /// every measurement of the round trip.
  private static final long LIMIT_SLACK_MILLIS = 400;

  /// A cutover attempt is aborted if a node that is now unreachable was still reachable this
  /// shortly before the attempt started, because the attempt may depend on that node.
  private static final long RECENT_FAILURE_NANOS = 5_000_000_000L;

  private static final RarePath STEP_RETRIED = new RarePath("catalog.cutover-step-retried");

  private final Shard first;
  private final CatalogProposals proposals;

  /// The IDs of the locks for which this catalog leader has scheduled a timeout: those of cutover
  /// attempts, and those taken to drop or rename a table.
  private final Set<Long> expiring = new HashSet<>();

  /// For each failed cutover attempt, the partitions that have yet to release its locks.
  private final Map<Long, Set<PartitionId>> lockedPartitions = new HashMap<>();

  /// The tables that a migration has replaced, and whose items are being or have been deleted.
  private final Set<TableId> emptied = new HashSet<>();

  /// When each other node was last reachable.
  private final Map<NodeId, Long> reachedNanos = new HashMap<>();

  /// When this node first saw each cutover attempt and each lock for a drop or rename, by its ID.
  private final Map<Long, Long> lockSeenNanos = new HashMap<>();

  private Catalog catalog;

  CutoverSupervisor(Shard first, CatalogProposals proposals, Catalog catalog) {
    this.first = first;
    this.proposals = proposals;
    this.catalog = catalog;
  }

  /// Aborts the cutover attempts and releases the table locks that have timed out, unlocks the
  /// partitions of failed attempts, and cleans up replaced tables. Called on the catalog leader
  /// after each catalog change, and periodically.
  void advance(Catalog latest) {
    logFailures(latest);
    catalog = latest;
    timeLocks(latest);
    Set<Long> active = new HashSet<>();
    for (Table table : latest.tables().values()) {
      TableState state = TableState.of(table);
      long cutoverAttempt = state.cutoverAttempt();
      long unlockingAttempt = state.unlockingAttempt();
      active.add(cutoverAttempt);
      active.add(unlockingAttempt);
      if (cutoverAttempt != 0 && isInterrupted(table, cutoverAttempt)) {
        abortAttempt(table, cutoverAttempt);
      } else if (cutoverAttempt != 0 && expiring.add(cutoverAttempt)) {
        expireAttempt(table, cutoverAttempt);
      }
      if (unlockingAttempt != 0 && !lockedPartitions.containsKey(unlockingAttempt)) {
        Set<PartitionId> partitions = new HashSet<>();
        table.partitions().forEach(partition -> partitions.add(partition.id()));
        lockedPartitions.put(unlockingAttempt, partitions);
        table.partitions().forEach(partition -> unlock(table, partition, unlockingAttempt));
      } else if (unlockingAttempt != 0 && Set.of().equals(lockedPartitions.get(unlockingAttempt))) {
        // All partitions are unlocked, but the proposal that records this may have been lost.
        proposals.submit(
            new CatalogChange.AdvanceMigration(
                table.id(), MigrationStep.UNLOCKED, unlockingAttempt));
      }
    }
    for (Table table : latest.tables().values()) {
      adjustLimit(table);
      if (TableState.of(table).isReplaced()) {
        reclaimSpace(table);
      }
    }
    for (TableHistory.Fence fence : latest.history().fences().values()) {
      active.add(fence.lock());
      expireLock(fence);
    }
    emptied.retainAll(latest.tables().values().stream().map(Table::id).toList());
    expiring.retainAll(active);
    lockedPartitions.keySet().retainAll(active);
  }

  /// Schedules a cutover attempt to be aborted when it has locked the table for the allowed time.
  private void expireAttempt(Table table, long attempt) {
    Runnable expire =
        () -> {
          if (proposals.isLeader()) {
            abortAttempt(table, attempt);
          } else {
            expiring.remove(attempt);
          }
        };
    long endNanos = startOf(attempt) + Cutover.budgetNanos(table.spec());
    var _ = first.loop().schedule(Math.max(first.monotonicNanos(), endNanos), expire);
  }

  private long startOf(long lock) {
    return lockSeenNanos.getOrDefault(lock, first.monotonicNanos());
  }

  /// Returns whether a node has failed that a cutover attempt may need, as a replica or as its
  /// worker. The attempt is then aborted early, so that requests do not wait for its time limit in
  /// addition to the failover.
  private boolean isInterrupted(Table table, long attempt) {
    for (Member member : catalog.members()) {
      Long reached = reachedNanos.get(member.id());
      if (reached != null
          && !isReachable(member.id())
          && (startOf(attempt) - reached < RECENT_FAILURE_NANOS
              || locksReplicaOn(member.id(), table))) {
        return true;
      }
    }
    return false;
  }

  private static boolean locksReplicaOn(NodeId node, Table table) {
    return table.partitions().stream()
        .anyMatch(each -> each.isLeaderless() && each.participants().contains(node));
  }

  private boolean isReachable(NodeId node) {
    return !first.reachability().isUnreachable(node, Long.MAX_VALUE);
  }

  /// Updates the default time limit of a table's cutover to match the [RequestPauseLimit], which
  /// depends on the measured round trip between nodes.
  private void adjustLimit(Table table) {
    Cutover cutover = TableState.of(table).cutover();
    if (cutover == null || !catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      return;
    }
    int roundTrips = RequestPauseLimit.ROUND_TRIPS + ROUND_TRIPS_BEFORE_LOCK;
    long millis =
        first.time().withLongestRoundTrips(RequestPauseLimit.NANOS, roundTrips) / 1_000_000;
    long slackMillis = millis - cutover.limitMillis();
    if ((slackMillis < 0 || slackMillis > LIMIT_SLACK_MILLIS)
        && !cutover.withDefaultLimit(millis).equals(cutover)) {
      proposals.submit(
          new CatalogChange.AdvanceMigration(
              table.id(), MigrationStep.DEFAULT_LIMIT, millis / 100 * 100));
    }
  }

  /// Records when this node first saw each cutover attempt and each table lock, from which their
  /// timeouts count, and which nodes are reachable. Catalog followers do this too, so that a
  /// timeout does not restart when one of them becomes the leader.
  void timeLocks(Catalog latest) {
    Set<Long> locks = new HashSet<>();
    for (TableHistory.Fence fence : latest.history().fences().values()) {
      locks.add(fence.lock());
    }
    latest.tables().values().forEach(table -> locks.add(TableState.of(table).cutoverAttempt()));
    for (Member member : latest.members()) {
      if (isReachable(member.id())) {
        reachedNanos.put(member.id(), first.monotonicNanos());
      }
    }
    lockSeenNanos.keySet().retainAll(locks);
    locks.forEach(lock -> lockSeenNanos.putIfAbsent(lock, first.monotonicNanos()));
  }

  /// Schedules the release of the lock that a client took to drop, rename or replace a table,
  /// because that client may have stopped.
  private void expireLock(TableHistory.Fence fence) {
    if (fence.lock() != 0 && expiring.add(fence.lock())) {
      long ageNanos = first.monotonicNanos() - startOf(fence.lock());
      releaseAfter(Math.max(0, fence.lockMillis() * 1_000_000 - ageNanos), fence.lock());
    }
  }

  private void releaseAfter(long nanos, long lock) {
    var _ = first.loop().schedule(first.monotonicNanos() + nanos, () -> release(lock));
  }

  private void release(long lock) {
    if (!proposals.isLeader() || !expiring.contains(lock)) {
      expiring.remove(lock);
      return;
    }
    for (TableId table : catalog.history().fences().keySet()) {
      if (catalog.history().fence(table).lock() == lock) {
        proposals.submit(
            new CatalogChange.AdvanceMigration(table, MigrationStep.UNLOCK_NAME, lock));
      }
    }
    // Repeat until the lock has left the catalog, because a proposal can be lost.
    releaseAfter(TIMEOUT_NANOS, lock);
  }

  /// Logs each aborted cutover attempt, and logs it again when its worker has reported the step at
  /// which it stopped.
  private void logFailures(Catalog latest) {
    for (Table table : latest.tables().values()) {
      Cutover now = TableState.of(table).cutover();
      if (now == null || now.failedAttempts() == 0) {
        continue;
      }
      Table earlier = catalog.table(table.id());
      Cutover before = earlier == null ? null : TableState.of(earlier).cutover();
      if (before == null
          || before.failedAttempts() != now.failedAttempts()
          || before.failedStep() != now.failedStep()) {
        first.event(
            LogLine.of(
                "cutover-failed",
                "table",
                table.name(),
                "attempts",
                now.failedAttempts(),
                "step",
                Text.label(now.failedStep()),
                "budgetMillis",
                now.budgetMillis(),
                "limitMillis",
                now.limitMillis()));
      }
    }
  }

  /// Drops the tables that migrations have replaced, if they would keep `change` from draining a
  /// node or declaring it lost. The catalog leader calls this just before it proposes `change`, so
  /// the drops precede it in the log.
  void prepareFor(CatalogChange change, Catalog latest) {
    if (change instanceof CatalogChange.SetMemberState(NodeId node, Member.State state)) {
      for (Table table : ReplacedTableRelocation.blocking(latest, node, state)) {
        first.event(
            LogLine.of(
                "replaced-table-dropped",
                "table",
                table.name(),
                "of",
                latest.ownerOf(table),
                "node",
                node));
        proposals.propose(new CatalogChange.AdvanceMigration(table.id(), MigrationStep.FORGET, 0));
      }
    }
  }

  /// Reclaims the space of a table that a migration has replaced. Its items are deleted
  /// immediately, unless its replicas need them to compare their contents. The table itself is
  /// dropped when its retention ends.
  private void reclaimSpace(Table table) {
    if (table.spec().strategy().ordersWrites() && emptied.add(table.id())) {
      table.partitions().forEach(partition -> dropItems(table.id(), partition));
    }
    if (first.time().wallMillis() >= TableState.of(table).retainedUntilMillis()) {
      proposals.submit(new CatalogChange.AdvanceMigration(table.id(), MigrationStep.FORGET, 0));
    }
  }

  private void dropItems(TableId table, PartitionDescriptor partition) {
    send(
        partition,
        new MigrationRequest.DropItems(),
        result -> {
          if (!(result instanceof Result.Missing) || STEP_RETRIED.isTaken()) {
            emptied.remove(table);
          }
        });
  }

  private void abortAttempt(Table table, long attempt) {
    Table now = catalog.table(table.id());
    if (now != null && TableState.of(now).cutoverAttempt() == attempt) {
      DefensiveBranch.ABANDONED_CUTOVER_ABORTED.taken();
      proposals.submit(
          new CatalogChange.AdvanceMigration(table.id(), MigrationStep.UNLOCK, attempt));
      // The proposal may be lost, or the leader may have changed, so allow another expiry.
      expiring.remove(attempt);
    }
  }

  private void unlock(Table table, PartitionDescriptor partition, long attempt) {
    Set<PartitionId> partitions = lockedPartitions.get(attempt);
    if (partitions == null || !partitions.contains(partition.id()) || !proposals.isLeader()) {
      lockedPartitions.remove(attempt);
      return;
    }
    send(
        partition,
        new MigrationRequest.UnlockAll(attempt),
        result -> handleUnlockResponse(table, partition, attempt, result));
  }

  private void send(
      PartitionDescriptor partition, MigrationRequest request, Consumer<Result> done) {
    Envelope envelope =
        Envelope.own(
            Priority.CONTROL,
            first.time().withRoundTrips(TIMEOUT_NANOS, 6),
            partition.id(),
            partition.epoch(),
            OperationId.NONE,
            true);
    first.route(
        new InternalCall(
            new Request(envelope, new Operation.MigrationOperation(request)),
            first.monotonicNanos() + first.time().withRoundTrips(TIMEOUT_NANOS, 6),
            (result, _) -> first.run(() -> done.accept(result))));
  }

  private void handleUnlockResponse(
      Table table, PartitionDescriptor partition, long attempt, Result result) {
    Set<PartitionId> partitions = lockedPartitions.get(attempt);
    if (partitions == null) {
      return;
    }
    if (!(result instanceof Result.Missing) || STEP_RETRIED.isTaken()) {
      var _ =
          first
              .loop()
              .schedule(
                  first.monotonicNanos() + PAUSE_NANOS, () -> unlock(table, partition, attempt));
      return;
    }
    partitions.remove(partition.id());
    if (partitions.isEmpty()) {
      proposals.submit(
          new CatalogChange.AdvanceMigration(table.id(), MigrationStep.UNLOCKED, attempt));
    }
  }
}

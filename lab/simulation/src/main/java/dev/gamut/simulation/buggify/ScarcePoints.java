package dev.gamut.simulation.buggify;

import java.util.Set;

/// The points that few runs reach. Most seeds activate them, so that every campaign fires them.
final class ScarcePoints {
  static final Set<String> NAMES =
      Set.of(
          "catalog.close-retried",
          "catalog.cutover-step-retried",
          "catalog.short-sequence-report",
          "causal.dependencies",
          "causal.held-nanos",
          "causal.journal-page-count",
          "causal.short-range",
          "client.split-reordered-bytes",
          "client.transaction-rerun",
          "connection.deferred-queue-full",
          "consensus.archive-bytes",
          "consensus.early-archive",
          "consensus.snapshot-failed",
          "consensus.snapshot-idle-rounds",
          "consensus.transfer-lag",
          "jobs.backfill-handover",
          "jobs.change-pages",
          "jobs.copy-restart",
          "jobs.cutover-abort",
          "jobs.index-cleared-rows",
          "jobs.index-rebuild",
          "jobs.left-over-rows",
          "jobs.lost-lease",
          "jobs.parallel-partitions",
          "jobs.short-entry",
          "leaderless.check-throttled-looks",
          "leaderless.check-unthrottled-keys",
          "leaderless.conflict-page-count",
          "leaderless.conflict-page-timeout",
          "leaderless.duplicate-checks",
          "leaderless.duplicate-rounds",
          "leaderless.forgotten-clients",
          "leaderless.full-sync",
          "leaderless.peer-scan-timeout",
          "leaderless.poll-first-wait",
          "leaderless.retry-promises",
          "leaderless.sync-interruption",
          "leaderless.sync-suspension",
          "leaderless.sync-unfiltered",
          "leaderless.window-pages",
          "marker.archived-count",
          "marker.sealed-bytes",
          "paxos.finishing-keys",
          "raft.chunks-resent",
          "replica.oversized-changed-item",
          "replica.short-key-list-page",
          "replica.short-query-page",
          "shard.snapshot-slots",
          "shard.stuck-journal",
          "state.conflicts-examined",
          "state.recent-reports",
          "transaction.lock-missed");

  private ScarcePoints() {}
}

package dev.gamut.base;

import java.util.function.Consumer;

/// Branches that guard against rare situations, such as a stale request, a duplicate, or a step
/// that must wait. The simulator counts how often each is taken: if a campaign never takes one, it
/// would not detect the removal of that guard. Outside [TestMode], the calls do nothing.
public enum DefensiveBranch {
  // Raft.

  /// A follower rejects entries while it installs a snapshot.
  APPEND_DURING_SNAPSHOT,
  /// A follower rejects entries whose predecessor is not in its log.
  LOG_MISMATCH,
  /// A follower truncates entries that conflict with those of its leader.
  CONFLICTING_ENTRIES_TRUNCATED,
  /// A single-leader replica reports conflicting entries before it truncates them.
  TAIL_REPORTED_BEFORE_TRUNCATION,
  /// A voter ignores a candidate because its leader is responsive.
  VOTE_IGNORED_WITH_LIVE_LEADER,
  /// A voter denies a vote because it already has a candidate or a leader in this term.
  SECOND_VOTE_DENIED,
  /// A leader steps down because no majority responds.
  LEADER_LOST_QUORUM,
  /// A leader does not commit an entry of an earlier term by counting replicas.
  OLDER_TERM_NOT_COMMITTED,
  /// A leader stops counting a follower that has lost its log.
  RECOVERING_FOLLOWER_NOT_COUNTED,
  /// A leader rejects a configuration change until it has committed an entry in its term.
  RECONFIGURATION_BEFORE_OWN_COMMIT,
  /// A leader does not promote a learner that lags.
  LAGGING_LEARNER_NOT_PROMOTED,
  /// A leader rejects a configuration change that would leave no responsive majority.
  RECONFIGURATION_WITHOUT_MAJORITY,
  /// A follower ignores a snapshot that its log already covers.
  OBSOLETE_SNAPSHOT_IGNORED,
  /// A follower rejects a chunk that does not belong to its current transfer.
  SNAPSHOT_CHUNK_OF_OTHER_TRANSFER,
  /// A new snapshot transfer replaces one that is incomplete.
  SNAPSHOT_SUPERSEDED,
  /// A linearizable read waits until its read index is applied.
  READ_AWAITS_APPLY,
  /// A replica is too stale for a session read or a bounded-staleness read.
  REPLICA_TOO_STALE_FOR_READ,
  /// A node confirms that its catalog is the latest before it drops a replica.
  REPLICA_DROP_AWAITS_CATALOG,
  /// The catalog ignores a step of a replica move that belongs to an earlier stage.
  STALE_MOVE_STEP_IGNORED,

  // Writes and transactions.

  /// A retried write receives its stored outcome.
  DUPLICATE_WRITE_RECOGNIZED,
  /// A write is rejected because its client ID has expired.
  EXPIRED_CLIENT_REJECTED,
  /// A late duplicate of a write is rejected after its outcome was discarded.
  FINISHED_WRITE_REJECTED,
  /// A logged write is not applied because its key is locked.
  WRITE_TO_LOCKED_KEY,
  /// A write is rejected because its fencing token is stale.
  STALE_FENCING_TOKEN,
  /// A retried commit joins the attempt that is in progress.
  DUPLICATE_COMMIT_JOINED,
  /// A coordinator defers an inquiry about a transaction that it is still deciding.
  ABORT_DURING_DECISION,
  /// An abort has no effect because the transaction has committed.
  ABORT_AFTER_COMMIT,
  /// A participant ignores the outcome of a transaction that is not prepared there.
  DUPLICATE_FINISH_IGNORED,
  /// A coordinator aborts a transaction because a participant did not respond in time.
  PREPARE_TIMED_OUT,
  /// A participant asks the coordinator about a transaction that remains prepared.
  ORPHANED_LOCKS_RESOLVED,
  /// A commit decision waits for a consistent snapshot to open.
  DECISION_HELD_FOR_SNAPSHOT,

  // Locks.

  /// A retried acquisition finds its existing claim.
  DUPLICATE_CLAIM_RECOGNIZED,
  /// A renewal is rejected because the claim has ended.
  RENEWAL_OF_ENDED_CLAIM,
  /// A renewal waits until the log records the full lease again.
  RENEWAL_AWAITS_LOG,
  /// A client gives up a lock whose lease it could not renew.
  HOLDER_LEASE_EXPIRED,
  /// A background worker stops because its lease has expired.
  WORKER_LEASE_EXPIRED,

  // Conversions.

  /// The target rejects a late request of a conversion worker.
  STALE_COPY_STEP_REJECTED,
  /// The source does not confirm its lock while transactions are prepared.
  CUTOVER_AWAITS_TRANSACTIONS,
  /// A leaderless source does not confirm its lock while writes are in flight.
  CUTOVER_AWAITS_WRITES,
  /// A cutover waits until the replicas of a leaderless source have converged.
  CUTOVER_AWAITS_CONVERGENCE,
  /// A cutover waits for changes that were written before the lock.
  CUTOVER_AWAITS_CHANGES,
  /// A cutover waits until the timestamps of the target exceed those of the source.
  CUTOVER_AWAITS_CLOCK,
  /// The catalog leader aborts a cutover that has exceeded its time budget.
  ABANDONED_CUTOVER_ABORTED,
  /// A leaderless replica holds a request until it learns the result of a cutover.
  REQUEST_HELD_DURING_CUTOVER,

  // Leaderless replication.

  /// A coordinator does not count a second acknowledgment from the same replica.
  DUPLICATE_ACKNOWLEDGMENT_IGNORED,
  /// A retried write is found on the replicas and is not applied again.
  RETRY_FOUND_ON_REPLICAS,
  /// A retried write ends as unknown because too few replicas remember that far back.
  RETRY_OUTCOME_FORGOTTEN,
  /// An attempt at a write waits for a lookup because another attempt may have been applied.
  CONCURRENT_ATTEMPT_DEFERRED,
  /// Tombstones are retained because a handoff node may still hold an older write.
  TOMBSTONES_AWAIT_HANDOFF_NODE,
  /// A Paxos acceptor rejects a ballot below its promise.
  STALE_BALLOT_REJECTED,
  /// A new leaderless replica waits for anti-entropy before it joins.
  JOIN_AWAITS_CATCH_UP,
  /// A replica copies all of a peer's items because no dot log has the writes that it is missing.
  FULL_SYNC_STARTED,
  /// An interrupted full sync continues at its position.
  FULL_SYNC_RESUMED,
  /// Merged items leave their dots unlisted because the frontier has too many gaps.
  FRONTIER_LIMIT_REACHED,

  // Clients.

  /// A client does not report a rejection as a failure, because another attempt may have applied.
  REJECTION_AFTER_LOST_ATTEMPT,
  /// A client ignores the rejection of an attempt that it has already retried.
  SUPERSEDED_ATTEMPT_IGNORED,
  /// A client refreshes its catalog after a node has rejected its route.
  STALE_ROUTE_REFRESHED;

  private static Consumer<DefensiveBranch> observer = unused -> {};

  /// Records that this branch was taken.
  public void taken() {
    if (TestMode.ENABLED) {
      observer.accept(this);
    }
  }

  /// Records that this branch was taken if the condition is true. For guards inside expressions.
  public void takenIf(boolean condition) {
    if (condition) {
      taken();
    }
  }

  /// Sets the observer of all branches in this JVM. It must be thread-safe.
  public static void observe(Consumer<DefensiveBranch> next) {
    observer = next;
  }
}

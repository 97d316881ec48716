package dev.gamut.base;

import java.util.Arrays;
import java.util.Set;
import java.util.function.Consumer;

/// Bugs that tests inject at named points in the code, to show that their checks can fail. They can
/// be enabled only in [TestMode], and apply to the whole JVM.
public enum Defect {
  /// Raft: counting replicas commits entries of older terms (figure 8 of the paper).
  COMMIT_OLDER_TERM,
  /// Raft: a round of read confirmation reuses the number of an earlier one.
  REUSE_READ_ID,
  /// Raft: a leader serves reads without asking a quorum whether it still leads.
  READ_WITHOUT_QUORUM,
  /// Raft: a new leader serves reads before it has committed in its own term.
  READ_BEFORE_OWN_COMMIT,
  /// Raft: a follower votes and campaigns although it has promised a lease.
  IGNORE_LEASE_PROMISE,
  /// Raft: a restarted follower does not keep its promise of a lease.
  FORGET_LEASE_PROMISE,
  /// Raft: a leader uses its lease after it has asked a follower to take over.
  KEEP_LEASE_AFTER_TRANSFER,
  /// Raft: a lease still relies on a follower that has lost its state.
  KEEP_LEASE_OF_LOST_FOLLOWER,
  /// Raft: a lease is measured by a clock that stops while the machine is suspended.
  LEASE_ON_MONOTONIC_CLOCK,
  /// Raft: a vote leaves before it is durable.
  VOTE_BEFORE_PERSIST,
  /// Raft: a follower acknowledges entries before they are durable.
  ACK_BEFORE_PERSIST,
  /// Raft: a leader counts its own copy before it is durable.
  LEADER_COUNTS_ITSELF_EARLY,
  /// Raft: a replica votes for two candidates in one term.
  VOTE_TWICE,
  /// Raft: committed entries are applied before they are in the node's own journal.
  APPLY_BEFORE_DURABLE,
  /// Raft: a follower appends without comparing the entry before.
  SKIP_LOG_MATCH_CHECK,
  /// Raft: a follower takes entries from a leader of an older term.
  ACCEPT_STALE_TERM_APPEND,
  /// Raft: a leader counts on a replica that recovers what it lost.
  COUNT_WHO_IS_BEHIND,
  /// Raft: a replica takes a snapshot that is older than what it has applied.
  TAKE_OLDER_SNAPSHOT,
  /// Raft: a replica compares only the index of a snapshot with its log, and not the term.
  IGNORE_SNAPSHOT_TERM,
  /// Raft: a learner becomes a voter before it has the log.
  PROMOTE_EARLY,
  /// Raft: the catalog drops a replica that is one too many before its group has let it go.
  DROP_BEFORE_REMOVED,
  /// Transaction: a range lock does not block writes.
  IGNORE_RANGE_LOCKS,
  /// Transaction: a range lock is granted although a prepared write matches it.
  LOCK_RANGE_OVER_PREPARED,
  /// Transaction: the items that match a range are not compared with those that were read.
  TRUST_RANGE_READ,
  /// Transaction: a limited range read is locked only up to its first result.
  LOCK_THROUGH_FIRST_RESULT,
  /// Transaction: a read-only transaction validates absent keys by reading them again.
  REREAD_ABSENT_KEYS,
  /// Transaction: a coordinator waits a round trip before it tells participants to finish.
  DELAY_FINISH_REQUESTS,
  /// Write buffer: an insert and its delete also cancel an earlier delete of the key.
  CANCEL_EARLIER_TOMBSTONE,
  /// Unique index: the rows of one transaction are not compared with each other.
  IGNORE_OWN_DUPLICATES,
  /// Unique index: a row counts as a duplicate although its document has expired.
  TRUST_ROW_WITHOUT_DOCUMENT,
  /// Unique index: a write over an expired document retains its rows without a check.
  TRUST_EXPIRED_ROWS,
  /// Synchronous index: a write commits although it changes other rows than were prepared.
  TRUST_PREDICTED_ROWS,
  /// Change feed: a snapshot comes without it.
  FORGET_CHANGES_IN_SNAPSHOT,
  /// Change feed: a reader of another replica goes on by that one's log.
  TRUST_POSITION_OF_ANOTHER,
  /// Global index: how far it is gets noted before its rows are written.
  NOTE_INDEX_BEFORE_WRITTEN,
  /// Background workers: a lock has the longest lease, so only a release frees it in time.
  KEEP_LOCK_OF_DEAD_WORKER,
  /// Change feeds: a reader is told that there is nothing before all partitions have said so.
  ANSWER_BEFORE_ALL_HAVE_BEGUN,
  /// Raft: a list of members is in force only once it is committed.
  USE_COMMITTED_MEMBERS,
  /// Raft: a new leader changes the members before it has committed in its own term.
  CHANGE_MEMBERS_BEFORE_OWN_COMMIT,
  /// Snapshot: the old state is deleted before the mark that says so is durable.
  DELETE_BEFORE_DURABLE_MARK,
  /// Snapshot: the end of an installation is told before it is durable.
  TELL_INSTALLED_BEFORE_DURABLE,
  /// Snapshot: the mark of an installation is taken away in a step of its own.
  UNMARK_APART_FROM_POSITION,
  /// Client: an operation of which an attempt was lost fails as soon as a later attempt is refused.
  SETTLE_UNKNOWN_BY_LATER_REFUSAL,
  /// Client: each attempt of a write has a name of its own, so that it may take effect twice.
  RETRY_WITH_NEW_OPERATION_ID,
  /// Access: who may read where a transaction is decided may write all that it has.
  READ_RIGHT_FOR_TRANSACTIONS,
  /// Client: the lowest unfinished write is said to be this one, whatever is still under way.
  LOWEST_UNFINISHED_TOO_HIGH,
  /// Journal: what was written is called durable without a sync.
  SKIP_SYNC,
  /// Journal: the log is cut at the first bad record, even if it was durable once.
  TRUNCATE_AT_FIRST_BAD_RECORD,
  /// Journal: an append is acknowledged before it is written.
  PERSISTED_OUT_OF_ORDER,
  /// Journal: a segment is recycled without writing again the states that live in it.
  FORGET_STATE_ON_RECYCLE,
  /// Journal: a segment is recycled although entries in it are needed.
  RECYCLE_TOO_EARLY,
  /// Node: the applied position is written ahead of what the entries changed, and apart from it.
  POSITION_APART_FROM_DATA,
  /// Store: a prefetched value is still served after its key was written.
  SERVE_STALE_PREFETCH,
  /// Node: a leader serves a page of a scan from what it has applied, without a read index.
  SCAN_WITHOUT_READ_INDEX,
  /// Node: a retried write is applied again, whatever became of it the first time.
  IGNORE_OUTCOMES,
  /// Node: another write with a used operation id is taken for a repetition of the first.
  KNOW_REPETITION_BY_ID,
  /// Node: a late duplicate of a write is applied again after its outcome was discarded.
  APPLY_FINISHED_WRITE,
  /// Node: a full store stops the node instead of making it read-only.
  EXIT_ON_FULL_STORE,
  /// Node: the outcomes of finished writes do not travel with a snapshot.
  FORGET_OUTCOMES_IN_SNAPSHOT,
  /// Node: a log is cut up to what is applied, flushed or not.
  COMPACT_UNFLUSHED,
  /// Node: an index keeps the entry of a value that was replaced.
  LEAVE_INDEX_ENTRY,
  /// Node: items expire by the time of the last write, so that they are back after a restart.
  EXPIRE_BY_LOG_ALONE,
  /// Node: expiry deletes an item even if it was rewritten after it was found expired.
  EXPIRE_ANY_VERSION,
  /// Views of several partitions are opened while transactions over them are decided.
  CUT_WITHOUT_HOLD,
  /// Views are opened when transactions are decided again.
  OPEN_VIEWS_LATE,
  /// Client: a cut assumes that a coordinator that it does not hold has committed nothing.
  TRUST_UNHELD_HOMES,
  /// Backups: a restore point builds on a base backup that was still being read at the time.
  BASE_NEWER_THAN_POINT,
  /// A page of a view begins behind the first item that it should have.
  SKIP_FIRST_OF_VIEW_PAGE,
  /// Resilience: a retry costs nothing of the budget.
  SPEND_NO_RETRY_BUDGET,
  /// Node: a request that is passed on has all of its time again.
  RESTART_DEADLINE_AT_HOP,
  /// Node: a request has the time left that it had when it was sent, however long ago that was.
  TRUST_TIME_LEFT,
  /// Paxos: an acceptor promises a ballot although it has promised a higher one.
  PROMISE_ANY_BALLOT,
  /// Leaderless: a replica applies its own and others' writes, and tells of them, before they are
  /// durable.
  COUNT_ITSELF_BEFORE_DURABLE,
  /// Leaderless: the base of a frontier moves over a gap.
  SKIP_GAP_OF_FRONTIER,
  /// Leaderless: a replica forgets at once which keys it wrote, so that nobody can fetch them.
  FORGET_DOT_LOG,
  /// Leaderless: a restarted replica goes on with the last dot that it had applied, not logged.
  FORGET_SEQUENCE_AT_RESTART,
  /// Leaderless: a read is answered from its coordinator's own item.
  SKIP_READ_QUORUM,
  /// Leaderless: a replica that was away for long says it has everything after a part of it.
  END_WALK_EARLY,
  /// Leaderless: a full sync adds the dot of every copied item to the frontier.
  LIST_DOTS_OF_FULL_SYNC,
  /// Leaderless: a write that is sent again is carried out without asking whether it was.
  RETRY_WITHOUT_LOOKING,
  /// Leaderless: a restarted replica says of writes that it has forgotten that they never came.
  TAKE_FORGOTTEN_FOR_NEW,
  /// Leaderless: a replica acknowledges a write that it has seen superseded, and says later that it
  /// never came.
  ACKNOWLEDGE_WITHOUT_NAME,
  /// Leaderless: an attempt at a write that was refused counts as superseded, and so deletes the
  /// one that was carried out elsewhere.
  COUNT_REFUSED_ATTEMPT,
  /// Leaderless: the second dot of an operation comes back after the first was superseded.
  IGNORE_TWINS,
  /// Leaderless: an amount that is sent again is added when only a quorum does not know of it.
  COUNT_AGAIN_AFTER_QUORUM,
  /// Leaderless: a replica's total of a counter has in it what others have counted, too.
  COUNT_WHAT_OTHERS_COUNTED,
  /// Leaderless: while a replica moves, quorums are counted of the old replicas alone.
  COUNT_QUORUM_ONCE_IN_MOVE,
  /// Multi-leader: quorums are counted of the replicas of all sites.
  COUNT_FAR_REPLICAS,
  /// Multi-leader: a tombstone goes although other sites have not seen it.
  COLLECT_WITHOUT_FAR_SITES,
  /// Leaderless: a replica that is rebuilt begins again with the origin of the one that was lost.
  REBUILD_WITH_OLD_ORIGIN,
  /// A follower answers a session though it lacks what that has seen.
  SKIP_SESSION_MARK,
  /// A session does not count what a scan showed it behind a gap.
  IGNORE_WHAT_SCANS_SHOW,
  /// A follower takes itself to be new enough for any bound.
  TRUST_ANY_BOUND,
  /// Leaderless: a replica that comes back goes on with what it had when it left.
  REJOIN_WITH_OLD_STATE,
  /// After loops were added, a store deletes the whole table of another loop's partition.
  REMOVE_TABLE_OF_FOREIGN_PARTITION,
  /// Leaderless: a handoff node forgets what it holds before every replica has it.
  FORGET_BEFORE_HANDED_OVER,
  /// Leaderless: a replica that takes another's write now and then keeps another value.
  CORRUPT_TAKEN_VALUE,
  /// Leaderless: a replica that takes another's write now and then keeps nothing.
  LOSE_TAKEN_VALUE,
  /// Leaderless: an atomic read is answered before what it found is on enough replicas.
  ANSWER_BEFORE_WRITE_BACK,
  /// Leaderless: a concurrent value that loses by its stamp is not noted in the conflict ledger.
  LOSE_WITHOUT_LEDGER,
  /// Leaderless: where adds win, a delete takes away what its coordinator holds, seen or not.
  DELETE_UNSEEN_ADDS,
  /// Leaderless: where adds win, one takes the place of the same value that others have just added.
  REPLACE_EQUAL_ADDS,
  /// Leaderless: a read repairs with the winner alone, so that who held the loser cannot know that
  /// it was concurrent.
  REPAIR_WITH_WINNER_ALONE,
  /// Paxos: a state is dropped though another acceptor is in doubt of what was decided there.
  COLLECT_STATE_UNSETTLED,
  /// Locks: a new leader takes all leases for ended, so that a lock is granted twice.
  FORGET_LEASES,
  /// Locks: a leader keeps a claim alive without making sure that it still leads.
  RENEW_UNCONFIRMED,
  /// Locks: who repeats its request is promised a whole lease, though the lease has begun before.
  PROMISE_WHOLE_LEASE_AGAIN,
  /// Locks: a table takes writes of a holder that has a successor.
  IGNORE_FENCES,
  /// Single leader: a replica gives up what it has beyond a new leader's log without telling it.
  DROP_TAIL,
  /// Single leader: a write is acknowledged although it will be refused when it is applied.
  ACKNOWLEDGE_WHAT_IS_REFUSED,
  /// Single leader: nobody says that what a former leader acknowledged may be lost.
  FORGET_FORMER_LEADER,
  /// Single leader: the loss range of a former leader is dropped when it returns without its log.
  FORGET_LOST_DISK,
  /// Transactions: reads see what is locked as it was before (read skew).
  READ_LOCKED_KEYS,
  /// Transactions: nobody checks that what was read still holds (lost updates).
  TRUST_WHAT_WAS_READ,
  /// Transactions: what is replaced counts only on replicas whose indexes need it.
  COUNT_BY_OWN_INDEXES,
  /// Transactions: a participant unlocks what waited long, without asking who decides.
  UNLOCK_UNDECIDED,
  /// Transactions: a participant prepares again what is finished, when a request comes late.
  FORGET_WHAT_WAS_PREPARED,
  /// Transactions: a participant drops the end of one that its client has let be forgotten.
  FINISH_UNLESS_FORGOTTEN,
  /// Transactions: keys are unlocked before the store has what was written to them.
  UNLOCK_BEFORE_WRITTEN,
  /// Table copies: the original is read to its end while transactions have yet to write there.
  SWITCH_WHILE_PREPARED,
  /// Table copies: the end of the changes is read before the last writes are done.
  READ_END_BEFORE_LOCK,
  /// Table copies: what a page has is written over later changes.
  WRITE_PAGE_LATE,
  /// Table copies: the target applies a late request of an earlier step or an earlier worker.
  ACCEPT_STALE_COPY_STEP,
  /// Conversions: an inherited outcome answers any transaction with its id, and commits the
  /// participants of that one.
  COMMIT_BY_INHERITED_OUTCOME,
  /// Conversions: a transaction's fingerprint covers the current table ids, so its retry is
  /// refused.
  FINGERPRINT_BY_TABLE_ID,
  /// Table copies: of several siblings the latest is taken, and nobody hears of the others.
  DROP_SIBLINGS,
  /// Conversions: a typed write with a context goes to the new table, and its rejection is ignored.
  IGNORE_REJECTED_UPDATE,
  /// Conversions: a failed read after an applied conditional write fails the whole call.
  FAIL_AFTER_APPLIED_WRITE,
  /// Java API: the iterator of a scan ends after the first full page.
  END_SCAN_AT_FULL_PAGE,
  /// Java API: a lock that was closed is reported as held until its lease ends.
  HOLD_CLOSED_LOCK,
  /// Java API: a consumer advances its position before the handler has processed the change.
  CHECKPOINT_BEFORE_HANDLING,
  /// Conversions: a copied item loses its TTL.
  DROP_TTL_IN_COPY,
  /// Conversions: a table can be altered or indexed while it is being copied.
  ALTER_WHILE_COPIED,
  /// Catalog: a replica can be moved to a node that is being drained.
  MOVE_TO_LEAVING_NODE,
  /// Change feeds: a reader's position includes changes that it has only buffered.
  SKIP_READ_AHEAD,
  /// Conversions: every cutover attempt is aborted at its last step.
  NEVER_COMMIT_CUTOVER,
  /// Transactions: a coordinator takes any response of a participant for a finished commit.
  FORGET_UNFINISHED_COMMIT,
  /// Replica moves: a leader reports a move as complete before its group has committed it.
  COMPLETE_MOVE_BEFORE_COMMIT,
  /// Dropped tables: the catalog is never told that their transactions have finished.
  NEVER_FORGET_DROPPED_TABLE,
  /// Multi-leader tables: a client turns to another site although it can reach its own.
  LEAVE_REACHABLE_SITE,
  /// Restores: a node serves a renamed table to a client that routes by the previous name.
  SERVE_BY_PREVIOUS_NAME,
  /// Redis interface: a command overtakes earlier ones of its connection.
  REORDER_REDIS_PIPELINE,
  /// Redis executor: a group is answered without being committed.
  REPLY_BEFORE_REDIS_COMMIT,
  /// Redis executor: the elements of a collection that a key refers to are deleted.
  SWEEP_LIVE_COLLECTION,
  /// Redis executor: a push does not wake a blocked pop.
  SKIP_REDIS_WAKE_UP,
  /// Redis executor: the element of a pop is lost with its client's node.
  LOSE_UNDELIVERED_POP,
  /// Redis executor: a half-applied large commit is not finished.
  ABANDON_REDIS_COMMIT,
  /// Redis executor: reads are answered from the cache without confirmation.
  SKIP_REDIS_READ_CHECK,
  /// Leaderless tables: whoever takes a replica's place says of its writes that they never came.
  DENY_WRITES_OF_PREDECESSOR;

  private static final boolean[] PLANTED = new boolean[values().length];

  /// Not synchronized: concurrent hits may be undercounted, but never as zero.
  private static final long[] HITS = new long[PLANTED.length];

  private static Consumer<Defect> observer = unused -> {};

  /// Whether this bug is enabled. Call it last in a condition, so that a hit means that the bug
  /// changed the behavior.
  public boolean isPlanted() {
    if (!TestMode.ENABLED) {
      return false;
    }
    observer.accept(this);
    if (!PLANTED[ordinal()]) {
      return false;
    }
    HITS[ordinal()]++;
    return true;
  }

  /// How often the call sites of this bug were reached since it was enabled.
  public long hits() {
    return HITS[ordinal()];
  }

  /// Whether any bug is enabled. This does not count as a hit.
  public static boolean isAnyPlanted() {
    return Arrays.stream(values()).anyMatch(defect -> PLANTED[defect.ordinal()]);
  }

  /// Enables these bugs and disables all others.
  ///
  /// @throws IllegalStateException if the JVM is not in [TestMode]
  public static void plant(Set<Defect> defects) {
    TestMode.require("injecting a bug");
    clear();
    for (Defect defect : defects) {
      PLANTED[defect.ordinal()] = true;
    }
  }

  /// Reports every call site that is reached, whether or not its bug is enabled, so that a test can
  /// inject a fault at that moment. Replaces the previous observer.
  ///
  /// @throws IllegalStateException if the JVM is not in [TestMode]
  public static void observe(Consumer<Defect> newObserver) {
    TestMode.require("observing injected bugs");
    observer = newObserver;
  }

  /// Disables all bugs.
  public static void clear() {
    Arrays.fill(PLANTED, false);
    Arrays.fill(HITS, 0);
  }
}

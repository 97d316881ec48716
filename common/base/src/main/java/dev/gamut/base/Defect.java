package dev.gamut.base;

import java.util.Arrays;
import java.util.Set;
import java.util.function.Consumer;

/// Bugs that tests inject at named points in the code, to show that their checks can fail. They can
/// be enabled only in [TestMode], and apply to the whole JVM.
public enum Defect {
  /// Raft: candidates raise their term without asking first, so that a returning node disrupts.
  DROP_PRE_VOTE,
  /// Raft: counting replicas commits entries of older terms (figure 8 of the paper).
  COMMIT_OLDER_TERM,
  /// Raft: a round of read confirmation reuses the number of an earlier one.
  REUSE_READ_ID,
  /// Raft: a leader serves reads without asking a quorum whether it still leads.
  READ_WITHOUT_QUORUM,
  /// Raft: a new leader serves reads before it has committed in its own term.
  READ_BEFORE_OWN_COMMIT,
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
  /// Raft: a vote is granted to a candidate whose log lacks entries that the voter has.
  GRANT_VOTE_TO_SHORTER_LOG,
  /// Raft: a replica that lost its log votes by what is left.
  VOTE_WHILE_BEHIND,
  /// Raft: a leader counts on a replica that recovers what it lost.
  COUNT_WHO_IS_BEHIND,
  /// Raft: a replica that lost its log votes again without asking what the others know.
  RECOVER_WITHOUT_ASKING,
  /// Raft: a replica whose state is half a snapshot votes as if it had never had a log.
  FORGET_GIVEN_UP_LOG,
  /// Raft: a leader that reaches no quorum keeps leading.
  SKIP_CHECK_QUORUM,
  /// Raft: a replica takes a snapshot that is older than what it has applied.
  TAKE_OLDER_SNAPSHOT,
  /// Raft: a chunk from a former leader continues another leader's snapshot with the same number.
  MIX_SNAPSHOTS,
  /// Raft: the entries that a replica needs after its snapshot are compacted during the transfer.
  COMPACT_DURING_SNAPSHOT,
  /// Raft: a replica compares only the index of a snapshot with its log, and not the term.
  IGNORE_SNAPSHOT_TERM,
  /// Raft: a learner becomes a voter before it has the log.
  PROMOTE_EARLY,
  /// Raft: a replica that joins a group votes at once, as in a new group.
  JOIN_AS_NEW,
  /// Raft: a replica that comes back to a node goes on with what is left there of the one before.
  KEEP_EARLIER_STAY,
  /// Raft: the catalog drops a replica that is one too many before its group has let it go.
  DROP_BEFORE_REMOVED,
  /// Raft: a node that is behind with the catalog drops a replica that has come back meanwhile.
  DROP_WHILE_BEHIND,
  /// Change feed: a snapshot comes without it.
  FORGET_CHANGES_IN_SNAPSHOT,
  /// Change feed: nobody is told that what comes next for a reader is no longer kept.
  FORGET_TRIMMED_CHANGES,
  /// Change feed: a reader of another replica goes on by that one's log.
  TRUST_POSITION_OF_ANOTHER,
  /// Global index: how far it is gets noted before its rows are written.
  NOTE_INDEX_BEFORE_WRITTEN,
  /// Global index: a late write of an earlier worker takes effect.
  WRITE_INDEX_UNFENCED,
  /// Global indexes: a worker writes whatever table has the name of the one that it began with.
  WRITE_INDEX_BY_NAME,
  /// Background workers: a lock has the longest lease, so only a release frees it in time.
  KEEP_LOCK_OF_DEAD_WORKER,
  /// Global indexes: a page of documents is read where later changes are still missing.
  INDEX_OLD_PAGE,
  /// Change feeds: a reader from the start begins with what any replica has.
  BEGIN_AT_ANY_START,
  /// Change feeds: a reader is told that there is nothing before all partitions have said so.
  ANSWER_BEFORE_ALL_HAVE_BEGUN,
  /// Multi-leader tables: a client asks another site than its own.
  ASK_ANOTHER_SITE,
  /// Raft: a replica that joins a group begins with the first entry of its log.
  JOIN_BY_LOG,
  /// Raft: a voter that is about to leave elects nobody who lacks the list without it.
  VOTE_BY_FAREWELL,
  /// Raft: a list of members is in force only once it is committed.
  USE_COMMITTED_MEMBERS,
  /// Raft: a new leader changes the members before it has committed in its own term.
  CHANGE_MEMBERS_BEFORE_OWN_COMMIT,
  /// Raft: a replica that joins votes at once, though it may have been a member before.
  VOTE_ON_JOINING,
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
  /// Node: a confirmed read is served before the state has caught up with its index.
  READ_BEFORE_APPLIED,
  /// Node: a read is answered by what the store has left when the state has been given up
  /// meanwhile.
  READ_WHILE_REPLACED,
  /// Node: a leader serves a page of a scan from what it has applied, without a read index.
  SCAN_WITHOUT_READ_INDEX,
  /// Node: a retried write is applied again, whatever became of it the first time.
  IGNORE_OUTCOMES,
  /// Node: another write with a used operation id is taken for a repetition of the first.
  KNOW_REPETITION_BY_ID,
  /// Node: a client with too many unfinished writes goes on, and what becomes of them is forgotten.
  FORGET_SURPLUS_OUTCOMES,
  /// Node: a write is applied though its client id has expired, and its outcome may be forgotten.
  APPLY_EXPIRED,
  /// Node: a late duplicate of a write is applied again after its outcome was discarded.
  APPLY_FINISHED_WRITE,
  /// Node: a full store stops the node instead of making it read-only.
  EXIT_ON_FULL_STORE,
  /// Node: writes are admitted at full speed although a store is about to stall.
  IGNORE_STORE_PRESSURE,
  /// Node: an index is taken for built when it has the first page of items.
  INDEX_FIRST_PAGE,
  /// Node: the outcomes of finished writes do not travel with a snapshot.
  FORGET_OUTCOMES_IN_SNAPSHOT,
  /// Node: a local table serves reads before what it had acknowledged is applied again.
  READ_BEFORE_RECOVERED,
  /// Node: an installed snapshot leaves the old items in place.
  INSTALL_WITHOUT_WIPING,
  /// Node: a replica that lost its log forgets at a restart that it must not vote yet.
  FORGET_BEING_BEHIND,
  /// Node: a replica whose journal lost records of others votes as if its own were all there.
  TRUST_DAMAGED_DISK,
  /// Node: one with an empty disk takes its replicas for new ones: they vote and count at once.
  TAKE_LOST_FOR_NEW,
  /// Node: one that restarts while it asks what its empty disk had held asks no more.
  FORGET_EMPTY_DISK,
  /// Node: one with an empty disk treats replicas that it never accepted as lost.
  TAKE_PENDING_FOR_LOST,
  /// Node: a replica starts before the catalog has recorded that its node accepted it.
  START_PENDING_REPLICA,
  /// Node: one that founded a cluster begins another one when its disk is empty.
  BEGIN_IN_EMPTY_FOLDER,
  /// Node: replicas of a cluster that was returned to a backup follow a node that joined later.
  HEAR_STRANGERS,
  /// Node: replicas move to nodes that are down.
  MOVE_TO_SILENT,
  /// Node: one whose disk is an older copy of itself goes on as if nothing had happened since.
  TRUST_OLDER_COPY,
  /// Node: a log is cut up to what is applied, flushed or not.
  COMPACT_UNFLUSHED,
  /// Node: a write that was passed on, and whose answer was lost, is said to be refused.
  REFUSE_WHAT_WAS_LOST_ON_THE_WAY,
  /// Node: an index keeps the entry of a value that was replaced.
  LEAVE_INDEX_ENTRY,
  /// Node: an index lacks the items that came with a snapshot.
  FORGET_INDEX_IN_SNAPSHOT,
  /// Node: items expire by the time of the last write, so that they are back after a restart.
  EXPIRE_BY_LOG_ALONE,
  /// Node: expiry deletes an item even if it was rewritten after it was found expired.
  EXPIRE_ANY_VERSION,
  /// Client: a scan that needs a quorum of replicas is content with one.
  SCAN_ONE_REPLICA,
  /// Views of several partitions are opened while transactions over them are decided.
  CUT_WITHOUT_HOLD,
  /// Views are opened when transactions are decided again.
  OPEN_VIEWS_LATE,
  /// Client: a cut assumes that a coordinator that it does not hold has committed nothing.
  TRUST_UNHELD_HOMES,
  /// Client: a backup of a sloppy table does not read the handoff nodes.
  BACKUP_WITHOUT_HINTS,
  /// Backups: tracked changes are read after a position whose successors have been trimmed.
  TRUST_TRIMMED_KEYS,
  /// Backups: tracked changes are read after a position from before a rollback of the disk.
  TRUST_ROLLED_BACK_FEED,
  /// Backups: a leaderless item is archived although too few replicas could be read.
  ARCHIVE_PARTIAL_MERGE,
  /// Backups: a restore point builds on a base backup that was still being read at the time.
  BASE_NEWER_THAN_POINT,
  /// A page of a view begins behind the first item that it should have.
  SKIP_FIRST_OF_VIEW_PAGE,
  /// Backups: a partition counts as unchanged whenever its log position is the same.
  VIEW_STATE_WITHOUT_INCARNATION,
  /// Client: a receipt names the first level of a chain, whichever was given.
  NAME_FIRST_LEVEL,
  /// Resilience: a circuit breaker that has opened never closes.
  KEEP_BREAKER_OPEN,
  /// Resilience: a retry costs nothing of the budget.
  SPEND_NO_RETRY_BUDGET,
  /// Node: a request that is passed on has all of its time again.
  RESTART_DEADLINE_AT_HOP,
  /// Node: a request has the time left that it had when it was sent, however long ago that was.
  TRUST_TIME_LEFT,
  /// Leaderless: a restarted replica numbers its questions as it did before.
  REUSE_QUESTION_ID,
  /// Paxos: a write that was decided and superseded while its repetition waited is decided again.
  DECIDE_REPETITION_AGAIN,
  /// Paxos: an acceptor promises a ballot although it has promised a higher one.
  PROMISE_ANY_BALLOT,
  /// Paxos: an acceptor accepts a proposal although it has promised a higher ballot.
  ACCEPT_ANY_BALLOT,
  /// Paxos: a proposer overrides what may have been decided instead of finishing it.
  FORGET_WHAT_IS_IN_DOUBT,
  /// Paxos: an acceptor that hears late of a decision forgets what it has accepted since.
  FORGET_LATER_PROPOSAL,
  /// Leaderless: a replica applies its own and others' writes, and tells of them, before they are
  /// durable.
  COUNT_ITSELF_BEFORE_DURABLE,
  /// Leaderless: a replica acknowledges another's write when it arrives.
  STORED_BEFORE_APPLIED,
  /// Leaderless: two acknowledgements of one replica count as those of two.
  COUNT_HOME_TWICE,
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
  /// Leaderless: a page that is waiting for the store times out and is requested again.
  REPEAT_UNAPPLIED_TRANSFER,
  /// Leaderless: a full sync keeps its target when a source that has seen less takes over.
  KEEP_SYNC_TARGET_OF_OTHER_SOURCE,
  /// Leaderless: the scan for unlisted dots lists none of them.
  FORGET_UNLISTED_DOTS,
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
  /// Leaderless: a restarted replica adds an amount that is late, though it may have told another
  /// one that it would not.
  COUNT_LATE_ATTEMPT,
  /// Leaderless: a replica's total of a counter has in it what others have counted, too.
  COUNT_WHAT_OTHERS_COUNTED,
  /// Leaderless: while a replica moves, quorums are counted of the old replicas alone.
  COUNT_QUORUM_ONCE_IN_MOVE,
  /// Multi-leader: quorums are counted of the replicas of all sites.
  COUNT_FAR_REPLICAS,
  /// Multi-leader: a node stops writing when replicas of other sites do not believe its clock.
  COUNT_CLOCKS_OF_ALL_SITES,
  /// Multi-leader: a tombstone goes although other sites have not seen it.
  COLLECT_WITHOUT_FAR_SITES,
  /// Multi-leader: a write that is sent again is carried out though another site may have it.
  RETRY_WITHOUT_ASKING_SITES,
  /// Leaderless: a read counts in a new epoch what was answered in the one before.
  COUNT_ANSWERS_OF_OLD_EPOCH,
  /// Leaderless: a joining replica counts in quorums before it has what others have.
  JOIN_BEFORE_CAUGHT_UP,
  /// Leaderless: a replica that joins takes over no promises and nothing that was accepted.
  JOIN_WITHOUT_PROMISES,
  /// Leaderless: a replica that leaves goes before others have what only it has.
  LEAVE_BEFORE_HANDED_OVER,
  /// Leaderless: a replica that has lost what it had counts while it is being rebuilt.
  COUNT_BEFORE_REBUILT,
  /// Leaderless: a replica that has lost what it had promises before it knows what others promised.
  PROMISE_BEFORE_REBUILT,
  /// Leaderless: a replica that is rebuilt begins again with the origin of the one that was lost.
  REBUILD_WITH_OLD_ORIGIN,
  /// Leaderless: writes of a replica that is gone are taken for void while they may be decided yet.
  VOID_WHAT_IS_IN_DOUBT,
  /// A follower answers a session though it lacks what that has seen.
  SKIP_SESSION_MARK,
  /// A session does not count what a scan showed it behind a gap.
  IGNORE_WHAT_SCANS_SHOW,
  /// A follower takes itself to be new enough for any bound.
  TRUST_ANY_BOUND,
  /// A table that gives less than usual does so to reads that name a level too.
  DEGRADE_NAMED_LEVELS,
  /// Leaderless: a replica that comes back goes on with what it had when it left.
  REJOIN_WITH_OLD_STATE,
  /// Leaderless: a node does not keep that a replica has left it.
  FORGET_DEPARTURE,
  /// After loops were added, a store deletes the whole table of another loop's partition.
  REMOVE_TABLE_OF_FOREIGN_PARTITION,
  /// Leaderless: a replica takes a proposal however far ahead it is stamped.
  ACCEPT_ANY_STAMP,
  /// Leaderless: who takes part anew stamps writes before it knows how late others have.
  STAMP_BEFORE_TOLD,
  /// Leaderless: a sloppy quorum is taken for a strict one.
  CALL_SLOPPY_REGULAR,
  /// Leaderless: a tombstone goes while a handoff node may still stamp something earlier.
  IGNORE_FALLBACK_FLOOR,
  /// Leaderless: a handoff node that forgot what it handed over shows that as superseded.
  SHOW_FORGOTTEN_AS_SUPERSEDED,
  /// Leaderless: a handoff node forgets what it holds before every replica has it.
  FORGET_BEFORE_HANDED_OVER,
  /// Leaderless: a tombstone goes as soon as every replica has seen it.
  COLLECT_TOMBSTONE_EARLY,
  /// Leaderless: a late write is taken without a look at what it was superseded by.
  IGNORE_CONTEXT_OF_HELD,
  /// Leaderless: a replica that takes another's write now and then keeps another value.
  CORRUPT_TAKEN_VALUE,
  /// Leaderless: a replica that takes another's write now and then keeps nothing.
  LOSE_TAKEN_VALUE,
  /// Leaderless: a read repairs with stamps that are further ahead than is believed.
  REPAIR_FROM_THE_FUTURE,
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
  /// Paxos: what a quorum showed beside the latest value is not noted by who supersedes it.
  DECIDE_WITHOUT_LEDGER,
  /// Paxos: an acceptor that dropped the states of keys promises and accepts below its floor.
  DROP_PROMISE_WITHOUT_FLOOR,
  /// Paxos: a state is dropped though another acceptor is in doubt of what was decided there.
  COLLECT_STATE_UNSETTLED,
  /// Locks: a new leader takes all leases for ended, so that a lock is granted twice.
  FORGET_LEASES,
  /// Locks: a leader keeps a claim alive without making sure that it still leads.
  RENEW_UNCONFIRMED,
  /// Locks: a claim that was alive before the log had its whole lease again is taken to be so
  /// after.
  RENEW_UNCHECKED_AFTER_NOTE,
  /// Locks: a claim is kept alive though the next leader will know of less than its whole lease.
  RENEW_WITHOUT_NOTE,
  /// Locks: a request with the id of a claim is answered as if it had made it, whatever it asks.
  KNOW_CLAIM_BY_ID_ALONE,
  /// Locks: who repeats its request is promised a whole lease, though the lease has begun before.
  PROMISE_WHOLE_LEASE_AGAIN,
  /// Locks: a table takes writes of a holder that has a successor.
  IGNORE_FENCES,
  /// Single leader: a replica gives up what it has beyond a new leader's log without telling it.
  DROP_TAIL,
  /// Single leader: a write is acknowledged although it will be refused when it is applied.
  ACKNOWLEDGE_WHAT_IS_REFUSED,
  /// Single leader: a read does not wait for what was acknowledged before it.
  READ_BEFORE_ACKNOWLEDGED,
  /// Single leader: a write that took effect when it was repeated is noted as lost, too.
  NOTE_SAVED_AS_LOST,
  /// Single leader: nobody says that what a former leader acknowledged may be lost.
  FORGET_FORMER_LEADER,
  /// Single leader: the loss range of a former leader is dropped when it returns without its log.
  FORGET_LOST_DISK,
  /// Transactions: keys that one has only read are not locked while others decide (write skew).
  LEAVE_READ_KEYS_UNLOCKED,
  /// Transactions: reads see what is locked as it was before (read skew).
  READ_LOCKED_KEYS,
  /// Transactions: nobody checks that what was read still holds (lost updates).
  TRUST_WHAT_WAS_READ,
  /// Transactions: what is replaced counts only on replicas whose indexes need it.
  COUNT_BY_OWN_INDEXES,
  /// Transactions: an item that one has read expires for others before that is decided.
  EXPIRE_WHILE_LOCKED,
  /// Transactions: a participant unlocks what waited long, without asking who decides.
  UNLOCK_UNDECIDED,
  /// Transactions: a participant prepares again what is finished, when a request comes late.
  FORGET_WHAT_WAS_PREPARED,
  /// Transactions: a participant drops the end of one that its client has let be forgotten.
  FINISH_UNLESS_FORGOTTEN,
  /// Transactions: keys are unlocked before the store has what was written to them.
  UNLOCK_BEFORE_WRITTEN,
  /// Transactions: a snapshot lacks what is locked and what others have yet to finish.
  FORGET_LOCKS_IN_SNAPSHOT,
  /// Transactions: one that found nothing does not say so when it commits.
  FORGET_ABSENCES,
  /// Table copies: a replica answers reads that has only a part of what was copied.
  READ_HALF_COPY,
  /// Table copies: the original is read to its end while transactions have yet to write there.
  SWITCH_WHILE_PREPARED,
  /// Table copies: a snapshot lacks that all keys are locked, or that the copy is whole.
  FORGET_COPY_IN_SNAPSHOT,
  /// Table copies: the end of the changes is read before the last writes are done.
  READ_END_BEFORE_LOCK,
  /// Table copies: what a page has is written over later changes.
  WRITE_PAGE_LATE,
  /// Table copies: a worker that resumes skips the rest of the partitions that were partly read.
  FORGET_STARTED_PARTITIONS,
  /// Table copies: the target applies a late request of an earlier step or an earlier worker.
  ACCEPT_STALE_COPY_STEP,
  /// Table copies: a session reads where its writes were before the copy took the place.
  READ_BY_OLD_CATALOG,
  /// Table copies: the copy does not know which writes have taken effect.
  FORGET_OUTCOMES_OF_ORIGINAL,
  /// Conversions: an inherited outcome answers any transaction with its id, and commits the
  /// participants of that one.
  COMMIT_BY_INHERITED_OUTCOME,
  /// Conversions: a transaction's fingerprint covers the current table ids, so its retry is
  /// refused.
  FINGERPRINT_BY_TABLE_ID,
  /// Conversions: the copy inherits outcomes without their fingerprints.
  DROP_FINGERPRINTS_IN_COPY,
  /// Conversions: a participant counts as prepared because an attempt with another home was.
  TRUST_EARLIER_PREPARE,
  /// Table copies: the copy does not know the fencing tokens that were seen.
  FORGET_FENCES_OF_ORIGINAL,
  /// Table copies: a leader acknowledges a write before it finds all keys locked.
  ACKNOWLEDGE_BEHIND_LOCK,
  /// Table copies: of several siblings the latest is taken, and nobody hears of the others.
  DROP_SIBLINGS,
  /// Table copies: a leaderless replica says that it is locked while it has writes under way.
  LOCK_WHILE_WRITING,
  /// Table copies: a leaderless replica that is restarted is not locked any more.
  FORGET_LOCK_AT_RESTART,
  /// Table copies: a write that a leaderless table may have taken is carried out in its copy.
  REPEAT_IN_COPY,
  /// Table copies: a session does not note that a leaderless copy has answered it.
  LEAVE_NO_MARK_OF_COPY,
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
  /// Redis interface: a key that is changed loses its end.
  FORGET_REDIS_DEADLINE,
  /// Restores: a node serves a renamed table to a client that routes by the previous name.
  SERVE_BY_PREVIOUS_NAME,
  /// Restores: a client retries a transaction although one of its tables was renamed.
  COMMIT_BY_PREVIOUS_NAME,
  /// Redis interface: a command overtakes earlier ones of its connection.
  REORDER_REDIS_PIPELINE,
  /// Redis executor: a group is answered without being committed.
  REPLY_BEFORE_REDIS_COMMIT,
  /// Redis executor: a job that is resent after a failover runs again.
  REPEAT_REDIS_COMMAND,
  /// Redis executor: the elements of a collection that a key refers to are deleted.
  SWEEP_LIVE_COLLECTION,
  /// Redis executor: a push does not wake a blocked pop.
  SKIP_REDIS_WAKE_UP,
  /// Redis executor: the element of a pop is lost with its client's node.
  LOSE_UNDELIVERED_POP,
  /// Redis executor: a half-applied large commit is not finished.
  ABANDON_REDIS_COMMIT,
  /// Redis executor: a replaced executor can still commit.
  SKIP_REDIS_FENCE,
  /// Redis executor: reads are answered from the cache without confirmation.
  SKIP_REDIS_READ_CHECK,
  /// Redis executor: the cache survives log entries of other writers.
  TRUST_REDIS_CACHE,
  /// Leaderless tables: whoever takes a replica's place says of its writes that they never came.
  DENY_WRITES_OF_PREDECESSOR,
  /// Discovery: empty seeds create a cluster although a member of an existing one dials them.
  CREATE_SECOND_CLUSTER,
  /// Relays: a relayed client gets the privileges of the relaying node.
  RELAY_AS_NODE,
  /// Shutdown: the gateways close without waiting for requests in flight.
  SKIP_GATEWAY_DRAIN,
  /// Shutdown: a node closes without waiting for its acknowledged `async` writes to commit.
  STOP_BEFORE_REPLICATION;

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

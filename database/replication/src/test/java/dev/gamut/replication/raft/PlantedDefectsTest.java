package dev.gamut.replication.raft;

import static dev.gamut.testing.InjectedBug.assertDetected;

import dev.gamut.base.Defect;
import dev.gamut.testing.TestScript;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Every deliberate defect of Raft is found: by a story, or by random schedules where there is
/// none.
class PlantedDefectsTest {
  /// The rarest of these bugs is detected by about one seed in 120.
  private static final int SCHEDULES_MAX = 5_000;

  @ParameterizedTest
  @CsvSource({
    "TAKE_OLDER_SNAPSHOT, has applied .* and takes a snapshot of",
    "COUNT_WHO_IS_BEHIND, no recovery: the leader has more than it committed",
    "PROMOTE_EARLY, votes. and its log ends at",
    "USE_COMMITTED_MEMBERS, committed .* with .* durable copies",
    "CHANGE_MEMBERS_BEFORE_OWN_COMMIT, changes members before it has committed"
  })
  @Tag("bug-search")
  void schedulesFind(Defect defect, String check) {
    assertDetected(defect, check, SCHEDULES_MAX, seed -> new RaftSchedule(seed).run());
  }

  @ParameterizedTest
  @CsvSource({
    "IGNORE_LEASE_PROMISE, lease-outlasts-a-crash-report",
    "FORGET_LEASE_PROMISE, lease-promise-survives-a-restart",
    "KEEP_LEASE_AFTER_TRANSFER, lease-ends-with-a-transfer",
    "KEEP_LEASE_OF_LOST_FOLLOWER, lease-ends-with-a-lost-follower"
  })
  void leaseStoriesFind(Defect defect, String story) {
    assertDetected(
        defect, "stale read|wanted", () -> TestScript.check("raft", story, new StoryCluster()));
  }

  @ParameterizedTest
  @CsvSource({
    "COMMIT_OLDER_TERM, figure-8-older-terms, leader completeness",
    "REUSE_READ_ID, late-answer-confirms-no-later-read, round=2 .*; got .* round=1",
    "READ_WITHOUT_QUORUM, reads-in-a-minority, got n1 read 1 ready",
    "READ_BEFORE_OWN_COMMIT, reads-of-a-new-leader, stale read",
    "LEADER_COUNTS_ITSELF_EARLY, one-node-acknowledges-what-is-durable, with 0 durable copies",
    "VOTE_BEFORE_PERSIST, votes-survive-crashes, wanted n3 persist .*; got .* granted",
    "VOTE_TWICE, split-vote, election safety",
    "SKIP_LOG_MATCH_CHECK, figure-7-repair, log matching",
    "ACK_BEFORE_PERSIST, acknowledgements-wait-for-the-disk, with 1 durable copies",
    "APPLY_BEFORE_DURABLE, nothing-is-applied-before-it-is-durable, is not durable there",
    "ACCEPT_STALE_TERM_APPEND, old-leader-is-refused, a second leader in term"
  })
  void storiesFind(Defect defect, String story, String check) {
    assertDetected(defect, check, () -> TestScript.check("raft", story, new StoryCluster()));
  }
}

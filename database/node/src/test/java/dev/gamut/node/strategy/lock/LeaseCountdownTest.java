package dev.gamut.node.strategy.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/// When leases are noted and ended, whoever leads.
final class LeaseCountdownTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long LEASE_MILLIS = 8_000;

  private final LockClaimState claim =
      new LockClaimState(new Claim(new ClaimId(1, 1), "jobs", "", 1, LEASE_MILLIS), 1, 0);
  private final List<LockClaimState> claims = List.of(claim);

  /// What a leader notes by then, as the log has it at once.
  private List<Long> notes(LeaseCountdown leader, long nowNanos) {
    List<Long> notes =
        leader.due(claims, nowNanos).stream().map(LockRequest.NoteLease::leftMillis).toList();
    notes.forEach(left -> claim.leftMillis = left);
    return notes;
  }

  @Test
  void halfOfASilentLeaseIsNotedAndThenItsEnd() {
    LeaseCountdown leader = new LeaseCountdown();
    assertEquals(4 * SECOND, leader.nextNanos(claims, 0));
    assertEquals(List.of(), notes(leader, 4 * SECOND - 1));
    assertEquals(List.of(4_000L), notes(leader, 4 * SECOND));
    assertEquals(List.of(2_000L), notes(leader, 6 * SECOND));
    assertEquals(List.of(1_000L), notes(leader, 7 * SECOND));
    assertEquals(List.of(), notes(leader, 8 * SECOND - 1));
    assertFalse(leader.isEnding(claim, 8 * SECOND - 1));
    assertEquals(List.of(0L), notes(leader, 8 * SECOND));
    assertTrue(leader.isEnding(claim, 8 * SECOND));
    assertEquals(List.of(), notes(leader, 9 * SECOND));
  }

  @Test
  void aNewLeaderGivesWhatWasNotedAndNeverLess() {
    LeaseCountdown first = new LeaseCountdown();
    notes(first, 0);
    // Almost half has passed, and nobody knows it but this leader.
    LeaseCountdown second = new LeaseCountdown();
    assertEquals(LEASE_MILLIS, second.leftMillis(claim, 3 * SECOND));
    assertEquals(List.of(4_000L), notes(second, 7 * SECOND));
    LeaseCountdown third = new LeaseCountdown();
    assertEquals(4_000, third.leftMillis(claim, 7 * SECOND));
  }

  /// Otherwise a dead holder would keep its lock for as long as leaders change.
  @Test
  void aSilentLeaseEndsThoughTheLeaderKeepsChanging() {
    long now = 0;
    int leaders = 0;
    while (claim.leftMillis > 0) {
      LeaseCountdown leader = new LeaseCountdown();
      leader.nextNanos(claims, now);
      now += 5 * SECOND;
      notes(leader, now);
      leaders++;
      assertTrue(leaders <= 4, "the lease outlives " + leaders + " leaders");
    }
  }

  @Test
  void aShortenedLeaseIsWholeAgainOnceItIsKeptAlive() {
    LeaseCountdown leader = new LeaseCountdown();
    leader.nextNanos(claims, 0);
    assertFalse(leader.isShortened(claim, SECOND));
    notes(leader, 5 * SECOND);
    assertTrue(leader.isShortened(claim, 5 * SECOND));
    leader.renewed(claim, 5 * SECOND);
    assertFalse(leader.isShortened(claim, 5 * SECOND));
    assertEquals(LEASE_MILLIS, leader.leftMillis(claim, 5 * SECOND));
  }

  @Test
  void aNoteThatIsNotInTheLogIsMadeAgain() {
    LeaseCountdown leader = new LeaseCountdown();
    leader.nextNanos(claims, 0);
    assertEquals(List.of(0L), notes(leader, 8 * SECOND));
    leader.updateFailed(claim);
    assertFalse(leader.isEnding(claim, 8 * SECOND));
    assertEquals(List.of(0L), notes(leader, 8 * SECOND));
  }

  /// It may lead before it has applied all that the one before has noted.
  @Test
  void aNewLeaderKnowsOfANoteThatItAppliesLate() {
    LeaseCountdown leader = new LeaseCountdown();
    leader.applied(claim, 0);
    claim.leftMillis = LEASE_MILLIS / 2;
    leader.applied(claim, 0);
    assertTrue(leader.isShortened(claim, 0));
    assertEquals(LEASE_MILLIS / 2, leader.leftMillis(claim, 0));
  }
}

package dev.gamut.replication.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class RaftReplicationBacklogTest {
  private final RaftReplicationBacklog backlog = new RaftReplicationBacklog();

  @Test
  void whoHasEverythingIsNotBehind() {
    backlog.begin(7, 100);
    assertEquals(0, backlog.bytesBehind(7));
    assertEquals(0, backlog.nanosBehind(7, 500));
    backlog.appended(9, 30);
    backlog.beat(9, 600);
    assertEquals(0, backlog.bytesBehind(9));
    assertEquals(0, backlog.nanosBehind(9, 700));
  }

  @Test
  void countsWhatWasAppendedSinceAFollowerHadAll() {
    backlog.begin(0, 0);
    backlog.appended(10, 1_000);
    backlog.beat(10, 100);
    backlog.appended(11, 500);
    backlog.beat(10, 200);
    backlog.appended(13, 40);
    assertEquals(540, backlog.bytesBehind(10));
    assertEquals(40, backlog.bytesBehind(11));
    assertEquals(20, backlog.bytesBehind(12));
    // Entry 11 came between the beats at 100 and 200.
    assertEquals(900, backlog.nanosBehind(10, 1_000));
    assertEquals(800, backlog.nanosBehind(11, 1_000));
  }

  @Test
  void aFollowerMayBeFurtherBehindThanTheTerm() {
    backlog.begin(100, 50);
    backlog.appended(101, 70);
    assertEquals(70, backlog.bytesBehind(20));
    assertEquals(950, backlog.nanosBehind(20, 1_000));
  }

  @Test
  void aFollowerMayLoseWhatItHad() {
    backlog.begin(0, 0);
    backlog.appended(1, 100);
    backlog.beat(1, 50);
    backlog.beat(1, 60);
    assertEquals(0, backlog.bytesBehind(0));
    backlog.appended(2, 70);
    assertEquals(70, backlog.bytesBehind(0));
  }

  @Test
  void staysRoughlyRightForHours() {
    backlog.begin(0, 0);
    for (int beat = 1; beat <= 100_000; beat++) {
      backlog.appended(beat * 10L, 1_000);
      backlog.beat(5, beat);
    }
    assertEquals(100_000_000, backlog.bytesBehind(0));
    long half = backlog.bytesBehind(500_000);
    assertTrue(Math.abs(half - 50_000_000) < 1_000, () -> "" + half);
    long behind = backlog.nanosBehind(500_000, 100_000);
    assertTrue(behind >= 50_000 && behind < 57_000, () -> "" + behind);
  }
}

package dev.gamut.node.strategy.leaderless;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.model.SessionMark;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaderlessScansTest {
  /// The replica lacks the third write of origin 7, and has shown the fourth.
  @Test
  void aSessionHasSeenWhatAScanShowedBehindAGap() {
    Frontier seen = Frontier.ofRange(7, 1, 2).with(new Dot(7, 4)).join(Frontier.ofRange(8, 1, 5));
    SessionMark wanted = new SessionMark(List.of(new Dot(7, 4), new Dot(8, 5)));
    assertEquals(wanted, LeaderlessScans.lastOf(seen, Frontier.EMPTY), "writes after a gap");
  }

  @Test
  void ignoringWritesAfterAGapIsDetected() {
    assertDetected(
        Defect.IGNORE_WHAT_SCANS_SHOW,
        "writes after a gap",
        this::aSessionHasSeenWhatAScanShowedBehindAGap);
  }

  /// A partition whose replicas have moved a hundred times has a hundred origins.
  @Test
  void aSessionNeedNotRememberWhatEveryReplicaHas() {
    Frontier old = Frontier.EMPTY;
    for (int origin = 1; origin <= 100; origin++) {
      old = old.join(Frontier.ofRange(origin, 1, 3));
    }
    Frontier seen = old.with(new Dot(100, 4)).with(new Dot(101, 1));
    assertEquals(
        new SessionMark(List.of(new Dot(100, 4), new Dot(101, 1))),
        LeaderlessScans.lastOf(seen, old));
  }
}

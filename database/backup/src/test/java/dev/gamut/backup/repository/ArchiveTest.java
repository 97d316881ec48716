package dev.gamut.backup.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.storage.Layout;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ArchiveTest {
  private final TestArchive archive = new TestArchive();

  @BeforeEach
  void archiveThreePoints() throws IOException {
    archive.point(0);
    archive.write("a", "1");
    archive.write("b", "1");
    var _ = archive.base(5);
    archive.point(10);
    archive.write("a", "2");
    archive.write("c", "2");
    archive.point(20);
    archive.write("b", null);
    archive.write("c", "3");
    archive.point(30);
  }

  private BackupException assertRejected(int seconds, String cause) {
    BackupException failure = assertThrows(BackupException.class, () -> archive.read(seconds));
    assertTrue(failure.text().contains(cause), failure.text());
    return failure;
  }

  private PruneRun.Plan pruneUntil(int seconds) throws IOException {
    return archive.repository.prune(
        archive.backups.storage(),
        Retention.Policy.since(TestArchive.millis(seconds), TestRepository.CLUSTER));
  }

  @Test
  void aTimeSelectsTheLastPointAtOrBeforeIt() throws IOException {
    assertEquals("a=1 b=1", archive.read(19));
    assertEquals("a=2 b=1 c=2", archive.read(20));
    assertEquals("a=2 c=3", archive.read(60));
    assertEquals("a=2 c=3", archive.read(-1));
    assertEquals(List.of("10-30"), archive.windows());
    assertRejected(9, "before the first restore point");
    assertRejected(61, "after the last restore point");
  }

  @Test
  void aTimeInAnOutageIsRejectedWithTheNearestRecoverableTimes() throws IOException {
    archive.write("d", "4");
    archive.point(100);
    String remedy = assertRejected(70, "in a gap").remedy();
    assertTrue(remedy.contains("00:00:30 +00:00") && remedy.contains("00:01:40 +00:00"), remedy);
    assertEquals(List.of("10-30", "100-100"), archive.windows());
    assertEquals("a=2 c=3 d=4", archive.read(100));
  }

  @Test
  void afterLostChangesNoPointIsUsedUntilTheNextBaseBackup() throws IOException {
    archive.write("lost", "4");
    archive.loseChanges();
    for (int seconds = 40; seconds <= 70; seconds += 10) {
      archive.point(seconds);
    }
    assertRejected(70, "no earlier backup that its archived changes continue");
    assertEquals("a=2 c=3", archive.read(-1));
    var _ = archive.base(75);
    archive.point(80);
    assertEquals("a=2 c=3 lost=4", archive.read(80));
    assertEquals(List.of("10-30", "80-80"), archive.windows());
  }

  @Test
  void anIncompletePointIsSkippedButItsChangesAreApplied() throws IOException {
    archive.write("d", "4");
    archive.point(40, "n3 is down");
    archive.point(50);
    assertEquals("a=2 c=3", archive.read(45));
    assertEquals("a=2 c=3 d=4", archive.read(50));
  }

  @Test
  void aPointThatItsSuccessorDoesNotBuildOnIsNotReplayed() throws IOException {
    archive.write("stale", "4");
    archive.point(35);
    archive.points.removeLast();
    archive.point(40);
    assertEquals("a=2 c=3", archive.read(40));
  }

  @Test
  void aDamagedChunkOrMissingPointFailsOnlyTheTimesThatNeedIt() throws IOException {
    RestorePoint point = archive.points.get(2);
    archive.repository.flipBit(point.manifest().pieces().iterator().next().file());
    assertRejected(30, "damaged");
    assertEquals(1, faults().size());

    archive.backups.storage().delete(Layout.point(archive.archive().name(), point.id()));
    assertRejected(30, "is missing");
    assertEquals(1, faults().size());
    assertEquals("a=1 b=1", archive.read(10));
  }

  @Test
  void aDamagedLastPointIsReportedWithTheAlternativesAndHidesNoRange() throws IOException {
    archive.repository.flipBit(
        Layout.point(archive.archive().name(), archive.points.getLast().id()));
    assertTrue(assertRejected(-1, "damaged").remedy().contains("--at"));
    assertEquals(List.of("10-20"), archive.windows());
  }

  private List<String> faults() throws IOException {
    Archive all = archive.archive();
    return ArchiveCheck.after(all, all.bases().getFirst(), _ -> {}).faults();
  }

  @Test
  void pruningRetainsEveryTimeSinceTheHorizon() throws IOException {
    var _ = archive.base(35);
    archive.write("d", "4");
    archive.point(40);
    assertEquals(List.of(), pruneUntil(34).decision().removed());
    assertEquals("a=2 c=3", archive.read(34));

    assertEquals(1, pruneUntil(65).decision().removed().size());
    assertEquals("a=2 c=3 d=4", archive.read(40));
    assertEquals(List.of("40-40"), archive.windows());
    assertEquals(List.of(), archive.archive().ids(0, TestArchive.millis(30)));
  }

  @Test
  void aScheduleDoesNotPruneAnotherClusterOrAnOriginalThatHasContinued() throws IOException {
    String base = archive.base(35);
    archive.point(40);
    Lineage copy = archive.repository.restored(base, "copy");
    for (Lineage owner : List.of(new Lineage("other", "3", List.of()), copy)) {
      PruneRun.Plan plan =
          archive.repository.prune(
              archive.backups.storage(), Retention.Policy.since(TestArchive.millis(999), owner));
      assertEquals(List.of(), plan.decision().removed());
    }
  }

  /// Such a time is restored from the last point before the base backup.
  @Test
  void pruningRetainsATimeBetweenABaseBackupAndItsFirstPoint() throws IOException {
    var _ = archive.base(35);
    archive.point(40);
    var _ = pruneUntil(37);
    assertEquals("a=2 c=3", archive.read(37));
  }
}

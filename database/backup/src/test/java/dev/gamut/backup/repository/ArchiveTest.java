package dev.gamut.backup.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.BackupSelector.Incomplete;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.BackupStorage.Stored;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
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
        BackupRetentionPolicy.Policy.since(TestArchive.millis(seconds), TestRepository.CLUSTER));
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
  void pruneRetainsTheOnlyBaseOfATableWhoseFormerNamesAreForgotten() throws IOException {
    TestArchive renamed = new TestArchive();
    renamed.rename("first");
    renamed.point(0);
    renamed.write("a", "1");
    String complete = renamed.base(5);
    renamed.rename("second");
    renamed.point(10);
    var _ = renamed.base(15, List.of("n3 is down"));
    renamed.point(20);
    var policy = new BackupRetentionPolicy.Policy(1, Set.of("first", "second"), Set.of());
    PruneRun dryRun = new PruneRun(renamed.backups, policy, _ -> {});
    assertEquals(List.of(complete), dryRun.dryRun().decision().removed());

    renamed.rename("t");
    renamed.point(30);
    PruneRun.Plan plan = renamed.repository.prune(renamed.backups.storage(), policy);
    assertEquals("a=1", renamed.read(30));
    assertEquals(
        "newer backups are not base backups of table t", plan.decision().reasons().get(complete));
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
  void theUserChoosesBetweenAPointWithAFrozenTableAndALaterPartialBackup() throws IOException {
    TestArchive carts = new TestArchive(TableSpec.leaderless("t").lastWriterWins());
    carts.point(0);
    var _ = carts.base(5);
    carts.point(10);
    carts.point(20, "n3 is down");
    BackupSelector newest = new BackupSelector(carts.backups, null, Incomplete.ALLOW);
    String missing = newest.forCluster().missing().toString();
    assertTrue(missing.contains("may lack all changes after 2026-01-01T00:00:10Z"), missing);

    carts.repository.advance(Duration.ofSeconds(24));
    String partial = carts.repository.backUp("t~later");
    carts.point(30, "n3 is down");
    String point = carts.points.getLast().id();
    BackupSelector at =
        new BackupSelector(carts.backups, null, TestArchive.time(30), Incomplete.ALLOW);
    for (BackupSelector each : List.of(newest, at)) {
      String text = assertThrows(BackupException.class, each::forCluster).text();
      assertTrue(text.contains(partial) && text.contains(point), text);
    }
    missing =
        new BackupSelector(carts.backups, point, Incomplete.ALLOW)
            .forCluster()
            .missing()
            .toString();
    assertTrue(missing.contains(partial), missing);
  }

  @Test
  void theUserChoosesBetweenAPointWithoutATableAndTheLastOneThatHasIt() throws IOException {
    TestArchive two = new TestArchive();
    two.hasSecondTable = true;
    two.point(0);
    var _ = two.base(5);
    two.point(10);
    two.point(20);
    String complete = two.points.getLast().id();
    two.loseChanges();
    two.point(30);
    two.point(40);
    String last = two.points.getLast().id();
    BackupSelector newest = new BackupSelector(two.backups, null, Incomplete.ALLOW);
    String text = assertThrows(BackupException.class, newest::forCluster).text();
    assertTrue(text.contains(complete) && text.contains(last), text);
    assertEquals(last, newest.forTables(List.of("u"), null).id());
    List<String> missing =
        new BackupSelector(two.backups, last, Incomplete.ALLOW).forCluster().missing();
    assertTrue(missing.toString().contains(complete), missing::toString);
  }

  @Test
  void aPartialBackupDoesNotCompeteWithALaterPointOfAConsensusTable() throws IOException {
    archive.point(40, "p1 has no majority");
    archive.repository.advance(Duration.ofSeconds(44));
    archive.repository.backUp("t~later");
    archive.point(50, "p1 has no majority");
    assertEquals(
        archive.points.getLast().id(),
        new BackupSelector(archive.backups, null, Incomplete.ALLOW).forCluster().id());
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
    archive.repository.flipBit(point.manifest().chunks().iterator().next().file());
    assertRejected(30, "damaged");
    assertEquals(1, faults().size());

    archive.backups.storage().delete(RepositoryLayout.point(archive.archive().name(), point.id()));
    assertRejected(30, "is missing");
    assertEquals(1, faults().size());
    assertEquals("a=1 b=1", archive.read(10));
  }

  @Test
  void aDamagedLastPointIsReportedWithTheAlternativesAndHidesNoRange() throws IOException {
    archive.repository.flipBit(
        RepositoryLayout.point(archive.archive().name(), archive.points.getLast().id()));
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
  void pruningDeletesManyDaysOfPointsAndReportsThem() throws IOException {
    int seconds = 30;
    for (int i = 0; i < 700; i++) {
      seconds += 600;
      archive.write("d", Integer.toString(i));
      archive.point(seconds);
    }
    var _ = archive.base(seconds + 5);
    archive.point(seconds + 10);
    List<Stored> expired = archive.archive().files(0, TestArchive.millis(seconds));
    List<String> deleted = new CopyOnWriteArrayList<>();
    BackupStorage storage =
        archive.repository.storage(
            (operation, name) -> {
              if (operation.equals("delete") && name.startsWith("archive/")) {
                deleted.add(name);
              }
            });

    ArchiveFileTotals reported =
        archive
            .repository
            .prune(
                storage,
                BackupRetentionPolicy.Policy.since(
                    TestArchive.millis(seconds + 60), TestRepository.CLUSTER))
            .archived();

    assertEquals(703, reported.points());
    assertEquals(archive.points.getFirst().id(), reported.firstPoint());
    assertEquals(archive.points.get(702).id(), reported.lastPoint());
    assertEquals(expired.stream().mapToLong(Stored::bytes).sum(), reported.bytes());
    assertEquals(reported.firstPoint(), RepositoryLayout.pointId(deleted.getFirst()));
    assertEquals(5, deleted.stream().filter(name -> name.endsWith("/")).count());
    assertEquals(List.of(), archive.archive().files(0, TestArchive.millis(seconds)));
    assertEquals("a=2 c=3 d=699", archive.read(seconds + 10));
  }

  @Test
  void aScheduleDoesNotPruneAnotherClusterOrAnOriginalThatHasContinued() throws IOException {
    String base = archive.base(35);
    archive.point(40);
    ClusterLineage copy = archive.repository.restored(base, "copy");
    for (ClusterLineage owner : List.of(new ClusterLineage("other", "3", List.of()), copy)) {
      PruneRun.Plan plan =
          archive.repository.prune(
              archive.backups.storage(),
              BackupRetentionPolicy.Policy.since(TestArchive.millis(999), owner));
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

  private BackupSelector selector() {
    return new BackupSelector(archive.backups, null, Incomplete.REJECT);
  }

  /// Restores a copy from a restore point, and backs it up.
  private String backUpCopy(RestorePoint fork, int seconds) throws IOException {
    ClusterLineage copy =
        ClusterLineage.parse(
            "copy", "2", ClusterLineage.flagAfterRestoring(fork.id(), fork.manifest()).value());
    archive.repository.advance(Duration.ofSeconds(seconds - 1));
    return archive.repository.backUp(copy, "t=copy");
  }

  @Test
  void theUserChoosesIfTheOriginalHasArchivedSinceABackupOfItsCopy() throws IOException {
    String copy = backUpCopy(archive.points.getLast(), 35);
    assertEquals(copy, selector().forCluster().id());
    assertEquals(List.of(), selector().forCluster().skipped());

    archive.point(40);
    String point = archive.points.getLast().id();
    String remedy = assertThrows(BackupException.class, selector()::forCluster).remedy();
    assertTrue(remedy.contains(copy) && remedy.contains(point), remedy);
    assertRejected(-1, "backups of 2 clusters");
    assertEquals(point, selector().forTables(List.of("t"), TestRepository.CLUSTER).id());

    ClusterLineage lineage = archive.backups.read(copy).lineage();
    archive.repository.advance(Duration.ofHours(1));
    String later = archive.repository.backUp(lineage, "t=later");
    assertThrows(BackupException.class, selector()::forCluster);
    assertEquals(later, selector().forTables(List.of("t"), lineage).id());
  }

  @Test
  void thePointsThatARestoredClusterLeftBehindAreReportedAsSkippedOrOfferedAsAChoice()
      throws IOException {
    String copy = backUpCopy(archive.points.get(2), 35);
    String last = archive.points.getLast().id();
    BackupSelector.Selection selection =
        selector().forTables(List.of("t"), archive.backups.read(copy).lineage());
    assertEquals(copy, selection.id());
    assertTrue(selection.skipped().toString().contains(last));
    String remedy = assertThrows(BackupException.class, selector()::forCluster).remedy();
    assertTrue(remedy.contains(copy) && remedy.contains(last), remedy);
  }

  /// Restores a copy from a restore point, and lets it archive points at 70 and 80 seconds.
  private TestArchive archiveCopy(RestorePoint fork) throws IOException {
    TestArchive copy = archive.restored(fork);
    copy.point(70);
    copy.write("test", "1");
    var _ = copy.base(75);
    copy.point(80);
    return copy;
  }

  private BackupSelector selectorAt(int seconds) {
    return new BackupSelector(archive.backups, null, TestArchive.time(seconds), Incomplete.REJECT);
  }

  @Test
  void aTimeInAGapOfTheOriginalDoesNotSelectThePointOfItsCopy() throws IOException {
    TestArchive copy = archiveCopy(archive.points.getLast());
    archive.point(200);
    String point = copy.points.getLast().id();
    String remedy =
        assertThrows(
                BackupException.class,
                () -> selectorAt(85).forTables(List.of("t"), TestRepository.CLUSTER))
            .remedy();
    assertTrue(remedy.contains(point), remedy);
    assertTrue(assertRejected(85, "several clusters").remedy().contains(point));
    assertThrows(BackupException.class, selectorAt(85)::forCluster);
    assertEquals(point, selectorAt(85).forTables(List.of("t"), copy.lineage).id());
    assertThrows(
        BackupException.class, () -> selectorAt(200).forTables(List.of("t"), copy.lineage));
  }

  @Test
  void aSourceSelectsThePointsOfOneClusterAndOfItsAncestorUpToTheFork() throws IOException {
    String fork = archive.points.get(1).id();
    String abandoned = archive.points.getLast().id();
    TestArchive copy = archiveCopy(archive.points.get(1));
    String own = copy.points.getLast().id();
    String remedy = assertThrows(BackupException.class, selectorAt(85)::forCluster).remedy();
    assertTrue(remedy.contains("--source"), remedy);

    assertEquals(own, selector().withSource("copy").forCluster().id());
    assertEquals(own, selectorAt(85).withSource("copy").forCluster().id());
    assertEquals(fork, selectorAt(10).withSource("copy").forCluster().id());
    assertThrows(BackupException.class, selectorAt(30).withSource("copy")::forCluster);
    assertEquals(abandoned, selector().withSource("a").forCluster().id());
    assertThrows(BackupException.class, selectorAt(85).withSource("a")::forCluster);

    BackupSelector byId = new BackupSelector(archive.backups, abandoned, Incomplete.REJECT);
    assertEquals(abandoned, byId.withSource("a").forCluster().id());
    assertThrows(BackupException.class, byId.withSource("copy")::forCluster);
    byId = new BackupSelector(archive.backups, fork, Incomplete.REJECT);
    assertEquals(fork, byId.withSource("copy").forCluster().id());
  }

  @Test
  void aTimeSelectsAmongThePointsOfAClusterAndOfTheOneThatItSucceeds() throws IOException {
    TestArchive successor = archiveCopy(archive.points.getLast());
    assertEquals("a=1 b=1", archive.read(10));
    assertEquals("test=1", archive.read(85));
    assertEquals(
        archive.points.get(1).id(), selectorAt(10).forTables(List.of("t"), successor.lineage).id());
    assertThrows(
        BackupException.class,
        () -> selectorAt(85).forTables(List.of("t"), TestRepository.CLUSTER));
  }

  @Test
  void unusablePointsAfterTheChosenBackupAreReportedAsSkipped() throws IOException {
    String base = archive.base(35);
    archive.point(40, "n3 is down");
    BackupSelector.Selection selection = selector().forCluster();
    assertEquals(base, selection.id());
    assertFalse(selection.isExact());
    assertTrue(selection.skipped().toString().contains("n3 is down"), selection.toString());
  }

  @Test
  void theLastStateOfADroppedTableIsExact() throws IOException {
    archive.hasSecondTable = true;
    archive.point(32);
    var _ = archive.base(35);
    archive.point(40);
    archive.hasSecondTable = false;
    archive.point(50);
    assertTrue(selector().forTables(List.of("u"), null).isExact());
    assertFalse(selector().forTables(List.of("t", "u"), null).isExact());
  }

  @Test
  void pruningKeepsThePointsThatARestoredClusterLacksUntilTheOriginalIsForgotten()
      throws IOException {
    String copy = backUpCopy(archive.points.getLast(), 35);
    archive.write("d", "4");
    archive.point(40);
    assertEquals(List.of(), archive.repository.prune(1).decision().removed());
    assertEquals("a=2 c=3 d=4", archive.readOwn(40));

    BackupRetentionPolicy.Policy forget =
        new BackupRetentionPolicy.Policy(1, Set.of(), Set.of("a"));
    archive.repository.prune(archive.backups.storage(), forget);
    assertEquals("a=2 c=3 d=4", archive.readOwn(40), "the original may still be running");

    archive.repository.advance(Duration.ofSeconds(10));
    String later = archive.repository.backUp(archive.backups.read(copy).lineage(), "t=copy");
    archive.repository.prune(archive.backups.storage(), forget);
    assertEquals(List.of(later), archive.backups.ids());
    assertEquals(2, archive.repository.files.size(), "the manifest and the chunk of the copy");
  }

  @Test
  void aClusterRestoredFromTheLastPointReplacesTheArchive() throws IOException {
    String successor = backUpCopy(archive.points.getLast(), 35);
    archive.repository.prune(1);
    assertEquals(List.of(successor), archive.backups.ids());
    assertEquals(2, archive.repository.files.size());
  }

  @Test
  void aBaseThatIsRetainedForADroppedTableKeepsItsPoints() throws IOException {
    String retained = archive.base(35, "dropped");
    archive.write("d", "4");
    archive.point(40);
    archive.point(50);
    var _ = archive.base(55);
    archive.point(60);
    String newest = archive.base(65);
    archive.point(70);
    archive.repository.prune(1);
    assertEquals(List.of(retained, newest), archive.backups.ids());
    assertEquals("a=2 c=3 d=4", archive.read(40));
    assertEquals(List.of("40-70"), archive.windows());
    assertEquals(List.of(), faults());

    archive.repository.prune(
        archive.backups.storage(),
        new BackupRetentionPolicy.Policy(1, Set.of("dropped"), Set.of()));
    assertEquals(List.of("70-70"), archive.windows());
  }

  private List<String> readKeys(BackupSelector.Selection selection) throws IOException {
    List<String> keys = new ArrayList<>();
    new BackupTableReader(archive.backups, null, null)
        .read(selection, "t", item -> keys.add(item.key().partitionKey().toUtf8()));
    return keys.stream().sorted().toList();
  }

  @Test
  void aPointIsReadFromAnOlderBaseIfTheNewestIsDamaged() throws IOException {
    archive.repository.flipBit(archive.repository.firstChunk(archive.base(35)));
    archive.write("d", "4");
    archive.point(40);
    assertEquals(List.of("a", "c", "d"), readKeys(selector().forCluster()));
  }

  @Test
  void aFallbackInTheMiddleOfATableRepeatsNoItem() throws IOException {
    IntStream.range(0, 20).forEach(i -> archive.write("k" + i, "1"));
    archive.point(40);
    Manifest base = archive.backups.read(archive.base(45));
    archive.point(50);
    BackupSelector.Selection point = selector().forCluster();
    List<String> expected = readKeys(point);

    // The base is divided into two regions, of which the second is damaged.
    Manifest.TableBackup table = point.manifest().tables().getFirst();
    List<String> lines =
        new BackupChunkReader(archive.backups.storage()).lines(table.regions().getFirst());
    ChunkWriter writer =
        new ChunkWriter(archive.backups.storage(), ChunkWriter.Verify.size, Set.of(), List.of());
    List<Manifest.Region> regions =
        List.of(writer.store("0", lines.subList(0, 10), Map.of()), table.regions().getFirst());
    archive.repository.flipBit(base.chunks().iterator().next().file());
    Manifest divided =
        point.manifest().with(List.of(table.with(regions, List.of(), table.tracking())));
    assertEquals(
        expected,
        readKeys(
            new BackupSelector.Selection(
                point.id(), divided, List.of(), List.of(), point.startedMillis(), false)));
  }

  @Test
  void aPointThatNoBaseReachesIsReportedWithTheLastIntactBackup() throws IOException {
    String base = archive.backups.ids().getLast();
    archive.repository.flipBit(archive.points.get(2).manifest().chunks().iterator().next().file());
    String remedy =
        assertThrows(BackupException.class, () -> readKeys(selector().forCluster())).remedy();
    assertTrue(remedy.contains("--at") && remedy.contains(base), remedy);
  }
}

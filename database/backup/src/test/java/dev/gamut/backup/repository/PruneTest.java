package dev.gamut.backup.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

final class PruneTest {
  private final TestRepository repository = new TestRepository();

  private void assertKeeps(int keep, String... ids) throws IOException {
    repository.prune(keep);
    assertEquals(List.of(ids), repository.backups.ids());
  }

  @Test
  void oldBackupsAreDeletedWithTheChunksThatOnlyTheyNeed() throws IOException {
    String old = repository.firstChunk(repository.backUp("stock=1", "orders=same"));
    String second = repository.backUp("stock=2", "orders=same");
    String third = repository.backUp("stock=3", "orders=same");
    assertKeeps(2, second, third);
    assertFalse(repository.files.containsKey(old));
    assertEquals(List.of("2", "same"), repository.lines(second));
    assertEquals(5, repository.files.size());
  }

  @Test
  void theNewestBackupIsKeptAfterTheClockWasSetBack() throws IOException {
    repository.backUp("stock=1");
    repository.advance(Duration.ofDays(-365));
    assertKeeps(1, repository.backUp("stock=2"));
  }

  @Test
  void backupsOfSomeTablesDoNotReplaceThoseOfTheCluster() throws IOException {
    String cluster = repository.backUp("stock=1");
    repository.backUpTables("stock=2");
    assertKeeps(1, cluster, repository.backUpTables("stock=3"));
    assertKeeps(1, repository.backUp("stock=4"));
  }

  @Test
  void incompleteBackupsReplaceNoneAndAreReplacedByCompleteOnes() throws IOException {
    String first = repository.backUp("stock=1");
    assertKeeps(1, first, repository.backUp("stock~2"), repository.backUp("stock~"));
    assertKeeps(1, repository.backUp("stock=3"));
  }

  @Test
  void theLastBackupsOfADroppedTableAreKeptUntilItIsForgotten() throws IOException {
    repository.backUp("stock=1", "old=1");
    String last = repository.backUp("stock=2", "old=2");
    repository.backUp("stock=3");
    String newest = repository.backUp("stock=4");
    assertEquals(
        Map.of(last, "newer backups do not contain table old"),
        repository.prune(1).decision().reasons());
    assertKeeps(1, last, newest);
    repository.prune(
        repository.backups.storage(), new BackupRetentionPolicy.Policy(1, Set.of("old"), Set.of()));
    assertEquals(List.of(newest), repository.backups.ids());
  }

  @Test
  void anotherClusterReplacesNothingUntilTheFirstIsForgotten() throws IOException {
    String own = repository.backUp("stock=1");
    String other = repository.backUp(new ClusterLineage("other", "", List.of()), "stock=");
    assertKeeps(1, own, other);
    repository.prune(
        repository.backups.storage(), new BackupRetentionPolicy.Policy(1, Set.of(), Set.of("a")));
    assertEquals(List.of(other), repository.backups.ids());
  }

  @Test
  void aCopyWithTheIdOfItsOriginalIsForgottenOnlyByItsInstance() throws IOException {
    ClusterLineage copy = repository.restored(repository.backUp("stock=1"), "a");
    String original = repository.backUp("stock=2");
    repository.backUp(copy, "stock=test");
    BackupStorage storage = repository.backups.storage();
    BackupRetentionPolicy.Policy byUuid =
        new BackupRetentionPolicy.Policy(1, Set.of(), Set.of("a"));
    String remedy =
        assertThrows(BackupException.class, () -> repository.prune(storage, byUuid)).remedy();
    assertTrue(remedy.contains(copy.instance()), remedy);

    BackupRetentionPolicy.Policy byInstance =
        new BackupRetentionPolicy.Policy(1, Set.of(), Set.of(copy.instance()));
    repository.prune(storage, byInstance);
    assertEquals(List.of("2"), repository.lines(original));
    String later = repository.backUp("stock=3");
    repository.prune(storage, byInstance);
    assertEquals(List.of(later), repository.backups.ids());
  }

  @Test
  void anAmbiguousIdListsTheManifestsOfAClusterThatHasNoInstance() throws IOException {
    ClusterLineage original = new ClusterLineage("a", "", List.of());
    ClusterLineage successor = repository.restored(repository.backUp(original, "stock=1"), "a");
    String abandoned = repository.backUp(original, "stock=2");
    String chunk = repository.firstChunk(abandoned);
    String newest = repository.backUp(successor, "stock=3");
    BackupStorage storage = repository.backups.storage();
    BackupRetentionPolicy.Policy byUuid =
        new BackupRetentionPolicy.Policy(1, Set.of(), Set.of("a"));
    String remedy =
        assertThrows(BackupException.class, () -> repository.prune(storage, byUuid)).remedy();
    assertTrue(remedy.contains(RepositoryLayout.manifest(abandoned)), remedy);
    assertFalse(remedy.contains(newest), remedy);

    storage.delete(RepositoryLayout.manifest(abandoned));
    assertKeeps(1, newest);
    assertFalse(repository.files.containsKey(chunk));
  }

  @Test
  void aRestoredClusterReplacesOnlyBackupsUpToTheOneThatItWasRestoredFrom() throws IOException {
    ClusterLineage successor = repository.restored(repository.backUp("stock=1"), "b");
    assertKeeps(1, repository.backUp(successor, "stock=2"));
    ClusterLineage copy = repository.restored(repository.backups.ids().getLast(), "c");
    assertKeeps(1, repository.backUp(successor, "stock=3"), repository.backUp(copy, "stock=4"));
  }

  @Test
  void aRestoredClusterKeepsLaterBackupsOfItsAncestorAfterTheClockWasSetBack() throws IOException {
    String restored = repository.backUp("stock=1");
    repository.advance(Duration.ofDays(-365));
    String later = repository.backUp("stock=2");
    assertKeeps(1, later, repository.backUp(repository.restored(restored, "b"), "stock=1"));
  }

  @Test
  void aBackupFromAfterTheClockWasSetBackIsReplacedByTheClusterRestoredFromIt() throws IOException {
    String ahead = repository.backUp("stock=1");
    repository.advance(Duration.ofDays(-365));
    repository.backUp("stock=2");
    ClusterLineage successor = repository.restored(repository.backUp("stock=3"), "b");
    assertKeeps(1, ahead, repository.backUp(successor, "stock=3"));
  }

  @Test
  void aClusterRebuiltWithTheSameIdReplacesNothing() throws IOException {
    String lost = repository.backUp("stock=1");
    assertKeeps(1, lost, repository.backUp(new ClusterLineage("a", "2", List.of()), "stock="));
  }

  @Test
  void aClusterReplacesTheBackupsFromBeforeItHadAnInstance() throws IOException {
    repository.backUp(new ClusterLineage("a", "", List.of()), "stock=1");
    assertKeeps(1, repository.backUp("stock=2"));
  }

  @Test
  void aClusterRestoredFromAnIncompleteBackupReplacesNoneOfItsAncestors() throws IOException {
    String complete = repository.backUp("stock=1\n2");
    String partial = repository.backUp("stock~1");
    ClusterLineage successor = repository.restored(partial, "b");
    assertFalse(BackupWriter.history(repository.backups, successor, false).isEmpty());
    assertKeeps(1, complete, partial, repository.backUp(successor, "stock=1"));
  }

  @Test
  void aDamagedBackupReplacesNone() throws IOException {
    String good = repository.backUp("stock=1");
    String flipped = repository.backUp("stock=2");
    repository.flipBit(repository.firstChunk(flipped));
    String lacking = repository.backUp("stock=3");
    repository.files.remove(repository.firstChunk(lacking));
    assertEquals(2, repository.prune(1).decision().damaged().size());
    assertKeeps(1, good, flipped, lacking);
  }

  @Test
  void aFullRepositoryIsPrunedOnceItsOldManifestsHaveMadeRoomForALease() throws IOException {
    String old = repository.backUp("stock=1");
    String chunk = repository.firstChunk(old);
    String newest = repository.backUp("stock=2");
    repository.prune(
        fullWhile(() -> repository.files.containsKey(RepositoryLayout.manifest(old))),
        new BackupRetentionPolicy.Policy(1, Set.of(), Set.of()));
    assertEquals(List.of(newest), repository.backups.ids());
    assertFalse(repository.files.containsKey(chunk));
  }

  @Test
  void noChunkIsDeletedWhileTheLeaseCannotBeWritten() throws IOException {
    String chunk = repository.firstChunk(repository.backUp("stock=1"));
    repository.backUp("stock=2");
    BackupRetentionPolicy.Policy policy = new BackupRetentionPolicy.Policy(1, Set.of(), Set.of());
    String text =
        assertThrows(BackupException.class, () -> repository.prune(fullWhile(() -> true), policy))
            .text();
    assertTrue(text.contains("No space left"), text);
    assertTrue(repository.files.containsKey(chunk));
  }

  private BackupStorage fullWhile(BooleanSupplier isFull) {
    return repository.storage(
        (operation, _) -> {
          if (operation.equals("write") && isFull.getAsBoolean()) {
            throw new IOException("No space left on device");
          }
        });
  }

  @Test
  void nothingIsDeletedWhileAManifestIsUnreadable() throws IOException {
    repository.flipBit(RepositoryLayout.manifest(repository.backUp("stock=1")));
    repository.backUp("stock=2");
    repository.backUp("stock=3");
    Set<String> before = Set.copyOf(repository.files.keySet());
    assertThrows(BackupException.class, () -> repository.prune(1));
    assertEquals(before, repository.files.keySet());
  }

  @Test
  void theDeletionOfAManifestIsDurableBeforeItsChunksAreDeleted() throws IOException {
    repository.backUp("stock=1");
    repository.backUp("stock=2");
    List<String> steps = new ArrayList<>();
    BackupStorage storage =
        repository.storage(
            (operation, name) -> {
              if (operation.matches("delete|sync") && !name.startsWith(RepositoryLayout.LEASES)) {
                steps.add(operation + " " + name.substring(0, name.indexOf('/')));
              }
            });
    repository.prune(storage, new BackupRetentionPolicy.Policy(1, Set.of(), Set.of()));
    assertEquals(List.of("delete backups", "sync backups", "delete pieces"), steps);
  }
}

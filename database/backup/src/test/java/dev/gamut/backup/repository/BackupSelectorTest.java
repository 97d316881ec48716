package dev.gamut.backup.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.BackupSelector.Incomplete;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class BackupSelectorTest {
  private static final ClusterLineage OTHER = new ClusterLineage("other", "", List.of());

  private final TestRepository repository = new TestRepository();
  private final BackupSelector selector = selector(null, Incomplete.REJECT);

  private BackupSelector selector(@Nullable String id, Incomplete incomplete) {
    return new BackupSelector(repository.backups, id, incomplete);
  }

  @Test
  void theNewestBackupThatIsCompleteForTheRequestIsChosen() throws IOException {
    String complete = repository.backUp("stock=1", "orders=1");
    String partial = repository.backUp("stock~2", "orders=2");
    String ordersOnly = repository.backUpTables("orders=3");
    assertEquals(complete, selector.forCluster().id());
    assertEquals(ordersOnly, selector.forTables(List.of("orders"), null).id());
    Selection stock = selector.forTables(List.of("stock"), null);
    assertEquals(complete, stock.id());
    assertEquals(3, stock.skipped().size());
    assertFalse(stock.isExact());
    assertTrue(stock.skipped().getFirst().contains("n3 is down"), stock.toString());
    assertEquals(
        List.of(),
        selector(partial, Incomplete.REJECT).forTables(List.of("orders"), null).missing());
  }

  @Test
  void theChoiceIsMadeFromOutlinesAndReturnsTheWholeManifest() throws IOException {
    String id = repository.backUp("stock=1\n2", "orders~3", "carts~", "empty=");
    Manifest whole = repository.backups.read(id);
    Manifest outline = repository.backups.outlines().readable().getFirst().manifest();
    assertEquals(BackupText.fields(id, whole), BackupText.fields(id, outline));
    assertEquals(whole, selector(null, Incomplete.ALLOW).forCluster().manifest());
  }

  @Test
  void theHistoryOfAnOutageRetainsAtMostTwoCopiesOfEachTable() throws IOException {
    repository.backUp("stock=0", "orders=0");
    for (int i = 1; i <= 3; i++) {
      repository.backUp("stock=" + i, "orders~" + i);
    }
    List<Manifest> history =
        BackupWriter.history(repository.backups, TestRepository.CLUSTER, false);
    assertEquals(List.of(2L, 0L, 0L, 1L), history.stream().map(Manifest::items).toList());
    assertEquals(
        List.of(false, false, false, true), history.stream().map(Manifest::isComplete).toList());
  }

  @Test
  void anOutlineHasOneEntryForAllChangesOfATable() throws IOException {
    Manifest full = repository.backups.read(repository.backUp("stock=1"));
    Manifest.TableBackup table = full.tables().getFirst();
    var change = new BackupChangeTracking.Changes(full.chunks().iterator().next(), 2, 30);
    BackupChangeTracking tracking =
        new BackupChangeTracking(1, Map.of(), 0, List.of(change, change, change));
    Manifest whole = full.with(List.of(table.with(table.regions(), List.of(), tracking)));
    assertEquals(BackupText.fields("id", whole), BackupText.fields("id", whole.outline()));
    assertEquals(1, whole.outline().tables().getFirst().tracking().changes().size());
  }

  @Test
  void anIncompleteBackupNeedsConsent() throws IOException {
    String id = repository.backUp("stock~");
    assertThrows(BackupException.class, selector::forCluster);
    assertThrows(BackupException.class, selector(id, Incomplete.REJECT)::forCluster);
    assertEquals(
        List.of("table stock: n3 is down"),
        selector(null, Incomplete.AS_LAST_RESORT).forCluster().missing());
    String complete = repository.backUp("stock=1");
    String partial = repository.backUp("stock~2");
    assertEquals(complete, selector(null, Incomplete.AS_LAST_RESORT).forCluster().id());
    assertEquals(partial, selector(null, Incomplete.ALLOW).forCluster().id());
  }

  @Test
  void aBackupOfAnEmptyClusterDoesNotHideOneWithTables() throws IOException {
    String real = repository.backUp("stock=1");
    repository.backUp();
    repository.backUp(OTHER);
    assertEquals(real, selector.forCluster().id());
  }

  @Test
  void betweenUnrelatedClustersTheUserChoosesUnlessOneIsTheirOwn() throws IOException {
    String own = repository.backUp("stock=1");
    String other = repository.backUp(OTHER, "stock=");
    String remedy =
        String.valueOf(assertThrows(BackupException.class, selector::forCluster).remedy());
    assertTrue(remedy.contains(own) && remedy.contains(other), remedy);
    assertThrows(BackupException.class, () -> selector.forTables(List.of("stock"), null));
    assertEquals(own, selector.forTables(List.of("stock"), TestRepository.CLUSTER).id());
    assertEquals(own, selector(own, Incomplete.REJECT).forCluster().id());
  }

  @Test
  void aRestoredClusterContinuesTheLineageUnlessTheOriginalStillRuns() throws IOException {
    ClusterLineage successor = repository.restored(repository.backUp("stock=1"), "b");
    assertEquals(1, BackupWriter.history(repository.backups, successor, false).size());
    String newest = repository.backUp(successor, "stock=2");
    assertEquals(newest, selector.forCluster().id());
    repository.backUp("stock=3");
    assertThrows(BackupException.class, selector::forCluster);
  }

  @Test
  void aCopyOfAnEarlierStateDoesNotHideTheLaterBackupsOfTheOriginal() throws IOException {
    ClusterLineage copy = repository.restored(repository.backUp("stock=1"), "b");
    String original = repository.backUp("stock=2");
    String own = repository.backUp(copy, "stock=test");
    String remedy = assertThrows(BackupException.class, selector::forCluster).remedy();
    assertTrue(remedy.contains(original) && remedy.contains(own), remedy);
    assertThrows(BackupException.class, () -> selector.forTables(List.of("stock"), null));
    assertEquals(2, selector.forEachCluster().size());
    assertEquals(own, selector.forTables(List.of("stock"), copy).id());
    assertEquals(original, selector.forTables(List.of("stock"), TestRepository.CLUSTER).id());
  }

  @Test
  void aSourceSelectsTheHistoryOfOneCluster() throws IOException {
    String fork = repository.backUp("stock=1", "carts=1");
    ClusterLineage copy = repository.restored(fork, "b");
    String original = repository.backUp("stock=2", "carts=2", "orders=2");
    String own = repository.backUp(copy, "stock=test");
    String remedy = assertThrows(BackupException.class, selector::forCluster).remedy();
    assertTrue(remedy.contains("--source"), remedy);

    assertEquals(original, selector.withSource("1").forCluster().id());
    assertEquals(original, selector.withSource("a").forTables(List.of("stock"), copy).id());
    BackupSelector ofCopy = selector.withSource(copy.instance());
    assertEquals(own, ofCopy.forCluster().id());
    assertEquals(fork, ofCopy.forTables(List.of("carts"), TestRepository.CLUSTER).id());
    assertThrows(
        BackupException.class, () -> ofCopy.forTables(List.of("orders"), TestRepository.CLUSTER));
  }

  @Test
  void anIdOutsideTheHistoryOfTheSourceIsRejected() throws IOException {
    String fork = repository.backUp("stock=1");
    ClusterLineage copy = repository.restored(fork, "b");
    String later = repository.backUp("stock=2");
    repository.backUp(copy, "stock=test");
    assertEquals(fork, selector(fork, Incomplete.REJECT).withSource("b").forCluster().id());
    BackupException failure =
        assertThrows(
            BackupException.class, selector(later, Incomplete.REJECT).withSource("b")::forCluster);
    assertTrue(failure.text().contains("not in the history of cluster b"), failure.text());
  }

  @Test
  void anUnknownOrAmbiguousSourceListsTheClusters() throws IOException {
    repository.backUp("stock=1");
    repository.backUp(new ClusterLineage("a", "3", List.of()), "stock=");
    for (String name : List.of("a", "unknown")) {
      BackupException failure =
          assertThrows(BackupException.class, selector.withSource(name)::forCluster);
      assertTrue(failure.text().endsWith(" " + name), failure.text());
      String remedy = failure.remedy();
      assertTrue(remedy.contains("(instance 1)") && remedy.contains("(instance 3)"), remedy);
    }
  }

  @Test
  void aSourceDoesNotSkipADamagedManifest() throws IOException {
    repository.backUp("stock=1");
    repository.flipBit(RepositoryLayout.manifest(repository.backUp("stock=2")));
    assertThrows(BackupException.class, selector.withSource("1")::forCluster);
  }

  @Test
  void aTableThatOnlyACopyHasSavedIsRestoredToTheOriginalOnlyById() throws IOException {
    ClusterLineage copy = repository.restored(repository.backUp("stock=1"), "b");
    String id = repository.backUp(copy, "stock=1", "orders=test");
    List<String> orders = List.of("orders");
    String remedy =
        assertThrows(
                BackupException.class, () -> selector.forTables(orders, TestRepository.CLUSTER))
            .remedy();
    assertTrue(remedy.contains(id), remedy);
    assertEquals(
        id, selector(id, Incomplete.REJECT).forTables(orders, TestRepository.CLUSTER).id());
  }

  @Test
  void anUnrelatedClusterCannotAddABackupWithoutConsent() throws IOException {
    repository.backUp("stock=1");
    assertThrows(
        BackupException.class, () -> BackupWriter.history(repository.backups, OTHER, false));
    assertEquals(List.of(), BackupWriter.history(repository.backups, OTHER, true));
  }

  @Test
  void aClusterRebuiltWithTheSameIdIsUnrelatedUntilItIsRestored() throws IOException {
    String lost = repository.backUp("stock=1");
    ClusterLineage restored = repository.restored(lost, "a");
    assertEquals(1, BackupWriter.history(repository.backups, restored, false).size());
    ClusterLineage empty = new ClusterLineage("a", "", List.of());
    assertThrows(
        BackupException.class, () -> BackupWriter.history(repository.backups, empty, false));
    repository.backUp(new ClusterLineage("a", "3", List.of()), "stock=");
    assertThrows(BackupException.class, selector::forCluster);
  }

  @Test
  void aRebuiltClusterDoesNotPreferTheBackupsFromBeforeTheLostOneHadAnInstance()
      throws IOException {
    ClusterLineage withoutInstance = new ClusterLineage("a", "", List.of());
    List<String> orders = List.of("orders");
    String old = repository.backUp(withoutInstance, "orders=1");
    assertEquals(old, selector.forTables(orders, TestRepository.CLUSTER).id());
    String newest = repository.backUp("orders=2");
    for (ClusterLineage rebuilt :
        List.of(withoutInstance, new ClusterLineage("a", "3", List.of()))) {
      BackupException failure =
          assertThrows(BackupException.class, () -> selector.forTables(orders, rebuilt));
      assertTrue(failure.text().contains("not their instance"), failure.text());
      assertTrue(failure.remedy().contains(newest), failure.remedy());
      assertEquals(old, selector(old, Incomplete.REJECT).forTables(orders, rebuilt).id());
    }
    assertEquals(newest, selector.forTables(orders, TestRepository.CLUSTER).id());
  }

  /// The backup without an instance may be that of a rebuilt, nearly empty cluster.
  @Test
  void theUserChoosesWhileABackupWithoutAnInstanceFollowsThoseWithOne() throws IOException {
    repository.backUp("stock=1");
    repository.backUp(new ClusterLineage("a", "", List.of()), "stock=");
    assertThrows(BackupException.class, selector::forCluster);
    assertEquals(repository.backUp("stock=2"), selector.forCluster().id());
  }

  @Test
  void anUnreadableManifestHidesOnlyItsOwnBackup() throws IOException {
    String old = RepositoryLayout.manifest(repository.backUp("stock=1"));
    String newest = repository.backUp("stock=2");
    BackupStorage storage =
        repository.storage(
            (_, name) -> {
              if (name.equals(old)) {
                throw new IOException("Input/output error");
              }
            });
    assertEquals(
        newest,
        new BackupSelector(new BackupManifestStore(storage), null, Incomplete.REJECT)
            .forCluster()
            .id());
    BackupRetentionPolicy.Policy policy = new BackupRetentionPolicy.Policy(1, Set.of(), Set.of());
    assertThrows(BackupException.class, () -> repository.prune(storage, policy));
  }

  @Test
  void aDamagedManifestIsNotSkippedSilently() throws IOException {
    String first = repository.backUp("stock=1");
    repository.flipBit(RepositoryLayout.manifest(repository.backUp("stock=2")));
    assertThrows(BackupException.class, selector::forCluster);
    assertEquals(first, selector(first, Incomplete.REJECT).forCluster().id());
    assertEquals(repository.backUp("stock=3"), selector.forCluster().id());
  }
}

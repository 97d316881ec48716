package dev.gamut.backup.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RepositoryLeaseTest {
  private static final BackupRetentionPolicy.Policy KEEP_ONE =
      new BackupRetentionPolicy.Policy(1, Set.of(), Set.of());
  private static final Duration ALMOST = RepositoryLease.DURATION.minusSeconds(1);

  private final TestRepository repository = new TestRepository();
  private final BackupStorage storage = repository.backups.storage();

  @Test
  void pruneIsRefusedUntilTheLeaseOfAnotherCommandExpires() throws IOException {
    repository.backUp("stock=1");
    repository.backUp("stock=2");
    try (RepositoryLease backup = RepositoryLease.forBackup(storage, repository.clock)) {
      repository.advance(ALMOST);
      backup.renew();
      repository.advance(ALMOST);
      assertEquals(
          BackupException.Kind.REFUSED,
          assertThrows(BackupException.class, () -> repository.prune(1)).kind());
      assertEquals(2, repository.backups.ids().size());
      repository.advance(Duration.ofSeconds(1));
      assertEquals(1, repository.prune(1).decision().removed().size());
      assertEquals(List.of(), storage.list(RepositoryLayout.LEASES));
    }
  }

  @Test
  void aLeaseThatHasExpiredCannotBeRegained() throws IOException {
    try (RepositoryLease lease = RepositoryLease.forPrune(storage, repository.clock)) {
      repository.advance(RepositoryLease.DURATION);
      lease.renew();
      assertThrows(BackupException.class, lease::requireHeld);
    }
  }

  @Test
  void aPausedPruneStopsDeletingWhenItHasLostItsLease() throws IOException {
    repository.backUp("a=1", "b=2", "c=3");
    repository.backUp("a=4", "b=4", "c=4");
    BackupStorage pausing =
        repository.storage(
            (operation, name) -> {
              if (operation.equals("delete") && name.startsWith(RepositoryLayout.CHUNKS)) {
                repository.advance(RepositoryLease.DURATION);
              }
            });
    assertEquals(
        BackupException.Kind.UNAVAILABLE,
        assertThrows(BackupException.class, () -> repository.prune(pausing, KEEP_ONE)).kind());
    assertEquals(3, storage.list(RepositoryLayout.CHUNKS).size());
  }
}

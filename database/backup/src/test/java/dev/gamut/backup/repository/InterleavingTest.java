package dev.gamut.backup.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.RandomSource;
import dev.gamut.testing.Cases;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs backups and `prune --keep 1` concurrently, one storage operation at a time. The backups
/// need the very chunks that the prunes delete, and every pause outlasts a lease.
@Tag("randomized")
final class InterleavingTest {
  private static final BackupRetentionPolicy.Policy KEEP_ONE =
      new BackupRetentionPolicy.Policy(1, Set.of(), Set.of());
  private static final int SEEDS = Integer.getInteger("seeds", Cases.count(600));

  @Test
  void aPruneDoesNotCountOnABackupThatCanStillBeWithdrawn() throws Exception {
    Scene scene = new Scene("");
    Command backup = scene.backup();
    Command first = scene.prune();
    backup.runUntil(at("write", RepositoryLayout.MANIFESTS));
    first.runUntil(at("sync", RepositoryLayout.MANIFESTS));
    backup.runUntil(at("list", RepositoryLayout.LEASES));
    scene.prune().finish();
    first.runUntil(at("list", RepositoryLayout.LEASES));
    backup.finish();
    first.finish();
  }

  @Test
  void aPruneSeesWhatWasCondemnedBeforeABackupWasAdded() throws Exception {
    Scene scene = new Scene("");
    Command backup = scene.backup();
    Command first = scene.prune();
    Command second = scene.prune();
    backup.runUntil(at("write", RepositoryLayout.MANIFESTS));
    second.runUntil(at("list", RepositoryLayout.MANIFESTS));
    first.runUntil(at("delete", RepositoryLayout.CHUNKS));
    backup.runUntil(at("list", RepositoryLayout.LEASES));
    second.finish();
    first.finish();
    backup.finish();
  }

  @Test
  void aDelayedRemovalOfAnExpiredLeaseDoesNotHideWhatItCondemnsLater() throws Exception {
    Scene scene = new Scene("");
    Command backup = scene.backup();
    Command first = scene.prune();
    Command second = scene.prune();
    first.runUntil(at("sync", RepositoryLayout.MANIFESTS));
    second.runUntil(at("delete", RepositoryLayout.LEASES + "prune-" + scene.onlyLease()));
    first.runUntil(at("delete", RepositoryLayout.CHUNKS));
    second.finish();
    backup.finish();
    first.finish();
  }

  @Test
  void noInterleavingLosesTheLastGoodBackup() throws Exception {
    int committed = 0;
    int rejected = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      RandomSource random = RandomSource.seeded(seed);
      Scene scene = new Scene("seed " + seed);
      List<Command> backups = new ArrayList<>();
      for (int count = 1 + random.below(2); count > 0; count--) {
        backups.add(scene.backup());
      }
      List<Command> running = new ArrayList<>(backups);
      for (int count = 2 + random.below(2); count > 0; count--) {
        running.add(scene.prune());
      }
      boolean hasCrashed = interleave(running, random);
      if (!hasCrashed) {
        for (String id : scene.repository.backups.ids()) {
          assertTrue(scene.isGood(id), "seed " + seed + ": " + id + " is damaged");
        }
      }
      committed += (int) backups.stream().filter(each -> each.hasSucceeded).count();
      rejected += hasCrashed || backups.getFirst().hasSucceeded ? 0 : 1;
    }
    assertTrue(committed > rejected && rejected > 0, committed + " and " + rejected + " rejected");
  }

  /// Pauses mostly next to a write or deletion. Returns whether a command has crashed.
  private static boolean interleave(List<Command> running, RandomSource random) throws Exception {
    boolean hasCrashed = false;
    while (!running.isEmpty()) {
      Command command = running.get(random.below(running.size()));
      command.runUntil(
          (operation, _) -> random.chance(isChange(operation) || command.hasChanged ? 0.25 : 0.03));
      if (!command.isDone && random.chance(0.02)) {
        hasCrashed = true;
        command.hasCrashed = true;
        command.finish();
      }
      running.removeIf(each -> each.isDone);
    }
    return hasCrashed;
  }

  private static boolean isChange(String operation) {
    return operation.equals("write") || operation.equals("delete");
  }

  private static BiPredicate<String, String> at(String operation, String prefix) {
    return (each, name) -> each.equals(operation) && name.startsWith(prefix);
  }

  private static final class Scene {
    final TestRepository repository = new TestRepository();
    private final String label;

    /// The newest backup that was reported as successful.
    private String acknowledged;

    Scene(String label) throws IOException {
      this.label = label;
      repository.backUp("stock=1", "orders=2");
      acknowledged = repository.backUp("stock=3", "orders=4");
    }

    Command backup() {
      return new Command(
          this,
          storage -> {
            String id =
                repository.backUp(storage, TestRepository.CLUSTER, true, "stock=1", "orders=2");
            acknowledged = id.compareTo(acknowledged) > 0 ? id : acknowledged;
          });
    }

    /// Its clock stands still, so it does not notice that its lease has expired.
    Command prune() {
      InstantSource stopped = InstantSource.fixed(repository.clock.instant());
      return new Command(
          this,
          storage ->
              new PruneRun(new BackupManifestStore(storage), KEEP_ONE, _ -> {}).run(stopped));
    }

    /// Returns the UUID in the name of the only lease.
    String onlyLease() throws IOException {
      List<BackupStorage.Stored> leases =
          repository.backups.storage().list(RepositoryLayout.LEASES);
      assertEquals(1, leases.size());
      return leases.getFirst().name().split("-", 2)[1];
    }

    boolean isGood(String id) throws IOException {
      return repository.backups.read(id).chunks().stream()
          .allMatch(chunk -> repository.files.containsKey(chunk.file()));
    }

    void requireGoodBackup() throws IOException {
      boolean hasOne = false;
      for (String id : repository.backups.ids()) {
        hasOne = hasOne || (id.compareTo(acknowledged) >= 0 && isGood(id));
      }
      assertTrue(hasOne, label + ": nothing replaces " + acknowledged);
    }
  }

  private interface Body {
    void run(BackupStorage storage) throws IOException;
  }

  /// A command that runs only while the test waits for it.
  private static final class Command {
    private final Scene scene;
    private final Semaphore turn = new Semaphore(0);
    private final Semaphore paused = new Semaphore(0);
    private final FutureTask<Boolean> task;
    private BiPredicate<String, String> pausesAt = (_, _) -> false;
    private String lease = "";
    private boolean hasDeleted;
    boolean hasChanged;
    boolean hasCrashed;
    boolean hasSucceeded;
    boolean isDone;

    Command(Scene scene, Body body) {
      this.scene = scene;
      this.task = new FutureTask<>(() -> run(body));
      Thread.ofVirtual().start(task);
    }

    private boolean run(Body body) throws IOException {
      turn.acquireUninterruptibly();
      try {
        body.run(scene.repository.storage(this::before));
        hasSucceeded = true;
      } catch (BackupException _) {
        // A command may give way to another.
      } catch (IOException e) {
        if (!hasCrashed) {
          throw e;
        }
      } finally {
        isDone = true;
        paused.release();
      }
      return hasSucceeded;
    }

    private void before(String operation, String name) throws IOException {
      if (hasDeleted) {
        scene.requireGoodBackup();
      }
      if (pausesAt.test(operation, name)) {
        paused.release();
        turn.acquireUninterruptibly();
        renewLease();
      }
      if (hasCrashed) {
        throw new IOException("the process has crashed");
      }
      hasChanged = isChange(operation);
      lease = at("write", RepositoryLayout.LEASES).test(operation, name) ? name : lease;
      hasDeleted = operation.equals("delete") && !name.startsWith(RepositoryLayout.LEASES);
    }

    /// Stands in for the renewal thread, which wakes up with the command.
    private void renewLease() throws IOException {
      byte[] bytes = scene.repository.files.get(lease);
      if (bytes != null) {
        scene.repository.backups.storage().write(lease, bytes);
      }
    }

    /// Runs the command until it is about to start a matching operation, or ends.
    void runUntil(BiPredicate<String, String> operation)
        throws IOException, InterruptedException, ExecutionException {
      if (isDone) {
        return;
      }
      pausesAt = operation;
      turn.release();
      paused.acquire();
      if (isDone) {
        task.get();
      }
      scene.requireGoodBackup();
      scene.repository.advance(RepositoryLease.DURATION);
    }

    void finish() throws IOException, InterruptedException, ExecutionException {
      runUntil((_, _) -> false);
    }
  }
}

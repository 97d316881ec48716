package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.BackupProgressListener;
import dev.gamut.backup.repository.BackupChunkReader;
import dev.gamut.backup.repository.ChunkCompression;
import dev.gamut.backup.repository.ChunkWriter;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.restore.RestoreCalls;
import dev.gamut.backup.restore.RestoreRun;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.DirectoryBackupStorage;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.jobs.migration.StagedTable;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.RestoredTableSwap;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RestoreStep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores a leaderless table through a client that reaches both sides of a network partition.
final class RestoreDuringSnapshotTest {
  private static final NodeId ISOLATED = new NodeId(1);

  private final ThreeSites sites = new ThreeSites();

  @Test
  void theIsolatedReplicaIsExcludedAndLaterRebuilt(@TempDir Path directory) throws Exception {
    NetworkPartition cut = sites.cutFromPeers(ISOLATED);
    sites.world.runFor(10 * SECOND);
    try (BackupStorage storage =
        DirectoryBackupStorage.open(directory, BackupStorage.Access.BACKUP)) {
      Command command = new Command(sites.clientNear(ISOLATED));
      var tables = Map.of("t", saveTable(storage));
      var run =
          new RestoreRun(
              new RestoreCalls(command), new BackupChunkReader(storage), "b", tables, command);
      run.prepare();
      run.publish(false);
      run.finish();
    }
    assertEquals("saved", sites.read("t", "k"));

    sites.heal(cut);
    SimulatedApplicationClient local = sites.clientOf(ISOLATED);
    var _ = sites.isolate(ISOLATED, local);
    Call get = new Call.Get("t", Key.of("k"), new ReadTerms(Level.eventual(), false, 5 * SECOND));
    assertNotNull(ThreeSites.expect(Reply.Read.class, local, get).item());
  }

  @Test
  void aChangeThatNeedsForceIsNotRetried() throws Exception {
    RestoreCalls calls = new RestoreCalls(new Command(sites.clientNear(ISOLATED)));
    calls.change(new CatalogChange.CreateTable(TableSpec.local("t").withPartitions(3).forNodes(3)));
    sites.world.runFor(5 * SECOND);
    var _ = sites.cutFromPeers(ISOLATED);
    sites.world.runFor(10 * SECOND);
    long startNanos = sites.world.nowNanos();

    String error =
        assertThrows(BackupException.class, () -> calls.change(new CatalogChange.DropTable("t")))
            .toString();
    assertTrue(error.contains("--force"), error);
    assertTrue(sites.world.nowNanos() - startNanos < 10 * SECOND);
  }

  @Test
  void aRepeatedSwapOrUndoIsNotInForceWhileASiteServesThePreviousTable() throws Exception {
    SimulatedApplicationClient client = sites.clientNear(new NodeId(2));
    RestoreCalls calls = new RestoreCalls(new Command(client));
    TableSpec spec = TableSpec.multiLeader("t").withPartitions(1).withReplicas(1);
    calls.change(new CatalogChange.CreateTable(spec));
    calls.take(new RestoreStep.Stage(spec, null, "b/t"));
    Table staged = Objects.requireNonNull(TableRestore.stagedFor(calls.catalog(), "t"));
    var _ =
        calls
            .client()
            .askAll(new StagedTable(staged, 64, 3 * SECOND).open(staged.partitions().getFirst()));

    assertRepeatNeedsAllSites(client, new RestoreStep.Swap(List.of(staged.id())));
    calls.take(new RestoreStep.End(List.of(staged.id())));
    long number = RestoredTableSwap.all(calls.catalog()).toList().getLast().number();
    assertRepeatNeedsAllSites(client, new RestoreStep.Undo(number, List.of("t")));
  }

  /// Force leaves the same state as a network partition that starts just before the commit.
  private void assertRepeatNeedsAllSites(SimulatedApplicationClient client, RestoreStep step) {
    CatalogChange change = new CatalogChange.OfRestore(step);
    NetworkPartition cut = sites.isolate(ISOLATED);
    var _ =
        ThreeSites.expect(Reply.Confirmed.class, client, new AdminCall(change, true, 30 * SECOND));

    Call repeat = new AdminCall(change, false, 30 * SECOND);
    assertFalse(ThreeSites.expect(Reply.Confirmed.class, client, repeat).isInForce());
    sites.heal(cut);
    assertTrue(ThreeSites.expect(Reply.Confirmed.class, client, repeat).isInForce());
  }

  private static Manifest.TableBackup saveTable(BackupStorage storage) throws IOException {
    byte[] line = "{\"key\":\"k\",\"value\":\"saved\",\"version\":\"1-2-3\"}\n".getBytes(UTF_8);
    Manifest.Chunk chunk =
        new ChunkWriter(storage, ChunkWriter.Verify.size, Set.of(), List.of())
            .write(ChunkCompression.fast(line));
    var region =
        new Manifest.Region("0", BackupStorage.sha256(line), 1, line.length, List.of(chunk));
    TableSpec spec = TableSpec.leaderless("t").withPartitions(2).forNodes(3);
    return new Manifest.TableBackup(
        spec, List.of(), List.of(region), List.of(), null, new Manifest.SavedFences(0, Map.of()));
  }

  private record Command(SimulatedApplicationClient client)
      implements ClusterClient, BackupProgressListener {
    @Override
    public Reply ask(Call call) {
      return client.await(call);
    }

    @Override
    public CompletableFuture<Reply> submit(Call call) {
      return CompletableFuture.completedFuture(ask(call));
    }

    /// The restore also waits this long for the isolated node, in real time.
    @Override
    public long timeoutNanos() {
      return 3 * SECOND;
    }

    @Override
    public RuntimeException failure(Reply reply) {
      return BackupException.of(reply);
    }

    @Override
    public void progress(String line) {}

    @Override
    public void progressInPlace(String line) {}

    @Override
    public void endProgress() {}
  }
}

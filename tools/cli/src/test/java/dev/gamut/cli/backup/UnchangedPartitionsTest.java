package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupPlatform;
import dev.gamut.backup.read.BackupRun;
import dev.gamut.backup.read.IncrementalTableBackup;
import dev.gamut.backup.repository.BackedUpPartitions;
import dev.gamut.backup.repository.BackupChunkReader;
import dev.gamut.backup.repository.ChunkWriter;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.ManifestCodec;
import dev.gamut.backup.repository.TestRepository;
import dev.gamut.base.Bytes;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.Run;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.TestNode;
import dev.gamut.client.Table;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// A backup skips only the partitions whose items it would read exactly as they were saved.
final class UnchangedPartitionsTest {
  private static final int ITEMS = 20;

  private final TestNode node = new TestNode();
  private final TestRepository repository = new TestRepository();
  private final List<Manifest> history = new ArrayList<>();
  private long itemsRead;

  @AfterEach
  void close() {
    node.close();
  }

  private Table fill(TableSpec spec) {
    Table table = node.client().openTable(spec);
    IntStream.range(0, ITEMS).forEach(i -> table.put("k" + i, "first"));
    return table;
  }

  private Manifest backUp(List<Manifest> earlier) throws IOException, InterruptedException {
    ConnectionOptions connection =
        CommandLine.populateCommand(new ConnectionOptions(), "--server", node.address());
    ChunkWriter chunks =
        new ChunkWriter(
            repository.backups.storage(), ChunkWriter.Verify.checksum, Set.of(), earlier);
    try (TcpClient client = connection.open()) {
      BackupRun run =
          new BackupRun(
              connection.calls(client),
              BackupPlatform.SYSTEM,
              chunks,
              new IncrementalTableBackup(chunks, List.of(), ChunkWriter.Verify.size),
              () -> 0);
      byte[] encoded = ManifestCodec.encode(run.run(List.of(), _ -> {}));
      itemsRead = run.items();
      return ManifestCodec.decode(ManifestCodec.id(0, encoded), encoded);
    }
  }

  private List<String> lines(Manifest manifest) throws IOException {
    List<String> lines = new ArrayList<>();
    for (Manifest.TableBackup table : manifest.tables()) {
      for (Manifest.Region region : table.regions()) {
        lines.addAll(new BackupChunkReader(repository.backups.storage()).lines(region));
      }
    }
    return lines;
  }

  /// Takes the next backup, compares it with one that reads everything, and returns how many items
  /// it has read.
  private long next() throws IOException, InterruptedException {
    history.addFirst(backUp(history));
    long read = itemsRead;
    List<String> saved = lines(history.getFirst());
    assertEquals(lines(backUp(List.of())), saved);
    return read;
  }

  private void run(String command) {
    Run run = node.run(command.split(" "));
    assertEquals(0, run.exit(), run.err());
  }

  @Test
  void onlyChangedAndLeaderlessPartitionsAreReadAgain() throws Exception {
    List<Bytes> splits = List.of(Bytes.utf8("k9"));
    List<Table> tables =
        List.of(
            fill(TableSpec.consensus("a").byRange().cutAt(splits)),
            fill(TableSpec.singleLeader("b").byRange().cutAt(splits)),
            fill(TableSpec.local("c").byRange().cutAt(splits)));
    fill(TableSpec.leaderless("d").withPartitions(1));
    assertEquals(4 * ITEMS, next());
    assertEquals(ITEMS, next());
    tables.forEach(table -> table.put("k9", "second"));
    assertEquals(ITEMS + 3, next());
    tables.forEach(table -> table.delete("k1"));
    assertEquals(ITEMS + 3 * (ITEMS - 2), next());
  }

  @Test
  void aPartitionWithADamagedChunkIsReadAgain() throws Exception {
    fill(TableSpec.local("t").withPartitions(1));
    assertEquals(ITEMS, next());
    repository.flipBit(history.getFirst().chunks().iterator().next().file());
    assertEquals(ITEMS, next());
    assertEquals(0, next());
  }

  @Test
  @Tag("slow")
  void aTableIsReadAgainAfterAChangeOfItsTtlOrAConversion() throws Exception {
    fill(TableSpec.consensus("t").withPartitions(1));
    assertEquals(ITEMS, next());
    run("table alter t --ttl 1d");
    assertEquals(ITEMS, next());
    run("table alter t --partitions 2 --force");
    assertEquals(ITEMS, next());
  }

  /// The cluster stands in for one whose disks were restored: it has the same partition, the same
  /// log position and other values.
  @Test
  void anEqualLogPositionInAnotherHistoryIsNotTrusted() throws Exception {
    for (String value : List.of("lost", "written instead")) {
      UnchangedPartitionsTest other = new UnchangedPartitionsTest();
      try {
        other.node.client().openTable(TableSpec.local("t").withPartitions(1)).put("k", value);
        other.repository.files.putAll(repository.files);
        history.add(other.backUp(history));
        repository.files.putAll(other.repository.files);
        assertEquals(1, other.itemsRead, "items read");
      } finally {
        other.close();
      }
    }
  }

  @Test
  void aSavedPartitionIsValidUntilItsFirstItemExpires() throws Exception {
    TableSpec spec = TableSpec.local("t").withPartitions(1);
    fill(spec);
    run("put t k3 later --ttl 2h");
    run("put t k5 soon --ttl 1h");
    assertEquals(ITEMS, next());
    Manifest.Validity saved =
        history.getFirst().tables().getFirst().partitions().getFirst().validity();
    assertEquals(3_600_000, (double) (saved.untilMillis() - saved.fromMillis()), 600_000);
    BackedUpPartitions known = new BackedUpPartitions(history);
    LongPredicate isReused =
        millis -> known.find(spec, new ClusterSnapshot.Contents(saved.state(), millis)) != null;
    assertTrue(isReused.test(saved.untilMillis() - 1));
    assertFalse(isReused.test(saved.untilMillis()), "an item has expired");
    assertFalse(isReused.test(saved.fromMillis() - 1), "the clock was set back");
  }
}

package dev.gamut.backup.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.Manifest.Chunk;
import dev.gamut.backup.repository.Manifest.Migration;
import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.backup.repository.Manifest.SavedFences;
import dev.gamut.backup.repository.Manifest.SavedFlag;
import dev.gamut.backup.repository.Manifest.SavedIndex;
import dev.gamut.backup.repository.Manifest.SavedIndex.Synchronous;
import dev.gamut.backup.repository.Manifest.SavedPartition;
import dev.gamut.backup.repository.Manifest.SavedUser;
import dev.gamut.backup.repository.Manifest.Status;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.repository.Manifest.Validity;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.backup.storage.RepositorySecret;
import dev.gamut.base.Bytes;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ManifestCodecTest {
  /// Written by release 0.4.0. Only the chunks of the table `converted` are included.
  private static final String FORMAT_1 = "src/test/resources/backup/format-1";

  private static final Path FORMAT_2 = Path.of("src/test/resources/backup/format-2.json");

  private static TableSpec spec(String name) {
    return TableSpec.consensus(name).forNodes(3);
  }

  private static Manifest sample() {
    List<Chunk> chunks = List.of(new Chunk("ab".repeat(32), 120), new Chunk("cd".repeat(32), 41));
    List<Region> regions = List.of(new Region("00ff00ff00ff00ff", "ef".repeat(32), 2, 90, chunks));
    List<String> down = List.of("n3 is unreachable");
    return new Manifest(
        new ClusterLineage(
            "second",
            "0123456789abcdef",
            List.of(
                new ClusterLineage.Ancestor(
                    "first", "", "2023-11-14T22-13-20.000Z-0123456789ab", 1_700_000_000_000L))),
        "0.5.0",
        1_800_000_000_123L,
        true,
        new Manifest.Numbers(7, 19),
        List.of("the users: permission denied"),
        List.of(
            new TableBackup(
                spec("orders"),
                List.of(new SavedIndex("by-city", List.of("city"), true)),
                regions,
                List.of(new SavedPartition(new Validity("7-1f", 1_800, Long.MAX_VALUE), 0, 1)),
                List.of(),
                new Migration(TableSpec.local("orders").forNodes(3), 1_750_000_000_000L),
                new SavedFences(5, Map.of("mailer", Long.MAX_VALUE, "billing", 17L)),
                BackupChangeTracking.NONE),
            new TableBackup(spec("stock"), List.of(), regions, down, null, SavedFences.NONE),
            new TableBackup(spec("thumbs"), List.of(), List.of(), down, null, SavedFences.NONE)),
        List.of(new SavedFlag("sale", 5_000, "{\"percent\":10}")),
        List.of(new SavedUser("shop", "12".repeat(32), Map.of("orders", "WRITE"))));
  }

  private static Manifest decode(String json) {
    byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
    return ManifestCodec.decode(ManifestCodec.id(0, bytes), bytes);
  }

  private static List<Status> statuses(Manifest manifest) {
    return manifest.tables().stream().map(TableBackup::status).toList();
  }

  @Test
  void format2IsWrittenAndReadAsInItsSample() throws IOException {
    String golden = Files.readString(FORMAT_2).strip();
    assertEquals(golden, new String(ManifestCodec.encode(sample()), StandardCharsets.UTF_8));
    assertEquals(sample(), decode(golden));
    assertEquals(List.of(Status.COMPLETE, Status.PARTIAL, Status.MISSING), statuses(sample()));
  }

  @Test
  void format3IsWrittenAndReadAsInItsSample() throws IOException {
    TableBackup orders = sample().tables().getFirst();
    BackupChangeTracking tracking =
        new BackupChangeTracking(
            7,
            Map.of("p1", Bytes.utf8("position")),
            1_799_000_000_000L,
            List.of(new BackupChangeTracking.Changes(new Chunk("34".repeat(32), 77), 3, 150)));
    Manifest manifest =
        sample()
            .with(List.of(orders.with(orders.regions(), List.of(), tracking)))
            .with(
                new Manifest.ArchiveLink(
                    "2027-01-15T07-59-55.000Z-0123456789ab", Map.of(7, 1_800_000_000_100L)));

    String golden = Files.readString(Path.of("src/test/resources/backup/format-3.json")).strip();
    assertEquals(golden, new String(ManifestCodec.encode(manifest), StandardCharsets.UTF_8));
    assertEquals(manifest, decode(golden));
  }

  @Test
  void format4IsWrittenAndReadAsInItsSample() throws IOException {
    List<SavedIndex> indexes =
        List.of(
            new SavedIndex("by-city", List.of("city"), true),
            new SavedIndex("by-day", List.of("day"), true, new Synchronous(false, false)),
            new SavedIndex("by-seat", List.of("row", "seat"), true, new Synchronous(true, true)));
    Manifest manifest = sample().with(List.of(sample().tables().getFirst().withIndexes(indexes)));

    String golden = Files.readString(Path.of("src/test/resources/backup/format-4.json")).strip();
    assertEquals(golden, new String(ManifestCodec.encode(manifest), StandardCharsets.UTF_8));
    assertEquals(manifest, decode(golden));
  }

  @Test
  void anIndexThatAnOlderCommandSavedAsATableIsRestoredAsAnIndex() {
    var index =
        new SynchronousIndex(IndexSpec.global("by-sku", "sku"), true, SynchronousIndex.State.READY);
    TableSpec spec =
        index.recordIn(
            new TableSpec(
                "stock.by-sku", StrategyKind.CONSENSUS, PartitionBy.HASH, 1, 3, List.of()));
    TableBackup stock = sample().tables().get(1);
    var rows = new TableBackup(spec, List.of(), List.of(), List.of(), null, SavedFences.NONE);
    byte[] encoded = ManifestCodec.encode(sample().with(List.of(stock, rows)));

    assertEquals(
        List.of(stock.withIndexes(List.of(SavedIndex.of(index, true)))),
        decode(new String(encoded, StandardCharsets.UTF_8)).restorableTables());
  }

  /// The sample has key file, encryption and restore point format 1.
  @Test
  void anEncryptedArchiveCanBeRead() throws IOException {
    RepositorySecret secret = RepositorySecret.ofText("sample passphrase", "the sample");
    BackupManifestStore backups =
        BackupManifestStore.open(
            "src/test/resources/backup/archive-1", BackupStorage.Access.READ, secret, _ -> {});
    try (BackupTableReader saved = new BackupTableReader(backups, null, null)) {
      BackupSelector.Selection point = saved.select(List.of("t"));
      List<String> keys = new ArrayList<>();
      saved.read(point, "t", item -> keys.add(item.key().partitionKey().toUtf8()));
      assertTrue(point.isPoint());
      assertEquals(Set.of("kept", "added"), Set.copyOf(keys));
    }
  }

  @Test
  void aRepositoryOfFormat1CanBeRead() throws IOException {
    try (BackupTableReader saved =
        new BackupTableReader(
            BackupManifestStore.open(FORMAT_1, BackupStorage.Access.READ, null, _ -> {}),
            null,
            null)) {
      BackupSelector.Selection backup = saved.select(List.of("converted"));
      AtomicInteger items = new AtomicInteger();
      saved.read(backup, "converted", _ -> items.incrementAndGet());
      assertEquals(114, items.get());
      assertEquals(List.of(), backup.missing());
    }
  }

  /// Returns the tables that are incomplete in the format 1 sample after a change of its text.
  private static List<String> incomplete(String text, String replacement) throws IOException {
    String id = "2026-12-26T04-10-42.937Z-68204255740f";
    String json = Files.readString(Path.of(FORMAT_1, RepositoryLayout.manifest(id)));
    Manifest manifest = decode(json.replace(text, replacement));
    assertFalse(manifest.isComplete());
    return manifest.tables().stream()
        .filter(table -> !table.isComplete())
        .map(TableBackup::name)
        .toList();
  }

  private static List<String> incomplete(String message) throws IOException {
    return incomplete("\"missing\":[]", "\"missing\":[\"" + message + "\"]");
  }

  @Test
  void aMessageOfFormat1CountsAgainstTheTableThatItNames() throws IOException {
    for (String message :
        List.of(
            "table carts: p1 has no majority, because n2, n3 does not answer",
            "table carts, or a part of it: timed out",
            "what only site us has of table carts, which does not answer",
            "1 of 2 partitions of carts cannot be read: p1 on n3, which does not answer")) {
      assertEquals(List.of("carts"), incomplete(message), message);
    }
    assertEquals(List.of(), incomplete("the users: permission denied"));
  }

  @Test
  void anyOtherMessageOfFormat1CountsAgainstAllTables() throws IOException {
    assertEquals(8, incomplete("something else").size());
    assertEquals(8, incomplete("table unknown: timed out").size());
  }

  @Test
  void aFormat1BackupOfAnUnfinishedRestoreIsIncomplete() throws IOException {
    String flag = "{\"name\":\"gamut.restore\",\"share\":10000,\"value\":\"1\"}";
    assertEquals(8, incomplete("\"flags\":[]", "\"flags\":[" + flag + "]").size());
  }

  @Test
  void anUnknownFormatNamesTheReleaseThatWroteIt() {
    BackupException failure =
        assertThrows(BackupException.class, () -> decode("{\"format\":5,\"release\":\"0.9.0\"}"));
    assertTrue(String.valueOf(failure.remedy()).contains("0.9.0"));
  }

  @Test
  void aPartitionCannotReferToMissingRegions() throws IOException {
    String json = Files.readString(FORMAT_2).replace("\"end\":1", "\"end\":2");
    assertThrows(BackupException.class, () -> decode(json));
  }

  @Test
  void aChunkNameCannotLeaveTheRepository() throws IOException {
    String json = Files.readString(FORMAT_2).replace("ab".repeat(32), "../../secret");
    assertThrows(BackupException.class, () -> decode(json));
  }

  @Test
  void aLineageKeepsItsIdThroughAnyNumberOfRestores() throws IOException {
    TestRepository repository = new TestRepository();
    ClusterLineage lineage = TestRepository.CLUSTER;
    for (int i = 0; i < 30; i++) {
      lineage = repository.restored(repository.backUp(lineage), new UUID(0, i).toString());
    }
    assertEquals(TestRepository.CLUSTER.id(), lineage.id());
  }
}

package dev.gamut.backup.repository;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.Manifest.Chunk;
import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

final class ChunkWriterTest {
  private static final String LINES =
      IntStream.range(0, 100).mapToObj(i -> "item " + i + "\n").collect(Collectors.joining());

  /// Something that happens to a stored file.
  private interface Damage {
    void to(TestRepository repository, String file) throws IOException;
  }

  private static final List<Damage> DAMAGES =
      List.of(
          TestRepository::flipBit,
          (repository, file) -> repository.files.put(file, new byte[0]),
          (repository, file) -> repository.files.remove(file));

  private final TestRepository repository = new TestRepository();

  @Test
  void theNextBackupRepairsADamagedChunk() throws IOException {
    for (Damage damage : DAMAGES) {
      String before = repository.backUp("stock=1");
      damage.to(repository, repository.firstChunk(before));
      assertThrows(BackupException.class, () -> repository.lines(before));
      assertEquals(List.of("1"), repository.lines(repository.backUp("stock=1")));
      assertEquals(List.of("1"), repository.lines(before));
    }
  }

  @Test
  void theNextBackupRepairsAChunkOfAnEarlierRelease() throws IOException {
    ByteArrayOutputStream original = new ByteArrayOutputStream();
    byte[] text = BackupChunkReader.join(LINES.repeat(50).lines().toList());
    try (GZIPOutputStream out = new GZIPOutputStream(original)) {
      out.write(text);
    }
    Chunk chunk = new Chunk(BackupStorage.sha256(original.toByteArray()), original.size());
    Region lost = new Region("0", BackupStorage.sha256(text), 5_000, text.length, List.of(chunk));
    new ChunkWriter(repository.backups.storage(), ChunkWriter.Verify.size, Set.of(), List.of())
        .store("0", LINES.repeat(50).lines().toList(), Map.of("0", lost));
    assertArrayEquals(original.toByteArray(), repository.files.get(chunk.file()));
  }

  @Test
  void aLargeChunkIsNotDecompressedToExtendARegionThatHasShrunk() throws IOException {
    ChunkWriter writer =
        new ChunkWriter(repository.backups.storage(), ChunkWriter.Verify.size, Set.of(), List.of());
    List<String> small = LINES.lines().toList();
    List<String> large = new ArrayList<>(small);
    large.add("x".repeat((int) BackupRegionSplitter.BYTES_MAX));
    Chunk first = writer.write(ChunkCompression.fast(BackupChunkReader.join(large)));
    Chunk delta =
        writer.write(
            ChunkCompression.fast(BackupChunkReader.join(BackupChunkReader.changes(large, small))));
    byte[] text = BackupChunkReader.join(small);
    Region shrunk =
        new Region(
            "0", BackupStorage.sha256(text), small.size(), text.length, List.of(first, delta));

    Region stored = writer.store("0", small.subList(0, 99), Map.of("0", shrunk));

    assertEquals(1, stored.chunks().size());
    assertEquals(List.of(), writer.damaged());
  }

  /// A retry would otherwise pass the check with the chunks of the rejected attempt.
  @Test
  void newChunksAreCountedEvenIfTheyAreAlreadyStored() throws IOException {
    for (int attempt = 0; attempt < 2; attempt++) {
      ChunkWriter writer =
          new ChunkWriter(
              repository.backups.storage(), ChunkWriter.Verify.size, Set.of(), List.of());
      List<Long> counts = new ArrayList<>();
      writer.beforeEachNewChunk(counts::add);
      writer.store("0", List.of("a"), Map.of());
      writer.store("1", List.of("b"), Map.of());
      assertEquals(List.of(1L, 2L), counts);
    }
  }

  @Test
  void bothRandomAndRepetitiveItemsAreCompressed() throws IOException {
    byte[] random = new byte[200_000];
    new SplittableRandom(1).nextBytes(random);
    Map<String, Double> ratios =
        Map.of(Base64.getEncoder().encodeToString(random), 0.8, LINES.repeat(300), 0.1);
    for (Map.Entry<String, Double> each : ratios.entrySet()) {
      TestRepository fresh = new TestRepository();
      String text = each.getKey().replace("=", "");
      String id = fresh.backUp("stock=" + text);
      assertEquals(text.lines().toList(), fresh.lines(id));
      long bytes = fresh.backups.read(id).chunks().iterator().next().bytes();
      assertTrue(bytes < each.getValue() * text.length(), bytes + " of " + text.length());
    }
  }

  @Test
  void noDamagedChunkOfAChainIsInherited() throws IOException {
    for (Damage damage : DAMAGES) {
      for (int index = 0; index < 2; index++) {
        for (String next : List.of(LINES + "a", LINES + "b")) {
          TestRepository fresh = new TestRepository();
          fresh.backUp("stock=" + LINES);
          Manifest chained = fresh.backups.read(fresh.backUp("stock=" + LINES + "a"));
          damage.to(fresh, List.copyOf(chained.chunks()).get(index).file());
          assertEquals(next.lines().toList(), fresh.lines(fresh.backUp("stock=" + next)));
        }
      }
    }
  }

  @Test
  void aDamagedChunkThatNoManifestNamesIsNotAdopted() throws IOException {
    String failed = repository.backUp("stock=1");
    repository.flipBit(repository.firstChunk(failed));
    repository.files.remove(RepositoryLayout.manifest(failed));
    assertEquals(List.of("1"), repository.lines(repository.backUp("stock=1")));
  }

  @Test
  void anUnreadableChunkIsWrittenAgainAndAnIntactOneIsNot() throws IOException {
    String unreadable = repository.firstChunk(repository.backUp("stock=1", "orders=2"));
    List<String> written = new ArrayList<>();
    BackupStorage storage =
        repository.storage(
            (operation, name) -> {
              if (operation.equals("read") && name.equals(unreadable)) {
                throw new IOException("bad sector");
              } else if (operation.equals("write") && name.startsWith(RepositoryLayout.CHUNKS)) {
                written.add(name);
              }
            });
    repository.backUp(storage, TestRepository.CLUSTER, true, "stock=1", "orders=2");
    assertEquals(List.of(unreadable), written);
  }

  @Test
  void verifyingBySizeReadsNothingAndFindsTruncation() throws IOException {
    String id = repository.backUp("stock=1", "orders=2");
    String truncated = repository.firstChunk(id);
    repository.files.put(truncated, new byte[3]);
    BackupStorage storage =
        repository.storage((operation, _) -> assertNotEquals("read", operation));
    ChunkWriter writer =
        new ChunkWriter(
            storage, ChunkWriter.Verify.size, Set.of(), List.of(repository.backups.read(id)));
    writer.store("0", List.of("1"), writer.earlierRegions("stock"));
    writer.store("0", List.of("2"), writer.earlierRegions("orders"));
    assertEquals(List.of(truncated), writer.damaged());
    assertEquals(List.of("1", "2"), repository.lines(id));
  }

  @Test
  void aBackupOfOtherTablesInBetweenDoesNotPreventReuse() throws IOException {
    String first = repository.backUp("stock=" + LINES);
    repository.backUpTables("orders=1");
    String second = repository.backUp("stock=" + LINES + "a");
    assertEquals(repository.firstChunk(first), repository.firstChunk(second));
  }

  @Test
  void aReadThatIsCorruptedInTransitIsRepeatedAndChangesNothing() throws IOException {
    String id = repository.backUp("stock=1");
    AtomicInteger reads = new AtomicInteger();
    BackupStorage storage =
        repository.storage(
            (operation, name) -> {
              assertEquals("read", operation);
              reads.incrementAndGet();
              repository.flipBit(name); // Every second read sees the original.
            });
    Region region =
        new BackupManifestStore(storage).read(id).tables().getFirst().regions().getFirst();
    assertEquals(List.of("1"), new BackupChunkReader(storage).lines(region));
    assertEquals(4, reads.get());
  }

  @Test
  void anIntactChunkThatAnEarlierReleaseQuarantinedIsReadAndKept() throws IOException {
    String id = repository.backUp("stock=1");
    Chunk chunk = repository.backups.read(id).chunks().iterator().next();
    byte[] bytes = Objects.requireNonNull(repository.files.remove(chunk.file()));
    repository.files.put(RepositoryLayout.quarantined(chunk.digest()), bytes);
    repository.prune(1);
    assertEquals(List.of("1"), repository.lines(id));
  }

  @Test
  void chunksAreDurableBeforeTheManifestIsWritten() throws IOException {
    List<String> steps = new ArrayList<>();
    BackupStorage storage =
        repository.storage(
            (operation, name) -> {
              if (operation.matches("write|sync") && !name.startsWith(RepositoryLayout.LEASES)) {
                steps.add(operation + " " + name.substring(0, name.indexOf('/')));
              }
            });
    repository.backUp(storage, TestRepository.CLUSTER, true, "stock=1");
    assertEquals(List.of("write pieces", "sync pieces", "write backups", "sync backups"), steps);
  }
}

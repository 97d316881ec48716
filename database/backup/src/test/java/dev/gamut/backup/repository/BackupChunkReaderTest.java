package dev.gamut.backup.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

final class BackupChunkReaderTest {
  @Test
  void changesAreWhatTurnsLinesIntoOthers() throws MalformedException {
    List<String> before = List.of("a", "b", "c", "d", "e");
    List<String> after = List.of("a", "B", "d", "e", "f");
    List<String> changes = BackupChunkReader.changes(before, after);
    assertEquals(List.of("=1", "+B", "-2", "=2", "+f"), changes);
    assertEquals(after, BackupChunkReader.apply(changes, before));
  }

  @Test
  void anOversizedChunkIsRejectedWithoutDecompressingIt() throws IOException {
    assertRejected(withDeclaredSize(BackupChunkReader.TEXT_BYTES_MAX + 1), "exceeds the limit");
    assertRejected(withDeclaredSize(-1), "exceeds the limit");
  }

  @Test
  void decompressionStopsAtTheDeclaredSize() throws IOException {
    assertRejected(withDeclaredSize(10), "more data than it declares");
  }

  @Test
  void aTruncatedChunkIsRejected() {
    assertRejected(new byte[] {0x1f, (byte) 0x8b}, "not a valid gzip file");
  }

  private static byte[] withDeclaredSize(int size) throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
      out.write(new byte[1 << 20]);
    }
    byte[] bytes = compressed.toByteArray();
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(bytes.length - 4, size);
    return bytes;
  }

  private static void assertRejected(byte[] bytes, String reason) {
    TestRepository repository = new TestRepository();
    Manifest.Chunk chunk = new Manifest.Chunk(BackupStorage.sha256(bytes), bytes.length);
    repository.files.put(chunk.file(), bytes);
    BackupChunkReader chunks = new BackupChunkReader(repository.storage((_, _) -> {}));
    Manifest.Region region = new Manifest.Region("", "", 1, 1, List.of(chunk));
    BackupException failure = assertThrows(BackupException.class, () -> chunks.lines(region));
    assertTrue(String.valueOf(failure.getMessage()).contains(reason), failure::getMessage);
  }

  @Test
  void anyChangesCanBeApplied() throws MalformedException {
    RandomSource entropy = RandomSource.seeded(1);
    for (int i = 0; i < 500; i++) {
      List<String> before = new ArrayList<>();
      List<String> after = new ArrayList<>();
      for (int line = 0; line < 20; line++) {
        switch (entropy.below(6)) {
          case 0 -> before.add(line + " old");
          case 1 -> after.add(line + " new");
          case 2 -> {
            before.add(line + " old");
            after.add(line + " changed");
          }
          default -> {
            before.add(line + " same");
            after.add(line + " same");
          }
        }
      }
      assertEquals(
          after, BackupChunkReader.apply(BackupChunkReader.changes(before, after), before));
    }
  }
}

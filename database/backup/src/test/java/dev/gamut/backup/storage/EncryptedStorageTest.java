package dev.gamut.backup.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.TestRepository;
import dev.gamut.backup.storage.BackupStorage.Access;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

final class EncryptedStorageTest {
  private static final RepositorySecret OLD =
      RepositorySecret.ofText("the old passphrase", "OLD").withIterations(10);
  private static final RepositorySecret NEW =
      RepositorySecret.ofText("the new passphrase", "NEW").withIterations(10);
  private static final byte[] TEXT = "confidential".getBytes(StandardCharsets.UTF_8);
  private static final String FIRST = RepositoryLayout.chunk("11".repeat(32));
  private static final String SECOND = RepositoryLayout.chunk("22".repeat(32));

  private final TestRepository repository = new TestRepository();
  private final BackupStorage plain = repository.backups.storage();

  private BackupStorage open(@Nullable RepositorySecret secret) throws IOException {
    return EncryptedStorage.open(plain, Access.BACKUP, secret);
  }

  private void assertRejected(String cause, Executable action) {
    List<String> before = List.copyOf(repository.files.keySet());
    String text = assertThrows(BackupException.class, action).text();
    assertTrue(text.contains(cause), text);
    assertEquals(before, List.copyOf(repository.files.keySet()));
  }

  @Test
  void aFileIsReadableOnlyUnchangedAndUnderItsOwnName() throws IOException {
    BackupStorage storage = open(OLD);
    storage.write(FIRST, TEXT);
    byte[] sealed = plain.read(FIRST);
    assertFalse(new String(sealed, StandardCharsets.ISO_8859_1).contains("confidential"));
    assertArrayEquals(TEXT, storage.read(FIRST));
    assertEquals(TEXT.length, storage.list(RepositoryLayout.CHUNKS).getFirst().bytes());
    assertNotEquals(plain.digest(TEXT), storage.digest(TEXT));

    plain.write(SECOND, sealed);
    assertEquals(0, storage.read(SECOND).length);
    for (int i = 0; i < sealed.length; i++) {
      byte[] flipped = sealed.clone();
      flipped[i] ^= 1;
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(sealed, i))) {
        plain.write(FIRST, damaged);
        assertEquals(0, storage.read(FIRST).length, "byte " + i);
      }
    }
  }

  @Test
  void aMissingWrongOrDamagedKeyChangesNothing() throws IOException {
    assertRejected("fewer than 12", () -> open(RepositorySecret.ofText("short", "SHORT")));
    open(OLD).write(FIRST, TEXT);
    assertRejected("no key is specified", () -> open(null));
    assertRejected("wrong key: NEW", () -> open(NEW));
    assertRejected("wrong key: NEW", () -> RepositoryKeyRing.rotate(plain, NEW, NEW));
    String keys = RepositoryKeyRing.files(plain).getFirst();
    repository.flipBit(keys);
    assertRejected("is damaged", () -> open(OLD));
    plain.delete(keys);
    assertRejected("is not encrypted, or has lost", () -> open(OLD));
  }

  @Test
  void afterARotationOnlyTheNewKeyOpensOldAndNewFiles() throws IOException {
    BackupStorage before = open(OLD);
    before.write(FIRST, TEXT);
    RepositoryKeyRing.rotate(plain, OLD, NEW);
    BackupStorage after = open(NEW);
    after.write(SECOND, TEXT);

    assertArrayEquals(TEXT, after.read(FIRST));
    assertEquals(before.digest(TEXT), after.digest(TEXT), "unchanged chunks are still shared");
    assertRejected("wrong key", () -> open(OLD));
    assertRejected("wrong key", () -> before.read(SECOND));
  }

  @Test
  void repeatingAnInterruptedRotationRetainsWhatWasWrittenWithEitherKey() throws IOException {
    open(OLD).write(FIRST, TEXT);
    BackupStorage failing =
        repository.storage(
            (operation, _) -> {
              if (operation.equals("delete")) {
                throw new IOException("interrupted");
              }
            });
    assertThrows(IOException.class, () -> RepositoryKeyRing.rotate(failing, OLD, NEW));
    open(NEW).write(SECOND, TEXT);

    RepositoryKeyRing.rotate(plain, OLD, NEW);
    BackupStorage after = open(NEW);
    assertArrayEquals(TEXT, after.read(FIRST));
    assertArrayEquals(TEXT, after.read(SECOND));
    assertEquals(1, RepositoryKeyRing.files(plain).size());
  }

  @Test
  void theEncodingAndLineEndsOfAKeyFileDoNotMatter(@TempDir Path directory) throws IOException {
    char[] expected = "p\u00e4ssphrase".toCharArray();
    for (byte[] bytes :
        List.of(
            "p\u00e4ssphrase\n".getBytes(StandardCharsets.UTF_8),
            "\ufeffpa\u0308ssphrase\r\n".getBytes(StandardCharsets.UTF_8),
            "\ufeffp\u00e4ssphrase".getBytes(StandardCharsets.UTF_16LE))) {
      Path file = Files.write(directory.resolve("key"), bytes);
      assertArrayEquals(expected, RepositorySecret.ofFile(file).characters());
    }
  }

  @Test
  void aRotationFailsWhileAnEarlierKeyStillOpensTheRepository() throws IOException {
    RepositorySecret third =
        RepositorySecret.ofText("the third passphrase", "THIRD").withIterations(10);
    open(OLD).write(FIRST, TEXT);
    String left = RepositoryKeyRing.files(plain).getFirst();
    byte[] contents = plain.read(left);
    RepositoryKeyRing.rotate(plain, OLD, NEW);
    plain.write(left, contents);

    for (int run = 0; run < 2; run++) {
      String text =
          assertThrows(BackupException.class, () -> RepositoryKeyRing.rotate(plain, NEW, third))
              .text();
      assertTrue(text.contains(left), text);
    }
    RepositoryKeyRing.rotate(plain, OLD, third);
    assertRejected("wrong key", () -> open(OLD));
    assertArrayEquals(TEXT, open(third).read(FIRST));
  }

  @Test
  void aRotationWithSwappedKeysFailsAndNamesTheKeyThatWorks() throws IOException {
    open(OLD).write(FIRST, TEXT);
    List<String> files = RepositoryKeyRing.files(plain);
    assertRejected(
        "nothing was changed: OLD opens", () -> RepositoryKeyRing.rotate(plain, NEW, OLD));
    assertEquals(files, RepositoryKeyRing.files(plain));
    assertArrayEquals(TEXT, open(OLD).read(FIRST));
  }

  @Test
  void repeatingAFinishedRotationFailsAndChangesNothing() throws IOException {
    open(OLD).write(FIRST, TEXT);
    RepositoryKeyRing.rotate(plain, OLD, NEW);
    List<String> files = RepositoryKeyRing.files(plain);
    assertRejected(
        "nothing was changed: NEW opens", () -> RepositoryKeyRing.rotate(plain, OLD, NEW));
    assertEquals(files, RepositoryKeyRing.files(plain));
  }
}

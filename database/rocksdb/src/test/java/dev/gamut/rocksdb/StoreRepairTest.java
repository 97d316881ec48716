package dev.gamut.rocksdb;

import static dev.gamut.rocksdb.RocksSubject.key;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.storage.Store;
import dev.gamut.storage.Store.Batch;
import dev.gamut.storage.Store.Condition;
import dev.gamut.storage.TestLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Stores with damaged files, opened again as a node does that has met the damage.
final class StoreRepairTest {
  private static final int KEYS = 5_000;
  private static final Bytes END = Bytes.utf8("l");

  @TempDir Path parent = Path.of("");

  private final TestLoop loop = new TestLoop();
  private RocksSubject subject = new RocksSubject(parent, loop);

  @BeforeEach
  void begin() {
    subject = new RocksSubject(parent, loop);
  }

  @AfterEach
  void finish() {
    subject.close();
  }

  private <T extends @Nullable Object> T await(Consumer<Consumer<T>> question) {
    List<T> answers = new ArrayList<>();
    question.accept(answers::add);
    loop.runUntil(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  private void write(Store store, Batch batch) {
    while (store.write(batch) == Store.STALLED) {
      this.<String>await(answer -> store.onWritable(() -> answer.accept("writable")));
    }
  }

  private void flush(Store store) {
    this.<String>await(answer -> store.flush(() -> answer.accept("flushed")));
  }

  private @Nullable Bytes get(Store store, int number) {
    return this.<@Nullable Bytes>await(answer -> store.get(key(number), answer));
  }

  private static Bytes value(int number) {
    return RocksSubject.noise(RandomSource.seeded(number), 100);
  }

  /// Every value was written twice, the old one elsewhere.
  private void makeStore() throws IOException {
    try (RocksStore store = subject.open(RocksConfig.small())) {
      for (int i = 0; i < KEYS; i++) {
        write(store, new Batch().put(key(i), Bytes.utf8("old")));
      }
      flush(store);
      for (int i = 0; i < KEYS; i++) {
        write(store, new Batch().put(key(i), value(i)));
      }
      flush(store);
    }
  }

  private Path newestTable() throws IOException {
    try (Stream<Path> files = Files.list(subject.directory())) {
      return files
          .filter(file -> file.toString().endsWith(".sst"))
          .max(Comparator.comparing(Path::toString))
          .orElseThrow();
    }
  }

  private static void flip(Path file, long offset) throws IOException {
    byte[] content = Files.readAllBytes(file);
    content[(int) offset] ^= 1;
    Files.write(file, content);
  }

  /// As a node does: it reads until the store fails, and opens it again.
  private void meetDamage() throws IOException {
    try (RocksStore store = subject.open()) {
      List<Condition> heard = new ArrayList<>();
      store.onCondition(heard::add);
      for (int i = 0; i < KEYS; i++) {
        store.get(key(i), _ -> {});
      }
      loop.runUntil(() -> !heard.isEmpty());
    }
  }

  /// How many keys may be lost; all others are as they were written.
  private int lost(RocksStore store) {
    int lost = 0;
    for (int i = 0; i < KEYS; i++) {
      if (store.isWhole(key(i), key(i).successor())) {
        assertEquals(value(i), get(store, i));
      } else {
        lost++;
      }
    }
    return lost;
  }

  @Test
  void whatADamagedBlockHeldIsKnownToBeLostAndTheRestIsWhole() throws Exception {
    makeStore();
    flip(newestTable(), Files.size(newestTable()) / 2);
    meetDamage();
    try (RocksStore store = subject.open()) {
      int lost = lost(store);
      int valuesPerBlock = RocksTuning.BLOCK_BYTES / value(0).length();
      assertTrue(lost > 0 && lost <= valuesPerBlock, "lost " + lost);
      assertFalse(store.isWhole(key(0), END));
    }
  }

  @Test
  void lostKeysAreKnownAgainOnceTheyAreDeletedForGood() throws Exception {
    makeStore();
    flip(newestTable(), Files.size(newestTable()) / 2);
    meetDamage();
    int lost;
    try (RocksStore store = subject.open()) {
      lost = lost(store);
      write(store, new Batch().deleteRange(key(0), END));
      assertTrue(store.isWhole(key(0), END));
    }
    try (RocksStore store = subject.open()) {
      assertEquals(lost, lost(store), "the deletion was not flushed");
      Batch deletion = new Batch().deleteRange(key(0), END);
      this.<Long>await(answer -> store.writeInBackground(() -> deletion, answer::accept));
      assertTrue(store.isWhole(key(0), END));
      flush(store);
    }
    try (RocksStore store = subject.open()) {
      assertTrue(store.isWhole(key(0), END));
    }
  }

  @Test
  void aStoreThatCannotBeReadAtAllIsSetAsideAndNothingIsKnownOfTheNewOne() throws Exception {
    makeStore();
    Path table = newestTable();
    Files.write(table, new byte[0]);
    try (RocksStore store = subject.open()) {
      assertEquals(KEYS, lost(store));
      write(store, new Batch().put(key(1), key(1)));
      assertEquals(key(1), get(store, 1));
    }
    assertTrue(Files.exists(parent.resolve("store.damaged-1").resolve(table.getFileName())));
  }

  @Test
  void aDamagedManifestSetsTheStoreAside() throws Exception {
    makeStore();
    try (Stream<Path> files = Files.list(subject.directory())) {
      for (Path file : files.filter(f -> f.toString().contains("MANIFEST")).toList()) {
        flip(file, Files.size(file) / 2);
      }
    }
    try (RocksStore store = subject.open()) {
      assertEquals(KEYS, lost(store));
    }
    assertTrue(Files.exists(parent.resolve("store.damaged-1")));
  }

  @Test
  void anAlarmWithoutDamageChangesNothing() throws Exception {
    makeStore();
    StoreDirectory.markDamaged(subject.directory(), "a read failed once");
    try (RocksStore store = subject.open()) {
      assertEquals(0, lost(store));
    }
    assertFalse(Files.exists(subject.directory().resolve("DAMAGED")));
  }

  @Test
  void aRescueThatWasCutShortEndsAtTheNextStart() throws Exception {
    makeStore();
    Files.move(subject.directory(), parent.resolve("store.rescued"));
    Files.createDirectory(parent.resolve("store.old"));
    try (RocksStore store = subject.open()) {
      assertEquals(0, lost(store));
    }
    assertFalse(Files.exists(parent.resolve("store.old")));
    assertTrue(Files.exists(parent.resolve("store.damaged-1")));
  }

  @Test
  void aRepairRetainsTheDamagedStore() throws Exception {
    makeStore();
    Path table = newestTable();
    flip(table, Files.size(table) / 2);
    byte[] content = Files.readAllBytes(table);
    meetDamage();
    subject.open().close();
    Path retained = parent.resolve("store.damaged-1").resolve(table.getFileName());
    assertArrayEquals(content, Files.readAllBytes(retained));
  }

  /// A link to itself fails to open with an I/O error, whatever the user's permissions.
  @Test
  void anIoErrorFailsTheRepairAndDiscardsNothing() throws Exception {
    makeStore();
    Path table = newestTable();
    Path intact = Files.move(table, parent.resolve("intact"));
    Files.createSymbolicLink(table, table);
    StoreDirectory.markDamaged(subject.directory(), "a read failed");
    StoreUnusableException failure = assertThrows(StoreUnusableException.class, subject::open);
    assertTrue(String.valueOf(failure.getMessage()).contains("Nothing was discarded"));

    Files.move(intact, table, StandardCopyOption.REPLACE_EXISTING);
    try (RocksStore store = subject.open()) {
      assertEquals(0, lost(store));
    }
    assertFalse(Files.exists(parent.resolve("store.damaged-1")));
  }

  @Test
  void aMissingTableIsDamage() throws Exception {
    makeStore();
    Files.delete(newestTable());
    try (RocksStore store = subject.open()) {
      assertEquals(KEYS, lost(store));
    }
  }

  @Test
  void aDamageMarkThatCannotBeExaminedDoesNotCountAsMissing() throws Exception {
    makeStore();
    Path mark = subject.directory().resolve("DAMAGED");
    Files.createSymbolicLink(mark, mark);
    assertThrows(IOException.class, subject::open);
  }
}

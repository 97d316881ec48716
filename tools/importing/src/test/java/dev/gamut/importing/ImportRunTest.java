package dev.gamut.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.importing.ImportRun.Rejects;
import dev.gamut.importing.records.ImportRecord;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.internal.DuplicateValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ImportRunTest {
  private static final Reply WRITTEN = new Reply.Written(new Outcome.Applied(Version.NONE), null);
  private static final Reply LOST =
      new Reply.Written(new Outcome.Unknown(Outcome.Cause.TIMED_OUT), null);
  private static final Reply BUSY =
      new Reply.Failed(new Failure(Failure.Reason.OVERLOADED, "too much to do"));

  @TempDir private Path folder = Path.of("replaced");

  /// A cluster that takes one write of a batch and has no time for the others.
  private static final class Slow implements ImportRun.Target {
    private final Map<String, String> items = new TreeMap<>();
    private final boolean takesAny;
    private int calls;

    Slow(boolean takesAny) {
      this.takesAny = takesAny;
    }

    @Override
    public CompletableFuture<List<Reply>> write(List<ImportRun.Wanted> wanted) {
      List<Reply> replies = new ArrayList<>();
      for (ImportRun.Wanted one : wanted) {
        boolean taken = takesAny && replies.isEmpty();
        replies.add(taken ? WRITTEN : calls % 2 == 0 ? BUSY : LOST);
        if (taken) {
          items.put(one.key().toString(), one.values().getFirst().value().toString());
        }
      }
      calls++;
      return CompletableFuture.completedFuture(replies);
    }
  }

  private long write(ImportRun.Target target, long patienceNanos, String... documents)
      throws IOException, InterruptedException {
    try (Rejects rejects =
        new Rejects(
            folder.resolve("rejects"),
            Bytes.EMPTY,
            ImportRecord::text,
            UncheckedIOException::new)) {
      ImportRun run =
          new ImportRun(
              target, new ImportRun.Plan("id", null, patienceNanos, 0, false), rejects, _ -> {});
      for (int i = 0; i < documents.length; i++) {
        run.add(new ImportRecord(i + 1, Bytes.utf8(documents[i]), ""), -1);
      }
      run.finish(-1);
      assertEquals(0, rejects.count());
      return run.written();
    }
  }

  @Test
  void anImportGoesOnWhileAnythingGetsIn() throws IOException, InterruptedException {
    Slow slow = new Slow(true);
    long minute = TimeUnit.MINUTES.toNanos(1);
    assertEquals(3, write(slow, minute, "{\"id\":1}", "{\"id\":2}", "{\"id\":3}"));
    assertEquals(3, slow.items.size());
    assertEquals(3, slow.calls);
  }

  @Test
  void anImportThatGetsNothingInGivesUpWithTheReason() {
    ImportException gaveUp =
        assertThrows(ImportException.class, () -> write(new Slow(false), 0, "{\"id\":1}"));
    Failure failure = assertInstanceOf(Reply.Failed.class, gaveUp.reply()).failure();
    assertEquals(Failure.Reason.OVERLOADED, failure.reason());
    assertEquals("too much to do", failure.message());
  }

  /// A table with a unique index on `n`, which applies each batch in reverse order.
  private static final class Unique implements ImportRun.Target {
    private final Map<String, Key> owners = new TreeMap<>();

    @Override
    public CompletableFuture<List<Reply>> write(List<ImportRun.Wanted> wanted) {
      return CompletableFuture.completedFuture(
          wanted.reversed().stream().map(this::put).toList().reversed());
    }

    private Reply put(ImportRun.Wanted wanted) {
      String value = wanted.values().getFirst().value().toString().replaceAll(".*\"n\"", "");
      Key owner = owners.getOrDefault(value, wanted.key());
      if (!owner.equals(wanted.key())) {
        String reason = new DuplicateValue("by-n", owner).reason();
        return new Reply.Written(new Outcome.Impossible(Version.NONE, reason), null);
      }
      owners.values().remove(owner);
      owners.put(value, owner);
      return WRITTEN;
    }
  }

  private static String record(int id, int n) {
    return Text.format("{\"id\":%d,\"n\":%d}", id, n);
  }

  @Test
  void aRecordCanTakeAUniqueValueThatAnEarlierOneFrees() throws IOException, InterruptedException {
    Unique table = new Unique();
    assertEquals(3, write(table, 0, record(1, 1), record(2, 2), record(3, 3)));
    assertEquals(4, write(table, 0, record(1, 0), record(2, 1), record(3, 2), record(4, 3)));
  }

  @Test
  void twoKeysCanSwapTheirValuesByWayOfAThird() throws IOException, InterruptedException {
    Unique table = new Unique();
    assertEquals(2, write(table, 0, record(1, 1), record(2, 2)));
    assertEquals(3, write(table, 0, record(1, 0), record(2, 1), record(1, 2)));
    assertEquals(Map.of(":1}", Key.of("2"), ":2}", Key.of("1")), table.owners);
  }

  @Test
  void aDuplicateIsRejectedWithItsLineIndexAndKey() throws IOException, InterruptedException {
    Unique table = new Unique();
    assertEquals(1, write(table, 0, record(1, 1)));
    List<String> said = new ArrayList<>();
    Path file = folder.resolve("duplicates");
    try (Rejects rejects =
        new Rejects(file, Bytes.EMPTY, ImportRecord::text, UncheckedIOException::new)) {
      ImportRun run =
          new ImportRun(table, new ImportRun.Plan("id", null, 0, 0, false), rejects, said::add);
      run.add(ImportRecord.of(1, Bytes.utf8(record(2, 2))), -1);
      run.add(ImportRecord.of(2, Bytes.utf8(record(3, 1))), -1);
      run.finish(-1);
      assertEquals(1, run.written());
    }
    assertEquals(List.of("line 2: " + new DuplicateValue("by-n", Key.of("1")).reason()), said);
    assertEquals(record(3, 1), Files.readString(file));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRejectedRecordDoesNotDisplaceAValidOneOfItsKey(boolean ifAbsent)
      throws IOException, InterruptedException {
    Unique table = new Unique();
    assertEquals(2, write(table, 0, record(1, 1), record(2, 2)));
    List<String> records = List.of(record(3, 1), record(3, 2), record(3, 3));
    List<String> lines = ifAbsent ? records : records.reversed();
    Path file = folder.resolve("duplicates");
    try (Rejects rejects =
        new Rejects(file, Bytes.EMPTY, ImportRecord::text, UncheckedIOException::new)) {
      ImportRun run =
          new ImportRun(table, new ImportRun.Plan("id", null, 0, 0, ifAbsent), rejects, _ -> {});
      for (int i = 0; i < lines.size(); i++) {
        run.add(ImportRecord.of(i + 1, Bytes.utf8(lines.get(i))), -1);
      }
      run.finish(-1);
      assertEquals(
          List.of(1L, 0L, 0L), List.of(run.written(), run.skipped(), run.repeated().replaced()));
    }
    assertEquals(Key.of("3"), table.owners.get(":3}"));
    assertEquals(
        ifAbsent ? record(3, 1) + record(3, 2) : record(3, 2) + record(3, 1),
        Files.readString(file));
  }

  @Test
  void theLastRecordOfAKeyWins() throws IOException, InterruptedException {
    Slow slow = new Slow(true);
    assertEquals(2, write(slow, 0, "{\"id\":1,\"n\":1}", "{\"id\":1,\"n\":2}"));
    assertEquals(List.of("{\"id\":1,\"n\":2}"), List.copyOf(slow.items.values()));
  }

  @Test
  void recordsThatReplaceOthersOfTheirFileAreCounted() {
    DuplicateKeyDetector repeated = new DuplicateKeyDetector();
    for (int i = 1; i <= 5_000; i++) {
      repeated.add(Key.of("k" + i, "s"), i);
    }
    assertEquals(0, repeated.replaced());
    repeated.add(Key.of("k7"), 5_001);
    for (int i = 2; i <= 6; i++) {
      repeated.add(Key.of("k" + i, "s"), 5_000 + i);
    }
    assertEquals(5, repeated.replaced());
    String examples = repeated.examples(key -> key.partitionKey().toUtf8());
    assertTrue(examples.startsWith("line 5002 replaced line 2 (k2"), examples);
    assertTrue(examples.endsWith(", …"), examples);
  }
}

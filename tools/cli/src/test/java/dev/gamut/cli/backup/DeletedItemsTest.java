package dev.gamut.cli.backup;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.item.ExportedItem;
import dev.gamut.backup.item.ValueWithExpiry;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Table;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Restores deleted items with `import --if-absent`, and keeps later writes.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DeletedItemsTest {
  private static final Key BINARY =
      new Key(Bytes.wrap(new byte[] {-1, 0}), Bytes.wrap(new byte[] {-2}));

  private final RestoreFixture on =
      new RestoreFixture(EmbeddedConfig.inMemory().withNodes(3).withSites("east", "west"));
  private Path file = Path.of("");
  private int tableCount;

  @BeforeEach
  void chooseFile(@TempDir Path folder) {
    file = folder.resolve("items.jsonl");
  }

  @AfterAll
  void close() {
    on.close();
  }

  private Table create(String options) {
    String name = "t" + tableCount++;
    on.run(("table create " + name + " --partitions 1 --strategy " + options).split(" "));
    return on.client().table(name);
  }

  private void assertImports(Table table, int written, int skipped) {
    Run run = on.run("import", table.name(), file.toString(), "--if-absent", "-o", "json");
    String counts = Text.format("\"written\":%d,\"replaced\":0,\"skipped\":%d,", written, skipped);
    assertTrue(run.out().contains(counts), run.out());
  }

  private Map<Key, List<ValueWithExpiry>> exported(Table table) {
    return on.run("export", table.name())
        .out()
        .lines()
        .map(line -> requireNonNull(ExportedItem.parse(Bytes.utf8(line))))
        .collect(Collectors.toMap(ExportedItem::key, ExportedItem::values));
  }

  private static ValueWithExpiry only(Map<Key, List<ValueWithExpiry>> items, Key key) {
    List<ValueWithExpiry> values = requireNonNull(items.get(key));
    assertEquals(1, values.size());
    return values.getFirst();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "consensus",
        "single-leader",
        "local",
        "leaderless",
        "leaderless --conflict last-writer-wins",
        "leaderless --sloppy",
        "multi-leader --replicas 1"
      })
  void deletedItemsReturnAndLaterWritesStay(String options) {
    Table table = create(options);
    var _ = table.put(BINARY, Value.text("old").withTtl(3_600_000));
    var _ = table.put("updated", "old");
    long deadline = only(exported(table), BINARY).deadlineMillis();
    on.run("export", table.name(), file.toString());
    var _ = table.delete(BINARY);
    var _ = table.delete("updated");
    var _ = table.put("updated", "new");

    assertImports(table, 1, 1);
    assertImports(table, 0, 2);
    Map<Key, List<ValueWithExpiry>> items = exported(table);
    assertEquals("new", only(items, Key.of("updated")).value().asText());
    assertEquals("old", only(items, BINARY).value().asText());
    assertTrue(Math.abs(only(items, BINARY).deadlineMillis() - deadline) < 30_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"leaderless", "multi-leader --replicas 1"})
  void aDeletedCounterIsRestoredOnce(String options) {
    Table table = create(options + " --conflict counter");
    Stream.of("deleted", "raised").forEach(key -> table.counter(key).add(5));
    on.run("export", table.name(), file.toString());
    var _ = table.delete("deleted");
    table.counter("raised").add(1);

    assertImports(table, 1, 1);
    assertImports(table, 0, 2);
    assertEquals("5", only(exported(table), Key.of("deleted")).value().asText());
    assertEquals("6", only(exported(table), Key.of("raised")).value().asText());
  }

  @Test
  void siblingsAreRestored() {
    Table table = create("leaderless");
    Stream.of("a", "b").forEach(value -> on.run("put", table.name(), "k", value));
    on.run("export", table.name(), file.toString());
    var _ = table.delete("k");
    assertImports(table, 1, 0);
    assertEquals(2, requireNonNull(exported(table).get(Key.of("k"))).size());
  }

  @Test
  void theFirstRecordOfAKeyWins() throws IOException {
    Table table = create("leaderless --conditional-only");
    Files.writeString(file, "{\"id\":1,\"n\":1}\n{\"id\":1,\"n\":2}\n");
    assertImports(table, 1, 1);
    assertImports(table, 0, 2);
    assertEquals("{\"id\":1,\"n\":1}", table.get("1").text().orElseThrow());
  }
}

package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.ChangeEvent;
import dev.gamut.client.Changes;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The changes of tables whose writes have no one order.
@GamutCluster(nodes = 3, shared = true)
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class LeaderlessChangesTest {
  private static final Duration DAY = Duration.ofDays(1);

  /// Reads until the keys hold these values, and checks that no other key has changed. A replica
  /// may receive the writes of different keys in any order.
  private static void assertEndsWith(Map<String, String> last, Changes changes) {
    Map<String, String> known = new HashMap<>();
    while (!known.entrySet().containsAll(last.entrySet())) {
      ChangeEvent change = changes.next();
      known.put(change.keyText(), values(change));
    }
    assertEquals(last, known);
  }

  private static String values(ChangeEvent change) {
    return change.siblings().stream()
        .map(sibling -> sibling.value().asText())
        .sorted()
        .collect(Collectors.joining(" | "));
  }

  @Test
  void theLastChangeOfAKeyIsWhatItHolds(Gamut gamut) {
    Table table =
        gamut.openTable(TableSpec.leaderless("followed-carts").withPartitions(1).withChanges(DAY));
    for (int i = 0; i < 30; i++) {
      table.put("k" + i % 5, "v" + i, seen(table, "k" + i % 5));
    }
    table.delete("k1", seen(table, "k1"));
    table.put("end", "1");
    ChangePosition middle;
    try (Changes changes = table.changes(ChangePosition.START)) {
      assertEndsWith(
          Map.of("k0", "v25", "k1", "", "k2", "v27", "k3", "v28", "k4", "v29", "end", "1"),
          changes);
      middle = ChangePosition.parse(changes.position().toString());
    }
    table.put("k1", "again");
    table.put("end", "2", seen(table, "end"));
    try (Changes changes = table.changes(middle)) {
      assertEndsWith(Map.of("k1", "again", "end", "2"), changes);
    }
  }

  private static WriteOptions seen(Table table, String key) {
    return WriteOptions.seen(table.get(key, ReadOptions.DEFAULT).context());
  }

  @Test
  void concurrentValuesComeTogether(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.leaderless("both").withChanges(DAY));
    table.put("cart", "milk");
    table.put("cart", "bread");
    try (Changes changes = table.changes(ChangePosition.START)) {
      ChangeEvent change = changes.next();
      while (change.siblings().size() < 2) {
        change = changes.next();
      }
      assertEquals("bread | milk", values(change));
      assertTrue(change.toString().contains("milk"));
      assertEquals(1, change.siblingsBefore().size());
      assertThrows(IllegalStateException.class, change::value);
    }
  }

  @Test
  void aChangeWhoseOldAndNewSiblingsExceedAFrameArrivesWithTheLatestOldOne(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.leaderless("large").withPartitions(1).withChanges(DAY));
    int size = Limits.VALUE_SIZE_MAX - 40;
    try (Changes changes = table.changes(ChangePosition.START)) {
      table.put("k", "x".repeat(size));
      WriteOptions replacing = seen(table, "k");
      table.put("k", "y".repeat(size));
      ChangeEvent change = changes.next();
      while (change.siblings().size() < 2) {
        change = changes.next();
      }
      table.put("k", "z".repeat(size), replacing);
      while (!values(change).endsWith("z")) {
        change = changes.next();
      }
      assertEquals(2, change.siblings().size());
      assertEquals(1, change.siblingsBefore().size());
    }
  }

  /// Nobody may ever merge them.
  @Test
  void aConsumerThatTakesOneValueGoesOnAfterConcurrentOnes(Gamut gamut) throws Exception {
    Table table = gamut.openTable(TableSpec.leaderless("taken").withPartitions(1).withChanges(DAY));
    table.put("cart", "milk");
    table.put("cart", "bread");
    table.put("end", "1");
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    Thread program =
        Thread.ofVirtual()
            .start(
                () ->
                    gamut
                        .consumer("taken")
                        .run(table, change -> seen.add(change.text().orElse("-"))));
    while (!seen.take().equals("1")) {
      // Milk, and perhaps bread.
    }
    program.interrupt();
    program.join();

    table.put("end", "2", seen(table, "end"));
    Thread corrected =
        Thread.ofVirtual()
            .start(() -> gamut.consumer("taken").run(table, change -> seen.add(values(change))));
    List<String> again = new ArrayList<>();
    while (!again.contains("2")) {
      again.add(seen.take());
    }
    corrected.interrupt();
    corrected.join();
    assertTrue(again.contains("bread | milk"), again::toString);
  }

  @Test
  void aCounterShowsWhatItCameTo(Gamut gamut) {
    Table likes =
        gamut.openTable(
            TableSpec.leaderless("followed-likes")
                .with(Quorums.majorities(3).with(ConflictPolicy.COUNTER))
                .withChanges(DAY));
    for (int i = 0; i < 5; i++) {
      var _ = likes.counter("page").add(2);
    }
    try (Changes changes = likes.changes(ChangePosition.START)) {
      assertEndsWith(Map.of("page", "10"), changes);
    }
  }

  @Test
  @Tag("slow")
  void expiredValuesGo(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.leaderless("brief").withChanges(DAY));
    table.put(Key.of("a"), Value.text("x").expiringAfter(Duration.ofSeconds(2)));
    try (Changes changes = table.changes(ChangePosition.START)) {
      assertEquals("x", values(changes.next()));
      ChangeEvent gone = changes.next();
      assertTrue(gone.isExpiry(), gone.toString());
    }
  }

  @Test
  void aGlobalIndexNeedsOneOrderOfWrites(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.leaderless("unordered").withChanges(DAY));
    GamutException refused =
        assertThrows(GamutException.class, () -> table.openIndex(IndexSpec.global("by-x", "x")));
    assertTrue(String.valueOf(refused.getMessage()).contains("local index"), refused.toString());
  }
}

package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.ChangeEvent;
import dev.gamut.client.Changes;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Codec;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.KeyRange;
import dev.gamut.client.Row;
import dev.gamut.client.Snapshot;
import dev.gamut.client.SnapshotSplit;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The public snapshot API on an embedded cluster.
@Tag("slow")
final class SnapshotTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final EmbeddedCluster CLUSTER =
      Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3));
  private static final Gamut GAMUT = CLUSTER.client();

  @AfterAll
  static void stop() {
    CLUSTER.close();
  }

  private static Map<Key, String> read(Gamut client, List<SnapshotSplit> splits) {
    Map<Key, String> rows = new LinkedHashMap<>();
    for (SnapshotSplit split : splits) {
      for (Row row : client.read(split)) {
        assertNull(rows.put(row.key(), row.text()), "read twice: " + row);
      }
    }
    return rows;
  }

  private static Table filled(TableSpec spec, int count) {
    Table table = GAMUT.createTable(spec);
    Map<Key, Value> items = new HashMap<>();
    for (int i = 0; i < count; i++) {
      items.put(Key.of("k" + i), Value.text("100"));
    }
    assertEquals(count, table.putAll(items, WriteOptions.DEFAULT).size());
    return table;
  }

  private static void transfer(Table from, Table to, int i) {
    GAMUT.transaction(
        tx -> {
          for (Table table : List.of(from, to)) {
            var account = tx.in(table.as(Codec.text()));
            String key = "k" + (table == from ? i % 50 : i % 37);
            int balance = Integer.parseInt(account.get(key).orElseThrow());
            account.put(key, String.valueOf(balance + (table == from ? -1 : 1)));
          }
        });
  }

  @Test
  void transfersBalanceAndTheFeedContinuesExactlyAtTheSnapshot() throws Exception {
    Table checking = filled(TableSpec.consensus("checking").withPartitions(4).withChanges(DAY), 50);
    Table savings = filled(TableSpec.consensus("savings").withPartitions(2), 50);
    AtomicBoolean isDone = new AtomicBoolean();
    CompletableFuture<Void> load =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 0; !isDone.get(); i++) {
                transfer(checking, savings, i);
              }
            });
    Map<ChangePosition, Map<Key, String>> states = new LinkedHashMap<>();
    try {
      while (states.size() < 15 && !load.isDone()) {
        try (Snapshot snapshot = GAMUT.snapshot("checking", "savings")) {
          Map<Key, String> first = read(GAMUT, snapshot.splits("checking"));
          Stream<String> all =
              Stream.concat(
                  first.values().stream(),
                  read(GAMUT, snapshot.splits("savings")).values().stream());
          assertEquals(10_000, all.mapToInt(Integer::parseInt).sum());
          states.put(ChangePosition.parse(snapshot.position("checking").toString()), first);
        }
      }
    } finally {
      isDone.set(true);
    }
    load.get();
    Map<Key, String> last = new HashMap<>();
    checking.scan().forEach(row -> last.put(row.key(), row.text()));
    states.forEach((position, state) -> assertEquals(last, replay(checking, position, state)));
  }

  /// Each change must start from the value that the snapshot or the preceding change has left.
  private static Map<Key, String> replay(Table table, ChangePosition from, Map<Key, String> state) {
    for (int partition = 0; partition < 4; partition++) {
      try (Changes changes = table.changes(from, partition)) {
        while (!changes.isCaughtUp()) {
          changes
              .poll(Duration.ZERO)
              .ifPresent(
                  change ->
                      assertEquals(
                          change.before().orElseThrow().asText(),
                          state.put(change.key(), change.text().orElseThrow())));
        }
      }
    }
    return state;
  }

  static Stream<TableSpec> strategies() {
    return Stream.of(
        TableSpec.consensus("a"),
        TableSpec.singleLeader("b"),
        TableSpec.local("c"),
        TableSpec.leaderless("d").lastWriterWins());
  }

  @ParameterizedTest
  @MethodSource("strategies")
  void anotherClientReadsSerializedDividedAndResumedSplits(TableSpec spec) throws Exception {
    Table table = filled(spec.withPartitions(2).withChanges(DAY), 900);
    try (Snapshot snapshot = GAMUT.snapshot(table.name());
        Gamut other = Gamut.connect(CLUSTER.addresses().getFirst())) {
      List<SnapshotSplit> splits = snapshot.splits(table.name());
      Map<Key, String> all = read(GAMUT, splits);
      assertEquals(900, all.size());
      List<SnapshotSplit> parts = new ArrayList<>();
      for (SnapshotSplit split : splits) {
        parts.addAll(copy(split).divide(3));
      }
      assertEquals(6, parts.size());
      assertEquals(List.copyOf(all.keySet()), List.copyOf(read(other, parts).keySet()));
      Key tenth = List.copyOf(all.keySet()).get(9);
      assertEquals(
          890, read(other, splits.stream().map(split -> split.after(tenth)).toList()).size());
      assertEquals(11, read(other, snapshot.splits(table.name(), KeyRange.prefix("k89"))).size());
      assertEquals(
          Set.of(Key.of("k7")),
          read(other, snapshot.splits(table.name(), KeyRange.within("k7"))).keySet());
      assertTrue(table.put("later", "1").isApplied());
      try (Changes changes = table.changes(snapshot.position(table.name()))) {
        ChangeEvent next = changes.next();
        while (spec.strategy().hasQuorums() && !next.keyText().equals("later")) {
          next = changes.next();
        }
        assertEquals("later", next.keyText());
      }
    }
  }

  private static SnapshotSplit copy(SnapshotSplit split) throws Exception {
    var bytes = new ByteArrayOutputStream();
    try (var out = new ObjectOutputStream(bytes)) {
      out.writeObject(split);
    }
    try (var in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
      SnapshotSplit copy = (SnapshotSplit) in.readObject();
      assertEquals(split, copy);
      return copy;
    }
  }

  @Test
  void aRangeSelectsOnlyItsPartitions() {
    filled(TableSpec.consensus("ordered").byRange("k3", "k6"), 10);
    try (Snapshot snapshot = GAMUT.snapshot("ordered")) {
      List<SnapshotSplit> splits = snapshot.splits("ordered", KeyRange.between("k4", "k8"));
      assertEquals(List.of(1, 2), splits.stream().map(SnapshotSplit::partition).toList());
      assertEquals(4, read(GAMUT, splits).size());
      assertThrows(GamutException.BadRequestException.class, () -> snapshot.position("ordered"));
      assertThrows(IllegalArgumentException.class, () -> snapshot.splits("other"));
      assertThrows(
          IllegalArgumentException.class,
          () -> SnapshotSplit.parse(splits.getFirst().toString().substring(4)));
    }
    assertThrows(GamutException.NoSuchTableException.class, () -> GAMUT.snapshot("missing"));
  }

  @Test
  void aClosedSnapshotOrDroppedTableIsReportedAsLost() {
    filled(TableSpec.consensus("closed").withPartitions(1), 10);
    filled(TableSpec.leaderless("dropped").lastWriterWins(), 10);
    List<SnapshotSplit> closed;
    try (Snapshot snapshot = GAMUT.snapshot("closed", "dropped")) {
      closed = snapshot.splits("closed");
      GAMUT.dropTable("dropped");
      assertThrows(
          GamutException.SnapshotLostException.class,
          () -> read(GAMUT, snapshot.splits("dropped")));
    }
    assertThrows(GamutException.SnapshotLostException.class, () -> read(GAMUT, closed));
  }

  @Test
  void aSnapshotDoesNotDependOnTheTemporaryFeedOfAMigration() {
    Table table = GAMUT.createTable(TableSpec.leaderless("stalled").withPartitions(1));
    table.put("siblings", "1");
    table.put("siblings", "2");
    assertFalse(
        table.convert(_ -> TableSpec.consensus("stalled").withPartitions(1), Duration.ZERO));
    try (Snapshot snapshot = GAMUT.snapshot("stalled")) {
      assertThrows(GamutException.BadRequestException.class, () -> snapshot.position("stalled"));
    }
    GAMUT.dropTable("stalled");
  }

  @Test
  void theSplitsOfALeaderlessTableContinueAfterAMigration() {
    Table table = filled(TableSpec.leaderless("moved").lastWriterWins().withPartitions(2), 200);
    for (TableSpec target :
        List.of(
            table.spec().withPartitions(3),
            TableSpec.leaderless("moved").lastWriterWins().byRange("k1"),
            TableSpec.consensus("moved").withPartitions(2))) {
      try (Snapshot snapshot = GAMUT.snapshot("moved")) {
        List<SnapshotSplit> splits = snapshot.splits("moved");
        Iterator<Row> started = GAMUT.read(splits.getFirst()).iterator();
        List<Key> keys = new ArrayList<>(List.of(started.next().key()));
        assertTrue(table.convert(_ -> target, Duration.ofMinutes(1)));
        started.forEachRemaining(row -> keys.add(row.key()));
        keys.addAll(read(GAMUT, splits.subList(1, splits.size())).keySet());
        assertEquals(200, keys.size());
        assertEquals(200, Set.copyOf(keys).size());
      }
    }
    try (Changes changes = table.changes(ChangePosition.START)) {
      assertThrows(GamutException.BadRequestException.class, () -> changes.poll(Duration.ZERO));
    }
  }

  @Test
  void aMultiLeaderTableIsMergedFromAllSites() {
    try (EmbeddedCluster sites =
            Gamut.embedded(EmbeddedConfig.inMemory().withNodes(6).withSites("eu", "us"));
        Gamut eu = Gamut.connect(ClientOptions.of(sites.addresses().getFirst()).inSite("eu"));
        Gamut us = Gamut.connect(ClientOptions.of(sites.addresses().getFirst()).inSite("us"))) {
      Table table =
          eu.createTable(TableSpec.multiLeader("profiles").lastWriterWins().withPartitions(1));
      assertTrue(table.put("ann", "Lyon").isApplied());
      assertTrue(us.table("profiles").put("bo", "Reno").isApplied());
      try (Snapshot snapshot = eu.snapshot("profiles")) {
        assertEquals(2, read(eu, snapshot.splits("profiles")).size());
      }
    }
  }
}

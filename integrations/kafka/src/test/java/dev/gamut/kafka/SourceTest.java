package dev.gamut.kafka;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.client.WriteResult;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SourceTest {
  private static final EmbeddedCluster CLUSTER =
      Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3));
  private static final Gamut GAMUT = CLUSTER.client();
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String PADDING = "x".repeat(4_000);

  /// Several times what a task buffers, so that a restart interrupts the snapshot.
  private static final int LARGE = 4_000;

  @AfterAll
  static void stop() {
    CLUSTER.close();
  }

  private static Map<String, String> settings(String table) {
    return Map.of(
        "gamut.addresses",
        String.join(",", CLUSTER.addresses()),
        "tables",
        table,
        "exactly.once.support",
        "required");
  }

  private static Table filled(TableSpec spec, int count) {
    Table table = GAMUT.createTable(spec.withPartitions(3).withChanges(HOUR));
    write(count, i -> table.async().put("k" + i, PADDING));
    return table;
  }

  /// Updates, deletes and creates keys throughout the table.
  private static void modify(Table table, int round) {
    write(
        300,
        i -> {
          String key = "k" + (i * 13 + round);
          return i % 4 == 0 ? table.async().delete(key) : table.async().put(key, "round " + round);
        });
  }

  /// Limits the writes in flight, because a write's deadline includes its wait for the others.
  private static void write(int count, IntFunction<CompletableFuture<WriteResult>> send) {
    for (int first = 0; first < count; first += 50) {
      var writes = IntStream.range(first, Math.min(count, first + 50)).mapToObj(send).toList();
      writes.forEach(write -> assertTrue(write.join().isApplied()));
    }
  }

  private static Map<String, String> contents(Table table) {
    return table.scan().stream().collect(Collectors.toMap(row -> row.keyText(), row -> row.text()));
  }

  private static @Nullable String text(@Nullable Struct item) {
    return item == null ? null : item.getString("value");
  }

  /// @param isExact whether each event must start from the value that the previous one left
  private static Map<String, String> replay(List<SourceRecord> records, boolean isExact) {
    Map<String, String> state = new HashMap<>();
    for (SourceRecord record : records) {
      String key = ((Struct) record.key()).getString("key");
      if (!(record.value() instanceof Struct event)) {
        assertFalse(state.containsKey(key), "a tombstone without a delete");
        continue;
      }
      String after = text(event.getStruct("after"));
      String old = after == null ? state.remove(key) : state.put(key, after);
      assertTrue(
          !isExact || Objects.equals(old, text(event.getStruct("before"))),
          () -> "event " + event.get("op") + " of " + key + " is repeated or follows a gap");
    }
    return state;
  }

  private static void awaitContents(SourceWorker worker, Table table, boolean isExact)
      throws InterruptedException {
    Map<String, String> expected = contents(table);
    worker.pollUntil(() -> replay(worker.published, isExact).equals(expected));
  }

  @Test
  void aPutWithoutItsOldValueIsNotPublishedAsANewItem() throws Exception {
    Table table = filled(TableSpec.consensus("lean").withOldValues(false), 1);
    try (SourceWorker worker = new SourceWorker(settings("lean"))) {
      worker.restart(1);
      awaitContents(worker, table, false);
      table.put("k0", "later");
      table.put("k0", "latest");
      awaitContents(worker, table, false);

      for (SourceRecord record : worker.published) {
        Struct event = (Struct) record.value();
        assertTrue(List.of("r", "u").contains(event.getString("op")), event::toString);
        assertTrue(event.get("before") == null, event::toString);
      }
    }
  }

  @Test
  void restartsDuringTheSnapshotRepeatAndSkipNothing() throws Exception {
    Table table = filled(TableSpec.consensus("restarts"), LARGE);
    try (SourceWorker worker = new SourceWorker(settings("restarts"))) {
      for (int round = 1; round <= 3; round++) {
        int published = worker.published.size();
        worker.restart(1 + round % 2);
        worker.pollUntil(() -> worker.published.size() > published + 400);
        assertTrue(worker.inPhase(KafkaSourceOffset.Phase.SNAPSHOT) > 0);
        modify(table, round);
      }
      worker.restart(2);
      awaitContents(worker, table, true);
      modify(table, 4);
      awaitContents(worker, table, true);
      assertTrue(worker.published.stream().anyMatch(record -> record.value() == null));
    }
  }

  @Test
  void aTaskReadsOnlySomePartitionsOfTheSnapshotAtATime() throws Exception {
    Table table =
        GAMUT.createTable(TableSpec.consensus("wide").withPartitions(16).withChanges(HOUR));
    for (int first = 0; first < LARGE / 2; first += 100) {
      var writes =
          IntStream.range(first, first + 100)
              .mapToObj(i -> table.async().put("k" + i, PADDING))
              .toList();
      writes.forEach(write -> assertTrue(write.join().isApplied()));
    }
    Set<Object> reading = new HashSet<>();
    try (SourceWorker worker = new SourceWorker(settings("wide"))) {
      worker.commits =
          record -> {
            if (record.topic().startsWith("gamut.")) {
              reading.add(record.sourcePartition());
            } else {
              reading.remove(record.sourcePartition());
            }
            assertTrue(reading.size() <= 8, reading::toString);
            return true;
          };
      worker.restart(1);
      worker.pollUntil(() -> worker.published.size() == LARGE / 2);
    }
  }

  @Test
  void migrationsPreserveTheOrderOfEachKey() throws Exception {
    Table table = filled(TableSpec.consensus("migrated"), 100);
    try (SourceWorker worker = new SourceWorker(settings("migrated"))) {
      worker.restart(4);
      worker.pollUntil(() -> worker.inPhase(KafkaSourceOffset.Phase.CHANGES) == 3);
      modify(table, 1);
      assertTrue(table.convert(spec -> spec.withPartitions(5), HOUR));
      modify(table, 1);
      awaitContents(worker, table, true);
      worker.stop();
      modify(table, 14);
      assertTrue(table.convert(spec -> spec.withPartitions(2), HOUR));
      modify(table, 27);
      worker.restart(2);
      awaitContents(worker, table, true);
    }
  }

  @Test
  void migrationsDuringTheSnapshotRepeatAndSkipNothing() throws Exception {
    Table table = filled(TableSpec.consensus("interrupted"), LARGE);
    int firstId = table.lineage().newest().id().value();
    try (SourceWorker worker = new SourceWorker(settings("interrupted"))) {
      for (int partitions : List.of(2, 4)) {
        int published = worker.published.size();
        worker.restart(1);
        worker.pollUntil(() -> worker.published.size() > published + 800);
        worker.stop();
        assertEquals(0, worker.inPhase(KafkaSourceOffset.Phase.CHANGES));
        modify(table, partitions);
        assertTrue(table.convert(spec -> spec.withPartitions(partitions), HOUR));
        modify(table, partitions + 1);
      }
      worker.restart(2);
      awaitContents(worker, table, true);
      Map<String, Object> range =
          new TreeMap<>(worker.offset(Map.of("published", "interrupted/" + firstId + "/0")));
      assertTrue(String.valueOf(range.remove("to")).matches("[0-9a-f]*00"));
      assertEquals("{format=1, from=, order=HASH, partitions=3, previous=0}", range.toString());
    }
  }

  @Test
  void aLeaderlessTableConvergesAndIsNotExactlyOnce() throws Exception {
    Table table = filled(TableSpec.leaderless("leaderless").lastWriterWins(), LARGE / 2);
    assertEquals(
        ExactlyOnceSupport.UNSUPPORTED,
        new GamutSourceConnector().exactlyOnceSupport(settings("leaderless")));
    try (SourceWorker worker = new SourceWorker(settings("leaderless"))) {
      worker.restart(1);
      worker.pollUntil(() -> !worker.published.isEmpty());
      modify(table, 1);
      worker.restart(2);
      awaitContents(worker, table, false);
    }
  }

  @Test
  void aPausedTaskReleasesItsSnapshotAndResumesExactly() throws Exception {
    Table table = filled(TableSpec.consensus("paused"), LARGE);
    AtomicLong nowNanos = new AtomicLong();
    CountDownLatch idleChecks = new CountDownLatch(2);
    try (SourceWorker worker = new SourceWorker(settings("paused"))) {
      worker.clockNanos =
          () -> {
            if (nowNanos.get() > 0) {
              idleChecks.countDown();
            }
            return nowNanos.get();
          };
      worker.restart(1);
      worker.pollUntil(() -> !worker.published.isEmpty());
      nowNanos.set(HOUR.toNanos());
      modify(table, 1);
      assertTrue(idleChecks.await(30, TimeUnit.SECONDS));
      awaitContents(worker, table, true);
      assertTrue(
          worker.published.stream()
              .anyMatch(
                  record ->
                      record.value() instanceof Struct event
                          && event.get("op").equals("r")
                          && "round 1".equals(text(event.getStruct("after")))),
          "the remaining rows must come from a new snapshot");
    }
  }

  @Test
  void noRowIsPublishedAndNoOtherTaskStartsBeforeAPositionIsCommitted() throws Exception {
    filled(TableSpec.consensus("uncommitted"), 30);
    List<SourceRecord> polled = new ArrayList<>();
    AtomicLong laterPolls = new AtomicLong();
    try (SourceWorker worker = new SourceWorker(settings("uncommitted"))) {
      worker.commits =
          record -> {
            polled.add(record);
            return false;
          };
      worker.restart(3);
      worker.pollUntil(() -> !polled.isEmpty() && laterPolls.incrementAndGet() > 9);
      assertEquals(
          List.of("gamut-connect-progress"), polled.stream().map(SourceRecord::topic).toList());
    }
  }

  /// A standalone worker accepts `required`, but uses no transactions.
  @ParameterizedTest
  @ValueSource(strings = {"requested", "required"})
  void aDeleteIsPublishedAlthoughTheOffsetOfItsRowWasLost(String support) throws Exception {
    Table table = filled(TableSpec.consensus(support), 30);
    Map<String, String> settings = new HashMap<>(settings(table.name()));
    settings.put("exactly.once.support", support);
    try (SourceWorker worker = new SourceWorker(settings)) {
      worker.commits =
          record ->
              KafkaSourceOffset.of(new HashMap<>(record.sourceOffset())).phase()
                      == KafkaSourceOffset.Phase.SNAPSHOT
                  && !record.topic().startsWith("gamut.");
      worker.restart(1);
      worker.pollUntil(() -> worker.published.size() == 30);
      worker.stop();
      assertTrue(table.delete("k7").isApplied());
      worker.restart(1);
      awaitContents(worker, table, false);
    }
  }

  @Test
  void aConnectorWithoutASnapshotCommitsItsStartAndFollowsMigrations() throws Exception {
    Table table = filled(TableSpec.consensus("earliest"), 1);
    Map<String, String> settings = new HashMap<>(settings(table.name()));
    settings.put("start.from", "earliest");
    try (SourceWorker worker = new SourceWorker(settings)) {
      worker.restart(2);
      worker.pollUntil(() -> worker.inPhase(KafkaSourceOffset.Phase.CHANGES) == 3);
      assertTrue(table.convert(spec -> spec.withPartitions(2), HOUR));
      modify(table, 1);
      awaitContents(worker, table, true);
    }
  }

  @Test
  void aRecreatedTableFailsTheTask() throws Exception {
    filled(TableSpec.consensus("recreated"), 10);
    try (SourceWorker worker = new SourceWorker(settings("recreated"))) {
      worker.restart(1);
      worker.pollUntil(() -> worker.inPhase(KafkaSourceOffset.Phase.CHANGES) == 3);
      worker.stop();
      GAMUT.dropTable("recreated");
      filled(TableSpec.consensus("recreated"), 1);
      worker.restart(1);
      assertFails(worker, "its earlier changes are gone");
    }
  }

  private static void assertFails(SourceWorker worker, String cause) {
    String message =
        String.valueOf(
            assertThrows(ConnectException.class, () -> worker.pollUntil(() -> false)).getMessage());
    assertTrue(message.contains(cause) && message.contains("reset its offsets"), message);
  }

  @Test
  void aClusterThatIsRebuiltAtTheSameAddressFailsRunningAndRestartedTasks(
      @TempDir Path lost, @TempDir Path rebuilt) throws Exception {
    TableSpec spec = TableSpec.consensus("orders").withPartitions(1).withChanges(HOUR);
    try (EmbeddedCluster first = Gamut.embedded(EmbeddedConfig.onDisk(lost))) {
      Map<String, String> settings = new HashMap<>(settings("orders"));
      settings.put("gamut.addresses", first.addresses().getFirst());
      first.client().createTable(spec);
      try (SourceWorker worker = new SourceWorker(settings)) {
        worker.restart(1);
        worker.pollUntil(() -> worker.inPhase(KafkaSourceOffset.Phase.CHANGES) == 1);
        first.stop(1);
        String identity = Files.readString(lost.resolve("embedded"));
        Files.writeString(
            rebuilt.resolve("embedded"),
            identity.replaceFirst("cluster .*", "cluster 0000000000000001"));
        try (EmbeddedCluster second = Gamut.embedded(EmbeddedConfig.onDisk(rebuilt))) {
          second.client().createTable(spec);
          assertFails(worker, "leads to another cluster");
          worker.restart(1);
          assertFails(worker, "they belong to cluster");
        }
      }
    }
  }

  @Test
  void aTableThatIsDroppedWhileItIsReadFailsTheTask() throws Exception {
    filled(TableSpec.consensus("dropped"), 1);
    try (SourceWorker worker = new SourceWorker(settings("dropped"))) {
      worker.restart(1);
      worker.pollUntil(() -> worker.inPhase(KafkaSourceOffset.Phase.CHANGES) == 3);
      GAMUT.dropTable("dropped");
      assertFails(worker, "dropped or renamed");
    }
  }

  @Test
  void validationNamesATableWithoutAFeed() {
    GAMUT.createTable(TableSpec.consensus("plain").withPartitions(1));
    String errors = errors(new GamutSourceConnector(), settings("plain"));
    assertTrue(errors.contains("table plain has no change feed"), errors);
  }

  private static String errors(Connector connector, Map<String, String> settings) {
    return connector.validate(settings).configValues().stream()
        .flatMap(value -> value.errorMessages().stream())
        .collect(Collectors.joining());
  }

  @Test
  void aSourceThatToleratesErrorsIsValidAsInRelease05() {
    filled(TableSpec.consensus("tolerant"), 1);
    Map<String, String> settings = new HashMap<>(settings("tolerant"));
    settings.put("errors.tolerance", "all");
    String errors = errors(new GamutSourceConnector(), settings);
    assertEquals("", errors);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "RegexRouter", "Filter"})
  void aDiscardedEventFailsTheTaskUnlessItMayBeFiltered(String transform) throws Exception {
    Table table = filled(TableSpec.consensus("discards" + transform.length()), 1);
    Map<String, String> settings = new HashMap<>(settings(table.name()));
    settings.put("errors.tolerance", "all");
    settings.put("transforms", transform.isEmpty() ? "" : "only");
    settings.put("transforms.only.type", "org.apache.kafka.connect.transforms." + transform);
    try (SourceWorker worker = new SourceWorker(settings)) {
      worker.discards = record -> !"later".equals(((Struct) record.key()).get("key"));
      worker.restart(1);
      Executable publish =
          () -> {
            worker.pollUntil(() -> worker.inPhase(KafkaSourceOffset.Phase.CHANGES) == 3);
            assertTrue(table.put("later", "1").isApplied());
            worker.pollUntil(() -> !worker.published.isEmpty());
          };
      if (transform.equals("Filter")) {
        assertDoesNotThrow(publish);
      } else {
        String error = assertThrows(ConnectException.class, publish).toString();
        assertTrue(error.contains("discarded the event for Struct{key=k0,"), error);
      }
    }
  }

  @Test
  void connectorsCanBeConfiguredDuringAnOutage() {
    try (EmbeddedCluster stopped = Gamut.embedded()) {
      Map<String, String> settings = new HashMap<>(settings("orders"));
      settings.put("gamut.addresses", stopped.addresses().getFirst());
      settings.put("gamut.validate.connection", "false");
      stopped.stop(1);
      for (Connector connector : List.of(new GamutSourceConnector(), new GamutSinkConnector())) {
        connector.start(settings);
        assertEquals(2, connector.taskConfigs(2).size());
        assertEquals("", errors(connector, settings));
      }
    }
  }

  @Test
  void offsetsOfFormat1AreRead() {
    assertEquals("{partition=orders/3}", KafkaSourceOffset.sourcePartition("orders", 3).toString());
    Map<String, Object> stored =
        Map.of(
            "format",
            1L,
            "cluster",
            "00000000-0000-0000-0000-00000000002a",
            "tableId",
            7L,
            "partitions",
            8L,
            "start",
            "SNAPSHOT",
            "phase",
            "SNAPSHOT",
            "position",
            "start",
            "cursor",
            "610001");
    assertEquals(
        new KafkaSourceOffset(
            new UUID(0, 42),
            new TableId(7),
            8,
            KafkaSourceOffset.Start.SNAPSHOT,
            KafkaSourceOffset.Phase.SNAPSHOT,
            "start",
            Key.of("a").encodedKey(PartitionBy.RANGE)),
        KafkaSourceOffset.of(stored));
  }
}

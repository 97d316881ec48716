package dev.gamut.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.connector.Upserts;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SinkTest {
  private static final EmbeddedCluster CLUSTER =
      Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3));
  private static final Gamut GAMUT = CLUSTER.client();

  private final List<Long> deadLetters = new ArrayList<>();
  private final List<SinkRecord> records = new ArrayList<>();
  private final AtomicLong clockNanos = new AtomicLong();

  @AfterAll
  static void stop() {
    CLUSTER.close();
  }

  @Test
  void aDeleteRemovesAValueThatTheDefaultLevelWouldMiss() throws Exception {
    EmbeddedConfig config = EmbeddedConfig.inMemory().withNodes(3).withSites("a", "b", "c");
    try (EmbeddedCluster sites = Gamut.embedded(config);
        Gamut lagging = Gamut.connect(ClientOptions.of(sites.addresses().getFirst()).inSite("a"));
        Gamut current = Gamut.connect(ClientOptions.of(sites.addresses().getLast()).inSite("c"))) {
      Table table =
          current.openTable(TableSpec.leaderless("t").withPartitions(1).with(Level.eventual()));
      assertFalse(lagging.table("t").get("k").isPresent());
      sites.cut("a", "b");
      sites.cut("a", "c");
      assertTrue(table.put("k", "v").isApplied());
      new Upserts(lagging, "t", false, () -> Long.MAX_VALUE)
          .apply(
              List.of(new Upserts.Write(Key.of("k"), Value.TOMBSTONE)),
              (index, error) -> assertTrue(error.isEmpty()));
      assertFalse(table.get("k", ReadOptions.DEFAULT.at(Level.regular())).isPresent());
    }
  }

  private void add(@Nullable Object key, @Nullable Object value) {
    records.add(new SinkRecord("topic", 0, null, key, null, value, records.size()));
  }

  private void put(String table, String format, String tolerance) {
    put(
        table,
        format,
        tolerance,
        "",
        (record, error) ->
            CompletableFuture.runAsync(() -> deadLetters.add(record.kafkaOffset()), Runnable::run));
  }

  private void put(
      String table, String format, String tolerance, String queue, ErrantRecordReporter reporter) {
    GamutSinkTask task = new GamutSinkTask(clockNanos::get);
    start(task, table, format, tolerance, queue, reporter);
    try {
      task.put(records);
      pass(5);
      task.put(List.of());
    } finally {
      task.stop();
    }
  }

  private static void start(
      GamutSinkTask task,
      String table,
      String format,
      String tolerance,
      String queue,
      ErrantRecordReporter reporter) {
    task.initialize(SourceWorker.context(SinkTaskContext.class, "errantRecordReporter", reporter));
    task.start(
        Map.of(
            "gamut.addresses",
            CLUSTER.addresses().getFirst(),
            "table",
            table,
            "value.format",
            format,
            "errors.tolerance",
            tolerance,
            "errors.deadletterqueue.topic.name",
            queue));
  }

  private void start(GamutSinkTask task, String table) {
    start(
        task,
        table,
        "json",
        "all",
        "",
        (record, error) ->
            CompletableFuture.runAsync(() -> deadLetters.add(record.kafkaOffset()), Runnable::run));
  }

  private void pass(int seconds) {
    clockNanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
  }

  @ParameterizedTest
  @MethodSource("tables")
  void aTaskThatStallsInABatchWritesNoMoreUntilItIsRedelivered(TableSpec spec) {
    String name = "stalled-" + spec.name();
    Table table = GAMUT.createTable(spec.named(name).withPartitions(1));
    add("large", '"' + "x".repeat(2 << 20) + '"');
    IntStream.rangeClosed(1, 4).forEach(i -> add("a", String.valueOf(i)));
    Thread worker = Thread.currentThread();
    GamutSinkTask task =
        new GamutSinkTask(
            () -> {
              // The task stalls whenever it has written 2, so it must not start the batch again.
              if (Thread.currentThread().equals(worker)
                  && table.get("a").text().equals(Optional.of("2"))) {
                pass(50);
                assertTrue(
                    table
                        .put("a", "newer", WriteOptions.seen(table.get("a").context()))
                        .isApplied());
              }
              return clockNanos.get();
            });
    start(task, name);
    try {
      assertThrows(RetriableException.class, () -> task.put(records));
      assertThrows(RetriableException.class, () -> task.put(records));
      assertEquals("newer", table.get("a").text().orElseThrow());
      pass(5);
      task.put(records);
    } finally {
      task.stop();
    }
    assertEquals("4", table.get("a").text().orElseThrow());
    assertEquals(List.of(0L), deadLetters);
  }

  private static String seat(int number) {
    return "{\"seat\":" + number + "}";
  }

  @Test
  void aDuplicateValueFailsTheTaskOrBecomesADeadLetter() {
    Table table = GAMUT.createTable(TableSpec.consensus("duplicates").withPartitions(2));
    table.openUniqueIndex("by-seat", "seat");
    add("a", seat(1));
    put("duplicates", "json", "none");
    add("b", seat(1));
    add("c", seat(2));

    String error =
        assertThrows(DataException.class, () -> put("duplicates", "json", "none")).toString();
    assertTrue(error.contains("offset 1 ") && error.contains("'by-seat': key 'a'"), error);
    put("duplicates", "json", "all");
    assertEquals(List.of(1L), deadLetters);
    assertFalse(table.get("b").isPresent());
    assertTrue(table.get("c").isPresent());
  }

  @Test
  void theLaterOfTwoRecordsWithOneUniqueValueIsRejected() {
    Table table = GAMUT.createTable(TableSpec.consensus("rivals").withPartitions(2));
    table.openUniqueIndex("by-seat", "seat");
    for (int i = 0; i < 50; i++) {
      add("first" + i, seat(i));
      add("second" + i, seat(i));
    }
    put("rivals", "json", "all");
    assertEquals(IntStream.range(0, 50).mapToObj(i -> 2L * i + 1).toList(), deadLetters);
  }

  @Test
  void uniqueValuesMoveBetweenKeysInTheOrderOfTheRecords() {
    Table table = GAMUT.createTable(TableSpec.consensus("moves").withPartitions(2));
    table.openUniqueIndex("by-seat", "seat");
    // Each pair of keys swaps its seats by way of seat 0.
    IntStream.rangeClosed(1, 10).forEach(i -> add("k" + i, seat(i)));
    for (int i = 1; i < 10; i += 2) {
      add("k" + i, seat(0));
      add("k" + (i + 1), seat(i));
      add("k" + i, seat(i + 1));
    }
    // The first record of a key must not overtake the later records of another.
    IntStream.rangeClosed(11, 13).forEach(i -> add("early", seat(i)));
    add("late", seat(12));
    put("moves", "json", "none");
    assertEquals(seat(10), table.get("k9").text().orElseThrow());
    assertEquals(seat(1), table.get("k2").text().orElseThrow());
  }

  @Test
  void redeliveredRecordsAreNotDuplicates() {
    Table table = GAMUT.createTable(TableSpec.consensus("replayed").withPartitions(2));
    table.openUniqueIndex("by-seat", "seat");
    add("a", seat(1));
    add("a", seat(2));
    add("b", seat(1));
    put("replayed", "json", "none");
    put("replayed", "json", "none");

    GamutSinkTask task = new GamutSinkTask(clockNanos::get);
    start(task, "replayed");
    try {
      for (SinkRecord record : records) {
        task.put(List.of(record));
        pass(10);
      }
      task.put(List.of());
    } finally {
      task.stop();
    }
    assertEquals(List.of(), deadLetters);
    assertEquals(seat(2), table.get("a").text().orElseThrow());
    assertEquals(seat(1), table.get("b").text().orElseThrow());
  }

  @Test
  void aRecordWaitsUncommittedUntilAnotherPartitionFreesItsValue() {
    Table table = GAMUT.createTable(TableSpec.consensus("freed").withPartitions(2));
    table.openUniqueIndex("by-seat", "seat");
    add("a", seat(1));
    put("freed", "json", "none");
    records.clear();
    add("c", seat(3));
    add("b", seat(1));
    add("d", seat(4));
    TopicPartition partition = new TopicPartition("topic", 0);
    var consumed = Map.of(partition, new OffsetAndMetadata(3));
    GamutSinkTask task = new GamutSinkTask(clockNanos::get);
    start(task, "freed");
    try {
      task.put(records);
      assertEquals(Map.of(partition, new OffsetAndMetadata(1)), task.preCommit(consumed));
      pass(1);
      task.put(List.of(new SinkRecord("topic", 1, null, "a", null, seat(2), 0)));
      assertEquals(consumed, task.preCommit(consumed));
    } finally {
      task.stop();
    }
    assertEquals(List.of(), deadLetters);
    assertEquals(seat(1), table.get("b").text().orElseThrow());
  }

  @Test
  void aBusyTaskReportsADuplicateAfterTwoMinutesUnlessItsPartitionIsRevoked() {
    Table table = GAMUT.createTable(TableSpec.consensus("busy").withPartitions(1));
    table.openUniqueIndex("by-seat", "seat");
    add("a", seat(1));
    add("b", seat(1));
    records.add(new SinkRecord("topic", 1, null, "c", null, seat(1), 99));
    GamutSinkTask task = new GamutSinkTask(clockNanos::get);
    start(task, "busy");
    try {
      task.put(records);
      task.close(List.of(new TopicPartition("topic", 1)));
      for (int i = 0; i < 12; i++) {
        assertEquals(List.of(), deadLetters);
        pass(10);
        add("other", seat(2));
        task.put(List.of(records.getLast()));
      }
    } finally {
      task.stop();
    }
    assertEquals(List.of(1L), deadLetters);
  }

  @Test
  void duplicatesAboveTheMemoryLimitAreReportedAtOnce() {
    Table table = GAMUT.createTable(TableSpec.consensus("bounded").withPartitions(1));
    table.openUniqueIndex("by-seat", "seat");
    add("owner", seat(1));
    // With its overhead, each record takes slightly more than 1/128 of the limit.
    String large = "{\"seat\":1,\"note\":\"" + "x".repeat(512 << 10) + "\"}";
    IntStream.range(0, 130).forEach(i -> add("k" + i, large));
    GamutSinkTask task = new GamutSinkTask(clockNanos::get);
    start(task, "bounded");
    try {
      task.put(records);
    } finally {
      task.stop();
    }
    assertEquals(3, deadLetters.size());
  }

  @Test
  void aFormerOwnerCannotOverwriteTheValuesOfTheNewOne() {
    Table table = GAMUT.createTable(TableSpec.consensus("fenced").withPartitions(1));
    List<TopicPartition> partition = List.of(new TopicPartition("topic", 0));
    IntStream.rangeClosed(1, 3).forEach(i -> add("a", String.valueOf(i)));
    GamutSinkTask former = new GamutSinkTask(clockNanos::get);
    start(former, "fenced");
    try {
      former.open(partition);
      put("fenced", "json", "none");
      assertThrows(RetriableException.class, () -> former.put(records.subList(1, 2)));
      assertEquals("3", table.get("a").text().orElseThrow());
      former.close(partition);
      former.open(partition);
      pass(5);
      add("a", "4");
      former.put(records.subList(3, 4));
    } finally {
      former.stop();
    }
    assertEquals("4", table.get("a").text().orElseThrow());
  }

  @Test
  void aTaskThatStallsBetweenBatchesDefersTheNextOne() {
    Table table = GAMUT.createTable(TableSpec.consensus("deferred").withPartitions(1));
    add("a", "1");
    GamutSinkTask task = new GamutSinkTask(clockNanos::get);
    start(task, "deferred");
    try {
      pass(15);
      task.put(records);
      add("a", "2");
      pass(50);
      task.put(List.of());
      assertThrows(RetriableException.class, () -> task.put(records));
      assertEquals("1", table.get("a").text().orElseThrow());
      pass(5);
      task.put(records);
    } finally {
      task.stop();
    }
    assertEquals("2", table.get("a").text().orElseThrow());
  }

  /// Returns a record of the topic `shop.orders` after a transformation has renamed the topic.
  private static SinkRecord rerouted(int partition, String key, String value) {
    return new SinkRecord("shop.orders", partition, null, key, null, value, 0)
        .newRecord("orders", partition, null, key, null, value, null);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recordsOfARevokedPartitionAreNeitherWrittenNorCommitted(boolean isAssignedAgain) {
    Table table =
        GAMUT.createTable(TableSpec.consensus("revoked-" + isAssignedAgain).withPartitions(1));
    TopicPartition moved = new TopicPartition("shop.orders", 0);
    TopicPartition kept = new TopicPartition("shop.orders", 1);
    var offsets = Map.of(moved, new OffsetAndMetadata(1), kept, new OffsetAndMetadata(1));
    var batch = List.of(rerouted(0, "a", "2"), rerouted(0, "bad", "{"), rerouted(1, "b", "2"));
    GamutSinkTask task = new GamutSinkTask(clockNanos::get);
    start(task, table.name());
    try {
      task.open(List.of(moved, kept));
      pass(50);
      assertThrows(RetriableException.class, () -> task.put(batch));
      task.close(List.of(moved));
      assertTrue(table.put("a", "3").isApplied());
      task.open(isAssignedAgain ? List.of(moved) : List.of());
      pass(5);
      task.put(batch);
      assertEquals(Optional.of("3"), table.get("a").text());
      assertEquals(Optional.of("2"), table.get("b").text());
      assertEquals(List.of(), deadLetters);
      assertEquals(Set.of(kept), task.preCommit(offsets).keySet());

      task.open(List.of(moved));
      task.put(List.of(rerouted(0, "a", "4")));
      assertEquals(Optional.of("4"), table.get("a").text());
      assertEquals(offsets, task.preCommit(offsets));
    } finally {
      task.stop();
    }
  }

  @Test
  void aRecordThatWasReroutedToARevokedPartitionIsStillWritten() {
    Table table = GAMUT.createTable(TableSpec.consensus("rerouted").withPartitions(1));
    GamutSinkTask task = new GamutSinkTask(clockNanos::get);
    start(task, table.name());
    try {
      pass(50);
      assertThrows(RetriableException.class, () -> task.put(List.of(rerouted(0, "a", "1"))));
      task.close(List.of(new TopicPartition("orders", 0)));
      pass(5);
      task.put(List.of());
    } finally {
      task.stop();
    }
    assertEquals(Optional.of("1"), table.get("a").text());
  }

  @Test
  void timesSortChronologicallyAndKeepTheirFormAsMapKeys() {
    Table table = GAMUT.createTable(TableSpec.consensus("times").withPartitions(1));
    for (Schema schema : List.of(Timestamp.SCHEMA, Time.SCHEMA)) {
      List<String> stored = new ArrayList<>();
      for (int millis : List.of(0, 1, 500, 501, 1_000)) {
        var time = java.util.Date.from(Instant.ofEpochMilli(millis));
        SinkRecord record = new SinkRecord("topic", 0, null, "a", schema, time, 0);
        stored.add(
            SinkRecordConverter.of(record, SinkRecordConverter.Format.AUTO).value().asText());
      }
      assertEquals(stored.stream().sorted().distinct().toList(), stored);
    }
    add("a", Map.of(java.util.Date.from(Instant.EPOCH), java.util.Date.from(Instant.EPOCH)));
    put("times", "auto", "none");
    assertEquals(
        Optional.of("{\"1970-01-01T00:00:00Z\":\"1970-01-01T00:00:00.000000000Z\"}"),
        table.get("a").text());
  }

  static Stream<TableSpec> tables() {
    return Stream.of(
        TableSpec.consensus("ordered"),
        TableSpec.leaderless("siblings"),
        TableSpec.leaderless("set").addWins());
  }

  @ParameterizedTest
  @MethodSource("tables")
  void aRedeliveredBatchLeavesTheLastValueOfEachKey(TableSpec spec) {
    Table table = GAMUT.createTable(spec.withPartitions(2));
    add("a", "1");
    add("b", "1");
    add("a", "{\"price\": 0.10}");
    add("b", null);
    add(null, "1");
    add("a", "{not json");
    add("a", '"' + "x".repeat(2 << 20) + '"');
    add(Map.of("key", 7L, "sort", "s"), "true");
    add(Map.of("id", 7L), "true");
    put(spec.name(), "json", "all");
    assertEquals(List.of(4L, 5L, 6L, 8L), deadLetters.stream().sorted().toList());
    put(spec.name(), "json", "all");
    assertEquals(
        Map.of(Key.of("a"), "{\"price\": 0.10}", Key.of("7", "s"), "true"),
        table.scan().stream().collect(Collectors.toMap(row -> row.key(), row -> row.text())));
    assertThrows(DataException.class, () -> put(spec.name(), "json", "none"));
  }

  @Test
  void writesAcrossAMigrationLeaveNoSiblings() {
    Table table = GAMUT.createTable(TableSpec.consensus("migrating").withPartitions(1));
    IntStream.range(0, 50).forEach(i -> add("k" + i, "1"));
    CompletableFuture<Boolean> migration =
        CompletableFuture.supplyAsync(
            () ->
                table.convert(
                    spec -> TableSpec.leaderless(spec.name()).withPartitions(1),
                    Duration.ofMinutes(1)));
    do {
      put("migrating", "json", "none");
      assertEquals(50, table.scan().stream().mapToInt(row -> row.siblings().size()).sum());
    } while (!migration.isDone());
    assertTrue(migration.join());
  }

  @Test
  void structsBecomeDocumentsWithExactNumbers() {
    Table table = GAMUT.createTable(TableSpec.consensus("structs").withPartitions(1));
    Schema schema =
        SchemaBuilder.struct()
            .field("total", Decimal.schema(2))
            .field("day", org.apache.kafka.connect.data.Date.SCHEMA)
            .field("note", SchemaBuilder.string().optional().defaultValue("none").build())
            .build();
    add(
        "o1",
        new Struct(schema)
            .put("total", new BigDecimal("12345678901234567890.10"))
            .put("day", java.util.Date.from(Instant.EPOCH)));
    add("o2", Map.of("rate", Double.NaN));
    put("structs", "auto", "all");
    assertEquals(
        "{\"total\":12345678901234567890.10,\"day\":\"1970-01-01\",\"note\":null}",
        table.get("o1").text().orElseThrow());
    assertEquals(List.of(1L), deadLetters);
  }

  @Test
  void eventsOfTheSourceReproduceBinaryKeysAndExpiry() throws InterruptedException {
    Table source =
        GAMUT.createTable(
            TableSpec.consensus("source").withPartitions(1).withChanges(Duration.ofHours(1)));
    Table copy = GAMUT.createTable(TableSpec.consensus("copy").withPartitions(1));
    Bytes binary = Bytes.wrap(new byte[] {-1, 0});
    Key key = new Key(binary, Bytes.utf8("s"));
    assertTrue(
        source
            .put(key, Value.bytes(binary), WriteOptions.expiringAfter(Duration.ofHours(1)))
            .isApplied());
    try (SourceWorker worker =
        new SourceWorker(
            Map.of("gamut.addresses", CLUSTER.addresses().getFirst(), "tables", "source"))) {
      worker.restart(1);
      worker.pollUntil(() -> !worker.published.isEmpty());
      worker.published.forEach(record -> add(record.key(), record.value()));
    }
    put("copy", "event", "none");
    assertEquals(binary, copy.get(key).value().orElseThrow().bytes());
    assertEquals(
        (double) source.get(key).item().orElseThrow().deadlineMillis(),
        (double) copy.get(key).item().orElseThrow().deadlineMillis(),
        5_000);
  }

  @Test
  void aMissingOrCounterTableFailsTheTaskInsteadOfFillingTheDeadLetterQueue() {
    GAMUT.createTable(TableSpec.leaderless("likes").counters().withPartitions(1));
    add("a", "1");
    assertThrows(ConnectException.class, () -> put("missing", "json", "all"));
    assertThrows(ConnectException.class, () -> put("likes", "json", "all"));
    assertEquals(List.of(), deadLetters);
  }

  @Test
  void aRecordThatTheDeadLetterQueueRejectsFailsTheTask() {
    GAMUT.createTable(TableSpec.consensus("rejected").withPartitions(1));
    add("a", "x".repeat(2 << 20));
    List<ErrantRecordReporter> reporters =
        List.of(
            (record, error) -> CompletableFuture.failedFuture(new RecordTooLargeException()),
            // Kafka Connect's result if the producer rejects the record before sending it.
            (record, error) -> CompletableFuture.completedFuture(null));
    for (ErrantRecordReporter reporter : reporters) {
      ConnectException failure =
          assertThrows(
              ConnectException.class, () -> put("rejected", "auto", "all", "dead", reporter));
      assertEquals(ConnectException.class, failure.getClass());
      assertTrue(
          String.valueOf(failure.getMessage()).contains("did not accept offset 0 of topic-0"));
    }
  }

  @Test
  void theKeysOfMapsAreEncodedLikeValues() {
    Table table = GAMUT.createTable(TableSpec.consensus("maps").withPartitions(1));
    Schema schema =
        SchemaBuilder.struct()
            .field("bytes", SchemaBuilder.map(Schema.BYTES_SCHEMA, Schema.INT32_SCHEMA).build())
            .field(
                "days",
                SchemaBuilder.map(org.apache.kafka.connect.data.Date.SCHEMA, Schema.INT32_SCHEMA)
                    .build())
            .field("numbers", SchemaBuilder.map(Schema.INT32_SCHEMA, Schema.INT32_SCHEMA).build())
            .build();
    add(
        "m",
        new Struct(schema)
            .put("bytes", Map.of(new byte[] {-1}, 1))
            .put("days", Map.of(java.util.Date.from(Instant.EPOCH), 2))
            .put("numbers", Map.of(7, 3)));
    add("ambiguous", Map.of(1, "a", "1", "b"));
    put("maps", "auto", "all");
    assertEquals(
        "{\"bytes\":{\"/w==\":1},\"days\":{\"1970-01-01\":2},\"numbers\":{\"7\":3}}",
        table.get("m").text().orElseThrow());
    assertEquals(List.of(1L), deadLetters);
  }

  @Test
  void withoutToleranceNoRecordAfterInvalidJsonIsWritten() {
    Table table = GAMUT.createTable(TableSpec.consensus("strict").withPartitions(1));
    add("a", "{not json");
    add("b", "1");
    assertThrows(DataException.class, () -> put("strict", "json", "none"));
    assertEquals(0, table.scan().stream().count());
  }
}

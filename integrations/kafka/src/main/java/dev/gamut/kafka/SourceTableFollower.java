package dev.gamut.kafka;

import static java.util.Objects.requireNonNullElse;

import dev.gamut.base.Bytes;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.connector.Upserts;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableLineage;
import dev.gamut.model.internal.TableState;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Follows a table through its online migrations, for one task.
///
/// A migration replaces the table with one that has other partitions. No task starts a new
/// partition until the committed offsets show that all old ones have ended, which preserves the
/// order of each key. The tasks of a new connector must also take their snapshots of the same
/// table, so the owner of partition 0 selects it, and the others wait for a committed offset.
final class SourceTableFollower {
  static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration CONFIRMATION = Duration.ofSeconds(30);
  private static final Logger LOG = LoggerFactory.getLogger(SourceTableFollower.class);

  private final Gamut gamut;
  private final SourceConfig config;
  private final String name;
  private final OffsetStorageReader offsets;
  private final SourceRecordQueue queue;
  private @Nullable TableId initialId;

  /// The table that the connector reads at present, and the committed offsets in it.
  private record Stage(
      UUID cluster,
      Table table,
      KafkaSourceOffset.Start start,
      Map<Integer, KafkaSourceOffset> saved) {
    KafkaSourceOffset offset(int partition) {
      KafkaSourceOffset.Phase phase =
          start.hasSnapshot() ? KafkaSourceOffset.Phase.SNAPSHOT : KafkaSourceOffset.Phase.CHANGES;
      String position =
          switch (start) {
            case SNAPSHOT -> null;
            case EARLIEST -> ChangePosition.START.toString();
            case CHANGES, RESNAPSHOT -> ChangePosition.of(table.id()).toString();
          };
      KafkaSourceOffset first =
          new KafkaSourceOffset(
              cluster, table.id(), table.partitions().size(), start, phase, position, Bytes.EMPTY);
      return saved.getOrDefault(partition, first);
    }
  }

  SourceTableFollower(
      Gamut gamut,
      SourceConfig config,
      String name,
      OffsetStorageReader offsets,
      SourceRecordQueue queue) {
    this.gamut = gamut;
    this.config = config;
    this.name = name;
    this.offsets = offsets;
    this.queue = queue;
  }

  void run() throws InterruptedException {
    for (TableId finished = null; ; Thread.sleep(PAUSE)) {
      Stage stage;
      try {
        TableLineage lineage = gamut.table(name).lineage();
        stage = lineage.newest().id().equals(finished) ? null : stage(lineage);
      } catch (GamutException e) {
        awaitRecovery(name, e, config.reloadsToken());
        continue;
      }
      if (stage != null && stage.table().isCut() && !stage.table().id().equals(finished)) {
        read(stage);
        finished = stage.table().id();
      }
    }
  }

  /// Logs a transient failure, and throws any other.
  static void awaitRecovery(String table, GamutException failure, boolean reloadsToken)
      throws InterruptedException {
    if (!Upserts.isTransient(failure, reloadsToken)) {
      throw explained(table, failure);
    }
    LOG.warn("cannot read table {} at present; retrying: {}", table, failure.getMessage());
    Thread.sleep(PAUSE);
  }

  /// Adds the remedy to a failure that a restart of the task does not cure.
  static RuntimeException explained(String table, GamutException failure) {
    return switch (failure) {
      case GamutException.NoSuchTableException unused ->
          changesMissed(table, "it was dropped or renamed");
      case GamutException.ClusterReplacedException unused ->
          changesMissed(table, "gamut.addresses now leads to another cluster");
      default -> failure;
    };
  }

  /// Returns null while another task selects the table at which the connector starts, or while the
  /// catalog may be outdated.
  private @Nullable Stage stage(TableLineage lineage) {
    Map<Integer, KafkaSourceOffset> saved = committed(lineage);
    UUID cluster = gamut.catalog().cluster();
    for (KafkaSourceOffset each : saved.values()) {
      if (!each.cluster().equals(cluster)) {
        throw changesMissed(
            name, "they belong to cluster " + each.cluster() + ", not to " + cluster);
      }
    }
    KafkaSourceOffset latest =
        saved.values().stream().max(Comparator.comparing(KafkaSourceOffset::table)).orElse(null);
    if (latest == null) {
      return firstStage(cluster, lineage);
    }
    saved.values().removeIf(each -> !each.table().equals(latest.table()));
    if (saved.values().stream().filter(KafkaSourceOffset::isFinal).count() < latest.partitions()) {
      Table table = require(lineage.at(ChangePosition.of(latest.table())), lineage);
      return table == null ? null : new Stage(cluster, table, latest.start(), saved);
    }
    Table next =
        lineage.tables().stream()
            .filter(each -> latest.table().equals(TableState.of(each).predecessor()))
            .findFirst()
            .orElse(null);
    boolean isComplete =
        saved.values().stream().allMatch(each -> each.phase() == KafkaSourceOffset.Phase.ENDED);
    next = require(next, lineage);
    return next == null
        ? null
        : new Stage(
            cluster,
            next,
            isComplete ? KafkaSourceOffset.Start.CHANGES : KafkaSourceOffset.Start.RESNAPSHOT,
            Map.of());
  }

  private @Nullable Stage firstStage(UUID cluster, TableLineage lineage) {
    if (!config.startsWithSnapshot()) {
      return new Stage(cluster, lineage.oldest(), KafkaSourceOffset.Start.EARLIEST, Map.of());
    }
    if (!config.owns(name, 0)) {
      return null;
    }
    // The choice is final, because an offset for it may be about to be committed.
    initialId = requireNonNullElse(initialId, lineage.newest().id());
    Table initial = requireNonNullElse(lineage.at(ChangePosition.of(initialId)), lineage.oldest());
    return new Stage(cluster, initial, KafkaSourceOffset.Start.SNAPSHOT, Map.of());
  }

  /// Returns whether the catalog leader confirms a lineage.
  private boolean isCurrent(TableLineage lineage) {
    Reply reply = gamut.call(TableBoundCall.confirmingCatalog(name, CONFIRMATION.toNanos()));
    return reply instanceof Reply.Failed(Failure why)
        && why.reason() == Failure.Reason.NO_SUCH_TABLE
        && gamut.table(name).lineage().equals(lineage);
  }

  private @Nullable Table require(@Nullable Table table, TableLineage lineage) {
    if (table == null && isCurrent(lineage)) {
      throw changesMissed(
          name, "it was dropped, renamed, restored or replaced, and its earlier changes are gone");
    }
    return table;
  }

  static ConnectException changesMissed(String table, String cause) {
    return new ConnectException(
        "cannot continue table "
            + table
            + " from the committed offsets: "
            + cause
            + ". Stop the connector and reset its offsets to take a new snapshot.");
  }

  private Map<Integer, KafkaSourceOffset> committed(TableLineage lineage) {
    Map<Integer, KafkaSourceOffset> saved = new HashMap<>();
    int count =
        lineage.tables().stream().mapToInt(each -> each.partitions().size()).max().orElse(0);
    for (int read = 0; read < count; ) {
      List<Map<String, Object>> keys =
          IntStream.range(0, count)
              .mapToObj(i -> KafkaSourceOffset.sourcePartition(name, i))
              .toList();
      Map<Map<String, Object>, Map<String, Object>> found = offsets.offsets(keys);
      read = count;
      for (int i = 0; i < read; i++) {
        Map<String, Object> offset = found.get(keys.get(i));
        if (offset != null) {
          saved.put(i, KafkaSourceOffset.of(offset));
          // A table that no longer exists may have had more partitions.
          count = Math.max(count, KafkaSourceOffset.of(offset).partitions());
        }
      }
    }
    return saved;
  }

  /// Returns when this task's partitions of the table have ended.
  private void read(Stage stage) throws InterruptedException {
    Table table = stage.table();
    if (!table.spec().strategy().ordersWrites()) {
      LOG.warn(
          "table {} has the strategy {}, so its changes can be repeated or merged",
          name,
          table.spec().strategy().label());
    }
    List<Integer> owned =
        IntStream.range(0, table.partitions().size())
            .filter(i -> config.owns(name, i) && !stage.offset(i).isFinal())
            .boxed()
            .toList();
    PublishedSnapshotKeys published =
        new PublishedSnapshotKeys(offsets, name, table, stage.start());
    try (SourceTaskSnapshot snapshot = new SourceTaskSnapshot(gamut, name, owned.size());
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int partition : owned) {
        var reader =
            new SourcePartitionReader(
                gamut,
                snapshot,
                new SourcePartitionReader.Partition(
                    name, table, partition, config.reloadsToken(), offsets, published),
                new SourceRecordBuilder(config, name, partition),
                queue,
                stage.offset(partition));
        threads.execute(() -> queue.reportFailureOf(reader::run));
      }
      awaitReaders(threads, snapshot);
    }
  }

  private void awaitReaders(ExecutorService readers, SourceTaskSnapshot snapshot)
      throws InterruptedException {
    readers.shutdown();
    try {
      while (!readers.awaitTermination(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
        if (queue.isStalled()) {
          snapshot.discardCurrent();
        }
      }
    } finally {
      readers.shutdownNow();
    }
  }
}

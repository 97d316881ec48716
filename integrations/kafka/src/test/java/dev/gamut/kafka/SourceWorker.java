package dev.gamut.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/// Runs source tasks as a worker with exactly-once support does: the records and offsets of a poll
/// are committed together.
final class SourceWorker implements AutoCloseable, OffsetStorageReader {
  final List<SourceRecord> published = new ArrayList<>();

  /// The records whose offsets are committed.
  Predicate<SourceRecord> commits = record -> true;

  /// The records that are filtered, or skipped because of `errors.tolerance=all`.
  Predicate<SourceRecord> discards = record -> false;

  LongSupplier clockNanos = () -> 0;

  private final Map<Map<String, ?>, Map<String, Object>> offsets = new ConcurrentHashMap<>();
  private final Map<String, String> properties;
  private final List<GamutSourceTask> tasks = new ArrayList<>();

  SourceWorker(Map<String, String> properties) {
    this.properties = properties;
  }

  /// Returns a context that supports one method, and ignores poll timeouts.
  static <T> T context(Class<T> type, String method, @Nullable Object result) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, called, arguments) -> {
              if (called.getName().equals("timeout")) {
                return null;
              }
              assertEquals(method, called.getName());
              return result;
            }));
  }

  void restart(int count) {
    stop();
    GamutSourceConnector connector = new GamutSourceConnector();
    connector.start(properties);
    for (Map<String, String> config : connector.taskConfigs(count)) {
      GamutSourceTask task = new GamutSourceTask(clockNanos);
      task.initialize(context(SourceTaskContext.class, "offsetStorageReader", this));
      task.start(config);
      tasks.add(task);
    }
  }

  void pollUntil(BooleanSupplier isDone) throws InterruptedException {
    long start = System.nanoTime();
    for (int turn = 0; !isDone.getAsBoolean(); turn++) {
      assertTrue(
          System.nanoTime() - start < 60e9,
          () -> published.size() + " records, offsets " + offsets);
      GamutSourceTask task = tasks.get(turn % tasks.size());
      for (SourceRecord record : task.poll()) {
        if (commits.test(record)) {
          offsets.put(record.sourcePartition(), new HashMap<>(record.sourceOffset()));
        }
        if (discards.test(record)) {
          task.commitRecord(record, null);
        } else if (record.topic().startsWith("gamut.")) {
          published.add(record);
        }
      }
    }
  }

  long inPhase(KafkaSourceOffset.Phase phase) {
    return offsets.values().stream().filter(each -> phase.name().equals(each.get("phase"))).count();
  }

  @Override
  public <T> @Nullable Map<String, Object> offset(Map<String, T> partition) {
    return offsets.get(partition);
  }

  @Override
  public <T> Map<Map<String, T>, Map<String, Object>> offsets(
      Collection<Map<String, T>> partitions) {
    return partitions.stream()
        .filter(offsets::containsKey)
        .collect(Collectors.toMap(each -> each, offsets::get));
  }

  @Override
  public void close() {
    stop();
  }

  void stop() {
    tasks.forEach(GamutSourceTask::stop);
    tasks.clear();
  }
}

package dev.gamut.kafka;

import dev.gamut.base.Release;
import dev.gamut.base.Text;
import dev.gamut.client.Gamut;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads this task's share of the partitions, each in a virtual thread.
public final class GamutSourceTask extends SourceTask {
  private static final Logger LOG = LoggerFactory.getLogger(GamutSourceTask.class);

  private final SourceRecordQueue queue;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private @Nullable Gamut gamut;
  private volatile boolean detectsDiscards;

  public GamutSourceTask() {
    this(System::nanoTime);
  }

  GamutSourceTask(LongSupplier clockNanos) {
    queue = new SourceRecordQueue(clockNanos);
  }

  @Override
  public String version() {
    return Release.CURRENT.toString();
  }

  @Override
  public void start(Map<String, String> properties) {
    SourceConfig config = new SourceConfig(properties);
    if (config.toleratesErrors()) {
      LOG.warn(SourceConfig.TOLERANCE_PROBLEM);
      detectsDiscards = !config.mayFilter();
    }
    Gamut client = config.connect();
    gamut = client;
    for (String table : config.tables()) {
      SourceTableFollower follower =
          new SourceTableFollower(client, config, table, context.offsetStorageReader(), queue);
      threads.execute(() -> queue.reportFailureOf(follower::run));
    }
  }

  @Override
  public List<SourceRecord> poll() throws InterruptedException {
    return queue.take(Duration.ofMillis(200));
  }

  /// Fails the task if Kafka Connect has discarded an event. A task can neither withhold the offset
  /// of that event nor distinguish it from a filtered one, and exceptions from here are only
  /// logged.
  @Override
  public void commitRecord(SourceRecord record, @Nullable RecordMetadata metadata) {
    if (metadata == null && detectsDiscards && SourceRecordBuilder.isEvent(record)) {
      String message =
          Text.format(
              "Kafka Connect discarded the event for %s in topic %s, because errors.tolerance is"
                  + " all. The worker's log lists all such items. Set errors.tolerance=none, check"
                  + " the size limits, converters and transformations, and restart the task. Then"
                  + " write those items again, or reset the offsets to take a new snapshot.",
              record.key(), record.topic());
      LOG.error(message);
      queue.fail(new ConnectException(message));
    }
  }

  @Override
  public void stop() {
    threads.shutdownNow();
    threads.close();
    if (gamut != null) {
      gamut.close();
    }
  }
}

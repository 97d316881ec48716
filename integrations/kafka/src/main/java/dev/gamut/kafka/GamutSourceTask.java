package dev.gamut.kafka;

import dev.gamut.base.Release;
import dev.gamut.client.Gamut;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.jspecify.annotations.Nullable;

/// Reads this task's share of the partitions, each in a virtual thread.
public final class GamutSourceTask extends SourceTask {
  private final RecordQueue queue = new RecordQueue();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private @Nullable Gamut gamut;

  @Override
  public String version() {
    return Release.CURRENT.toString();
  }

  @Override
  public void start(Map<String, String> properties) {
    SourceConfig config = new SourceConfig(properties);
    Gamut client = config.connect();
    gamut = client;
    for (String table : config.tables()) {
      TableFollower follower =
          new TableFollower(client, config, table, context.offsetStorageReader(), queue);
      threads.execute(() -> queue.reportFailureOf(follower::run));
    }
  }

  @Override
  public List<SourceRecord> poll() throws InterruptedException {
    return queue.take(Duration.ofMillis(200));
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

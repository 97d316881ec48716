package dev.gamut.kafka;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Release;
import dev.gamut.base.Text;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.connector.Upserts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes each batch of records before it returns, so that every committed offset has been applied.
public final class GamutSinkTask extends SinkTask {
  private static final Logger LOG = LoggerFactory.getLogger(GamutSinkTask.class);

  /// After this time without progress, Kafka Connect polls the broker and redelivers the batch.
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final int REPORT_ATTEMPTS = 3;

  private @Nullable SinkConfig config;
  private @Nullable Gamut gamut;

  private record Batch(List<SinkRecord> records, List<Upserts.Write> writes) {}

  private record BadRecord(SinkRecord record, DataException error) {}

  @Override
  public String version() {
    return Release.CURRENT.toString();
  }

  @Override
  public void start(Map<String, String> properties) {
    config = new SinkConfig(properties);
    gamut = config.connect();
  }

  @Override
  public void put(Collection<SinkRecord> records) {
    SinkConfig settings = requireNonNull(config);
    RecordWrites.Format format = settings.format();
    Map<String, Batch> batches = new LinkedHashMap<>();
    List<BadRecord> bad = new ArrayList<>();
    for (SinkRecord record : records) {
      try {
        Upserts.Write write = RecordWrites.of(record, format);
        String fault = write.value().fault();
        if (fault != null) {
          throw new DataException(fault);
        }
        Batch batch =
            batches.computeIfAbsent(
                settings.table(record.topic()),
                unused -> new Batch(new ArrayList<>(), new ArrayList<>()));
        batch.records().add(record);
        batch.writes().add(write);
      } catch (DataException | IllegalArgumentException e) {
        bad.add(bad(record, e.getMessage()));
      }
    }
    // A record above a size limit is detected only when the batch is written.
    if (!settings.toleratesErrors()) {
      report(bad);
    }
    batches.forEach(
        (table, batch) ->
            apply(table, batch.writes())
                .forEach((index, reason) -> bad.add(bad(batch.records().get(index), reason))));
    // Reporting comes last, because a batch that times out is delivered again.
    report(bad);
  }

  private SortedMap<Integer, String> apply(String table, List<Upserts.Write> writes) {
    try {
      return new Upserts(requireNonNull(gamut).table(table), TIMEOUT).apply(writes);
    } catch (Upserts.TimeoutException e) {
      // Otherwise Kafka Connect waits until its next offset commit.
      context.timeout(1_000);
      throw new RetriableException(e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RetriableException("interrupted while writing to table " + table, e);
    } catch (GamutException | IllegalArgumentException e) {
      throw new ConnectException(e.getMessage(), e);
    }
  }

  private static BadRecord bad(SinkRecord record, @Nullable String reason) {
    return new BadRecord(
        record,
        new DataException(
            Text.format(
                "offset %d of %s-%s: %s",
                record.originalKafkaOffset(),
                record.originalTopic(),
                record.originalKafkaPartition(),
                reason)));
  }

  private void report(List<BadRecord> records) {
    if (records.isEmpty()) {
      return;
    }
    ErrantRecordReporter reporter = context.errantRecordReporter();
    List<Future<Void>> reports = new ArrayList<>();
    for (BadRecord bad : records) {
      if (!requireNonNull(config).toleratesErrors()) {
        throw bad.error();
      } else if (reporter == null) {
        LOG.warn("skipping {}", bad.error().getMessage());
      } else {
        reports.add(send(reporter, bad));
      }
    }

    for (int i = 0; i < reports.size(); i++) {
      await(reports.get(i), records.get(i));
    }
  }

  /// Kafka Connect returns success for a write to the queue that has already ended, even if the
  /// producer has rejected it without contacting a broker. A write that is sent is almost always
  /// still pending, so one that repeatedly is not has been rejected.
  private Future<Void> send(ErrantRecordReporter reporter, BadRecord bad) {
    for (int attempt = 0; attempt < REPORT_ATTEMPTS; attempt++) {
      Future<Void> report = reporter.report(bad.record(), bad.error());
      if (!report.isDone() || !requireNonNull(config).hasDeadLetterQueue()) {
        return report;
      }
      await(report, bad);
    }
    throw notAccepted(bad, null);
  }

  private static ConnectException notAccepted(BadRecord bad, @Nullable Throwable cause) {
    return new ConnectException(
        "the dead letter queue did not accept "
            + bad.error().getMessage()
            + ". The worker's log has the cause. Check the privileges on the queue's topic, its"
            + " max.message.bytes and producer.override.max.request.size, and restart the task.",
        cause);
  }

  private static void await(Future<Void> report, BadRecord bad) {
    try {
      report.get();
    } catch (ExecutionException e) {
      throw notAccepted(bad, e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RetriableException("interrupted while writing to the dead letter queue", e);
    }
  }

  @Override
  public void stop() {
    if (gamut != null) {
      gamut.close();
    }
  }
}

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
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes each batch of records before it returns, except for [PostponedDuplicates], whose offsets
/// it withholds. Every committed record has been applied, superseded or reported as invalid.
///
/// Kafka reassigns the partitions of a task that stalls, and the task learns of it only when Kafka
/// Connect polls the broker. Its older records would overwrite those of the new owner. A call of
/// [#put] therefore stops writing at a time limit. If a call or the interval between two calls
/// takes twice that long, the task defers all records until the consumer has had time to notice.
/// Tables that order their writes also reject those of a former owner ([SinkFences]).
public final class GamutSinkTask extends SinkTask {
  private static final Logger LOG = LoggerFactory.getLogger(GamutSinkTask.class);

  private static final Duration DEFERRAL = Duration.ofSeconds(3);

  private static final int REPORT_ATTEMPTS = 3;

  /// A fenced task waits for this many deferrals for Kafka to revoke its partitions.
  private static final int FENCED_ATTEMPTS_MAX = 100;

  private final LongSupplier clockNanos;
  private final PendingSinkRecords pending = new PendingSinkRecords();
  private final PostponedDuplicates postponed = new PostponedDuplicates();

  /// The written records of a batch that is to be redelivered, with the reason if they are invalid.
  /// Without them, a batch that needs longer than the time limit would never end.
  private final IdentityHashMap<SinkRecord, Optional<String>> ended = new IdentityHashMap<>();

  private @Nullable SinkConfig config;
  private @Nullable Gamut gamut;
  private @Nullable SinkFences fences;
  private int fencedAttempts;
  private Duration timeLimit = Duration.ZERO;
  private long activeNanos;
  private long resumeNanos;

  private record Batch(List<SinkRecord> records, List<Upserts.Write> writes) {}

  private record BadRecord(SinkRecord record, DataException error) {}

  public GamutSinkTask() {
    this(System::nanoTime);
  }

  GamutSinkTask(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
  }

  @Override
  public String version() {
    return Release.CURRENT.toString();
  }

  @Override
  public void start(Map<String, String> properties) {
    config = new SinkConfig(properties);
    timeLimit = config.timeLimit();
    gamut = config.connect();
    fences = new SinkFences(gamut, properties.getOrDefault("name", ""));
    activeNanos = clockNanos.getAsLong();
    resumeNanos = activeNanos;
    limitNextPoll();
  }

  @Override
  public void open(Collection<TopicPartition> partitions) {
    pending.assign(partitions);
    requireNonNull(fences).assign(partitions, requireNonNull(config)::table);
  }

  @Override
  public void close(Collection<TopicPartition> partitions) {
    pending.revoke(partitions);
    postponed.revoke(partitions);
  }

  /// Withholds the offsets of revoked and postponed records, which Kafka Connect counts as written.
  @Override
  public Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> offsets) {
    Map<TopicPartition, OffsetAndMetadata> written = new LinkedHashMap<>(offsets);
    written.keySet().removeIf(pending::hasSkipped);
    postponed
        .firstOffsets()
        .forEach((partition, offset) -> written.replace(partition, new OffsetAndMetadata(offset)));
    return written;
  }

  @Override
  public void put(Collection<SinkRecord> delivered) {
    List<SinkRecord> records = pending.receive(delivered);
    long startNanos = deferIfStalled();
    try {
      boolean isDeferred = startNanos - resumeNanos < 0;
      if (!records.isEmpty() && isDeferred) {
        throw new RetriableException(
            "the task was delayed, so Kafka may have reassigned its partitions; retrying shortly");
      }
      long endNanos = startNanos + timeLimit.toNanos();
      write(records, endNanos);
      if (!records.isEmpty() || isDeferred) {
        postponed.noteDelivery(clockNanos.getAsLong());
      }
      if (!isDeferred) {
        retryDuplicates(endNanos);
      }
      pending.complete();
      ended.clear();
      fencedAttempts = 0;
    } finally {
      deferIfStalled();
      limitNextPoll();
    }
  }

  /// Returns the current time.
  private long deferIfStalled() {
    long nowNanos = clockNanos.getAsLong();
    if (nowNanos - activeNanos >= 2 * timeLimit.toNanos()) {
      resumeNanos = nowNanos + DEFERRAL.toNanos();
    }
    activeNanos = nowNanos;
    return nowNanos;
  }

  /// Otherwise, a poll of an idle or paused consumer lasts until the next offset commit, and looks
  /// like a stall.
  private void limitNextPoll() {
    long limitMillis = timeLimit.toMillis();
    long deferralMillis = Duration.ofNanos(resumeNanos - activeNanos).toMillis();
    context.timeout(1 + Math.clamp(deferralMillis, limitMillis / 10, limitMillis));
  }

  private void write(Collection<SinkRecord> records, long endNanos) {
    SinkConfig settings = requireNonNull(config);
    SinkRecordConverter.Format format = settings.format();
    Map<String, Batch> batches = new LinkedHashMap<>();
    List<BadRecord> bad = new ArrayList<>();
    for (SinkRecord record : records) {
      if (ended.containsKey(record)) {
        continue;
      }
      try {
        Upserts.Write write = SinkRecordConverter.of(record, format);
        String fault = write.value().fault();
        if (fault != null) {
          throw new DataException(fault);
        }
        Batch batch =
            batches.computeIfAbsent(
                settings.table(record.topic()),
                unused -> new Batch(new ArrayList<>(), new ArrayList<>()));
        batch.records().add(record);
        TopicPartition origin = PendingSinkRecords.origin(record);
        batch
            .writes()
            .add(
                new Upserts.Write(
                    write.key(), write.value(), () -> requireNonNull(fences).of(origin)));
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
            apply(
                table,
                batch.writes(),
                endNanos,
                (i, error) -> end(table, batch.records().get(i), batch.writes().get(i), error)));
    for (SinkRecord record : records) {
      ended
          .getOrDefault(record, Optional.empty())
          .ifPresent(reason -> bad.add(bad(record, reason)));
    }
    // Reporting comes last, because a batch that times out is delivered again.
    report(bad);
  }

  private void end(
      String table, SinkRecord record, Upserts.Write write, Optional<GamutException> error) {
    boolean isDuplicate = error.orElse(null) instanceof GamutException.DuplicateValueException;
    if (isDuplicate) {
      postponed.add(table, record, write, clockNanos.getAsLong());
    } else if (error.isEmpty()) {
      postponed.remove(table, write.key());
    }
    ended.put(record, isDuplicate ? Optional.empty() : error.map(Throwable::getMessage));
  }

  private void retryDuplicates(long endNanos) {
    postponed
        .due(clockNanos.getAsLong())
        .forEach(
            (table, due) ->
                apply(
                    table,
                    due.stream().map(entry -> entry.write).toList(),
                    endNanos,
                    (i, error) -> endRetry(due.get(i), error)));
    Map<PostponedDuplicates.Entry, String> failed = postponed.failed();
    report(failed.entrySet().stream().map(e -> bad(e.getKey().record, e.getValue())).toList());
    failed.keySet().forEach(entry -> postponed.remove(entry.table, entry.write.key()));
  }

  private void endRetry(PostponedDuplicates.Entry entry, Optional<GamutException> error) {
    if (error.isPresent()) {
      String reason = String.valueOf(error.get().getMessage());
      postponed.rejectAgain(entry, reason, clockNanos.getAsLong());
    } else {
      postponed.remove(entry.table, entry.write.key());
    }
  }

  private void apply(
      String table,
      List<Upserts.Write> writes,
      long endNanos,
      BiConsumer<Integer, Optional<GamutException>> onEnd) {
    try {
      new Upserts(
              requireNonNull(gamut),
              table,
              requireNonNull(config).reloadsToken(),
              () -> endNanos - clockNanos.getAsLong())
          .apply(writes, onEnd);
    } catch (GamutException.FencedException e) {
      resumeNanos = clockNanos.getAsLong() + DEFERRAL.toNanos();
      String cause = "another task has taken over a partition that is written to table " + table;
      throw ++fencedAttempts < FENCED_ATTEMPTS_MAX
          ? new RetriableException(cause + "; waiting for Kafka to revoke it", e)
          : new ConnectException(cause + ", but Kafka has not revoked it; restart this task", e);
    } catch (Upserts.TimeoutException e) {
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

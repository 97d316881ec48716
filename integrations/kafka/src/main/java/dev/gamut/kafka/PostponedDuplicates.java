package dev.gamut.kafka;

import dev.gamut.connector.Upserts;
import dev.gamut.model.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/// The records that a unique index has rejected, but that may be part of a valid topic.
///
/// A redelivered record can carry a value that has since moved to another key; a later record of
/// its own key then replaces it. A value can also be freed by a record of another topic partition
/// that has not arrived yet. A rejection is therefore final only once the task has caught up.
final class PostponedDuplicates {
  /// A task that has received no record for this long has caught up.
  private static final long IDLE_NANOS = Duration.ofSeconds(5).toNanos();

  /// Twice Kafka Connect's default interval between offset commits, which bounds a redelivery.
  private static final long AGE_NANOS_MAX = Duration.ofMinutes(2).toNanos();

  private static final long RETRY_NANOS_MIN = Duration.ofSeconds(1).toNanos();
  private static final long BYTES_MAX = 64 << 20;
  private static final long ENTRY_OVERHEAD_BYTES = 1 << 10;

  /// In the order of their first rejection.
  private final Map<Item, Entry> entries = new LinkedHashMap<>();

  private long deliveryNanos;

  private record Item(String table, Key key) {}

  static final class Entry {
    final String table;
    final SinkRecord record;
    final Upserts.Write write;
    private final long firstNanos;
    private long retryNanos;
    private boolean isLastAttempt;
    private @Nullable String finalReason;

    private Entry(String table, SinkRecord record, Upserts.Write write, long nowNanos) {
      this.table = table;
      this.record = record;
      this.write = write;
      this.firstNanos = nowNanos;
      this.retryNanos = nowNanos + RETRY_NANOS_MIN;
    }
  }

  /// Notes that the task has processed a batch that was not empty.
  void noteDelivery(long nowNanos) {
    deliveryNanos = nowNanos;
  }

  /// Postpones a record in place of any earlier one of its key.
  void add(String table, SinkRecord record, Upserts.Write write, long nowNanos) {
    remove(table, write.key());
    entries.put(new Item(table, write.key()), new Entry(table, record, write, nowNanos));
  }

  /// Discards the postponed record of a key that has been written.
  void remove(String table, Key key) {
    entries.remove(new Item(table, key));
  }

  /// Discards the records that the partitions' next owner will receive again.
  void revoke(Collection<TopicPartition> partitions) {
    entries.values().removeIf(each -> partitions.contains(PendingSinkRecords.origin(each.record)));
  }

  /// Returns the records to write again now, by table.
  Map<String, List<Entry>> due(long nowNanos) {
    boolean isCaughtUp = nowNanos - deliveryNanos >= IDLE_NANOS;
    long bytes = entries.values().stream().mapToLong(PostponedDuplicates::size).sum();
    Map<String, List<Entry>> due = new LinkedHashMap<>();
    for (Entry entry : entries.values()) {
      entry.isLastAttempt =
          isCaughtUp || nowNanos - entry.firstNanos >= AGE_NANOS_MAX || bytes > BYTES_MAX;
      bytes -= size(entry);
      if (entry.finalReason == null && (entry.isLastAttempt || nowNanos - entry.retryNanos >= 0)) {
        due.computeIfAbsent(entry.table, unused -> new ArrayList<>()).add(entry);
      }
    }
    return due;
  }

  private static long size(Entry entry) {
    return ENTRY_OVERHEAD_BYTES + entry.write.value().bytes().length();
  }

  void rejectAgain(Entry entry, String reason, long nowNanos) {
    entry.retryNanos = nowNanos + (nowNanos - entry.firstNanos);
    if (entry.isLastAttempt) {
      entry.finalReason = reason;
    }
  }

  /// Returns the records whose last attempt has failed, with the reasons.
  Map<Entry, String> failed() {
    Map<Entry, String> failed = new LinkedHashMap<>();
    for (Entry entry : entries.values()) {
      if (entry.finalReason != null) {
        failed.put(entry, entry.finalReason);
      }
    }
    return failed;
  }

  /// Returns the lowest postponed offset of each partition, which a commit must not pass.
  Map<TopicPartition, Long> firstOffsets() {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (Entry entry : entries.values()) {
      offsets.merge(
          PendingSinkRecords.origin(entry.record), entry.record.originalKafkaOffset(), Math::min);
    }
    return offsets;
  }
}

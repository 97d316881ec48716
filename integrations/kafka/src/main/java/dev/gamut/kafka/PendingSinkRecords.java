package dev.gamut.kafka;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;

/// The records of the current batch that a sink task still owns.
///
/// Kafka Connect redelivers a batch until it is written. In a rebalance, it removes records by
/// their transformed topic, so it removes the wrong ones if a transformation renames topics. This
/// class uses the original topic. A revoked record stays revoked if its partition returns, because
/// another task may have written newer values in between.
final class PendingSinkRecords {
  private final Set<SinkRecord> delivered = Collections.newSetFromMap(new IdentityHashMap<>());
  private final List<SinkRecord> owned = new ArrayList<>();
  private final Set<TopicPartition> revoked = new HashSet<>();
  private final Set<TopicPartition> skipped = new HashSet<>();

  /// Adds the records that are not redeliveries, and returns all records that must be written.
  List<SinkRecord> receive(Collection<SinkRecord> records) {
    for (SinkRecord record : records) {
      if (delivered.add(record) && !revoked.contains(origin(record))) {
        owned.add(record);
      }
    }
    return List.copyOf(owned);
  }

  /// Ends the batch after its records have been written.
  void complete() {
    owned.forEach(record -> skipped.remove(origin(record)));
    owned.clear();
    delivered.clear();
  }

  void assign(Collection<TopicPartition> partitions) {
    revoked.removeAll(partitions);
  }

  void revoke(Collection<TopicPartition> partitions) {
    revoked.addAll(partitions);
    owned.stream().map(PendingSinkRecords::origin).filter(revoked::contains).forEach(skipped::add);
    owned.removeIf(record -> revoked.contains(origin(record)));
  }

  /// Returns whether the latest records of a partition were revoked instead of written.
  boolean hasSkipped(TopicPartition partition) {
    return skipped.contains(partition);
  }

  static TopicPartition origin(SinkRecord record) {
    return new TopicPartition(record.originalTopic(), record.originalKafkaPartition());
  }
}

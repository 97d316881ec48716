package dev.gamut.kafka;

import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.HeldLock;
import dev.gamut.client.WriteOptions;
import dev.gamut.connector.Upserts;
import dev.gamut.model.TableSpec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The fencing tokens of a sink task, one for each assignment of a topic partition.
///
/// A task releases the lock as soon as it has the token. Kafka decides who owns the partition, and
/// a former owner that still reaches Gamut must not block the new one.
final class SinkFences {
  private static final Logger LOG = LoggerFactory.getLogger(SinkFences.class);
  private static final Duration WAIT = Duration.ofSeconds(1);

  private final Gamut gamut;
  private final String connector;
  private final Map<TopicPartition, WriteOptions> fences = new HashMap<>();

  SinkFences(Gamut gamut, String connector) {
    this.gamut = gamut;
    this.connector = connector;
  }

  WriteOptions of(TopicPartition partition) {
    return fences.computeIfAbsent(partition, this::acquire);
  }

  /// Replaces the tokens of newly assigned partitions before Kafka delivers their records. A task
  /// that stalled with records but no token would later obtain a higher one than its successor.
  /// During an outage of Gamut, the first write obtains the token instead.
  ///
  /// @param tables returns the table of a topic
  void assign(Collection<TopicPartition> partitions, UnaryOperator<String> tables) {
    partitions.forEach(fences::remove);
    try {
      Set<String> unordered =
          gamut.tables().stream()
              .filter(table -> !table.strategy().ordersWrites())
              .map(TableSpec::name)
              .collect(Collectors.toSet());
      for (TopicPartition partition : partitions) {
        if (!unordered.contains(tables.apply(partition.topic()))) {
          fences.put(partition, acquire(partition));
        }
      }
    } catch (GamutException | ConnectException e) {
      LOG.warn("cannot obtain fencing tokens yet: {}", e.getMessage());
    }
  }

  private WriteOptions acquire(TopicPartition partition) {
    // The names of a connector and a topic can exceed the length of a lock name.
    byte[] owner = (connector + "/" + partition).getBytes(StandardCharsets.UTF_8);
    try (HeldLock lock = gamut.lock("kafka-sink/" + UUID.nameUUIDFromBytes(owner)).acquire(WAIT)) {
      return WriteOptions.DEFAULT.fencedBy(lock);
    } catch (GamutException.LockBusyException e) {
      throw new RetriableException("cannot fence " + partition + ": " + e.getMessage());
    } catch (GamutException.ForbiddenException e) {
      if (Upserts.isTransient(e, true)) {
        throw e;
      }
      LOG.warn(
          "the writes of {} are not fenced; grant the write privilege on gamut.locks: {}",
          partition,
          e.getMessage());
      return WriteOptions.DEFAULT;
    }
  }
}

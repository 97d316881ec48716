package dev.gamut.kafka;

import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.HeldLock;
import dev.gamut.client.WriteOptions;
import dev.gamut.connector.Upserts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;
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

  void forget(Collection<TopicPartition> partitions) {
    partitions.forEach(fences::remove);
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

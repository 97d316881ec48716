package dev.gamut.simulation.cluster;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.strategy.MessageKind;
import dev.gamut.node.strategy.leaderless.WorstCaseMessageDelay;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.invariant.ReplicaStoreInspector;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedNetwork;
import dev.gamut.storage.MemoryStore;
import dev.gamut.wire.MessageBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Reads what nodes say to each other, for faults that hold back certain messages.
final class MessageInspector implements SimulatedNetwork.Contents {
  /// Partitions have small numbers; beyond them nodes speak of other things.
  static final long PARTITION_MAX = 1L << 32;

  private final SimulatedCluster cluster;
  private final OvertakenMessages overtaken;

  /// Whether a partition is of a leaderless table. No two ever have the same number.
  private final Map<Long, Boolean> leaderless = new HashMap<>();

  MessageInspector(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.overtaken = new OvertakenMessages(cluster, cluster.replicas);
  }

  @Override
  public boolean carries(Bytes frame, FaultKind kind) {
    try {
      ByteReader in = new ByteReader(frame);
      while (in.remaining() > 0) {
        ByteReader message = new ByteReader(MessageBatch.next(in));
        long partition = message.varint();
        message.varint();
        if (partition >= 0 && partition < PARTITION_MAX && kind == kindOf(partition, message)) {
          return true;
        }
      }
      return false;
    } catch (MalformedException e) {
      throw new IllegalStateException("a node sent what cannot be read", e);
    }
  }

  @Override
  public @Nullable BooleanSupplier event(Bytes frame, SimulatedMachine to) {
    try {
      ByteReader in = new ByteReader(frame);
      BooleanSupplier event = null;
      while (in.remaining() > 0 && event == null) {
        ByteReader message = new ByteReader(MessageBatch.next(in));
        long partition = message.varint();
        message.varint();
        event =
            Boolean.TRUE.equals(isLeaderless(partition))
                ? overtaken.event(new PartitionId(partition), message, to)
                : null;
      }
      return event;
    } catch (MalformedException e) {
      throw new IllegalStateException("a node sent what cannot be read", e);
    }
  }

  /// Of a message that is not held back by itself, a kind that holds back nothing.
  private FaultKind kindOf(long partition, ByteReader message) throws MalformedException {
    Boolean isLeaderless = isLeaderless(partition);
    MessageKind kind =
        isLeaderless == null
            ? MessageKind.OTHER
            : isLeaderless ? MessageKind.ofLeaderless(message) : MessageKind.ofRaft(message);
    return switch (kind) {
      case SNAPSHOT_START -> FaultKind.SNAPSHOT_START_LATE;
      case TRANSFER -> FaultKind.TRANSFER_LATE;
      case WRITE -> FaultKind.WRITE_LATE;
      case DECISION -> FaultKind.DECISION_LATE;
      case OTHER -> FaultKind.FRAME_DELAYED;
    };
  }

  /// Null where that is not known.
  @Nullable Boolean isLeaderless(long partition) {
    if (partition <= PartitionId.CATALOG.value() || partition >= PARTITION_MAX) {
      return false;
    }
    Boolean known = leaderless.get(partition);
    if (known == null) {
      PartitionDescriptor found = cluster.partition(new PartitionId(partition));
      if (found == null) {
        // It was dropped, and not all nodes have heard.
        return null;
      }
      known = found.isLeaderless();
      leaderless.put(partition, known);
    }
    return known;
  }

  /// When a message between replicas of a leaderless partition has been overtaken, by what the
  /// nodes of a simulated cluster store: see [WorstCaseMessageDelay].
  ///
  /// @param replicas of that cluster
  record OvertakenMessages(SimulatedCluster cluster, ReplicaStoreInspector replicas) {
    /// Null for a message that waits for nothing.
    @Nullable BooleanSupplier event(PartitionId id, ByteReader message, SimulatedMachine to)
        throws MalformedException {
      PartitionDescriptor partition = cluster.partition(id);
      if (partition == null) {
        return null;
      }
      NodeId receiver = Objects.requireNonNull(to.id());
      List<WorstCaseMessageDelay> others =
          partition.replicas().stream()
              .filter(node -> !node.equals(receiver))
              .map(node -> at(node, partition))
              .toList();
      return at(receiver, partition).event(message, others);
    }

    private WorstCaseMessageDelay at(NodeId node, PartitionDescriptor partition) {
      return new WorstCaseMessageDelay(partition, key -> find(key, partition, node));
    }

    private @Nullable Bytes find(Bytes key, PartitionDescriptor partition, NodeId at) {
      MemoryStore store = replicas.running(at, partition.id());
      return store == null ? null : ReplicaStoreInspector.get(store, key);
    }
  }
}

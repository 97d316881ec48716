package dev.gamut.node;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Network;
import dev.gamut.model.Table;
import dev.gamut.node.request.NodeOperatingMode;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.shard.Shards;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.RedisItems;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Connects the Redis services of the nodes through the peer network, and gives them access to this
/// node's state. Messages may be lost, duplicated or reordered. Earlier releases ignore them.
/// Thread-safe; callbacks run on the node's loops and must not block.
public final class RedisPeerChannel {
  static final PartitionId CHANNEL = new PartitionId(Long.MAX_VALUE - 9);

  private final Network network;
  private final Shards shards;
  private final OperatingModeTracker mode;

  /// Receives the messages of the other nodes' Redis services. Confined to the first loop.
  private Network.Receiver receiver = (_, _) -> {};

  /// This node's view of the leader of a partition.
  ///
  /// @param leader null if this node has no replica or knows no leader
  /// @param needsFullDisk whether this node leads, but has no quorum without a node whose disk is
  ///   full
  public record Leadership(@Nullable NodeId leader, boolean needsFullDisk) {}

  RedisPeerChannel(Network network, Shards shards, OperatingModeTracker mode) {
    this.network = network;
    this.shards = shards;
    this.mode = mode;
  }

  /// Replaces the receiver of messages from other nodes.
  public void listen(Network.Receiver next) {
    shards.first().run(() -> receiver = next);
  }

  Network.Receiver receiver() {
    return receiver;
  }

  /// Sends a message to another node without blocking.
  public void send(NodeId to, Bytes message) {
    MessageBatch frame = new MessageBatch();
    frame.add(out -> out.varint(CHANNEL.value()).varint(0).raw(message));
    frame.drainTo(bytes -> network.send(to, bytes));
  }

  /// Reports what this node knows of the leader of a partition.
  public void findLeader(PartitionId partition, Consumer<Leadership> callback) {
    Shard shard = shards.of(partition);
    shard.run(
        () -> {
          Replica replica = shard.replicas().get(partition);
          callback.accept(
              replica == null
                  ? new Leadership(null, false)
                  : new Leadership(replica.status().leader(), replica.needsFullDisk()));
        });
  }

  /// Runs a task if this node leads the given single-partition table, and a large Redis commit in
  /// it is unfinished, as a special item in the table shows.
  public void ifCommitIsPending(Table table, Runnable task) {
    PartitionId partition = table.partitions().getFirst().id();
    Bytes marker =
        StoreKeys.item(table.id(), RedisItems.PENDING.encodedKey(table.spec().partitionBy()));
    Shard shard = shards.of(partition);
    shard.run(
        () -> {
          Replica replica = shard.replicas().get(partition);
          if (replica != null && replica.coordinatesWrites()) {
            shard
                .store()
                .get(
                    marker,
                    found -> {
                      if (found != null) {
                        task.run();
                      }
                    });
          }
        });
  }

  /// Extends a timeout by a number of round trips to the most distant node.
  public long withRoundTrips(long nanos, int count) {
    return shards.first().time().withRoundTrips(nanos, count);
  }

  /// Returns the round trip to the most distant node, or 0 if it is negligible. Thread-safe.
  public long roundTripNanos() {
    return withRoundTrips(0, 1);
  }

  /// Reports the node's mode.
  public void mode(Consumer<NodeOperatingMode> callback) {
    shards.first().run(() -> callback.accept(mode.current()));
  }
}

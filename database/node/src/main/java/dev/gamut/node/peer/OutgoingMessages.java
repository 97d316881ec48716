package dev.gamut.node.peer;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Network;
import dev.gamut.wire.MessageBatch;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Batches the messages that a shard's replicas send in one loop iteration into one frame per peer.
public final class OutgoingMessages {
  /// The size at which a frame is sent early. It can be exceeded by one message.
  private static final Limit FRAME_SIZE_MAX = new Limit("peer.frame-bytes", 1 << 20, 1, 500);

  private final Network network;
  private final Map<NodeId, MessageBatch> frames = new TreeMap<>();

  public OutgoingMessages(Network network) {
    this.network = network;
  }

  public void add(NodeId to, PartitionId partition, long epoch, Consumer<ByteWriter> message) {
    MessageBatch frame = frames.computeIfAbsent(to, _ -> new MessageBatch());
    if (FRAME_SIZE_MAX.isExceededBy(frame.sizeBytes())) {
      frame.drainTo(bytes -> network.send(to, bytes));
    }
    ByteWriter out = frame.begin();
    out.varint(partition.value()).varint(epoch);
    message.accept(out);
    frame.end();
  }

  public void send() {
    frames.forEach(
        (to, frame) -> {
          if (!frame.isEmpty()) {
            frame.drainTo(bytes -> network.send(to, bytes));
          }
        });
  }
}

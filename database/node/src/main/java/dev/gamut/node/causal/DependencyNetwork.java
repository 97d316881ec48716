package dev.gamut.node.causal;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.wire.MessageBatch;
import dev.gamut.world.Network;

/// Starts every peer frame with this node's [Dependencies], while it has any. No write can then
/// reach another node before its dependencies, whichever protocol carries it. Thread-safe.
public final class DependencyNetwork implements Network {
  /// The partition id of the messages of this package. Their first byte is their kind.
  public static final PartitionId CHANNEL = new PartitionId(Long.MAX_VALUE - 17);

  static final int DEPENDENCIES = 0;
  static final int DOTS_REQUEST = 1;
  static final int DOTS_RESPONSE = 2;

  private final Network network;
  private volatile Bytes prefix = Bytes.EMPTY;

  public DependencyNetwork(Network network) {
    this.network = network;
  }

  void publish(Dependencies dependencies) {
    MessageBatch batch = new MessageBatch();
    if (!dependencies.entries().isEmpty()) {
      batch.add(out -> dependencies.write(out.varint(CHANNEL.value()).varint(0).u8(DEPENDENCIES)));
    }
    prefix = batch.take();
  }

  @Override
  public void send(NodeId to, Bytes frame) {
    Bytes first = prefix;
    network.send(
        to,
        first.isEmpty()
            ? frame
            : new ByteWriter(first.length() + frame.length()).raw(first).raw(frame).take());
  }

  @Override
  public boolean isWritable(NodeId to) {
    return network.isWritable(to);
  }

  @Override
  public void reject(NodeId peer, String reason) {
    network.reject(peer, reason);
  }
}

package dev.gamut.node.causal;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Network;
import dev.gamut.wire.MessageBatch;
import java.util.function.Consumer;

/// A network that prefixes every frame to a peer with this node's latest [Dependencies] (the
/// *tail*), while it has any. The peer's [DependencyReceiver] therefore learns a write's
/// dependencies before the write, whichever protocol carries it. Thread-safe.
///
/// The tail has the last 96 dependencies. Fields without a type are varints:
///
///     0  tail               range
///     1  poll               poll · partition
///     2  poll response      poll · epoch · W u8 · complete u8 · frontier
///     3  fetch              process · position
///     4  fetch response     range
///     5  position request   sent before a cutover
///     6  position response  process · position
///
///     range                 process · from · to · latest position · dependencies
public final class DependencyNetwork implements Network {
  /// The partition id of the messages of this package. Their first byte is their kind.
  public static final PartitionId CHANNEL = new PartitionId(Long.MAX_VALUE - 17);

  static final int TAIL = 0;
  static final int DOTS_REQUEST = 1;
  static final int DOTS_RESPONSE = 2;
  static final int FETCH = 3;
  static final int RANGE = 4;
  static final int POSITION_REQUEST = 5;
  static final int POSITION_RESPONSE = 6;

  private final Network network;
  private volatile Bytes prefix = Bytes.EMPTY;

  public DependencyNetwork(Network network) {
    this.network = network;
  }

  void publish(DependencyRange tail) {
    prefix = tail.entries().isEmpty() ? Bytes.EMPTY : frameOf(TAIL, tail::write);
  }

  /// Sends a message without the usual prefix of dependencies, so that the peer delivers it even if
  /// it lacks earlier dependencies.
  void sendAlone(NodeId to, int kind, Consumer<ByteWriter> body) {
    network.send(to, frameOf(kind, body));
  }

  private static Bytes frameOf(int kind, Consumer<ByteWriter> body) {
    MessageBatch batch = new MessageBatch();
    batch.add(out -> body.accept(out.varint(CHANNEL.value()).varint(0).u8(kind)));
    return batch.take();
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

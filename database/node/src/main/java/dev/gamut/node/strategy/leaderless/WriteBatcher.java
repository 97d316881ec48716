package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.NodeId;
import dev.gamut.io.Loop;
import dev.gamut.model.Value;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.wire.Operation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Delays writes on their way into a leaderless replica, so that more of them share a journal sync
/// and a frame. For the protocol, the delay is indistinguishable from network latency.
///
/// - A write from another site counts toward no quorum, so no client waits for it.
/// - A client's write is delayed only while several earlier ones wait for their quorum, like a
///   commit under PostgreSQL's `commit_delay` and `commit_siblings`.
///
/// Both are released as soon as the event loop syncs for another reason.
///
/// A client's write waits for up to 1 ms, while at least two earlier ones wait and until 64 KiB
/// have accumulated. A write from another site waits for up to 5 ms.
final class WriteBatcher {
  static final long REMOTE_DELAY_NANOS = 5_000_000;
  static final long CLIENT_DELAY_NANOS = 1_000_000;

  /// The number of writes waiting for their quorum from which a further client write is delayed, so
  /// that it can share a journal sync. With fewer, there is little to batch.
  static final Limit PENDING_WRITES_MIN = new Limit("leaderless.batch-pending-writes", 2, 0, 1);

  /// The size at which a batch of delayed writes is passed on immediately, because a larger batch
  /// would save little.
  static final Limit BATCH_BYTES_MAX = new Limit("leaderless.batch-bytes", 64 << 10, 1, 200);

  private final ReplicaHost host;
  private final Leaderless core;
  private final Batch remoteWrites = new Batch(REMOTE_DELAY_NANOS);
  private final Batch clientWrites = new Batch(CLIENT_DELAY_NANOS);

  WriteBatcher(ReplicaHost host, Leaderless core) {
    this.host = host;
    this.core = core;
  }

  /// Delivers a client's request now or, if it is a write that is batched, within
  /// [#CLIENT_DELAY_NANOS]. Only a get overtakes a delayed write.
  void handle(NodeCall call, Runnable deliver) {
    Operation operation = call.request().operation();
    if (operation instanceof Operation.Write write && !write.isConditional() && isBusy()) {
      clientWrites.add(sizeBytes(write), deliver);
      return;
    }
    if (!(operation instanceof Operation.Get)) {
      clientWrites.flush();
    }
    deliver.run();
  }

  /// Delivers a message now or within [#REMOTE_DELAY_NANOS]. Of a peer's messages, only an
  /// acknowledgment overtakes a write.
  void receive(NodeId from, LeaderlessMessage message, int bytes, Runnable deliver) {
    if (core.isInOtherSite(from)) {
      if (message instanceof LeaderlessMessage.WriteRequest) {
        remoteWrites.add(bytes, deliver);
        return;
      }
      if (!(message instanceof LeaderlessMessage.WriteResponse)) {
        remoteWrites.flush();
      }
    }
    deliver.run();
    if (!isBusy()) {
      clientWrites.flush();
    }
  }

  private static int sizeBytes(Operation.Write write) {
    Value value = write.carriedValue();
    int valueBytes = value == null ? 0 : value.bytes().length();
    return write.encodedKey().length() + valueBytes;
  }

  private boolean isBusy() {
    return PENDING_WRITES_MIN.isReachedBy(core.pendingWrites());
  }

  /// Passes all delayed writes to the replica immediately.
  void flush() {
    remoteWrites.flush();
    clientWrites.flush();
  }

  private final class Batch {
    private final long delayNanos;
    private List<Runnable> deliveries = new ArrayList<>();
    private Loop.@Nullable Timer timer;
    private long heldBytes;
    private boolean awaitsSync;

    Batch(long delayNanos) {
      this.delayNanos = delayNanos;
    }

    void add(int bytes, Runnable deliver) {
      heldBytes += bytes;
      deliveries.add(deliver);
      if (timer == null) {
        timer = host.loop().schedule(host.monotonicNanos() + delayNanos, this::flush);
      }
      if (!awaitsSync) {
        awaitsSync = true;
        host.beforeNextSync(this::joinSync);
      }
      if (BATCH_BYTES_MAX.isReachedBy(heldBytes)) {
        flush();
      }
    }

    private void joinSync() {
      awaitsSync = false;
      flush();
    }

    void flush() {
      if (timer == null) {
        return;
      }
      timer.cancel();
      timer = null;
      heldBytes = 0;
      List<Runnable> held = deliveries;
      deliveries = new ArrayList<>();
      held.forEach(Runnable::run);
    }
  }
}

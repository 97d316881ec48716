package dev.gamut.node.strategy.consensus;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.NodeId;
import dev.gamut.io.Loop;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Batches replication at a follower of an `async` table. No client waits for the follower to sync
/// a plain write, so it merges consecutive `AppendEntries` messages for a few milliseconds. The
/// merged message costs one sync, one response and one commit on the leader.
///
/// The leader still sends each write before acknowledging it, and the follower appends what it
/// holds before it handles any other message or the loss of a peer. A failover therefore loses no
/// more than without batching. For Raft, the delay is indistinguishable from network latency.
///
/// Nothing is delayed while a client may be waiting for a commit: for an entry that is not a plain
/// write, and for a while after a read. The follower detects reads by the extra heartbeats that the
/// leader sends to confirm its leadership.
final class AppendCoalescer {
  static final Limit DELAY_NANOS =
      new Limit("consensus.coalescing-delay", ofMillis(5), ofMillis(10), ofMillis(50));

  /// How long a follower stops delaying appends after it detects that the leader is serving a read,
  /// which may be waiting for a commit.
  static final Limit SUSPENSION_NANOS =
      new Limit("consensus.coalescing-suspension", ofSeconds(1), ofMillis(1), ofMillis(200));

  /// The size at which a follower stops delaying a batch of entries. It is well below what the
  /// leader caches, so that the leader need not read its journal to apply the entries.
  private static final Limit HELD_BYTES_MAX =
      new Limit("consensus.coalesced-bytes", 64 << 10, 1, 400);

  private final ReplicaHost host;
  private final RaftConfig config;
  private final BiConsumer<NodeId, RaftMessage> deliver;
  private @Nullable Batch batch;
  private long round;
  private long roundNanos;
  private long suspendedUntilNanos;

  private static final class Batch {
    final NodeId leader;
    final AppendEntries first;
    final Loop.Timer timer;
    final List<Entry> entries = new ArrayList<>();
    AppendEntries last;
    long bytes;

    Batch(NodeId leader, AppendEntries first, Loop.Timer timer) {
      this.leader = leader;
      this.first = first;
      this.last = first;
      this.timer = timer;
    }

    boolean isContinuedBy(NodeId from, AppendEntries next) {
      return from.equals(leader)
          && next.term() == first.term()
          && next.prevIndex() == entries.getLast().index();
    }

    void add(AppendEntries message) {
      last = message;
      for (Entry entry : message.entries()) {
        entries.add(entry);
        bytes += entry.sizeBytes();
      }
    }

    AppendEntries merged() {
      return new AppendEntries(
          first.term(),
          first.prevIndex(),
          first.prevTerm(),
          last.commit(),
          last.round(),
          last.closedTime(),
          entries);
    }
  }

  /// Creates the component that batches the entries that one follower receives.
  ///
  /// @param deliver passes a message to Raft
  AppendCoalescer(ReplicaHost host, RaftConfig config, BiConsumer<NodeId, RaftMessage> deliver) {
    this.host = host;
    this.config = config;
    this.deliver = deliver;
    this.suspendedUntilNanos = host.monotonicNanos();
    this.roundNanos = suspendedUntilNanos - config.heartbeatNanos();
  }

  /// Passes a received message to Raft, now or within [#DELAY_NANOS], in the order of arrival.
  ///
  /// @param lastIndex the last index of the follower's log
  void receive(NodeId from, RaftMessage message, long lastIndex) {
    if (config.reportsTails()) {
      if (message instanceof AppendEntries append && hold(from, append, lastIndex)) {
        return;
      }
      if (message instanceof RaftMessage.Heartbeat heartbeat) {
        noteRound(heartbeat.round());
      }
      flush();
    }
    deliver.accept(from, message);
  }

  private boolean hold(NodeId from, AppendEntries message, long lastIndex) {
    long now = host.monotonicNanos();
    Batch open = batch;
    boolean isNext =
        open == null ? message.prevIndex() == lastIndex : open.isContinuedBy(from, message);
    if (!isNext || now - suspendedUntilNanos < 0 || !hasOnlyPlainWrites(message)) {
      return false;
    }
    if (open == null) {
      // The deadlines of all partitions coincide, so that they share a sync.
      long dueNanos = now - Math.floorMod(now, DELAY_NANOS.get()) + DELAY_NANOS.get();
      open = new Batch(from, message, host.loop().schedule(dueNanos, this::flush));
      batch = open;
    }
    open.add(message);
    if (HELD_BYTES_MAX.isReachedBy(open.bytes)) {
      flush();
    }
    return true;
  }

  private static boolean hasOnlyPlainWrites(AppendEntries message) {
    for (Entry entry : message.entries()) {
      if (entry.kind() != Entry.Kind.COMMAND || !Command.isPlainWrite(entry.payload())) {
        return false;
      }
    }
    return !message.entries().isEmpty();
  }

  /// Records the number of the leader's latest heartbeat round, and suspends batching if rounds
  /// start more often than the heartbeat period. Extra rounds show that the leader is confirming
  /// its leadership for reads. Even a single one is detected, because it is at most half a period
  /// from a periodic round.
  private void noteRound(long next) {
    if (next == round) {
      return;
    }
    long now = host.monotonicNanos();
    if (now - roundNanos < config.heartbeatNanos() * 3 / 4) {
      suspendedUntilNanos = now + SUSPENSION_NANOS.get();
    }
    round = next;
    roundNanos = now;
  }

  /// Passes the delayed entries, if any, to Raft as one merged message.
  void flush() {
    Batch held = batch;
    if (held != null) {
      batch = null;
      held.timer.cancel();
      deliver.accept(held.leader, held.merged());
    }
  }
}

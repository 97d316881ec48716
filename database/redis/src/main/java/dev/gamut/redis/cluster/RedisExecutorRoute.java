package dev.gamut.redis.cluster;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.redis.RedisHost;
import dev.gamut.wire.RequestRules;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the executor of one database, and keeps this gateway attached to it.
final class RedisExecutorRoute {
  private static final RarePath REATTACH = new RarePath("redis.reattach");
  private static final long RETRY_NANOS = 10_000_000;

  /// How long a former leader may take to finish its group and say that it has stopped.
  private static final long HANDOVER_NANOS = 500_000_000;

  private static final long OPEN_NANOS_MAX = 7_000_000_000L;

  /// A node that is unreachable for longer may have become the executor meanwhile.
  static final long CUT_OFF_NANOS = 1_000_000_000L;

  private final RedisHost host;
  private final Peers peers;
  private final RedisGatewayIdentity identity;
  private final String table;
  private final Listener listener;

  private @Nullable NodeId target;
  private @Nullable NodeId hint;
  private long attachment;
  private boolean isOpen;
  private boolean isLooking;
  private boolean isRetryScheduled;
  private int attempts;

  /// When the gateway was last attached, and whether it has since been cut off for long.
  private long attachedNanos;

  private boolean isCutOff;

  /// When the target was chosen, or last known to lead.
  private long confirmedNanos;

  /// Why there is no executor, for error messages.
  String trouble = "the partition has no leader";

  interface Listener {
    /// Returns the numbers of the jobs that the gateway has not finished.
    List<Long> outstanding();

    void opened();

    /// An executor may have published messages that this node has not received.
    void missedMessages();

    /// @param isInDoubt whether the executor may have committed jobs without a reply
    /// @param sinceNanos from when it may have given the gateway up
    void closed(boolean isInDoubt, long sinceNanos);
  }

  RedisExecutorRoute(
      RedisHost host, Peers peers, RedisGatewayIdentity identity, String table, Listener listener) {
    this.host = host;
    this.peers = peers;
    this.identity = identity;
    this.table = table;
    this.listener = listener;
    this.attachedNanos = host.nanos();
  }

  /// Returns the executor's node, or null if the gateway is not attached.
  @Nullable NodeId executor() {
    return isOpen ? target : null;
  }

  /// Returns whether the gateway has had no executor since a time.
  boolean isDetachedSince(long nanos) {
    return !isOpen && attachedNanos - nanos < 0;
  }

  /// Returns the number of the current attachment; 0 if there is none.
  long attachment() {
    return target == null ? 0 : attachment;
  }

  void send(RedisPeerMessage message) {
    peers.send(requireNonNull(target), message);
  }

  /// Records that the database has no executor to be cut off from.
  void idle() {
    attachedNanos = host.nanos();
  }

  /// Compares the target with what the local replica knows of the leader.
  void look() {
    Table current = host.catalog().table(table);
    if (!isLooking
        && current != null
        && current.isCut()
        && RequestRules.onePartition(current.spec()) == null) {
      isLooking = true;
      PartitionDescriptor partition = current.partitions().getFirst();
      host.findLeader(
          partition.id(),
          leader -> {
            isLooking = false;
            steer(leader, partition.replicas());
          });
    }
  }

  private void steer(@Nullable NodeId leader, List<NodeId> replicas) {
    long now = host.nanos();
    if (!isOpen
        && !isCutOff
        && now - attachedNanos > CUT_OFF_NANOS
        && !replicas.stream().allMatch(peers::isUp)) {
      isCutOff = true;
      listener.missedMessages();
    }
    if (target == null) {
      NodeId next =
          leader != null ? leader : hint != null ? hint : replicas.get(attempts % replicas.size());
      hint = null;
      attempts++;
      if (peers.isUp(next)) {
        target = next;
        attachment = identity.nextNumber();
        confirmedNanos = now;
        send(
            new RedisPeerMessage.Open(
                attachment, table, identity.incarnation, listener.outstanding()));
      } else {
        trouble = "node " + next + " is unreachable";
        retrySoon();
      }
      return;
    }
    boolean isContradicted = leader != null && !leader.equals(target);
    confirmedNanos = isOpen && !isContradicted ? now : confirmedNanos;
    // The local executor does not store its replies, so only it can say what became of its jobs.
    if (!target.equals(host.self())
        && (now - confirmedNanos
                > (isContradicted
                    ? host.withRoundTrips(HANDOVER_NANOS, 3)
                    : host.withRoundTrips(OPEN_NANOS_MAX, 12))
            || REATTACH.isTaken())) {
      send(new RedisPeerMessage.Close(attachment));
      close(true, confirmedNanos);
    }
  }

  /// Retries quickly at first, because most failovers take less than a second.
  private void retrySoon() {
    if (!isRetryScheduled && attempts < 200) {
      isRetryScheduled = true;
      host.loop()
          .schedule(
              host.nanos() + RETRY_NANOS,
              () -> {
                isRetryScheduled = false;
                look();
              });
    }
  }

  void opened() {
    isOpen = true;
    attempts = 0;
    if (isCutOff) {
      listener.missedMessages();
    }
    isCutOff = false;
    listener.opened();
  }

  void moved(RedisPeerMessage.Moved moved) {
    hint = moved.leader();
    trouble = moved.reason();
    close(moved.isInDoubt(), host.nanos());
  }

  void broken(NodeId node, long heardNanos) {
    if (node.equals(target)) {
      trouble = "node " + node + " is unreachable";
      close(true, heardNanos);
    }
  }

  private void close(boolean isInDoubt, long sinceNanos) {
    // An executor also publishes to the nodes that have not finished attaching.
    if (isInDoubt) {
      listener.missedMessages();
    }
    attachedNanos = isOpen ? host.nanos() : attachedNanos;
    target = null;
    isOpen = false;
    listener.closed(isInDoubt, sinceNanos);
    retrySoon();
  }
}

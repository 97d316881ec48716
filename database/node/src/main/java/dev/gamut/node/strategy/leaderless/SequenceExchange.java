package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableCopy;
import dev.gamut.node.strategy.leaderless.state.ClientSequences;
import dev.gamut.node.strategy.leaderless.state.RetriedClients;
import dev.gamut.node.strategy.leaderless.state.UsedNumbers;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.protocol.leaderless.message.LeaderlessMessage;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Sends the changes of [ClientSequences] to the other nodes of a partition. Transferred items omit
/// the IDs of replaced writes, so a new or lagging replica would otherwise execute their retries.
///
///     page              5 · id varint · numbers
///     acknowledgment    6 · id varint
final class SequenceExchange {
  static final int PAGE = 5;
  static final int ACKNOWLEDGMENT = 6;

  /// The ID of a page that takes effect on arrival, before it is logged.
  static final long URGENT = 0;

  private static final Limit INTERVAL_NANOS =
      new Limit(
          "leaderless.sequence-resend",
          Duration.ofMillis(500),
          Duration.ofMillis(1),
          Duration.ofMillis(200));

  private static final Limit NOTICE_INTERVAL_NANOS =
      new Limit("leaderless.retry-notice-nanos", 10_000_000, 100_000, 5_000_000);

  /// Limits the rate of the notices that list all unacknowledged clients, because too many have
  /// retried to be tracked individually.
  private static final long BACKLOG_NANOS_PER_CLIENT = 100_000;

  private final ReplicaHost host;
  private final ReplicaMoveTask.Shared replica;
  private final ClientSequences sequences;
  private final Map<NodeId, Peer> peers = new TreeMap<>();

  /// The changes that this node must deliver before it leaves; -1 while it still applies writes.
  private long lastOwnChange = -1;

  /// Limits the rate at which the same retries are sent to a node.
  private static final class Notices {
    private long change;
    private long dueNanos;
    private long backlogDueNanos = Long.MIN_VALUE;

    boolean tryAcquire(long lastRetry, long nowNanos) {
      if (change == lastRetry && nowNanos < dueNanos) {
        return false;
      }
      change = lastRetry;
      dueNanos = nowNanos + NOTICE_INTERVAL_NANOS.get();
      return true;
    }
  }

  private static final class Peer {
    final Notices beforeRequests = new Notices();

    /// Separate, because requests are also sent, and lost, until the moment a node reconnects.
    final Notices beforeResponses = new Notices();

    long acknowledged;
    long sent;
    long id;
    long dueNanos = Long.MIN_VALUE;
    boolean hasMore;

    /// Whether it must learn when it has all numbers, even if there are none.
    final boolean awaitsCompletion;

    Peer(boolean awaitsCompletion) {
      this.awaitsCompletion = awaitsCompletion;
      acknowledged = awaitsCompletion ? -1 : 0;
      sent = acknowledged;
    }
  }

  SequenceExchange(ReplicaHost host, ReplicaMoveTask.Shared replica) {
    this.host = host;
    this.replica = replica;
    this.sequences = replica.machine().sequences();
  }

  /// Starts again, because any node of the new epoch may have a new replica.
  void reconfigure(PartitionDescriptor next) {
    sequences.forgetRemote();
    replica
        .machine()
        .copyRecords()
        .inherited()
        .listSequences(
            (client, used) ->
                sequences.addRemote(client, UsedNumbers.grantedBy(used, host.wallMillis())));
    lastOwnChange = -1;
    peers.clear();
    boolean hasAll = next.replicas().contains(host.self()) && !next.isRebuilding(host.self());
    for (NodeId node : next.participants()) {
      peers.put(node, new Peer(hasAll && next.peers().fallbacks().contains(node)));
    }
    peers.remove(host.self());
  }

  void runMaintenance() {
    sequences.evictExpired(host.wallMillis());
    peers.keySet().forEach(this::sendIfDue);
  }

  /// Returns whether a node has the numbers of this leaving replica, and sends them if not.
  boolean isHandedOverTo(NodeId node) {
    lastOwnChange = lastOwnChange < 0 ? sequences.lastChange() : lastOwnChange;
    sendIfDue(node);
    Peer peer = peers.get(node);
    return peer == null || !isSupported() || peer.acknowledged >= lastOwnChange;
  }

  private boolean isSupported() {
    return host.clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  private boolean maySend() {
    return isSupported() && !TableCopy.isCopy(replica.paxos().terms().table());
  }

  private void sendIfDue(NodeId node) {
    Peer peer = peers.get(node);
    if (peer != null && host.monotonicNanos() >= peer.dueNanos && !host.isUnreachable(node)) {
      send(node);
    }
  }

  void send(NodeId node) {
    Peer peer = peers.get(node);
    if (peer == null || peer.acknowledged == sequences.lastChange() || !maySend()) {
      return;
    }
    SortedMap<Long, UsedNumbers> page = new TreeMap<>();
    LeaderlessCapabilities terms = replica.paxos().terms();
    boolean isInSite =
        terms.table().strategy().isOfSites()
            && terms.descriptor().siteOf(host.self(), terms.table()).contains(node);
    long last =
        sequences.changedAfter(peer.acknowledged, isInSite, replica.pageBytesMax() / 2, page);
    if (peer.awaitsCompletion && last == sequences.lastChange()) {
      ClientSequences.markComplete(page);
    }
    if (peer.sent == peer.acknowledged) {
      // A resent page retains its id, so that a slow acknowledgment still counts.
      peer.id = host.seed() >>> 8;
      peer.sent = last;
      peer.hasMore = last < sequences.lastChange();
    }
    peer.dueNanos = host.monotonicNanos() + host.withRoundTrips(INTERVAL_NANOS.get(), 1);
    sendPage(node, peer.id, page);
  }

  private void sendPage(NodeId node, long id, Map<Long, UsedNumbers> page) {
    host.send(node, out -> UsedNumbers.write(page, out.u8(replica.channel()).u8(PAGE).varint(id)));
  }

  /// Sends the unacknowledged numbers of retries ahead of a message. A node that missed a retry
  /// would otherwise learn of a later write first, and let a delayed attempt replace it.
  void sendRetriesBefore(NodeId node, LeaderlessMessage message) {
    long lastRetry = sequences.lastRetry();
    Peer peer = lastRetry > 0 ? peers.get(node) : null;
    if (peer == null || peer.acknowledged >= lastRetry || !maySend()) {
      return;
    }
    boolean isResponse =
        message instanceof LeaderlessMessage.WriteResponse
            || message instanceof LeaderlessMessage.ItemResponse;
    Notices notices = isResponse ? peer.beforeResponses : peer.beforeRequests;
    if (notices.tryAcquire(lastRetry, host.monotonicNanos())) {
      Map<Long, UsedNumbers> page = new TreeMap<>(sequences.retriedAfter(peer.acknowledged));
      long now = host.monotonicNanos();
      if (RetriedClients.mayBeTruncated(page.size()) && now >= notices.backlogDueNanos) {
        long _ = sequences.changedAfter(peer.acknowledged, false, replica.pageBytesMax() / 2, page);
        notices.backlogDueNanos = now + page.size() * BACKLOG_NANOS_PER_CLIENT;
      }
      sendPage(node, URGENT, page);
    }
  }

  void receivePage(NodeId from, ByteReader in) throws MalformedException {
    long id = in.varint();
    Runnable acknowledge =
        () -> host.send(from, out -> out.u8(replica.channel()).u8(ACKNOWLEDGMENT).varint(id));
    Map<Long, UsedNumbers> page = UsedNumbers.read(in);
    Bytes record = sequences.recordOf(page);
    if (id == URGENT) {
      page.forEach(sequences::addRemote);
    }
    if (record == null) {
      acknowledge.run();
    } else {
      replica.log().append(record, HybridTime.ZERO, _ -> acknowledge.run());
    }
  }

  void acknowledged(NodeId from, long id) {
    Peer peer = peers.get(from);
    if (peer != null && peer.id == id) {
      peer.acknowledged = peer.sent;
      if (peer.hasMore) {
        send(from);
      }
    }
  }
}

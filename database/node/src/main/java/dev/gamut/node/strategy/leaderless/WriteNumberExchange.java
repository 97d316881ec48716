package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.strategy.leaderless.state.ClientSequences;
import dev.gamut.node.strategy.leaderless.state.UsedWriteNumbers;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Sends the write numbers that clients have used ([ClientSequences]) to the other nodes of a
/// partition, as they change. Transferred items omit the IDs of replaced writes, so a new or
/// lagging replica would otherwise execute their retries.
///
///     page              5 · id varint · numbers
///     acknowledgment    6 · id varint
final class WriteNumberExchange {
  static final int PAGE = 5;
  static final int ACKNOWLEDGMENT = 6;

  /// The special page ID with which a node sends write numbers that the receiver must use
  /// immediately. The numbers in other pages take effect only once the receiver has logged them.
  static final long URGENT = 0;

  private static final Limit INTERVAL_NANOS =
      new Limit(
          "leaderless.sequence-resend",
          Duration.ofMillis(500),
          Duration.ofMillis(1),
          Duration.ofMillis(200));

  final RetryNotices notices;
  private final ReplicaHost host;
  private final ReplicaMoveTask.Shared replica;
  private final ClientSequences sequences;
  private final Map<NodeId, Peer> peers = new TreeMap<>();

  /// While this node leaves the partition, the sequence number of the last change to the clients'
  /// write numbers that it must first deliver to its peers; -1 until that handover has started.
  private long lastOwnChange = -1;

  private static final class Peer {
    long acknowledged;

    /// The number of the last change up to which the peer is known to have all client write
    /// numbers. It advances only when the peer has acknowledged a page that reaches the latest
    /// change. An earlier page omits the clients whose numbers have changed again since.
    long complete;

    long sent;
    long id;
    long dueNanos = Long.MIN_VALUE;
    boolean hasMore;

    /// Whether the peer is a handoff node that waits for a confirmation that it has received all
    /// write numbers that clients have used. It needs one even if there are no such numbers,
    /// because until then it cannot tell whether a write is a retry.
    final boolean awaitsCompletion;

    Peer(boolean awaitsCompletion) {
      this.awaitsCompletion = awaitsCompletion;
      acknowledged = awaitsCompletion ? -1 : 0;
      sent = acknowledged;
    }
  }

  WriteNumberExchange(ReplicaHost host, ReplicaMoveTask.Shared replica) {
    this.host = host;
    this.replica = replica;
    this.sequences = replica.machine().sequences();
    this.notices = new RetryNotices(host, replica);
  }

  /// Starts to send all write numbers to every peer again, because any node may have a new, empty
  /// replica in the new epoch.
  void reconfigure(PartitionDescriptor next) {
    sequences.forgetRemote();
    replica
        .machine()
        .migrationRecords()
        .inherited()
        .listSequences(
            (client, used) ->
                sequences.addRemote(client, UsedWriteNumbers.grantedBy(used, host.wallMillis())));
    lastOwnChange = -1;
    peers.clear();
    notices.restart();
    boolean hasAll = next.replicas().contains(host.self()) && !next.isRebuilding(host.self());
    for (NodeId node : next.participants()) {
      peers.put(node, new Peer(hasAll && next.peers().fallbacks().contains(node)));
    }
    peers.remove(host.self());
  }

  void runMaintenance() {
    // An eviction by a fast clock would invalidate client IDs on all replicas, even future ones.
    if (host.isClockVerified()) {
      sequences.evictExpired(host.wallMillis());
    }
    peers.keySet().forEach(this::sendIfDue);
  }

  /// Returns whether a node has acknowledged all client write numbers of this leaving replica, and
  /// sends them if not.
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
    return isSupported() && !TableState.of(replica.paxos().terms().table()).isTarget();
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
    SortedMap<Long, UsedWriteNumbers> page = new TreeMap<>();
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
      peer.hasMore = false;
    }
    peer.hasMore |= last < sequences.lastChange();
    peer.dueNanos = host.monotonicNanos() + host.withRoundTrips(INTERVAL_NANOS.get(), 1);
    long id = peer.id;
    host.send(
        node, out -> UsedWriteNumbers.write(page, out.u8(replica.channel()).u8(PAGE).varint(id)));
  }

  /// Sends a protocol message to a node. If the node may not know of a retried write that this
  /// replica has applied, the message goes through [RetryNotices], which reports that write first.
  /// Otherwise the node could receive a later write, and then let a delayed attempt of the retried
  /// one overwrite it.
  void sendAfterRetries(NodeId node, LeaderlessMessage message) {
    long lastRetry = sequences.lastRetry();
    Peer peer = lastRetry > 0 ? peers.get(node) : null;
    if (peer == null || peer.complete >= lastRetry || !maySend()) {
      host.send(node, out -> LeaderlessCodec.write(out.u8(LeaderlessReplica.PLAIN), message));
    } else {
      notices.send(node, Math.max(0, peer.acknowledged), message);
    }
  }

  void receivePage(NodeId from, ByteReader in) throws MalformedException {
    long id = in.varint();
    Runnable acknowledge =
        () -> host.send(from, out -> out.u8(replica.channel()).u8(ACKNOWLEDGMENT).varint(id));
    Map<Long, UsedWriteNumbers> page = UsedWriteNumbers.read(in);
    notices.logDeferred();
    Bytes record = sequences.recordOf(page);
    if (id == URGENT) {
      page.forEach(sequences::addRemote);
    }
    if (record == null) {
      notices.onceLogged(acknowledge);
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
      } else {
        peer.complete = peer.sent;
      }
    }
  }
}

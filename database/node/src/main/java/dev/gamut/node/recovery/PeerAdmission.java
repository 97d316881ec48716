package dev.gamut.node.recovery;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.TableOptions;
import dev.gamut.node.peer.FailureDetector;
import dev.gamut.node.shard.NodeContext;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.statemachine.Command;
import dev.gamut.wire.Operation;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides with which nodes this node's replicas exchange messages: those that support the cluster
/// version, and have confirmed that this node's disk is current ([OlderCopyMonitor]). Runs on the
/// first loop.
///
/// Nodes announce their release with every heartbeat:
///
///     last operation u8 · table options u8 · catalog format u8 · command format u8 · version u8
///
/// Release 0.5.0 reads and sends the first four fields.
public final class PeerAdmission {
  private static final int VERSION_OFFSET = 4;
  private static final int BEFORE_0_5 = -1;

  /// How long this node waits for a peer to announce its release, before it assumes release 0.5.0
  /// and exchanges replica messages with it anyway. This applies only at cluster version 0.5. Such
  /// a peer may never announce itself, because it does so only to the members in its own catalog,
  /// which may be outdated.
  private static final long UNANNOUNCED_NANOS = 5_000_000_000L;

  private final NodeContext node;
  private final Shard first;

  /// The ordinal of the latest [ClusterVersion] that each peer supports.
  private final Map<NodeId, Integer> versions = new TreeMap<>();

  private final Map<NodeId, Long> confirmedAtNanos = new TreeMap<>();
  private final Set<NodeId> rejected = new TreeSet<>();

  public PeerAdmission(NodeContext node) {
    this.node = node;
    this.first = node.shards().first();
  }

  public void announceTo(NodeId peer) {
    first.send(
        peer,
        FailureDetector.CHANNEL,
        0,
        out -> {
          out.u8(Operation.LAST_NUMBER).u8(TableOptions.ALL.size()).u8(Catalog.LAST_FORMAT);
          node.settings().supported().write(out.u8(Command.LAST_FORMAT));
        });
  }

  /// Records the cluster version that a peer's heartbeat announces, and rejects the peer if its
  /// release is too old for this cluster.
  public void announced(NodeId peer, Bytes body) {
    int version = versionOf(body);
    versions.put(peer, version);
    ClusterVersion required = first.clusterVersion();
    if (supports(peer, required)) {
      rejected.remove(peer);
    } else {
      String reason = required.rejectionOf(peer);
      node.world().network().reject(peer, reason);
      if (rejected.add(peer)) {
        first.event(LogLine.of("release-rejected", "peer", peer, "reason", reason));
      }
    }
    update(peer);
  }

  private static int versionOf(Bytes body) {
    if (body.length() > VERSION_OFFSET) {
      return body.get(VERSION_OFFSET);
    }
    return !body.isEmpty() && body.get(0) >= Operation.LAST_NUMBER_OF_0_5
        ? ClusterVersion.V0_5.ordinal()
        : BEFORE_0_5;
  }

  /// Forgets the release of a process that has ended, because the next one may differ.
  public void ended(NodeId peer) {
    versions.remove(peer);
    rejected.remove(peer);
    update(peer);
  }

  /// Returns a status metric for each member that is rejected because its release is too old.
  public Map<String, Long> figures() {
    Map<String, Long> figures = new TreeMap<>();
    rejected.stream()
        .filter(peer -> node.catalog().get().member(peer) != null)
        .forEach(peer -> figures.put(first.clusterVersion().rejectionFigure(peer), 1L));
    return figures;
  }

  public boolean hasAnnounced(NodeId peer) {
    return versions.containsKey(peer);
  }

  /// Returns whether a peer has announced that it supports a version.
  public boolean supports(NodeId peer, ClusterVersion version) {
    return versions.getOrDefault(peer, BEFORE_0_5) >= version.ordinal();
  }

  void confirm(NodeId peer) {
    confirmedAtNanos.put(peer, first.monotonicNanos());
    update(peer);
  }

  /// Stops the replicas' messages with all peers, until each confirms this node's disk again.
  void suspend() {
    Set<NodeId> peers = new TreeSet<>(confirmedAtNanos.keySet());
    confirmedAtNanos.clear();
    peers.forEach(this::update);
  }

  public void runMaintenance() {
    confirmedAtNanos.keySet().forEach(this::update);
  }

  private void update(NodeId peer) {
    boolean isAdmitted = qualifies(peer);
    if (isAdmitted != first.reachability().isAdmitted(peer)) {
      node.shards().forEach(shard -> shard.reachability().setAdmitted(peer, isAdmitted));
    }
  }

  private boolean qualifies(NodeId peer) {
    Long since = confirmedAtNanos.get(peer);
    if (since == null) {
      return false;
    }
    return hasAnnounced(peer)
        ? supports(peer, first.clusterVersion())
        : first.clusterVersion() == ClusterVersion.V0_5
            && first.monotonicNanos() - since >= UNANNOUNCED_NANOS;
  }
}

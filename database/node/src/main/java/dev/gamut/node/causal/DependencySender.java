package dev.gamut.node.causal;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.model.Member;
import dev.gamut.model.internal.SiteFailureTolerance;
import dev.gamut.node.shard.NodeContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Sends a node's [Dependencies] to the [DependencyReceiver] of each peer. Runs on the first loop.
final class DependencySender {
  private final NodeContext node;
  private final DependencyNetwork network;
  private final Dependencies all;
  private final Map<NodeId, Long> acknowledged = new HashMap<>();
  private long process;

  /// The position in this node's list of causal dependencies up to which all have been sent to all
  /// peers.
  private long sent;

  DependencySender(NodeContext node, DependencyNetwork network, Dependencies all) {
    this.node = node;
    this.network = network;
    this.all = all;
  }

  /// Updates the *tail*: the latest dependencies, which are sent at the start of every frame.
  /// Dependencies that no longer fit into the tail are first sent to all peers, so that a peer has
  /// to fetch them only if frames are lost or reordered.
  void publish() {
    if (process == 0) {
      process = 1 + (node.world().entropy().nextLong() >>> 8);
    }
    DependencyRange tail = DependencyRange.tail(process, all);
    while (sent < tail.from()) {
      DependencyRange range = DependencyRange.after(process, all, sent);
      peers().forEach(peer -> network.sendAlone(peer, DependencyNetwork.RANGE, range::write));
      sent = range.to();
    }
    network.publish(tail);
  }

  /// Sends every peer an empty frame, so that it receives the latest dependencies, which prefix
  /// every frame.
  void announce() {
    peers().forEach(peer -> network.send(peer, Bytes.EMPTY));
    sent = all.end();
  }

  private Stream<NodeId> peers() {
    return node.catalog().get().members().stream()
        .map(Member::id)
        .filter(id -> !id.equals(node.settings().self()));
  }

  void fetched(NodeId peer, long ofProcess, long position) {
    if (ofProcess == process && network.isWritable(peer)) {
      network.sendAlone(
          peer, DependencyNetwork.RANGE, DependencyRange.after(process, all, position)::write);
    }
  }

  void acknowledged(NodeId peer, long ofProcess, long position) {
    if (ofProcess == process) {
      acknowledged.put(peer, position);
    }
  }

  /// Returns whether a majority of the catalog's voters have this node's dependencies up to a
  /// position. Asks the remaining voters how far they have received them.
  boolean shareWithCatalog(long position) {
    List<NodeId> voters = SiteFailureTolerance.catalogVoters(node.catalog().get());
    int informed = 0;
    for (NodeId voter : voters) {
      if (voter.equals(node.settings().self())
          || acknowledged.getOrDefault(voter, 0L) >= position) {
        informed++;
      } else {
        network.sendAlone(voter, DependencyNetwork.POSITION_REQUEST, _ -> {});
      }
    }
    return informed > voters.size() / 2;
  }
}

package dev.gamut.iosystem.network;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.io.Network;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.loop.TrafficCounters;
import dev.gamut.iosystem.network.NodeListener.HandshakeLimits;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.wire.frame.ClusterMembership;
import dev.gamut.wire.frame.HandshakeResponse.Refused;
import dev.gamut.wire.frame.Hello;
import dev.gamut.wire.frame.NodeIdentity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// The TCP network between nodes, with one [PeerLink] for each peer. All connections belong to the
/// node's first loop; other loops pass their frames through its mailbox.
///
///     connect   both nodes dial, and redial with backoff; the handshake rejects a second process
///               that claims the identity of a connected node
///     queue     a frame joins the peer's bounded queue; if the queue is full or the peer is not
///               connected, the frame is dropped and counted
///     flush     the frames for a peer leave in one write at the end of the loop iteration
///
/// Delivery is not guaranteed, but a connection sends frames in order. Small frames do not overtake
/// large ones, because followers would reject entries that follow a gap. Instead, bulk senders are
/// asked to wait (`isWritable` is false above 1 MiB in the queue), and small frames have their own
/// allowance in the queue.
///
/// See `docs/internals/formats/frames.md`.
public final class PeerNetwork implements Network {
  private static final int LINKS_MAX = 10_000;

  private final PeerContext context;
  private final LongAdder droppedToStrangers = new LongAdder();

  private boolean ownIdentityReported;
  private boolean closed;

  /// Replaced as a whole on the first loop, read from any.
  private volatile Map<NodeId, PeerLink> links = Map.of();

  private final Map<NodeId, NodeId> relays = new ConcurrentHashMap<>();

  /// The services that all links of a node to its peers share.
  public record PeerContext(
      NettyLoop loop,
      NodeIdentity self,
      PeerLimits limits,
      HandshakeLimits handshake,
      RandomSource entropy,
      SocketOpener opener,
      Network.Receiver receiver,
      PeerEvents events) {}

  /// Events about peers that a node's operator should hear of, beyond the log; called on the first
  /// loop.
  public interface PeerEvents {
    /// A peer can be sent to, or no longer.
    void reachable(NodeId peer, boolean reachable);

    /// Two processes claim to be the same node. One of them holds a copy of the other's data and
    /// would vote a second time: somebody has to look. Called once, not with every attempt.
    void identityInUse(NodeId node, String text);

    /// A peer does not take the same nodes for those of the cluster, and no connection to it is
    /// made. Called with every attempt.
    ///
    /// @param theirs what the peer takes them for; unknown if it was the peer that refused
    /// @param text who names which, and what to do
    default void membersDiffer(NodeId peer, ClusterMembership theirs, String text) {}

    /// This node has no part in the cluster any more, as a peer says that it dialled.
    default void removed(String text) {}
  }

  /// How the way to a peer is, and what has gone over it since the start.
  ///
  /// @param traffic a copy of its own
  /// @param droppedFrames to the peer: it was not connected, or its queue was full
  /// @param queuedBytes that wait to be sent to it
  /// @param queueBytesMax beyond which frames are dropped
  public record PeerMetrics(
      NodeId peer,
      boolean reachable,
      TrafficCounters traffic,
      long droppedFrames,
      long queuedBytes,
      long queueBytesMax) {}

  public PeerNetwork(PeerContext context) {
    this.context = context;
  }

  @Override
  public void send(NodeId to, Bytes frame) {
    PeerLink link = links.get(to);
    if (link == null) {
      sendWithoutLink(to, frame);
    } else if (context.loop().isCurrent()) {
      link.send(frame);
    } else {
      link.sendFromElsewhere(frame.copy());
    }
  }

  private void sendWithoutLink(NodeId to, Bytes frame) {
    if (to.equals(context.self().node())) {
      Bytes kept = frame.copy();
      context.loop().post(() -> context.receiver().receive(to, kept));
    } else {
      droppedToStrangers.increment();
    }
  }

  @Override
  public boolean isWritable(NodeId to) {
    PeerLink link = links.get(to);
    return link == null ? to.equals(context.self().node()) : link.isWritable();
  }

  /// Whether there is a connection to the peer now; from any thread.
  public boolean isReachable(NodeId peer) {
    PeerLink link = links.get(peer);
    return link != null && link.isReachable();
  }

  @Override
  public void reject(NodeId peer, String reason) {
    PeerLink link = links.get(peer);
    if (link != null) {
      link.reject(reason);
    }
  }

  @Override
  public void relayConnections(NodeId peer, @Nullable NodeId via) {
    relays.compute(peer, (id, old) -> via);
  }

  /// Returns the address to dial if a peer's own fails: its relay's, or the observed one.
  @Nullable String secondRoute(NodeId peer) {
    return observedAddress(relays.getOrDefault(peer, peer));
  }

  /// Returns the `ip:port` of a connected peer without using DNS, or null; from any thread.
  public @Nullable String observedAddress(NodeId peer) {
    PeerLink link = links.get(peer);
    return link == null ? null : link.observedAddress();
  }

  /// Starts to connect a socket to a peer's port, for a relay; on the first loop.
  ///
  /// @return null if the peer is not connected, in which case an attempt would only take time
  @Nullable FrameSocket dial(NodeId peer, FrameSocketHandler owner) {
    String address = observedAddress(peer);
    if (address == null) {
      return null;
    }
    FrameSocket socket = new FrameSocket(context.loop(), owner, address);
    context.opener().open(address, peer, socket);
    return socket;
  }

  /// Frames to the peer that were dropped; from any thread.
  public long droppedFrames(NodeId peer) {
    PeerLink link = links.get(peer);
    return link == null ? 0 : link.droppedFrames();
  }

  /// How every peer is; on the first loop.
  public List<PeerMetrics> metrics() {
    return new TreeMap<>(links).values().stream().map(PeerLink::metrics).toList();
  }

  /// Frames to nodes without an address that were dropped; from any thread.
  public long droppedFramesToStrangers() {
    return droppedToStrangers.sum();
  }

  /// Replaces the addresses (`host:port`) of all peers; from any thread. Connections to peers whose
  /// address stays are kept, those to peers that are gone are closed. Peers that were never in the
  /// book and have dialled by themselves stay: they may be about to join.
  public void addressBook(Map<NodeId, String> addresses) {
    addressBook(addresses, Map.of());
  }

  /// @param others where peers may be instead: those that do not answer are tried there, too
  public void addressBook(Map<NodeId, String> addresses, Map<NodeId, String> others) {
    Map<NodeId, String> copy = new TreeMap<>(addresses);
    copy.remove(context.self().node());
    context.loop().post(() -> replaceAddresses(copy, others));
  }

  private void replaceAddresses(Map<NodeId, String> addresses, Map<NodeId, String> others) {
    if (closed) {
      return;
    }
    new TreeMap<>(links)
        .forEach(
            (peer, link) -> {
              if (link.hasAddress() && !addresses.containsKey(peer)) {
                publish(peer, null);
                link.close("no longer in the address book");
              }
            });
    addresses.forEach((peer, address) -> link(peer).address(address, others.get(peer)));
  }

  /// What speaks against a connection that a peer has opened, or null.
  @Nullable Refused objection(Hello hello) {
    if (closed) {
      return context.self().refuse(Refused.Reason.STOPPING, context.self().node() + " is stopping");
    }
    NodeId peer = new NodeId(hello.node());
    PeerLink link = links.get(peer);
    if (link == null) {
      return links.size() < LINKS_MAX
          ? null
          : context.self().refuse(Refused.Reason.TOO_MANY_CONNECTIONS, "too many unknown peers");
    }
    String rejection = link.rejection(hello.incarnation());
    if (rejection != null) {
      return context.self().refuse(Refused.Reason.OTHER, rejection);
    }
    String rival = link.rival(hello.incarnation());
    return rival == null ? null : context.self().refuse(Refused.Reason.IDENTITY_IN_USE, rival);
  }

  /// Takes over a connection that [#objection] had nothing against.
  void accept(FrameSocket socket, Hello hello) {
    link(new NodeId(hello.node())).accept(socket, hello);
  }

  /// Two processes are this very node: somebody dialled under its own number.
  void ownIdentityInUse(String text) {
    if (ownIdentityReported) {
      return;
    }
    ownIdentityReported = true;
    context.events().identityInUse(context.self().node(), text);
  }

  void membersDiffer(Hello hello, String text) {
    context.events().membersDiffer(new NodeId(hello.node()), hello.membership(), text);
  }

  /// Ends the connections of those whose certificates are not believed any more. Peers have newer
  /// ones by now, and dial again.
  void checkAgain(TlsEndpoint tls) {
    links.values().forEach(link -> link.checkAgain(tls));
  }

  public void close(String reason) {
    closed = true;
    links.values().forEach(link -> link.close(reason));
    links = Map.of();
  }

  private PeerLink link(NodeId peer) {
    PeerLink link = links.get(peer);
    if (link == null) {
      forgetStrangers();
      link = new PeerLink(context, peer);
      publish(peer, link);
    }
    return link;
  }

  /// Peers that only ever dialled and are gone again.
  private void forgetStrangers() {
    new TreeMap<>(links)
        .forEach(
            (peer, link) -> {
              if (link.isForgettable()) {
                publish(peer, null);
              }
            });
  }

  private void publish(NodeId peer, @Nullable PeerLink link) {
    TreeMap<NodeId, PeerLink> next = new TreeMap<>(links);
    if (link == null) {
      next.remove(peer);
    } else {
      next.put(peer, link);
    }
    links = Map.copyOf(next);
  }
}
